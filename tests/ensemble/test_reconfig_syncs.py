"""Tests that a reconfiguration syncs the configuration in a safe order, and that clients do not wait for those syncs."""

import contextlib
import shutil
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

import pytest

from ensemble.lists import Reconfigurable, list_version, wait_until_saved
from harness import wire as w
from harness.client import Client
from harness.disk import Disk
from harness.network import free_port
from harness.waiting import let_pass, wait_for

pytestmark = pytest.mark.apart  # the archive and the audit log would share the traced directory


def test_members_serve_reads_while_they_sync_a_server_list(ours):
    ensemble = Reconfigurable([ours] * 2, cfg={'syncLimit': '7200'})
    disks = {member: Disk(member) for member in ensemble}
    leader = ensemble.start().leader()
    admin, readers = Client(leader).authenticate(), [Client(member) for member in ensemble]
    leader.port = free_port()
    with contextlib.ExitStack() as stack:
        for disk in disks.values():
            disk.start_trace()
            stack.enter_context(disk.hangs())
        admin.send(w.request(1, w.RECONFIG, w.reconfig(ensemble.line(leader.sid))))
        wait_for(lambda: all(disk.trace() for disk in disks.values()), 'the sync of each directory, which does not hang')
        assert all(reader.exists('/') for reader in readers)
    ensemble.wait_for_list()
    for member, disk in disks.items():
        config = Path(member.config_path)
        wait_for(lambda disk=disk: len(disk.trace()) >= 6, 'the last sync')
        directory, *files, rename, last = disk.trace()
        assert directory == last == ('sync', 'background', config.parent.name)
        assert sorted(files) == [('sync', 'background', f'{config.name}.dynamic.{end}') for end in (list_version(member), 'next', 'tmp')]
        assert rename == ('rename', 'main', config.name)


def test_a_member_that_cannot_recover_with_the_old_list_syncs_before_it_responds(ours):
    ensemble = Reconfigurable([ours] * 2, cfg={'syncLimit': '7200', 'standaloneEnabled': 'false'})
    disks = {member: Disk(member) for member in ensemble}
    leader = ensemble.start().leader()
    ensemble.wait_for_list()
    admin = Client(leader).authenticate()
    disks[leader].start_trace()
    disks[leader].slow_down()
    admin.do(w.RECONFIG, w.reconfig(leaving=str(ensemble.followers()[0].sid)))
    assert [call for call, _, _ in disks[leader].trace()] == ['sync'] * 4 + ['rename', 'sync']


@pytest.mark.parametrize('is_killed', [False, True])
@pytest.mark.parametrize('sid', [3, 2, 4], ids=['leader', 'follower', 'observer'])
def test_a_member_whose_disk_hangs_serves_the_new_list_and_saves_it_later(ours, sid, is_killed):
    ensemble = Reconfigurable([ours] * 4, observers=[4], cfg={'syncLimit': '7200'})
    member = ensemble[sid]
    disk = Disk(member)
    ensemble.start(leader=3).wait_for_list()
    client, config = Client(member).authenticate(), Path(member.config_path)
    before = config.read_text()
    ensemble[1].port = free_port()
    with disk.hangs():
        client.do(w.RECONFIG, w.reconfig(ensemble.line(1)))
        client.create('/after')
        assert config.read_text() == before
        if is_killed:
            member.kill()
    if is_killed:
        member.launch(keep_config=True)
    ensemble.settle().wait_for_list()
    wait_until_saved(member)
    assert config.read_text() != before and Client(member).sync().exists('/after')


@pytest.mark.parametrize('second', ['reconfig', 'edit'])
def test_a_change_that_follows_an_unsaved_one_also_syncs_in_the_background(ours, second):
    ensemble = Reconfigurable([ours] * 3, cfg={'syncLimit': '7200'})
    member = ensemble[2]
    disk, config = Disk(member), Path(member.config_path)
    ensemble.start(leader=3).wait_for_list()
    admin, client = Client(ensemble[3]).authenticate(), Client(member)

    def change():
        ensemble[1].port = free_port()
        admin.do(w.RECONFIG, w.reconfig(ensemble.line(1)))

    disk.start_trace()
    with disk.hangs():
        change()
        client.sync()
        if second == 'edit':
            config.write_text(config.read_text() + '# edited\n')
        else:
            change()
            wait_for(lambda: f'{list_version(ensemble[3])} is proposed' in member.log(), 'the second proposal')
    ensemble.wait_for_list()
    wait_until_saved(member)
    assert {thread for call, thread, _ in disk.trace() if call == 'sync'} == {'background'}
    assert ('# edited' in config.read_text()) == (second == 'edit')


@pytest.mark.parametrize('changed', ['voters', 'client port'])
def test_a_voter_of_the_committing_quorum_saves_new_voters_and_its_client_port_before_it_responds(ours, changed):
    ensemble = Reconfigurable([ours] * 4, cfg={'syncLimit': '7200'})
    disks = {member: Disk(member) for member in ensemble}
    ensemble.start().wait_for_list()
    member, other, _ = ensemble.followers()
    other.kill()  # the commit needs MEMBER
    admin, config = Client(member).authenticate(), Path(member.config_path)
    before = config.read_text()
    disks[member].slow_down()
    if changed == 'voters':
        admin.do(w.RECONFIG, w.reconfig(leaving=str(other.sid)))
    else:
        member.port = free_port()
        admin.do(w.RECONFIG, w.reconfig(ensemble.line(member.sid)))
    assert config.read_text() != before


@pytest.mark.parametrize('is_killed', [False, True])
@pytest.mark.parametrize('role', ['leader', 'follower'])
def test_changes_that_the_others_commit_do_not_block_a_voter_whose_disk_hangs(ours, role, is_killed):
    ensemble = Reconfigurable([ours] * 5, cfg={'syncLimit': '7200'})
    disks = {member: Disk(member) for member in ensemble}
    ensemble.start().wait_for_list()
    follower, spare, *removed = ensemble.followers()
    member, partner = (ensemble.leader(), follower) if role == 'leader' else (follower, ensemble.leader())
    wait_until_saved(member)
    client = Client(member).authenticate()
    admins = [client, Client(partner).authenticate()]  # the server that responds must save a change from four voters to three
    with disks[member].hangs():
        for admin, leaving in zip(admins, removed, strict=True):
            admin.do(w.RECONFIG, w.reconfig(leaving=str(leaving.sid)))
            ensemble.named.remove(leaving.sid)
            ensemble.discard(leaving.sid)
        client.create('/after')
        if is_killed:  # the restarted member is needed for a quorum, and most voters in its files are gone
            wait_until_saved(partner)
            member.kill()
            spare.kill()
    if is_killed:
        member.launch(keep_config=True)
    ensemble.settle().wait_for_list()
    wait_until_saved(member)
    assert Client(member).sync().exists('/after')


@pytest.mark.parametrize(('slow', 'responder'), [(0, 0), (0, 4), (1, 1)], ids=['leader', 'leader via removed', 'follower'])
def test_an_acknowledged_removal_survives_a_crash_of_all_servers(ours, slow, responder):
    ensemble = Reconfigurable([ours] * 5)
    disks = {member: Disk(member) for member in ensemble}
    ensemble.start().wait_for_list()
    members = [ensemble.leader(), *ensemble.followers()]
    admin = Client(members[responder]).authenticate()
    for member in members:
        wait_until_saved(member)
    config = Path(members[2].config_path)
    before = config.read_text()
    with ThreadPoolExecutor() as pool:
        with disks[members[slow]].hangs():
            request = pool.submit(admin.do, w.RECONFIG, w.reconfig(leaving=f'{members[3].sid},{members[4].sid}'))
            if wait([request], timeout=1).done:  # a response that has not waited for the disk
                ensemble.kill_all()
        request.result()
    ensemble.kill_all()
    config.write_text(before)  # as if this server had not received the commit
    for member in (members[slow], members[2]):
        member.launch(keep_config=True)
    ensemble.settle()
    assert Client(members[2]).get('/zookeeper/config').count(b'server.') == 3


def test_remaining_and_removed_followers_keep_their_leases_while_the_leader_waits_for_its_files(ours):
    ensemble = Reconfigurable([ours] * 4, cfg={'syncLimit': '7200', 'leaderTimeoutMs': None})
    disks = {member: Disk(member) for member in ensemble}
    ensemble.start().wait_for_list()
    leader, (follower, _, removed) = ensemble.leader(), ensemble.followers()
    wait_until_saved(leader)
    admin, readers = Client(removed).authenticate(), [Client(member, timeout=10000) for member in (follower, removed)]
    with disks[leader].hangs():
        admin.send(w.request(1, w.RECONFIG, w.reconfig(leaving=str(removed.sid))))
        wait_for(lambda: readers[0].get('/zookeeper/config').count(b'server.') == 3, 'the new list on a follower')
        let_pass(3)  # a lease lasts 2.5 s
        assert [reader.get('/zookeeper/config').count(b'server.') for reader in readers] == [3, 4]


def test_a_removed_follower_does_not_wait_for_the_files_of_a_removed_leader(ours):
    ensemble = Reconfigurable([ours] * 5, cfg={'syncLimit': '7200'})
    disks = {member: Disk(member) for member in ensemble}
    ensemble.start().wait_for_list()
    leader, removed = ensemble.leader(), ensemble.followers()[0]
    wait_until_saved(leader)
    admin, config = Client(removed).authenticate(), Path(removed.config_path)
    before = config.read_text()
    with disks[leader].hangs():
        admin.send(w.request(1, w.RECONFIG, w.reconfig(leaving=f'{leader.sid},{removed.sid}')))
        wait_for(lambda: config.read_text() != before, 'the new list on the removed follower')


def test_a_member_whose_files_are_two_changes_behind_recovers_the_lists_from_its_log(ours):
    ensemble = Reconfigurable([ours] * 5)
    member = ensemble[3]
    ensemble.start().wait_for_list()
    wait_until_saved(member)
    config, versions = Path(member.config_path), []
    before = config.read_text()
    for leaving in (1, 2):
        ensemble.change(leaving=[leaving])
        versions.append(list_version(member))
    member.stop()
    for other in ensemble.up():
        other.kill()
    config.write_text(before)
    member.launch(keep_config=True)
    proposed = Path(f'{config}.dynamic.next')
    wait_for(lambda: f'version={versions[1]}' in proposed.read_text(), 'the proposed list', ignore=FileNotFoundError)
    assert f'.dynamic.{versions[0]}' in config.read_text()


def test_the_changes_in_the_log_of_another_ensemble_do_not_replace_the_saved_list(ours):
    source, target = Reconfigurable([ours] * 3), Reconfigurable([ours] * 3)
    target.start().wait_for_list()
    member = target[1]
    wait_until_saved(member)
    target.kill_all()
    source.start(leader=3).wait_for_list()
    for _ in range(2):
        source[2].port = free_port()
        source.change([2])
    source[1].stop()
    source.kill_all()
    shutil.rmtree(Path(member.data_dir, 'version-2'))
    shutil.copytree(Path(source[1].data_dir, 'version-2'), Path(member.data_dir, 'version-2'))
    config = Path(member.config_path)
    before = config.read_text()
    member.launch(keep_config=True)
    wait_for(Path(f'{config}.dynamic.next').exists, 'the proposed list')
    assert config.read_text() == before
