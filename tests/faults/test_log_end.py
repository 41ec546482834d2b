"""Tests that servers and tools agree on a last log in which records follow zeros."""

from pathlib import Path

import pytest

from harness import data_files
from harness.client import Client
from harness.processes import run
from harness.waiting import wait_for

PAGE = 4096


def marker(server):
    return Path(server.data_dir, 'version-2/paddock.zxid')


def write(server, count=7, size=3000):
    """Returns paddock.zxid as a power failure before the sync of the late znodes would leave it."""
    client = Client(server)
    client.create('/kept', b'')
    recorded = marker(server).read_bytes()
    for i in range(count):
        client.create('/late%d' % i, b'x' * size)
    return recorded


def head(server):
    with data_files.logs(server)[-1].open('rb') as file:
        return file.read(8 * PAGE)


def zero(server, start=None):
    """Zeroes the last log to the end of a page, by default from the record of /late0. Returns the log."""
    log = data_files.logs(server)[-1]
    with log.open('r+b') as file:
        start = start or file.read(PAGE).index(b'/late0') - 48  # the headers of record, transaction and path
        file.seek(start)
        file.write(bytes(PAGE - start % PAGE))
    return log


def names(server):
    return sorted(Client(server).children('/'))


def test_a_power_failure_that_keeps_later_pages_needs_no_operator(build, server, folder):
    write(server)
    server.kill()
    log = zero(server)
    said = run(build.tool, 'backup', Path(folder, 'backup'), server.data_dir).stderr
    assert said.count('has unwritten bytes') == 1
    assert names(server.start()) == ['kept', 'zookeeper']
    server.wait_for_log('has unwritten bytes')
    assert '/late6' in run(build.tool, 'txnlog', log.with_name('log-1.torn'), code=1).stdout


def test_three_members_elect_a_leader_after_that_power_failure(ensemble):
    Client(ensemble.leader())
    for member in ensemble:  # the first sync of each log must not cover the lost records
        wait_for(marker(member).exists, 'the first sync')
    write(ensemble.leader())
    for member in ensemble:
        wait_for(lambda member=member: b'/late6' in head(member), 'the last record')
    ensemble.kill_all()
    for member in ensemble:
        zero(member)
    ensemble.start()
    assert [names(member) for member in ensemble] == [['kept', 'zookeeper']] * 3


@pytest.mark.parametrize('size', [3000, 20000], ids=['across records', 'within a record'])
def test_a_power_failure_that_loses_a_middle_page_needs_no_operator(build, server, folder, size):
    recorded = write(server, size=size)
    server.kill()
    marker(server).write_bytes(recorded)
    zero(server, PAGE)
    assert 'has unwritten bytes' in run(build.tool, 'backup', Path(folder, 'backup'), server.data_dir).stderr
    assert names(server.start()) == ['kept', *['late0'] * (size < PAGE), 'zookeeper']


@pytest.mark.parametrize('count, start', [(1100, PAGE), (7, PAGE - 1)], ids=['before the last write', 'one byte'])
def test_a_power_failure_excuses_no_other_damage(server, count, start):
    recorded = write(server, count)
    server.kill()
    marker(server).write_bytes(recorded)
    zero(server, start)
    assert 'is damaged' in server.start_refused()[1]


def test_a_power_failure_does_not_excuse_more_zeroed_records_than_one_sync_covers(server):
    recorded = write(server, 1100, 10)
    server.kill()
    marker(server).write_bytes(recorded)
    for page in range(1, 20):
        zero(server, page * PAGE)
    assert 'is damaged' in server.start_refused()[1]


def test_the_recorded_sync_of_an_older_log_excuses_nothing(server):
    """ZooKeeper writes its logs without updating paddock.zxid."""
    Client(server).create('/old')
    server.kill()
    recorded = marker(server).read_bytes()
    write(server.start())
    server.stop()
    marker(server).write_bytes(recorded)
    zero(server, PAGE)
    assert 'is damaged' in server.start_refused()[1]


def test_all_tools_report_a_zeroed_page(build, server, folder):
    write(server)
    server.kill()
    log = zero(server, 2 * PAGE)
    assert 'is damaged' in run(build.tool, 'backup', Path(folder, 'backup'), server.data_dir, code=1).stderr
    restore = ('restore-at', '--at', 'now', '--to', Path(folder, 'new'), server.data_dir)
    assert 'is damaged' in run(build.tool, *restore, code=1).stderr
    assert 'the rest is unreadable' in run(build.tool, 'recover', server.data_dir).stdout
    assert 'is damaged' in run(build.tool, 'txnlog', log, code=1).stderr
    assert 'is damaged' in server.start_refused()[1]


def test_the_advice_for_lost_synced_records_works(build, server):
    write(server)
    server.stop()
    log = zero(server)
    assert 'zktool txnlog -c -z 0x2 ' in server.start_refused()[1]
    run(build.tool, 'txnlog', '-c', '-z', '0x2', log)
    log.with_name('log.1.chopped2').replace(log)
    assert names(server.start()) == ['kept', 'zookeeper']
