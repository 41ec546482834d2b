"""Tests that members without a leader give the reason, and that their first advice loses nothing."""

import shutil
from pathlib import Path

from ensemble import steps
from ensemble.steps import create, files_of, launch, run_alone, stat_of
from harness.processes import run
from harness.trees import same_tree
from harness.waiting import wait_for


def output_with(member, command, text):
    """Waits until `zkserver COMMAND` prints TEXT, and returns the whole output as one line."""
    def output():
        return ' '.join(run(member.kind, command, member.config_path, code=None, merged=True).stdout.split())

    return wait_for(lambda: text in (found := output()) and found, f'"{text}" from {command}')


def assert_reason(member, text):
    output_with(member, 'status', text)
    health = output_with(member, 'health', text)
    assert not any(guess in health for guess in ('reach each other', 'hears ', 'Start the servers that are down'))
    return health


def with_log_volumes(ours):
    """Symbolic links stand in for the mounts."""
    ensemble = steps.patient([ours] * 3)
    for member in ensemble:
        member.cfg['dataLogDir'] = member.home + '/logs'
        use_logs(member, 'volume')
    create(ensemble.start()[1], '/before')
    same_tree(ensemble)
    return ensemble


def use_logs(member, name):
    Path(member.home, name).mkdir(exist_ok=True)
    Path(member.home, 'logs').unlink(missing_ok=True)
    Path(member.home, 'logs').symlink_to(name)


def stop_all(ensemble):
    for member in ensemble.up():
        member.stop()


def test_missing_logs_are_the_reason_on_every_member(ours):
    ensemble = with_log_volumes(ours)
    stop_all(ensemble)
    for sid in 1, 2:
        use_logs(ensemble[sid], 'below')
    launch(ensemble, 1, 3)
    assert 'Start the members that are away (2)' in assert_reason(ensemble[3], 'server 1 has no vote')
    launch(ensemble, 2)
    assert 'force-new-ensemble' not in assert_reason(ensemble[3], 'server 2 has no vote')
    assert_reason(ensemble[1], 'the latest transaction logs are missing')


def test_different_server_lists_are_the_reason(ours):
    ensemble = steps.patient([ours] * 5)
    ensemble[1].members = ensemble[2].members = (1, 2, 3)
    ensemble[3].members = (3, 4, 5, 1)
    ensemble[3].launch().wait_for_log('LOOKING')
    ensemble[1].launch()
    output_with(ensemble[1], 'status', 'server 3 has a different server list')
    assert 'reach each other' not in output_with(ensemble[1], 'health', 'no leader: server 3 has a different server list')
