"""Tests that a server without autopurge settings keeps old snapshots and logs, and that these give way to other files."""

import contextlib
import os
import shutil
from pathlib import Path

import pytest

from backup import mounts
from ensemble import steps
from harness.client import Client
from harness.data_files import logs, snapshots, write_many, write_until, zxid_of
from harness.disk import Disk
from harness.processes import run
from harness.server import Server
from harness.waiting import wait_for

pytestmark = pytest.mark.root

MIB = 1 << 20
WARNINGS = ('Without room for its log', 'Disk space is low', 'too little')


def on_disk(kind, size, cfg=None):
    disk = mounts.tmpfs(size)
    return Server(kind, {'dataDir': str(disk), 'snapCount': 10, **(cfg or {})}), disk


def take_snapshots(server, count, data=b'x'):
    """Writes DATA until SERVER has taken COUNT more snapshots."""
    client, wanted = Client(server), server.log().count('Snapshot taken') + count
    if client.exists('/busy') is None:
        client.create('/busy')
    wait_for(lambda: server.log().count('Snapshot taken') >= wanted or write_many(client, 5, '/busy', data), 'snapshots')


def restart_and_purge(server):
    server.stop()
    offset = server.log_size()
    server.start().wait_for_log('Purge task completed', offset)


def leave_free(disk, free_bytes):
    with open(disk / 'filler', 'ab') as filler:
        os.posix_fallocate(filler.fileno(), filler.tell(), shutil.disk_usage(disk).free - free_bytes)


def size_of(disk, pattern):
    size = 0
    for file in (disk / 'version-2').glob(pattern):
        with contextlib.suppress(FileNotFoundError):
            size += file.stat().st_blocks * 512
    return size


def assert_no_disk_problem(server):
    assert [warning for warning in WARNINGS if warning in server.log()] == []
    health = run(server.kind, 'health', server.config_path, code=None).stdout
    assert 'be full' not in health and 'is full' not in health and 'too little' not in health


def test_a_deletion_can_be_undone_many_snapshots_later(ours, build):
    server, _ = on_disk(ours, '1g')
    client = Client(server.start())
    client.delete(client.create('/shop', b'limit'))
    take_snapshots(server, 10)
    restart_and_purge(server)
    assert '/shop' in run(build.tool, 'undelete', '--dry-run', '/shop', server.config_path).stdout


@pytest.mark.parametrize('setting', [{'autopurge.snapRetainCount': 3}, {'autopurge.purgeInterval': 1}], ids=str)
def test_an_autopurge_setting_spares_nothing_and_undelete_mentions_the_purge(ours, build, setting):
    server, _ = on_disk(ours, '1g', setting)
    client = Client(server.start())
    client.delete(client.create('/shop', b'limit'))
    command = build.tool, 'undelete', '--dry-run'
    assert 'purged' not in run(*command, '/other', server.config_path, code=1).stderr
    take_snapshots(server, 10)
    restart_and_purge(server)
    assert len(snapshots(server)) <= 5  # three, and the extra ones of the restart
    assert 'were purged' in run(*command, '/shop', server.config_path, code=1).stderr
    assert 'were purged' in run(*command, '--until', '0x3', '/shop', server.config_path, code=1).stderr


def test_the_retain_count_as_a_property_spares_nothing_and_yields_to_the_file(ours):
    """The image sets this property on an emptyDir."""
    server, _ = on_disk(ours, '1g')
    server.props['zookeeper.autopurge.snapRetainCount'] = '3'
    take_snapshots(server.start(), 10)
    restart_and_purge(server)
    assert len(snapshots(server)) <= 5  # three, and the extra ones of the restart
    server.cfg['autopurge.snapRetainCount'] = 8
    take_snapshots(server.restart(), 10)
    restart_and_purge(server)
    assert 8 <= len(snapshots(server)) <= 10


def test_spared_logs_lose_their_padding_and_zookeeper_reads_them(ours, java):
    server, _ = on_disk(ours, '1g', {'preAllocSize': None})
    Client(server.start()).create('/first')
    take_snapshots(server, 12)
    first = logs(server)[:6]
    wait_for(lambda: sum(log.stat().st_size for log in first) < MIB, 'the logs to lose their padding')
    Client(server).create('/last')
    server.kill()
    for snapshot in snapshots(server)[1:]:
        snapshot.unlink()
    assert zxid_of(first[0]) == 1 and zxid_of(snapshots(server)[0]) < zxid_of(first[3])
    assert {'first', 'last'} <= set(Client(server.start(java)).children('/'))


def test_a_small_disk_under_load_loses_only_its_oldest_files(ours):
    server, disk = on_disk(ours, '160m')
    server.start()
    counts = []
    for _ in range(25):  # more than the disk holds
        take_snapshots(server, 5, bytes(150000))
        counts.append(len(snapshots(server)))
    assert zxid_of(logs(server)[0]) > 1 and min(counts[3:]) > 6
    restart_and_purge(server)
    assert shutil.disk_usage(disk).used < 40 * MIB
    assert_no_disk_problem(server)


@pytest.mark.parametrize('filled', ['one disk', 'dataDir', 'dataLogDir'])
def test_the_history_of_an_idle_server_gives_way_to_another_program(ours, filled):
    server, disk = on_disk(ours, '300m')
    if filled != 'one disk':
        server.cfg['dataLogDir'] = str(mounts.tmpfs('500m'))
        disk = Path(server.cfg[filled])
    server.start()
    # The history may keep 1 % of the disk, or 3 MiB. That must hold four snapshots with their logs, in addition to the
    # three retained ones, even if each log has the most writes that snapCount allows.
    take_snapshots(server, 20, bytes(50000))
    restart_and_purge(server)
    before, used = snapshots(server), shutil.disk_usage(disk).used
    assert zxid_of(logs(server)[0]) == 1
    leave_free(disk, 65 * MIB + used)
    wait_for(lambda: not before[3].exists(), 'the removal of the oldest files')
    restart_and_purge(server)
    assert len(snapshots(server)) > 6
    take_snapshots(server, 20, bytes(1000))
    with server.paused():  # only the spared files make the difference to a warning
        leave_free(disk, 64 * MIB - 4096)
        before = snapshots(server)
    wait_for(lambda: not before[0].exists(), 'the removal of further files')
    Client(server).create('/after')
    assert_no_disk_problem(server)


def test_the_history_does_not_fill_the_last_quarter_of_a_disk(ours):
    server, disk = on_disk(ours, '1g')
    take_snapshots(server.start(), 30, bytes(150000))
    oldest = snapshots(server)[0]
    leave_free(disk, 240 * MIB)  # without that limit, this is room for 44 MiB
    wait_for(lambda: not oldest.exists() and size_of(disk, 'log.*') < 20 * MIB, 'the removal of the oldest files')
    restart_and_purge(server)
    assert len(snapshots(server)) > 6


def test_the_history_gives_way_after_a_snapshot_transfer(ours):
    ensemble = steps.patient([ours] * 3, cfg={'snapCount': 10, 'snapshotSizeFactor': -1})
    follower, leader, disk = ensemble[1], ensemble[3], mounts.tmpfs('1g')
    follower.cfg['dataLogDir'] = str(disk)
    ensemble.start(leader=3)
    take_snapshots(leader, 20, bytes(300000))
    ensemble.wait_for_same_zxid()
    follower.stop()
    write_many(Client(leader), 600)  # more than commitLogCount
    follower.start()
    ensemble.settle().wait_for_same_zxid()
    restart_and_purge(follower)
    assert (disk / 'version-2/log-100000001.superseded').exists()
    before = size_of(disk, '*.superseded')
    leave_free(disk, 80 * MIB)  # too much for a disk warning, which would remove all these files
    wait_for(lambda: size_of(disk, '*.superseded') < before - 10 * MIB, 'the removal of the oldest files')
    restart_and_purge(follower)
    assert size_of(disk, '*.superseded') > 3 * MIB


def test_a_member_that_misses_a_few_megabytes_keeps_its_history(ours):
    """It receives them from the log, although they are far more than a snapshot, which would end its history."""
    ensemble = steps.patient([ours] * 3, cfg={'snapCount': 400})
    follower, leader = ensemble.start(leader=3)[1], ensemble[3]
    write_many(Client(leader), 4000, data=bytes(5000))
    ensemble.wait_for_same_zxid()
    follower.stop()
    before = logs(follower)[:-1]
    write_many(Client(leader), 600, data=bytes(5000))  # more than commitLogCount
    follower.start()
    ensemble.settle().wait_for_same_zxid()
    assert before and [log for log in before if not log.exists()] == []


def test_a_server_that_exceeds_a_hidden_quota_removes_the_history_as_it_exits(ours):
    server, _ = on_disk(ours, '1g')
    disk = Disk(server)
    take_snapshots(server.start(), 12)
    client = Client(server)
    disk.fail('full', '/log.')
    with contextlib.suppress(ConnectionError):
        client.create('/rejected')
    server.wait_for_log('Exiting JVM with code 1')
    assert 3 <= len(snapshots(server)) <= 5


def test_a_server_that_exceeds_a_hidden_quota_removes_superseded_history_too(ours):
    server, mount = on_disk(ours, '1g')
    disk = Disk(server)
    take_snapshots(server.start(), 12, bytes(300000))
    server.stop()
    server.cfg['snapCount'] = 100000
    for file in snapshots(server)[:-1] + logs(server)[:-1]:  # as after a snapshot transfer
        file.rename(file.with_name(file.name.replace('.', '-') + '.superseded'))
    client, oldest = Client(server.start()), mount / 'version-2/log-1.superseded'
    assert oldest.exists()
    disk.fail('full', '/log.')
    with contextlib.suppress(ConnectionError):
        client.create('/rejected')
    server.wait_for_log('Exiting JVM with code 1')
    assert not oldest.exists() and size_of(mount, '*.superseded') > 0


def test_the_history_does_not_use_up_the_inodes(ours):
    server, disk = on_disk(ours, '1g,nr_inodes=150')
    take_snapshots(server.start(), 90)
    assert len(snapshots(server)) > 6 and os.statvfs(disk).f_favail > 75
    assert_no_disk_problem(server)


def test_the_logs_of_zookeeper_stay_after_the_first_day(ours, java):
    server, disk = on_disk(ours, '1g')
    write_until(Client(server.start(java)), lambda: len(snapshots(server)) > 6, 'seven snapshots')
    server.stop()
    before = snapshots(server)[:-1] + logs(server)
    for file in before:
        os.utime(file, (1e9, 1e9))
    server.start(ours).wait_for_log('only if the disk lacks room')
    take_snapshots(server, 5)
    server.stop()
    keep = disk / 'version-2/paddock.keep'
    keep.write_text(keep.read_text().split('until=')[0] + 'until=1000\n')
    offset = server.log_size()
    server.start(ours).wait_for_log('Purge task completed', offset)
    assert 'not purged before' not in server.log()[offset:]
    assert [file for file in before if not file.exists()] == []
