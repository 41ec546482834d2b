"""Tests how `zktool restore-at` and `zktool recover` choose among archives, data directories and backups."""

import shutil
import time
from pathlib import Path

import pytest

from harness.client import Client
from harness.processes import run
from harness.server import Server
from harness.waiting import wait_for


@pytest.fixture
def tool(build, folder):
    return lambda *words, code=0: run(build.tool, *words, cwd=folder, merged=True, code=code).stdout


@pytest.fixture
def archive(folder):
    Path(folder, 'archive').mkdir()
    return Path(folder, 'archive')


def archiving(build, archive):
    return Server(build.server, {'archive.dir': archive, 'archive.maxAge': '2s'}).start()


def now():
    return int(time.time() * 1000) + 1


def wait_for_checkpoint(directory):
    """Returns a time after the last write, up to which the archive is complete."""
    moment = now()
    wait_for(lambda: int((directory / '.checkpoint').read_text().split()[1]) > moment, 'a checkpoint', ignore=OSError)
    return moment


def test_restore_at_uses_the_most_complete_directory_and_fails_beyond_it(build, archive, tool):
    server = archiving(build, archive)
    Client(server).create('/early')
    wait_for_checkpoint(archive / 'standalone')
    server.stop()
    shutil.copytree(archive / 'standalone', archive / 'server.1')
    Client(server.start()).create('/late')
    quiet = wait_for_checkpoint(archive / 'standalone')
    server.kill()
    too_late = now()
    for at in ('now', quiet):
        assert "using 'archive/standalone', which is complete up to" in tool('restore-at', '--at', at, '--to', at, 'archive')
        tool('get', '/late', at)
    assert 'is complete only up to' in tool('restore-at', '--at', too_late, '--to', 'new', 'archive', code=1)
    assert "standalone' has later changes" in tool('restore-at', '--at', 'now', '--to', 'new', 'archive/server.1/')
    # Restored data has a higher zxid, but nothing newer.
    assert 'Using archive/standalone.' in tool('recover', 'new', 'archive')


def test_a_start_on_an_empty_disk_never_hides_the_old_data(build, archive, tool):
    server = archiving(build, archive)
    Client(server).create('/old')
    before = wait_for_checkpoint(archive / 'standalone')
    server.kill()
    server = archiving(build, archive)
    wait_for_checkpoint(archive / 'standalone-2')
    tool('check', 'archive/standalone-2')
    assert 'only an empty tree' in tool('restore-at', '--at', 'now', '--to', 'a', 'archive/standalone-2', code=1)
    assert "using 'archive/standalone'" in tool('restore-at', '--at', 'now', '--to', 'a', 'archive')
    for path in ('/new', '/newer'):
        Client(server).create(path)
    wait_for_checkpoint(archive / 'standalone-2')
    assert 'different histories' in tool('restore-at', '--at', 'now', '--to', 'b', 'archive', code=2)
    assert "using 'archive/standalone'" in tool('restore-at', '--at', before, '--to', 'b', 'archive')
    assert 'choose one with --use' in tool('recover', '--to', 'c', 'archive', code=1)
    tool('recover', '--to', 'c', '--use', 'archive/standalone', 'archive')
    tool('get', '/old', 'c')


def test_recover_continues_a_backup_with_logs_up_to_their_corruption(build, tool):
    server = Server(build.server, split=True).start()
    Client(server).create('/a')
    tool('backup', 'backup', server.config_path)
    client = Client(server.restart())
    for path in ('/b', '/corrupt', '/c'):
        client.create(path)
    server.kill()
    shutil.rmtree(server.data_dir)
    first, second = sorted(Path(server.cfg['dataLogDir']).glob('*/log.*'))
    first.unlink()
    second.write_bytes(second.read_bytes().replace(b'/corrupt', b'/CORRUPT'))
    assert 'no source has data' in tool('recover', server.config_path, code=1)
    assert 'does not exist' in tool('recover', 'backup', 'misspelt', code=2)
    report = tool('recover', '--to', 'new', 'backup', server.config_path)
    for text in ('continuing backup', 'the rest is unreadable', 'would lose 2 more', 'Any writes after zxid 0x4 '):
        assert text in report
    assert tool('ls', '/', 'new').strip() == '[a, b, zookeeper]'


def test_a_data_directory_without_its_logs_is_reported(build, tool):
    server = Server(build.server, split=True).start()
    Client(server).create('/a')
    server.kill()
    for command in (['recover'], ['check', '--for', 'java']):
        report = tool(*command, server.data_dir, code=None)
        assert 'no transaction logs' in report and 'loses nothing' not in report
        assert 'no transaction logs' not in tool(*command, server.config_path)
    tool('recover', '--to', 'new', server.data_dir, server.cfg['dataLogDir'])
    assert tool('ls', '/', 'new').strip() == '[a, zookeeper]'
