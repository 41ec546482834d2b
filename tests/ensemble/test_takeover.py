"""Tests that Paddock servers take over from Java servers one at a time, and show the same server list as they do."""

import pytest

from ensemble import steps
from harness.client import Client
from harness.trees import same_tree


@pytest.mark.no_retry('checks for lost writes')
def test_three_java_servers_are_replaced_under_load_and_put_back(ours, java):
    ensemble = steps.patient([java] * 3).start()
    load = steps.load_on(ensemble)
    for kind in (ours, java):
        for member in steps.leader_last(ensemble):
            member.stop()
            ensemble.settle()
            load.wait_for_progress()
            member.launch(kind)
            ensemble.settle()
            load.wait_for_progress()
            steps.wait_until_safe_to_restart(ensemble)
    steps.assert_nothing_lost(ensemble, load, sessions_kept=True)


def assert_one_list(ensemble, has_version):
    text, *others = [Client(member).get('/zookeeper/config').decode() for member in ensemble.up()]
    assert others == [text] * len(others)
    assert text.count('server.') == 3
    assert text.endswith('version=0') != has_version


@pytest.mark.parametrize('reconfig', ['false', 'true'])
def test_all_servers_show_the_same_list_with_each_kind_of_leader(ours, java, reconfig):
    ensemble = steps.patient([java, java, ours], cfg={'reconfigEnabled': reconfig}).start(leader=3)
    for gone in (3, 2, 3):
        assert_one_list(ensemble, reconfig == 'true')
        ensemble[gone].kill()
        assert_one_list(ensemble.settle(), reconfig == 'true')
        steps.launch(ensemble, gone).settle()
    assert_one_list(ensemble, reconfig == 'true')
    same_tree(ensemble)
