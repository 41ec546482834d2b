"""Tests two installations on one machine: setup and MSI package change only their own.

No service is installed: which folder a run has changed shows in a program that was deleted before it."""

import shutil

import pytest

from harness import options, wine
from harness.processes import run
from windows.setups import KEY, PROGRAMS, has_key, system_path, value

pytestmark = pytest.mark.builds('windows')

LIST = 'HKLM\\Software\\Paddock Installations'
REPAIR = ('REINSTALL=ALL', 'REINSTALLMODE=amus')
USUAL = 'Program Files/Paddock'


def changed_by(setups, install, *words):
    """The folders into which INSTALL(*WORDS) has put the programs."""
    programs = {home: setups.c / home / 'bin/zktool.exe' for home in (USUAL, 'one', 'two')}
    before = {program: program.read_bytes() for program in programs.values() if program.exists()}
    for program in before:
        program.unlink()
    install(*words)
    changed = [home for home, program in programs.items() if program.exists()]
    for program, content in before.items():
        program.write_bytes(content)
    return changed


def give_data(home):
    (home / 'data/version-2').mkdir(parents=True)
    (home / 'data/version-2/log.1').write_text('precious')


def purge(setups, home):
    """Runs the uninstaller in place, so that its exit code is known."""
    program = setups.c / home / 'uninstall.exe'
    wine.run(program, '/S', '/PURGE=1', '_?=C:\\' + home)
    program.unlink(missing_ok=True)


@pytest.fixture
def neighbour(setups):
    """An installation of the setup in C:\\two; a function that lists its files."""
    setups.install('/SERVICE=none', '/DATA=data', '/PATH=1', '/D=C:\\two')
    give_data(setups.c / 'two')
    return lambda: setups.files(setups.c / 'two', setups.menu / 'Paddock')


def assert_nothing_is_left_after_the_last(setups):
    purge(setups, 'two')
    assert list(filter(has_key, (KEY, LIST, PROGRAMS + 'Paddock'))) == []
    assert list(setups.menu.glob('Paddock*')) == []
    assert 'two' not in system_path()


def test_the_package_and_the_setup_install_repair_and_remove_their_own_folders(setups, neighbour):
    assert changed_by(setups, setups.install_package, 'SERVICE=none', 'DATA=data') == [USUAL]
    assert changed_by(setups, setups.install) == ['two']
    assert changed_by(setups, setups.install_package, *REPAIR) == [USUAL]
    give_data(setups.home)
    before = neighbour()
    setups.remove_package('PURGE=1')
    assert not setups.home.exists()
    assert neighbour() == before
    assert value(PROGRAMS + 'Paddock', 'InstallLocation') == 'C:\\two'
    assert 'C:\\two\\bin' in system_path()
    assert_nothing_is_left_after_the_last(setups)


def test_a_second_setup_has_its_own_entries_and_neither_takes_nor_purges_the_data_of_the_first(setups, neighbour):
    setups.install('/SERVICE=none', '/DATA=C:\\two\\data', '/D=C:\\one', code=2)
    assert 'installation in C:\\two' in setups.told()
    assert not (setups.c / 'one').exists()
    setups.install('/SERVICE=none', '/DATA=data', '/D=C:\\one')
    assert value(PROGRAMS + 'Paddock 2', 'InstallLocation') == 'C:\\one'
    shutil.copy(setups.c / 'two/conf/zoo.cfg', setups.c / 'one/conf')
    before = neighbour()
    purge(setups, 'one')
    assert neighbour() == before
    assert not (setups.menu / 'Paddock 2').exists()
    assert value(PROGRAMS + 'Paddock 2', 'InstallLocation') == ''
    assert_nothing_is_left_after_the_last(setups)


def test_the_folder_of_a_package_without_a_list_is_found_and_no_other_taken_for_it(setups, neighbour, folder):
    setups.install_package('SERVICE=none', 'DATA=data', 'INSTALLDIR=C:\\one')
    wine.run('reg', 'delete', LIST, '/f')  # what the setups of 35c3186 leave
    wine.run('reg', 'add', KEY, '/v', 'InPath', '/t', 'REG_DWORD', '/d', '1', '/f')
    assert changed_by(setups, setups.install_package, *REPAIR) == ['one']
    setups.package = folder + '/newer.msi'
    run(options.ROOT + '/installer/win/msi.sh', setups.setup, '99.0.0', setups.package)
    assert changed_by(setups, setups.install_package, 'SERVICE=none') == ['one']
    purge(setups, 'one')
    before = setups.files(setups.c / 'two')
    setups.remove_package('PURGE=1')
    assert setups.files(setups.c / 'two') == before
    assert_nothing_is_left_after_the_last(setups)
