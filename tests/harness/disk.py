"""disk.py -- makes the disk of an unmodified server fail, hang or lose power, by preloading disk.c. Linux only."""

import contextlib
import functools
import tempfile
from pathlib import Path

from harness import cleanup, options, processes


@functools.lru_cache(maxsize=None)
def library(name='disk'):
    """The path of NAME.c as a shared library, which a process builds once."""
    processes.need('cc')
    path = cleanup.program.enter_context(tempfile.TemporaryDirectory(prefix='paddock-')) + '/%s.so' % name
    Path(path).parent.chmod(0o755)  # for servers of other accounts
    processes.run('cc', '-fPIC', '-shared', '-Wall', '-Wextra', *options.WERROR, '-D_GNU_SOURCE', '-o', path,
                  Path(__file__).with_name(name + '.c'), '-ldl')
    return path


class Disk:
    """The disk of SERVER from its next start on. cut_power needs JOURNAL, which slows each write."""

    def __init__(self, server, journal=False):
        self._fault, self._hang, self._journal = (Path(server.home, name) for name in ('fault', 'hang', 'journal'))
        self._slow = Path(server.home, 'slow')
        self._read_hang = server.env['ZK_READ_HANG_FILE'] = Path(server.home, 'read-hang')
        self._trace = server.env['ZK_TRACE_FILE'] = Path(server.home, 'trace')
        self._server = server
        server.env.update(LD_PRELOAD=library(), ZK_FAULT_FILE=self._fault, ZK_HANG_FILE=self._hang, ZK_SLOW_FILE=self._slow,
                          ZK_DISK_JOURNAL=self._journal if journal else None)

    def fail(self, kind, part, after=1):
        """Call number AFTER of KIND on files with PART in their path fails, and all later ones; disk.c has the kinds."""
        self._fault.write_text('%s %s %d\n' % (kind, part, after))

    def slow_down(self):
        """From now on each fsync takes three seconds; the fdatasync of a log is unchanged."""
        self._slow.touch()

    def slow_down_log(self):
        """Like slow_down, but each fdatasync also takes a second."""
        self._slow.write_text('log')

    def speed_up(self):
        """Ends slow_down."""
        self._slow.unlink()

    def repair(self):
        """Ends the fault for the next start: a server that has met it keeps it."""
        self._fault.unlink()

    @contextlib.contextmanager
    def hangs(self):
        """No sync of a log returns meanwhile."""
        self._hang.touch()
        try:
            yield
        finally:
            self._hang.unlink()

    @contextlib.contextmanager
    def writes_hang(self):
        """No write to a log returns meanwhile."""
        self.fail('stall', '/log.')
        try:
            yield
        finally:
            self._fault.unlink()

    @contextlib.contextmanager
    def reads_hang(self):
        """No log can be opened for reading meanwhile. Yields a function that tells whether the server is waiting for one."""
        self._read_hang.touch()
        try:
            yield lambda: self._read_hang.stat().st_size > 0
        finally:
            self._read_hang.unlink()

    def start_trace(self):
        self._trace.touch()

    def trace(self):
        """The syncs and renames of the configuration and its directory since start_trace: (call, thread, file name)."""
        config = Path(self._server.config_path).resolve()
        calls = (line.split(' ', 2) for line in self._trace.read_text().split('\n')[:-1])
        return [(call, thread, Path(path).name) for call, thread, path in calls
                if Path(path) == config.parent or Path(path).name.startswith(config.name)]

    def synced_directories(self):
        """Needs JOURNAL."""
        return {Path(line.split(' ', 3)[3]) for line in self._journal.read_text().splitlines() if line[0] == 'D'}

    def cut_power(self):
        """Zeroes the bytes of logs whose sync has failed, unless they were written and synced again."""
        waiting, lost = {}, {}
        for line in self._journal.read_text().splitlines():
            what, offset, size, path = line.split(' ', 3)
            if what == 'W':
                waiting.setdefault(path, set()).update(range(int(offset), int(offset) + int(size)))
            elif what == 'F':
                lost.setdefault(path, set()).update(waiting.pop(path, ()))
            else:
                lost.get(path, set()).difference_update(waiting.pop(path, ()))
        for path, offsets in lost.items():
            content = bytearray(Path(path).read_bytes())
            for offset in offsets:
                content[offset] = 0
            Path(path).write_bytes(content)
