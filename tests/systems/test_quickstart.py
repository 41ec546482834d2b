"""Runs unix/quickstart.sh and unix/setup.sh with stand-ins for package managers and CMake, which note their calls."""

import os
import shutil
import signal
import socket
from pathlib import Path

import pytest

from harness import cleanup, options
from harness.network import free_port
from harness.processes import run
from scripts.home import mode_at

TOOLS = ('sh', 'dirname', 'env', 'grep', 'mkdir', 'cat', 'rm')  # not nproc, which macOS lacks
# Packages are lines in the file `installed`; one in `unknown` cannot be installed.
MANAGER = '''for last; do :; done
case " $* " in *" -q "* | *" -e "* | *" list "*) exec grep -qxF -- "$last" "$HOME/installed" ;; esac
echo "${0##*/} $*" >>"$HOME/calls"
for word; do ! grep -qxF -- "$word" "$HOME/unknown" || exit 1; done
printf '%s\\n' "$@" >>"$HOME/installed"'''
FIRST_CALLS = {'dnf': 'dnf install -y gcc ', 'zypper': 'zypper --non-interactive install gcc ', 'apk': 'apk add -U gcc ',
               'brew': 'brew install cmake ', 'pkg': 'pkg install cmake-core '}


class Machine:
    """Its PATH has a few tools and the stand-ins, and no real package manager."""

    def __init__(self, manager=None):
        self.home = Path(cleanup.folder())
        (self.home / 'bin').mkdir()
        (self.home / 'unix').mkdir()
        for name in TOOLS:
            (self.home / 'bin' / name).symlink_to(shutil.which(name))
        for name in ('setup.sh', 'quickstart.sh'):
            shutil.copy(Path(options.ROOT, 'unix', name), self.home / 'unix')
        for name in ('installed', 'unknown', 'calls'):
            (self.home / name).touch()
        self.add('id', 'echo 1000')
        self.add('uname', 'echo ' + {'brew': 'Darwin', 'pkg': 'FreeBSD'}.get(manager, 'Linux'))
        self.add('sudo', 'printf "sudo " >>"$HOME/calls"; exec "$@"')
        self.add('pkg-config', 'exit 0')
        for name in ('rpm', manager) if manager else ():
            self.add(name, MANAGER)

    def add(self, name, script):
        (self.home / 'bin' / name).write_text(f'#!/bin/sh\n{script}\n')
        (self.home / 'bin' / name).chmod(0o755)

    def run(self, script, *words, code=0):
        return run(self.home / 'unix' / script, *words, code=code, env={'PATH': f'{self.home}/bin', 'HOME': self.home})

    def calls(self):
        return (self.home / 'calls').read_text().splitlines()


@pytest.mark.parametrize('manager', FIRST_CALLS)
def test_what_is_missing_is_installed_once(manager):
    machine = Machine(manager)
    machine.run('setup.sh')
    calls = machine.calls()
    assert calls[0].startswith(('' if manager == 'brew' else 'sudo ') + FIRST_CALLS[manager])
    assert ' apr' in calls[0] and ' llhttp' in calls[1] and 'node' not in str(calls) and 'openssl3' not in str(calls)
    machine.run('setup.sh')
    assert machine.calls() == calls


def test_on_rhel_8_openssl_3_is_installed_and_what_cannot_be_is_named():
    machine = Machine('dnf')
    machine.add('pkg-config', 'exit 1')
    (machine.home / 'unknown').write_text('llhttp-devel\n')
    said = machine.run('setup.sh').stderr
    assert 'llhttp-devel is not installed' in said and 'EPEL' in said
    assert {'openssl3-devel', 'libedit-devel'} <= set((machine.home / 'installed').read_text().split())


def test_a_package_that_is_needed_and_cannot_be_installed_ends_the_script():
    machine = Machine('apk')
    (machine.home / 'unknown').write_text('apr-dev\n')
    machine.run('setup.sh', code=1)
    assert len(machine.calls()) == 1


def test_without_sudo_the_command_for_root_is_shown():
    machine = Machine('apk')
    (machine.home / 'bin/sudo').unlink()
    assert 'run as root: apk add -U gcc ' in machine.run('setup.sh', code=1).stderr
    assert machine.calls() == []


def test_an_unknown_system_is_told_what_the_build_needs():
    assert 'APR, zlib, OpenSSL 3 and llhttp' in Machine().run('quickstart.sh', code=1).stderr


@pytest.mark.parametrize('words', [['port'], ['2181', '2182'], ['--help'], ['-DZK_TLS=OFF', '2181']])
def test_wrong_arguments_install_nothing(words):
    machine = Machine('dnf')
    assert machine.run('quickstart.sh', *words, code=2).stderr.startswith('usage: ')
    assert machine.calls() == []


def test_it_installs_builds_with_the_given_options_and_starts_a_server(build, own_network):
    machine, port = Machine('brew'), free_port()
    machine.add('cmake', 'echo "cmake $*" >>"$HOME/calls"')
    machine.add('getconf', 'echo 7')
    (machine.home / 'build/bin').mkdir(parents=True)
    zkserver = shutil.copy(build.server, machine.home / 'build/bin')
    cleanup.at_end(lambda: [os.kill(int(path.read_text()), signal.SIGKILL) for path in machine.home.rglob('*.pid')])
    with socket.socket() as taken:  # a failed attempt must not become the default server
        taken.bind(('127.0.0.1', 0))
        machine.run('quickstart.sh', taken.getsockname()[1], code=1)
    assert f'serving on 127.0.0.1:{port}' in machine.run('quickstart.sh', port, '-DZK_HTTP=OFF').stdout
    assert mode_at(port) == 'standalone'
    assert machine.calls()[-2].endswith(' -DZK_HTTP=OFF') and machine.calls()[-1].endswith(' -j 7')
    assert 'already' in machine.run('quickstart.sh', port).stdout
    second = free_port()
    stop_second = machine.run('quickstart.sh', second).stdout.splitlines()[-1]
    assert 'Mode: standalone' in run(zkserver, 'status').stdout
    assert 'standalone' in run(zkserver, 'health', code=None).stdout  # the test machine's disk may cause a warning
    run(zkserver, 'stop')
    assert (mode_at(port), mode_at(second)) == (None, 'standalone')
    run(*stop_second.split())
    assert mode_at(second) is None
