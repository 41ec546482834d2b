"""Tests win\\quickstart.cmd and win\\test.cmd, with stand-ins for MSYS2 and the binaries of the cross build."""

import shutil
from pathlib import Path

import pytest

from harness import cleanup, options, wine
from harness.client import Client
from harness.network import free_port, is_listening
from harness.processes import environment, run

pytestmark = pytest.mark.builds('windows')

# Prints its command line, and fails if that contains the variable FAILING.
STAND_IN = r'''#include <stdio.h>
#include <stdlib.h>
#include <string.h>
int main(int argc, char **argv)
{
    int code = 0;
    for (int i = 0; i < argc; i++) {
        printf("%s ", argv[i]);
        if (getenv("FAILING") && strstr(argv[i], getenv("FAILING")))
            code = strstr(argv[0], "test_") ? -1 : 1;
    }
    return code;
}'''


@pytest.fixture(scope='module')
def stand_in():
    path = Path(cleanup.folder(), 'stand-in.exe')
    run('x86_64-w64-mingw32-gcc', '-x', 'c', '-o', path, '-', input=STAND_IN)
    return path


@pytest.fixture
def source(build, windows, folder, stand_in):
    path = Path(folder, 'my source (1)')
    shutil.copytree(options.ROOT + '/win', path / 'win')
    for directory, names in ((windows.drive_c / 'msys64/usr/bin', ('pacman', 'bash', 'cmake')),
                             (path / 'build/bin', ('test_a', 'test_b', 'zkserver'))):
        directory.mkdir(parents=True)
        for name in names:
            shutil.copy(stand_in, directory / f'{name}.exe')
    return path


def script(source, name, *words, code=0, **variables):
    return wine.run('cmd', '/c', f'win\\{name}.cmd', *words, cwd=source, code=code, merged=True,
                    env=environment(**variables), seconds=wine.SLOW).stdout


def test_quickstart_installs_packages_and_starts_a_server_that_the_printed_command_stops(build, source):
    shutil.copy(build.server, source / 'build/bin')
    port = free_port()
    assert 'usage' in script(source, 'quickstart', 'x1', code=2)
    assert 'www.msys2.org' in script(source, 'quickstart', port, code=1, MSYS2_ROOT='C:\\nowhere')
    assert 'serving' not in script(source, 'quickstart', port, code=1, FAILING='--build')
    assert '--needed mingw-w64-x86_64-gcc' in script(source, 'quickstart', port, FAILING='-Q')
    Client(port).create('/hello', b'world')
    assert (source / f'quickstart/{port}/data/version-2').is_dir()
    output = script(source, 'quickstart', port)
    assert 'already running' in output
    (source / 'win/stop.cmd').write_text(output.split('Stop it:')[1], newline='\r\n')
    script(source, 'stop')
    assert not is_listening(port)


def test_a_failure_of_the_build_a_unit_test_or_the_self_test_fails_the_run(source):
    output = script(source, 'test')
    assert '3 passed, 0 failed' in output and '-Syu' not in output
    for failing in ('test_a', 'selftest'):
        assert '2 passed, 1 failed' in script(source, 'test', code=1, FAILING=failing)
    assert 'passed' not in script(source, 'test', code=1, FAILING='--preset', PADDOCK_COMPILER='msvc')


@pytest.mark.long
def test_real_unit_tests_and_the_self_test_pass(build, source):
    for name in ('zkserver', 'test_base', 'test_win'):
        shutil.copy(build.program(name), source / 'build/bin')
    assert '5 passed, 0 failed' in script(source, 'test')
