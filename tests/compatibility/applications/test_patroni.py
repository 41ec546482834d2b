"""Tests that Patroni keeps its primary while the ensemble is disrupted, and promotes the standby afterwards."""

import json
import os
import pwd
import shutil
import sys
from pathlib import Path

import pytest

from applications import fetching
from applications.deployment import HERE, LONG_MARKS, Deployment
from harness import options

pytestmark = [*LONG_MARKS, pytest.mark.needs('unshare', 'setpriv')]
POSTGRES = max(Path('/usr/lib/postgresql').glob('*/bin/postgres'), default=None)
RETRY_SECONDS = 14  # kazoo may reconnect to the suspended server, and waits there for 10 s, a third of ttl


def start_member(patroni, n):
    name, api, database = 'member%d' % n, '127.0.0.1:800%d' % n, '127.0.0.1:543%d' % n
    home, user = patroni.home / name, pwd.getpwnam('nobody')
    config = patroni.write(name + '/patroni.yml', json.dumps({
        'scope': 'test',
        'name': name,
        'zookeeper': {'hosts': patroni.hosts.split(',')},
        'restapi': {'listen': api, 'connect_address': api},
        'watchdog': {'mode': 'off'},
        'bootstrap': {'dcs': {'loop_wait': 2, 'retry_timeout': RETRY_SECONDS, 'synchronous_mode': True}},
        'postgresql': {
            'listen': database,
            'connect_address': database,
            'bin_dir': str(POSTGRES.parent),
            'data_dir': str(home / 'data'),
            'authentication': {'superuser': {'username': 'postgres'}, 'replication': {'username': 'replicator'}},
            'pg_hba': ['host all all 127.0.0.1/32 trust', 'host replication all 127.0.0.1/32 trust'],
            'basebackup': {'checkpoint': 'fast'},
            'parameters': {'unix_socket_directories': '', 'dynamic_shared_memory_type': 'mmap'},
        },
    }))
    os.chown(home, user.pw_uid, user.pw_gid)
    # PostgreSQL detaches from Patroni. In a PID namespace both are killed together, as when their machine fails.
    patroni.spawn(name, 'unshare', '--pid', '--ipc', '--mount-proc', '--kill-child',
                  'setpriv', '--reuid', user.pw_uid, '--regid', user.pw_gid, '--clear-groups', '--pdeathsig', 'keep',
                  Path(sys.executable).resolve(),  # the virtual environment may be private
                  '-c', 'from patroni.__main__ import main; main()', config,  # with -m, its child process does not start
                  env={'PATH': os.defpath, 'HOME': home, 'PYTHONPATH': patroni.home / 'packages'})


@pytest.mark.skipif(POSTGRES is None, reason='PostgreSQL is not installed')
def test_a_primary_and_a_synchronous_standby(ours):
    packages = fetching.from_pypi(HERE / 'patroni/requirements.txt')
    patroni = Deployment(ours, 'patroni').start()
    # PostgreSQL refuses to run as root, and another user may be unable to read the checkout.
    patroni.home.chmod(0o755)
    shutil.copytree(packages, patroni.home / 'packages')
    start_member(patroni, 1)
    patroni.until(lambda: patroni.get('/service/test/leader') == 'member1', 'a primary')
    start_member(patroni, 2)
    patroni.until(lambda: 'member2' in patroni.get('/service/test/sync'), 'a synchronous standby')
    patroni.start_workload()
    patroni.disrupt()
    assert options.zookeeper or [effect for effect in patroni.effects if effect['errors']] == []
    assert patroni.get('/service/test/leader') == 'member1'
    with patroni.recording('primary killed'):
        patroni.kill('member1')
        patroni.until(lambda: patroni.get('/service/test/leader') == 'member2', 'a new primary')
    patroni.verify()
