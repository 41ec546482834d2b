"""wine.py -- runs Windows programs under wine, in a prefix that nothing else uses.

The sockets of a Windows program are made by the wineserver of its prefix, in the network namespace of that server. So
each process of pytest has a prefix of its own: the fixture `wine`, which `build` asks for.
"""

import functools
import os
import shutil
import tempfile
from pathlib import Path
from unittest import mock

from harness import cleanup, crashes, once, options, processes

VARIABLES = {
    'WINEARCH': 'win64',
    'WINEDEBUG': '-all',
    # No offers to download runtimes, and no entries in the menus of this machine.
    'WINEDLLOVERRIDES': 'mscoree,mshtml,winemenubuilder.exe=',
}
SLOW = 600  # seconds for what takes long, such as making a prefix


@functools.cache
def _launcher():
    """Debian's wine has no preloader, so the heap of a program may lie where Windows has its shared user data
    (0x7ffe0000). One start in a thousand then ends with exit code 1 and without a word. Addresses that are not random
    keep the heap away from there."""
    processes.need('wine', 'wineserver')
    can_fix = shutil.which('setarch') and processes.run('setarch', '-R', 'true', code=None).returncode == 0
    return [*([shutil.which('setarch'), '-R'] if can_fix else []), shutil.which('wine')]


def command(*words):
    """The words that run a Windows program; the process keeps its pid."""
    return _launcher() + list(map(str, words))


def windows_path(path):
    return 'Z:' + str(path).replace('/', '\\')


def run(*words, code=0, merged=False, **more):
    """processes.run for a Windows program or script; its text has no carriage returns.

    Output goes through files: wine hands its own down to every process, so a pipe would stay open with a server that
    the program leaves behind."""
    __tracebackhide__ = True
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        try:
            done = processes.run(*command(*words), code=None, stdout=out, stderr=out if merged else err, **more)
        finally:  # a program that has crashed may hang in wine's debugger
            stdout, stderr = (os.pread(file.fileno(), os.fstat(file.fileno()).st_size, 0)
                              .decode('utf-8', 'replace').replace('\r', '') for file in (out, err))
            crashes.check(output=stdout[-20000:] + stderr)
    done.stdout, done.stderr = stdout, stderr
    assert code in (None, done.returncode), '%s\n%s%s' % (words, done.stdout[-3000:], done.stderr[-3000:])
    return done


def _wineserver(prefix, option):
    with open(os.devnull, 'w') as nowhere:  # it goes into the background with its output
        processes.run('wineserver', option, code=None, stdout=nowhere, stderr=nowhere,
                      env=processes.environment(WINEPREFIX=prefix))


def _end(prefix):
    """Ends the programs of this prefix, no others, and waits until its registry is written."""
    _wineserver(prefix, '-k')
    _wineserver(prefix, '-w')


def _start(prefix):
    """The wineserver stays between programs: one that starts while it ends may crash. The first program starts wine's
    own services, which keep its output open."""
    _wineserver(prefix, '-p')
    run('cmd', '/c', 'exit')


def restart():
    """Ends all programs of the present prefix. Now and then a wineserver keeps the sockets of a killed program: their
    ports stay in use, and it polls them without a pause."""
    _end(os.environ['WINEPREFIX'])
    _start(os.environ['WINEPREFIX'])


def _forget_socket(prefix):
    """Debian's wine notes in the prefix a temporary folder for its socket, and leaves both behind."""
    note = Path(prefix, 'wineserver')
    if note.exists():
        name = note.read_text()
        if name.startswith('wine-'):
            shutil.rmtree(Path(tempfile.gettempdir(), name), ignore_errors=True)
        note.unlink()


def _model():
    """A prefix to copy, kept for later runs: making one takes many seconds and 700 MB."""
    shared = Path(tempfile.gettempdir(), 'paddock-wine-%d' % os.getuid())
    shared.mkdir(0o700, exist_ok=True)
    assert shared.lstat().st_uid == os.getuid(), '%s belongs to another user' % shared
    prefix = shared / run('--version').stdout.split()[0] / 'prefix'
    with once.is_missing(prefix.parent) as is_missing:
        if is_missing:
            run('wineboot', '--init', seconds=SLOW, env=processes.environment(WINEPREFIX=prefix))
            # Making a prefix starts two service managers, which know nothing of each other's services.
            _end(prefix)
            _forget_socket(prefix)
            for link in [path for path in prefix.glob('drive_c/users/*/*') if path.is_symlink()]:
                link.unlink()  # it leads into the home of this user
                link.mkdir()
    return prefix


def _link_or_copy(source, target):
    """The programs and libraries of wine are nearly all of a prefix, and never written."""
    if '/drive_c/' in source and not source.endswith(('.ini', '.log', '.txt')):
        return os.link(source, target)
    return shutil.copy2(source, target)


class Wine:
    """A new Windows, in which all Windows programs run until the test or fixture ends; they end with it.

    Its programs have no display unless DISPLAY names one."""

    def __init__(self, display=None):
        self.prefix = Path(cleanup.folder(), 'prefix')
        self.drive_c = self.prefix / 'drive_c'
        cleanup.enter(mock.patch.dict(os.environ, VARIABLES, WINEPREFIX=str(self.prefix), DISPLAY=display or ''))
        shutil.copytree(_model(), self.prefix, symlinks=True, copy_function=_link_or_copy)
        if options.ucrtbase:
            library = self.drive_c / 'windows/system32/ucrtbase.dll'
            library.unlink()  # it is a link to the file of all prefixes
            shutil.copy(options.ucrtbase, library)
            os.environ['WINEDLLOVERRIDES'] += ';ucrtbase=n'
        cleanup.at_end(_forget_socket, self.prefix)
        cleanup.at_end(self.stop)
        self.start()

    def start(self):
        _start(self.prefix)

    def stop(self):
        _end(self.prefix)
