"""Tests that a member with an empty disk joins after one snapshot, however much is written meanwhile."""

import shutil

import pytest

from ensemble import steps
from ensemble.breakable import ask
from harness import wire as w
from harness.client import Client
from harness.disk import Disk
from harness.trees import same_tree


@pytest.mark.no_retry('checks for lost writes')
def test_writes_during_a_snapshot_come_from_the_log_of_the_leader(ours):
    """They are several times what the leader may keep in memory for one learner."""
    cfg = {'memoryLimitInMb': '128', 'initLimit': '600', 'syncLimit': '600', 'commitLogCount': '50', 'snapshotSizeFactor': '-1'}
    ensemble = steps.patient([ours] * 3, cfg=cfg).start(leader=3)
    new, leader = ensemble[1], ensemble[3]
    new.kill()
    shutil.rmtree(steps.files_of(new))
    steps.create_many(leader, 300, 1000)
    disk = Disk(new)
    offset, snapshots = len(new.log()), leader.log().count('Sending snapshot')
    with leader.paused():
        new.launch()
        new.wait_for_log('LOOKING', offset)
        disk.slow_down()
    new.wait_for_log('Getting a snapshot', offset)
    with new.paused():
        disk.speed_up()
        Client(leader).do_all(w.SET_DATA, (w.set_data('/', bytes([number % 256]) * 100000) for number in range(300)), window=10)
        assert 'server 1 is joining: it' in ask(leader, 'health', code=None).stdout
    ensemble.settle().wait_for_same_zxid()
    assert leader.log().count('Sending snapshot') == snapshots + 1
    same_tree(ensemble)
