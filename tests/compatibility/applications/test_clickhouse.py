"""Tests that replicas of ClickHouse, which gives up a session with its connection, outlast the loss of the leader,
and a move by `zktool import`.

The test of the import moves two replicas of a ReplicatedMergeTree from ZooKeeper to an ensemble. At the time of the import, one
replica has yet to fetch a mutation and inserts. Inserts, merges and mutations must then continue without lost or duplicate rows.
"""

import itertools
import os
import sysconfig
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from applications import fetching
from applications.scene import MARKS, Scene
import pytest

from harness import cleanup, web
from harness.client import Client
from harness.ensemble import Ensemble
from harness.network import free_ports
from harness.processes import environment, run, spawn, wait_for_exit
from harness.server import Server
from harness.waiting import wait_for, wait_for_value

pytestmark = MARKS
CONFIG = '''<yandex>
  <logger><level>information</level><console>1</console></logger>
  <listen_host>127.0.0.1</listen_host><interserver_http_host>127.0.0.1</interserver_http_host>
  <http_port>{ports[0]}</http_port><tcp_port>{ports[1]}</tcp_port>
  <interserver_http_port>{ports[2]}</interserver_http_port>
  <path>{home}/</path><tmp_path>{home}/tmp/</tmp_path><mark_cache_size>100000000</mark_cache_size>
  <users_config>users.xml</users_config><default_profile>default</default_profile>
  <zookeeper><node><host>{server.host}</host><port>{server.port}</port></node></zookeeper>
</yandex>
'''
USERS = '''<yandex>
  <profiles><default/></profiles><quotas><default/></quotas>
  <users><default>
    <password/><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota>
  </default></users>
</yandex>
'''


class Replica:
    """A server of ClickHouse that is connected to SERVER, with the replicated table `numbers`."""

    def __init__(self, server, name=None, columns='n UInt64'):
        self.home, self.ports = cleanup.folder(), free_ports(3)
        self.start(server)
        self.ask("CREATE TABLE numbers (%s) ENGINE = ReplicatedMergeTree('/numbers', '%s') ORDER BY n"
                 % (columns, name or server.sid))

    def start(self, server):
        root, home = fetching.from_debian('clickhouse-server'), self.home
        Path(home, 'config.xml').write_text(CONFIG.format(ports=self.ports, home=home, server=server))
        Path(home, 'users.xml').write_text(USERS)
        arch = sysconfig.get_config_var('MULTIARCH')
        libraries = f'{root}/lib/{arch}:{root}/usr/lib/{arch}:{root}/usr/lib/{arch}/clickhouse:{root}/usr/lib'
        self.process = spawn(
            next(root.glob('usr/*bin/clickhouse-server')), '--config-file=%s/config.xml' % home, cwd=home,
            env=environment(LD_LIBRARY_PATH=libraries))
        wait_for(lambda: self.ask('SELECT 1'), 'ClickHouse to serve', ignore=OSError)

    def stop(self):
        self.process.terminate()
        wait_for_exit(self.process)

    def ask(self, query):
        answer = web.ask(self.ports[0], '/', 'POST', query)
        assert answer.status == 200, answer.text
        return answer.text

    def numbers(self):
        return list(map(int, self.ask('SELECT n FROM numbers ORDER BY n').split()))


@pytest.mark.no_retry('checks for lost writes')
def test_no_session_is_lost_and_no_insert_fails(ours):
    scene = Scene(ours)
    replicas, inserted, halt = [Replica(server) for server in scene.staying], [], threading.Event()

    def insert():
        for number, replica in enumerate(itertools.cycle(replicas)):
            replica.ask('INSERT INTO numbers VALUES (%d)' % number)
            inserted.append(number)
            if halt.wait(0.1):
                return

    def assert_working():
        goal = len(inserted) + 4
        wait_for(lambda: len(inserted) >= goal or inserting.done() and inserting.result(), 'further inserts')

    inserting = cleanup.enter(ThreadPoolExecutor()).submit(insert)
    cleanup.at_end(halt.set)
    assert_working()
    scene.disrupt(assert_working)
    halt.set()
    inserting.result()
    for replica in replicas:
        wait_for_value(replica.numbers, inserted, 'the rows of a replica')


def test_replicas_go_on_after_an_import_from_java(build, ours, java, folder):
    source, rows = Server(java).start(), {}
    replicas = first, second = [Replica(source, name, 'n UInt64, v UInt64') for name in 'ab']

    def insert(replica, numbers):
        for number in numbers:
            replica.ask('INSERT INTO numbers VALUES (%d, 0)' % number)
            rows.setdefault(number, 0)

    def add_to_all(replica, amount):
        replica.ask('ALTER TABLE numbers UPDATE v = v + %d WHERE 1' % amount)
        rows.update({number: value + amount for number, value in rows.items()})

    def assert_rows(*among):
        for replica in among:
            wait_for_value(lambda: replica.ask('SELECT n, v FROM numbers ORDER BY n'),
                           ''.join('%d\t%d\n' % row for row in sorted(rows.items())), 'the rows of a replica')

    insert(first, range(10))
    insert(second, range(10, 20))
    add_to_all(first, 1)
    assert_rows(first, second)
    second.stop()  # what follows waits for it in the log
    insert(first, range(20, 30))
    add_to_all(first, 10)
    first.stop()
    with Client(source) as client:
        wait_for(lambda: not any(client.exists('/numbers/replicas/%s/is_active' % name) for name in 'ab')
                 and not client.children('/numbers/leader_election'), 'the sessions to end')
    run(build.tool, 'import', '--from', source.address, '--to', folder, '--ids', '1,2,3')
    source.stop()

    ensemble = Ensemble([ours] * 3)
    for member in ensemble:
        os.rename('%s/%d/version-2' % (folder, member.sid), member.data_dir + '/version-2')
    ensemble.start()
    first.start(ensemble[1])
    second.start(ensemble[2])
    assert_rows(first, second)
    for replica in replicas:
        wait_for_value(lambda: replica.ask('SELECT is_readonly FROM system.replicas'), '0\n', 'a writable replica')
    insert(second, range(25, 40))  # five of them are known as duplicates
    insert(first, range(40, 50))
    add_to_all(second, 100)
    first.ask('ALTER TABLE numbers DELETE WHERE n % 7 = 0')
    for number in range(0, 50, 7):
        del rows[number]
    assert_rows(first, second)

    def is_merged():
        first.ask('OPTIMIZE TABLE numbers')
        return all(replica.ask('SELECT count() FROM system.parts WHERE active') == '1\n' for replica in replicas)

    wait_for(is_merged, 'one part on each replica')
    assert_rows(first, second)
