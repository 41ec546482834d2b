"""crashes.py -- detects crashes and sanitizer reports of the programs that tests run."""

import contextlib
import re
import signal
import weakref
from pathlib import Path

from harness import cleanup

SANITIZER_REPORT = re.compile(r'(?:ERROR|WARNING): \w+Sanitizer|: runtime error: ')
_CRASH_MESSAGE = re.compile('|'.join([
    SANITIZER_REPORT.pattern,
    r': assertion failed: ',
    r'Segmentation fault|core dumped',  # a shell
    r'code=(?:killed|dumped), status=\d+/(?:SEGV|BUS|FPE|ILL|SYS)',  # systemd, whose watchdog sends SIGABRT
    r'wine: Unhandled ',
    r'\(ours\) has ended, exit code',  # Server.assert_alive
]))
_SIGNALS = (signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV, signal.SIGSYS, signal.SIGTRAP)
# A shell reports the signal of its child as 128 + N.
_SIGNAL_OF_CODE = {code: number for number in _SIGNALS for code in (-number, 128 + number)}

_processes = weakref.WeakSet()
servers = weakref.WeakSet()  # the processes of our servers whose exit no test has requested or awaited
_evidence = []


def watch(process):
    """Makes `find` check a background process."""
    _processes.add(process)


def signal_of(code):
    """The name of the signal if the exit code is that of a crash, else None."""
    return _SIGNAL_OF_CODE[code].name if code in _SIGNAL_OF_CODE else None


def check(code=None, output=''):
    """Records a crash if a program's exit code or output shows one."""
    if name := signal_of(code):
        _evidence.append(name)
    elif found := _CRASH_MESSAGE.search(output):
        _evidence.append(found[0].strip(': '))


def reset():
    """Discards the recorded crashes."""
    _evidence.clear()


def find(failure):
    """Returns the first sign of a crash since `reset`, or None. Also searches the text of FAILURE and all logs."""
    for process in list(_processes):
        check(process.poll())
    check(output=failure)
    for scope in cleanup.open_scopes:
        for path, read in scope.logs.items():
            check(output=read() or '')
            with contextlib.suppress(OSError):
                check(output=Path(path).read_text(errors='replace'))
    exits = ['a server exited with code %d' % process.returncode for process in list(servers) if process.poll()]
    return next(iter(_evidence + exits), None)
