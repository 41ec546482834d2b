"""Tests that replicas of ClickHouse, which gives up a session with its connection, outlast the loss of the leader."""

import itertools
import sysconfig
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from applications import fetching
from applications.scene import MARKS, Scene
from harness import cleanup, web
from harness.network import free_ports
from harness.processes import environment, spawn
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

    def __init__(self, server):
        root, home, self.ports = fetching.from_debian('clickhouse-server'), cleanup.folder(), free_ports(3)
        Path(home, 'config.xml').write_text(CONFIG.format(ports=self.ports, home=home, server=server))
        Path(home, 'users.xml').write_text(USERS)
        libraries = root / 'usr/lib' / sysconfig.get_config_var('MULTIARCH')
        spawn(next(root.glob('usr/*bin/clickhouse-server')), '--config-file=%s/config.xml' % home, cwd=home,
              env=environment(LD_LIBRARY_PATH='%s:%s/clickhouse:%s/usr/lib' % (libraries, libraries, root)))
        wait_for(lambda: self.ask('SELECT 1'), 'ClickHouse to serve', ignore=OSError)
        self.ask("CREATE TABLE numbers (n UInt64) ENGINE = ReplicatedMergeTree('/numbers', '%d') ORDER BY n"
                 % server.sid)

    def ask(self, query):
        answer = web.ask(self.ports[0], '/', 'POST', query)
        assert answer.status == 200, answer.text
        return answer.text

    def numbers(self):
        return list(map(int, self.ask('SELECT n FROM numbers ORDER BY n').split()))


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
