"""run.py -- measures what the clients of Paddock and of ZooKeeper experience in each scenario of faults.py.

    unix/python.sh -m pytest -m native tests/accidents/comparison/run.py [-k slow_disk]     # as root, on an idle machine
    unix/python.sh -m comparison.report                          # updates docs/developing/measurements.md

This is a benchmark, so pytest does not collect it by default.
"""

import json
import socket
from pathlib import Path

import pytest

from comparison.clients import Clients
from comparison.faults import SCENARIOS
from comparison.report import RESULTS
from ensemble.counters import CURATOR
from harness import programs, releases, wire as w
from harness.client import Client
from harness.disruptions import Disruptable
from harness.server import JAVA, JAVA_CLASSPATH, JAVA_FOR_SHORT_RUNS
from harness.waiting import let_pass, wait_for

pytestmark = pytest.mark.root
DEFAULTS = dict.fromkeys(('maxSessionTimeout', 'snapCount', 'preAllocSize', 'fastleader.maxNotificationInterval'))
WARM_UP_REQUESTS = 20000  # more than the 15,000 calls after which a JVM optimizes a method fully


@pytest.fixture(scope='module')
def curator():
    return programs.compile_java(Path(__file__).with_name('Clients.java'), '-Djdk.net.hosts.file=/dev/null',
                                 classpath=':'.join([JAVA_CLASSPATH, *CURATOR]), lint='none')


def start(kind, has_observer):
    """The servers know each other by hostnames, which only the file `hosts_file` resolves."""
    classpath = releases.classpath(releases.REFERENCE)
    ensemble = Disruptable([kind] * (3 + has_observer), DEFAULTS)
    ensemble.hosts_file, switch = Path(ensemble.home, 'hosts'), Path(ensemble.home, 'nsswitch.conf')
    ensemble.hosts_file.write_text(f'127.0.0.1 localhost {socket.gethostname()}\n' +
                                   ''.join(f'{member.host} zk{member.sid}.test\n' for member in ensemble))
    switch.write_text('hosts: files\n')
    ensemble.listed()[-1].observer = has_observer
    for member in ensemble:
        member.java_classpath = classpath
        member.java_options = [option for option in member.java_options if option not in JAVA_FOR_SHORT_RUNS]
        member.prefix = [*member.prefix, 'sh', '-c', f'mount --bind {ensemble.hosts_file} /etc/hosts && '
                         f'mount --bind {switch} /etc/nsswitch.conf && exec "$@"', 'sh']
        member.cfg.update({f'server.{each.sid}': each.server_line().replace(each.host, f'zk{each.sid}.test')
                           for each in ensemble})
    return ensemble.start()


def warm_up(ensemble):
    """Both systems get the same requests, so that their histories are equally long."""
    for member in ensemble:
        with wait_for(lambda: Client(member), 'a session', ignore=OSError) as client:
            client.do_all(w.SET_DATA, [w.set_data('/value', b'warm')] * WARM_UP_REQUESTS)
            client.do_all(w.GET_DATA, [w.path_watch('/value')] * WARM_UP_REQUESTS)


@pytest.mark.parametrize('system', ['Paddock', 'ZooKeeper'])
@pytest.mark.parametrize('scenario', SCENARIOS)
def test_every_client_recovers(ours, curator, scenario, system):
    ensemble = start(ours if system == 'Paddock' else JAVA, scenario == 'lagging_observer')
    wait_for(lambda: Client(ensemble[1]), 'a session', ignore=OSError).create('/value')
    warm_up(ensemble)
    clients = Clients(ensemble, curator)
    clients.take_statistics()
    let_pass(2)
    clients.take_statistics()
    affected = SCENARIOS[scenario](ensemble)
    let_pass(2)
    rows = [{**row, 'affected': affected is not None and row['sid'] == affected.sid} for row in clients.take_statistics()]
    assert len(rows) == 4 * len(ensemble.members)
    RESULTS.mkdir(parents=True, exist_ok=True)
    (RESULTS / f'{scenario}-{system}.json').write_text(json.dumps(rows))
