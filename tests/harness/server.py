"""server.py -- starts and stops one server, ours or Java's.

The kind of a server is JAVA, or the path of our program; one that ends in .exe is run by wine. All read the same
zoo.cfg and listen on a free port of 127.0.0.1, so a test can start a server again on the same directory, or open the
directory of one kind with the other.

JAVA is the server on the class path ZK_JAVA_CLASSPATH, by default Debian's. ZK_TEST_IO_THREADS is the ioThreads of our
servers, as it is in unit tests.
"""

import base64
import contextlib
import functools
import hashlib
import os
import re
import signal
import socket
import subprocess
from unittest import SkipTest

from harness import cleanup, crashes, options, processes, together, wine
from harness.network import free_port
from harness.waiting import PATIENCE, wait_for

JAVA = 'java'
JARS = '/usr/share/java'
# The package names two jars less than its classes for TLS need.
JAVA_CLASSPATH = os.environ.get('ZK_JAVA_CLASSPATH') or ':'.join('%s/%s.jar' % (JARS, name) for name in (
    'zookeeper', 'slf4j-simple', 'netty-codec', 'netty-resolver'))
JAVA_FOR_SHORT_RUNS = ('-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1')
CHEAP_JVM = ('-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote', '-XX:-UsePerfData')
SUPER_AUTH = b'super:secret'
SUPER_DIGEST = 'super:' + base64.b64encode(hashlib.sha1(SUPER_AUTH).digest()).decode()
LEADER, FOLLOWER, OBSERVER, STANDALONE = 'leader', 'follower', 'observer', 'standalone'

# Java properties without the "zookeeper." prefix cannot be written into zoo.cfg.
_SYSTEM_ONLY = ('jute.maxbuffer', 'readonlymode.enabled', 'znode.container.')


def four_letter(port, word, timeout=PATIENCE, host='127.0.0.1'):
    """Sends one four-letter word and returns the whole reply."""
    with socket.create_connection((host, port), timeout) as s:
        s.sendall(word.encode())
        return b''.join(iter(lambda: s.recv(65536), b'')).decode('utf-8', 'replace')


def role_at(port, host='127.0.0.1'):
    """The mode that srvr shows; None if nothing serves at PORT, or it does not answer at once."""
    try:
        found = re.search(r'^Mode: (\S+)', four_letter(port, 'srvr', 3.0, host), re.M)
    except OSError:
        return None
    return found and found[1]


def mntr_at(port, host='127.0.0.1'):
    """The values of mntr by name, without the prefix zk_."""
    lines = four_letter(port, 'mntr', host=host).splitlines()
    return {name[3:]: value for name, _, value in (line.partition('\t') for line in lines)}


@functools.cache
def java_release(classpath):
    """The release of the ZooKeeper on CLASSPATH, such as (3, 9, 3)."""
    output = processes.run('java', *JAVA_FOR_SHORT_RUNS, '-cp', classpath, 'org.apache.zookeeper.Version', '--short').stdout
    return tuple(map(int, re.search(r'^(\d+)\.(\d+)\.(\d+)', output, re.M).groups()))


def need_java():
    processes.need('java')
    if 'ZK_JAVA_CLASSPATH' not in os.environ:
        processes.need(JARS + '/zookeeper.jar')
        if java_release(JAVA_CLASSPATH) < (3, 8):
            raise SkipTest('the installed ZooKeeper is too old: set ZK_JAVA_CLASSPATH to the jars of 3.8 or later')


def command_of(program):
    """The words that run one of our programs, built for this system or for Windows."""
    return wine.command(program) if program.endswith('.exe') else [program]


class Server:
    """One server and its directory; it ends with the test. Each of these can be changed before a start:

    cfg      keys of zoo.cfg; None removes a default
    lines    text after the keys
    props    Java properties that zoo.cfg cannot hold
    env      variables of the process
    prefix   a command that runs the server, such as prlimit with its options
    home     the directory of zoo.cfg, data and server.log; with SPLIT the logs of transactions are in datalog
    """

    java_heap = '512m'
    java_options = JAVA_FOR_SHORT_RUNS
    jvm = 'java'
    java_classpath = JAVA_CLASSPATH
    java_jars = ()  # beside java_classpath

    _crash = None  # the signal of its first crash, which fails the test even if all assertions pass

    def __init__(self, kind, cfg=None, props=None, env=None, prefix=(), home=None, split=False):
        self.kind = kind
        self.home = str(home or cleanup.folder())
        self.host, self.port = '127.0.0.1', free_port()
        self.proc = None
        self.lines, self.env, self.prefix = '', dict(env or {}), list(prefix)
        self.props = {'znode.container.checkIntervalMs': '500'}
        self.cfg = {
            'tickTime': '2000',
            'dataDir': self.home + '/data',
            'dataLogDir': self.home + '/datalog' if split else None,
            'clientPortAddress': '127.0.0.1',
            'admin.enableServer': 'false',
            '4lw.commands.whitelist': '*',
            'maxClientCnxns': '0',
            'maxSessionTimeout': '7200000',
            'extendedTypesEnabled': 'true',
            'DigestAuthenticationProvider.superDigest': SUPER_DIGEST,
            'preAllocSize': '64',
        }
        for key, value in (cfg or {}).items():
            (self.props if key.startswith(_SYSTEM_ONLY) else self.cfg)[key] = value
        self.props.update(props or {})
        self.config_path, self.log_path = self.home + '/zoo.cfg', self.home + '/server.log'
        if options.together:
            together.prepare(self)
        cleanup.show_on_failure(self.log_path)
        cleanup.at_end(self._end)

    def __str__(self):
        return 'the server (%s)' % ('Java' if self.is_java else 'ours')

    def __enter__(self):
        return self.start()

    def __exit__(self, *unused):
        self._reap()

    @property
    def is_java(self):
        return self.kind == JAVA

    @property
    def is_windows(self):
        return self.kind.endswith('.exe')

    @property
    def address(self):
        return '%s:%d' % (self.host, self.port)

    @property
    def data_dir(self):
        return self.cfg['dataDir']

    # ---- starting and ending

    def settings(self):
        """All keys of zoo.cfg."""
        threads = None if self.is_java else os.environ.get('ZK_TEST_IO_THREADS')
        features = together.settings(self) if options.together else {}
        return {'ioThreads': threads, 'clientPort': self.port, **features, **self.cfg}

    def write_config(self):
        settings = {key: value for key, value in self.settings().items() if value is not None}
        for folder in (self.home, settings.get('dataDir'), settings.get('dataLogDir')):
            if folder:
                os.makedirs(folder, exist_ok=True)
        with open(self.config_path, 'w') as f:
            f.write(''.join('%s=%s\n' % item for item in settings.items()) + self.lines)
        return self.config_path

    def _java_program(self):
        """The class path and the main class."""
        return self.java_classpath, 'org.apache.zookeeper.server.quorum.QuorumPeerMain'

    def _command(self):
        flags = ['-D%s=%s' % item for item in sorted(self.props.items()) if item[1] is not None]
        if not self.is_java:
            return command_of(self.kind) + [self.config_path], {'SERVER_JVMFLAGS': ' '.join(flags)}
        need_java()
        classpath, main = self._java_program()
        return [self.jvm, '-Xmx' + self.java_heap, *self.java_options, '-Dfile.encoding=UTF-8',
                '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', *flags,
                '-cp', ':'.join([classpath, *self.java_jars]), main, self.config_path], {}

    def launch(self, kind=None, keep_config=False):
        """Starts the process, as KIND from now on, and does not wait until it serves. KEEP_CONFIG leaves zoo.cfg as the
        test or the server has written it."""
        assert not self.alive(), '%s runs already' % self
        self._reap()
        self.kind = kind or self.kind
        if not keep_config:
            self.write_config()
        command, variables = self._command()
        with open(self.log_path, 'ab') as log:
            self.proc = subprocess.Popen(
                self.prefix + command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.home,
                env=processes.environment(**{'JAVA_TOOL_OPTIONS': None, **variables, **self.env}),
                start_new_session=self.is_windows)
        crashes.watch(self.proc)
        if not self.is_java:
            crashes.servers.add(self.proc)
        return self

    def start(self, kind=None, keep_config=False):
        """Starts the server and waits until it serves."""
        self.launch(kind, keep_config)
        # Java's server sometimes hangs at its start on a busy machine.
        for _ in range(2 if self.is_java else 0):
            with contextlib.suppress(AssertionError):
                return self.wait_until_serving(PATIENCE / 3)
            self.kill()
            self.launch(keep_config=True)
        return self.wait_until_serving()

    def start_refused(self, kind=None, keep_config=False):
        """Starts a server that has to end by itself; returns its exit code and what it has logged."""
        offset = self.log_size()
        self.launch(kind, keep_config)
        wait_for(lambda: not self.alive() or self.role(), '%s to end' % self)
        assert not self.alive(), '%s serves' % self
        return self.wait_for_exit(), self.log_since(offset)

    def wait_until_serving(self, seconds=PATIENCE):
        wait_for(lambda: self.assert_alive().role(), '%s to serve' % self, seconds)
        return self

    def wait_for_exit(self):
        """The exit code of a server that ends by itself."""
        processes.wait_for_exit(self.proc)
        return self.kill()

    def alive(self):
        return self.proc is not None and self.proc.poll() is None

    def assert_alive(self):
        assert self.alive(), '%s has ended, exit code %s' % (self, self.proc and self.proc.returncode)
        return self

    def stop(self):
        """Asks the server to end, and returns its exit code."""
        if not self.alive():
            return self.kill()
        # wine makes Ctrl+C of an interrupt, and has no other signal after which a program can end by itself.
        self.proc.send_signal(signal.SIGINT if self.is_windows else signal.SIGTERM)
        self.resume()
        if not self.is_java:
            return self.wait_for_exit()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.proc.wait(15)
        return self.kill()

    def kill(self):
        """Ends the server by SIGKILL, and returns its exit code. Under wine all other programs end with it."""
        was_alive = self.alive()
        code = self._reap()
        if was_alive and self.is_windows:
            wine.restart()
        return code

    def _reap(self):
        if self.proc is None:
            return None
        code = processes.kill(self.proc)
        crashes.servers.discard(self.proc)
        self.proc = None
        if not self.is_java:
            self._crash = self._crash or crashes.signal_of(code)
        return code

    def restart(self):
        self.stop()
        return self.start()

    def _end(self):
        self._reap()
        log = self.log()
        crashes.check(output=log)
        found = crashes.SANITIZER_REPORT.search(log)
        assert not found, log[found.start():found.start() + 6000]
        assert not self._crash, '%s crashed with %s:\n%s' % (self, self._crash, log[-3000:])

    def pause(self):
        """Suspends the process, and returns when all its threads have stopped."""
        self.proc.send_signal(signal.SIGSTOP)
        wait_for(lambda: processes.is_suspended(self.proc.pid), '%s to be suspended' % self)

    def resume(self):
        self.proc.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def paused(self):
        self.pause()
        try:
            yield
        finally:
            self.resume()

    # ---- asking

    def word(self, word):
        return four_letter(self.port, word, host=self.host)

    def mntr(self):
        return mntr_at(self.port, self.host)

    def role(self):
        """LEADER, FOLLOWER, OBSERVER, STANDALONE or 'read-only'; None if the server does not serve."""
        return role_at(self.port, self.host) if self.alive() else None

    def zxid(self):
        return int(re.search(r'^Zxid: (\w+)', self.word('srvr'), re.M)[1], 16)

    def log_size(self):
        return os.path.getsize(self.log_path) if os.path.exists(self.log_path) else 0

    def log_since(self, offset):
        with contextlib.suppress(FileNotFoundError), open(self.log_path, 'rb') as f:
            f.seek(offset)
            return f.read().decode('utf-8', 'replace')
        return ''

    def log(self):
        return self.log_since(0)

    def wait_for_log(self, text, offset=0):
        wait_for(lambda: text in self.log_since(offset), '%r in the log of %s' % (text, self))
