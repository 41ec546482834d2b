"""Tests members that have lost their vote, but still have data that loads."""

import shutil

import pytest

from ensemble import steps
from ensemble.steps import create, files_of, launch, refuses_at_start, remove_vote, run_alone, stat_of
from harness.data_files import logs, snapshots
from harness.server import Server
from harness.trees import same_tree
from harness.waiting import wait_for

LEADERS = ['ours', pytest.param('java', marks=pytest.mark.java)]


def stopped_ensemble(kinds):
    """Server 1 has logged /kept in the first epoch, and has then lost its vote."""
    ensemble = steps.patient(kinds).start()
    create(ensemble[1], '/kept')
    same_tree(ensemble)
    steps.wait_until_logged(ensemble[1], '/kept')
    ensemble.kill_all()
    remove_vote(files_of(ensemble[1]))
    return ensemble


@pytest.mark.parametrize('kind', LEADERS, indirect=True)
@pytest.mark.parametrize('new_count', [0, 20])
def test_two_emptied_members_do_not_replace_its_data(ours, kind, new_count):
    ensemble = stopped_ensemble([ours, kind, kind])
    for sid in (2, 3):
        shutil.rmtree(files_of(ensemble[sid]))
    create(launch(ensemble, 2, 3).settle()[2], *(f'/new{number}' for number in range(new_count)))
    assert refuses_at_start(ensemble[1])
    ensemble[1].stop()
    assert stat_of(Server(ours, {'dataDir': ensemble[1].data_dir}).start(), '/kept')


def test_two_emptied_members_do_not_replace_its_last_snapshot(ours):
    ensemble = steps.patient([ours] * 3).start()
    create(ensemble[1], '/kept')
    same_tree(ensemble)
    steps.wait_until_logged(ensemble[1], '/kept')
    ensemble.kill_all()
    steps.stop_after_first_snapshots(ensemble.start())
    for file in logs(ensemble[1]):
        file.unlink()
    remove_vote(files_of(ensemble[1]))
    for sid in (2, 3):
        shutil.rmtree(files_of(ensemble[sid]))
    for number in range(3):  # the epoch alone must not show the difference
        ensemble.kill_all()
        create(launch(ensemble, 2, 3).settle()[2], f'/new{number}')
    kept = snapshots(ensemble[1])
    assert refuses_at_start(ensemble[1])
    assert snapshots(ensemble[1]) == kept


@pytest.mark.parametrize('kind', LEADERS, indirect=True)
def test_it_joins_its_own_ensemble_with_a_snapshot(ours, kind):
    ensemble = stopped_ensemble([ours, kind, kind])
    create(launch(ensemble, 2, 3).settle()[2], '/later')
    offset = ensemble[1].log_size()
    assert not refuses_at_start(ensemble[1])
    assert 'Getting a snapshot' in ensemble[1].log_since(offset)
    assert {'/kept', '/later'} <= set(same_tree(ensemble))


@pytest.mark.parametrize('is_writing', [False, True], ids=['sessions', 'writes'])
def test_standalone_transactions_do_not_count_as_a_repair(ours, is_writing):
    """Server 2 lacks a write that server 1 has lost, so the two must not elect a leader."""
    ensemble = steps.patient([ours] * 3).start()
    create(ensemble[1], '/before')
    same_tree(ensemble)
    ensemble[2].stop()
    create(ensemble.settle()[1], '/lost')
    ensemble.kill_all()
    log = logs(ensemble[1])[-1]
    intact = log.read_bytes()
    log.write_bytes(intact.replace(b'/lost', b'/lust'))
    ensemble[1].launch().wait_for_log('This server has no state that counts')
    ensemble[1].stop()
    log.write_bytes(intact[:intact.index(b'/lost')])  # the operator gives up the damaged record
    run_alone(ensemble[1], (lambda client: client.create('/alone')) if is_writing else None, sessions=5)

    offset = ensemble[2].log_size()
    launch(ensemble, 1, 2)
    wait_for(lambda: ensemble[2].role() or 'server 1 has no vote' in ensemble[2].log_since(offset), 'the decision')
    assert (ensemble[1].role(), ensemble[2].role()) == (None, None)
    ensemble[1].stop()
    assert stat_of(launch(ensemble, 3).settle()[2], '/lost')
