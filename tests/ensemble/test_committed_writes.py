"""Tests that a member keeps the writes whose commit it has seen, after the other members have lost them."""

import shutil
from pathlib import Path

import pytest

from ensemble import steps
from ensemble.steps import create, files_of, launch, stat_of
from harness.client import Client
from harness.trees import same_tree
from harness.waiting import wait_for


def marked_commit(member):
    return int((files_of(member) / 'paddock.committed').read_text())


def stop_and_copy(ensemble):
    ensemble[1].stop()
    return shutil.copytree(files_of(ensemble[1]), Path(ensemble.home, 'copy'))


def roll_back(ensemble, copy):
    """Restarts servers 1 and 2 alone, with the data in COPY."""
    for sid in 3, 2, 1:
        ensemble[sid].stop()
    for sid in 1, 2:
        shutil.rmtree(files_of(ensemble[sid]))
        shutil.copytree(copy, files_of(ensemble[sid]))
    create(launch(ensemble, 1, 2).settle([1, 2])[1], '/new')


def lose_a_write(ensemble, witness, crashes=False):
    """Leaves /lost only on the stopped WITNESS, and restarts servers 1 and 2 with older data.

    The session of that write is in the older data too."""
    with Client(witness) as client:
        client.create('/old')
        steps.wait_until_logged(ensemble[1], '/old')
        copy = stop_and_copy(ensemble)
        client.create('/lost')
        zxid = client.exists('/lost').czxid
    steps.wait_until_logged(witness, '/lost')
    if crashes:
        wait_for(lambda: marked_commit(witness) >= zxid, 'the record of the commit', ignore=(OSError, ValueError))
        witness.kill()
    witness.stop()
    roll_back(ensemble, copy)


def assert_refuses(ensemble, witness):
    offset = witness.log_size()
    witness.launch().wait_for_log('To keep this data', offset)
    assert witness.role() is None
    steps.wait_until_logged(witness, '/lost')
    assert stat_of(ensemble.settle([1, 2])[1], '/new')


@pytest.mark.parametrize('crashes', [False, True])
@pytest.mark.parametrize('observers', [(), (4,)])
def test_a_member_refuses_a_leader_that_lacks_a_committed_write(ours, observers, crashes):
    ensemble = steps.patient([ours] * (3 + len(observers)), observers).start(leader=3)
    witness = ensemble[3 + len(observers)]
    lose_a_write(ensemble, witness, crashes)
    assert_refuses(ensemble, witness)


@pytest.mark.parametrize('observers', [(), (4,)])
def test_a_member_refuses_a_leader_that_has_the_common_history_only_in_its_logs(ours, observers):
    cfg = {'snapCount': '200', 'autopurge.purgeInterval': '0'}
    ensemble = steps.patient([ours] * (3 + len(observers)), observers, cfg).start(leader=3)
    witness = ensemble[3 + len(observers)]
    lose_a_write(ensemble, witness)
    steps.create_many(ensemble[1], 1000)
    for sid in 1, 2:
        ensemble[sid].stop()
    launch(ensemble, 1, 2).settle([1, 2])
    assert_refuses(ensemble, witness)


def test_a_member_protects_the_writes_that_it_has_received_when_it_joined(ours):
    ensemble = steps.patient([ours] * 3).start(leader=2)
    create(ensemble[1], '/old')
    copy = stop_and_copy(ensemble)
    launch(ensemble, 1).settle()[3].stop()
    create(ensemble.settle([1, 2])[1], '/lost')
    launch(ensemble, 3).settle()
    roll_back(ensemble, copy)
    assert_refuses(ensemble, ensemble[3])


def test_a_member_refuses_a_leader_that_has_the_common_history_only_in_a_snapshot(ours):
    ensemble = steps.patient([ours] * 3).start(leader=3)
    create(ensemble[1], '/old')
    ensemble[1].stop()
    shutil.rmtree(files_of(ensemble[1]))
    launch(ensemble, 1).settle()
    copy = stop_and_copy(ensemble)
    create(ensemble[3], '/lost')
    roll_back(ensemble, copy)
    assert_refuses(ensemble, ensemble[3])


def test_a_running_member_replaces_its_deleted_record(ours):
    def has_record():
        create(ensemble[1])
        return (files_of(ensemble[1]) / 'paddock.committed').exists()

    ensemble = steps.patient([ours] * 3).start()
    wait_for(has_record, 'a record')
    (files_of(ensemble[1]) / 'paddock.committed').unlink()
    wait_for(has_record, 'another record')


def test_without_syncs_a_member_follows_a_leader_that_lacks_a_committed_write(ours):
    ensemble = steps.patient([ours] * 3, cfg={'forceSync': 'no'}).start(leader=3)
    lose_a_write(ensemble, ensemble[3])
    tree = same_tree(launch(ensemble, 3).settle())
    assert '/new' in tree and '/lost' not in tree


@pytest.mark.parametrize('content', ['', '9999999999999\n'])
def test_a_record_that_does_not_describe_the_logs_is_ignored(ours, content):
    ensemble = steps.patient([ours] * 3).start(leader=3)
    lose_a_write(ensemble, ensemble[3])
    (files_of(ensemble[3]) / 'paddock.committed').write_text(content)
    assert '/new' in same_tree(launch(ensemble, 3).settle())
    assert ("paddock.committed' is empty or invalid" in ensemble[3].log()) == (not content)
