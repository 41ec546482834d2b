"""Tests the upgrade of a folder whose three services are an ensemble."""

import re
from pathlib import Path

import pytest

from harness import options
from harness.load import Load
from harness.network import free_ports
from harness.server import SUPER_DIGEST, four_letter, role_at
from harness.trees import read_tree
from harness.waiting import wait_for

pytestmark = pytest.mark.builds('windows')

SIDS = (1, 2, 3)


@pytest.fixture
def ports(setups, folder):
    """The client ports of the services Z1 to Z3 of E:\\zk. Z1 leads, and a stall of the machine does not change that."""
    setups.home = Path(folder, 'zk')
    setups.install('/SERVICE=none', '/DATA=data', '/D=E:\\zk')
    numbers = free_ports(9)
    common = ['tickTime=2000', 'initLimit=30', 'syncLimit=30', 'maxSessionTimeout=120000', 'leaderTimeoutMs=0',
              'leaderDiskTimeoutMs=0', 'admin.enableServer=false', 'DigestAuthenticationProvider.superDigest=' +
              SUPER_DIGEST, *(f'server.{n}=127.0.0.1:{numbers[n + 2]}:{numbers[n + 5]}' for n in SIDS)]
    for n in SIDS:
        (setups.home / f'data/{n}').mkdir()
        (setups.home / f'data/{n}/myid').write_text(f'{n}\n')
        (setups.home / f'conf/z{n}.cfg').write_text(
            '\n'.join([f'dataDir=E:/zk/data/{n}', f'clientPort={numbers[n - 1]}', *common, '']))
        setups.server('install', '-n', f'Z{n}', f'E:\\zk\\conf\\z{n}.cfg')
        setups.server('start', '-n', f'Z{n}')

    def is_led_by_the_first():
        roles = [role_at(port) for port in numbers[:3]]
        if all(roles) and roles[0] != 'leader':
            setups.server('handover', '1', '-n', 'Z1')
        return roles == ['leader', 'follower', 'follower']

    wait_for(is_led_by_the_first, 'server 1 to lead', ignore=AssertionError)
    return numbers[:3]


def versions(ports):
    return [wait_for(lambda: re.search(r'paddock-([\d.]+),', four_letter(port, 'srvr')), 'a version')[1]
            for port in ports]


def upgrade(setups, way, is_complete=True):
    if way == 'setup':
        setups.install('/D=E:\\zk', code=0 if is_complete else 3)
    else:
        setups.install_package('INSTALLDIR=E:\\zk', fails=not is_complete)


@pytest.mark.parametrize('way', ['setup', pytest.param('package', marks=pytest.mark.long)])
def test_an_upgrade_under_load_loses_no_write_and_no_session(setups, installers, newer, ports, way):
    load = Load([f'127.0.0.1:{port}' for port in ports], count=options.size(3, 9), pause=options.size(0.1, 0.01),
                timeout=120.0, slow_pause=options.size(0.1, 0.05))
    assert versions(ports) == [installers.version] * 3
    setups.use(newer)
    upgrade(setups, way)
    assert re.findall(r'(?:server |service Z)(\d)(?::| is) (a quorum remains|drained|Stopping|Starting)',
                      setups.told()) == [
        (sid, step) for sid in '231' for step in ('a quorum remains', 'drained', 'Stopping', 'Starting')]
    assert versions(ports) == [newer.version] * 3
    assert list(setups.home.glob('bin/*.replaced-*')) == []
    load.wait_for_progress(3)
    load.stop()
    for port in ports:
        load.check(read_tree(port), sessions_kept=True)
    print(load.describe())


@pytest.mark.long
def test_services_that_the_quorum_needs_keep_running_the_former_version(setups, installers, newer, ports):
    setups.server('stop', '-n', 'Z3')
    setups.use(newer)
    upgrade(setups, 'setup', is_complete=False)
    for text in ('not ok to stop server 2', 'service Z1 is not restarted', 'service Z2 is not restarted'):
        assert text in setups.told()
    assert versions(ports[:2]) == [installers.version] * 2
    assert 'Z3: stopped' in setups.server('list')
    setups.server('start', '-n', 'Z3')
    setups.server('restart-services')
    assert versions(ports) == [newer.version] * 3
    setups.uninstall('/PURGE=1')
    assert not setups.home.exists(), setups.left()
