"""Runs classes of ZooKeeper's and Curator's tests in JVMs, and reads their results."""

import base64
import collections
import hashlib
import os
import re
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from subprocess import TimeoutExpired
from typing import NamedTuple

from harness import cleanup, crashes
from harness.processes import spawn
from harness.server import JAVA_FOR_SHORT_RUNS

HERE = Path(__file__).resolve().parent
JVMS_AT_A_TIME = 2
JVM_SECONDS = 1000
# Process.onExit() needs a thread of the common pool. On two cores it has only one, which a failed case can leave blocked.
COMMON_POOL = '-Djava.util.concurrent.ForkJoinPool.common.parallelism=16'
CRASH = re.compile('# crashed with signal |' + crashes.SANITIZER_REPORT.pattern)  # Server.java writes the first
OWN_NETWORK = ('unshare', '-n', 'sh', '-c', 'ip link set lo up && exec "$@"', '-')
SUPER_USER = 'super:' + base64.b64encode(hashlib.sha1(b'super:test').digest()).decode()
# Classes that need a JVM of their own, with these options.
ALONE = {
    'org.apache.zookeeper.test.BufferSizeTest': ['-Djute.maxbuffer=100'],
    'org.apache.zookeeper.server.quorum.ReconfigBackupTest': ['-Dzookeeper.reconfigEnabled=true'],
    'org.apache.zookeeper.test.AuthSHA2Test': [],
    'org.apache.zookeeper.test.AuthSHA3Test': [],
}
# Methods that change a static field on which the other cases of their class depend.
APART = {'org.apache.zookeeper.test.ReconfigTest': 'testReconfigEnablemntWithRollingRestart'}


class Selection(NamedTuple):
    """A class of tests. ONLY and SKIP are regular expressions for the names of its methods."""

    group: str
    threads: str
    name: str
    only: str = '.*'
    skip: str = ''


class Case(NamedTuple):
    """A line of results.tsv, as Runner.java writes it."""

    name: str
    outcome: str
    seconds: str
    servers: str
    empty_objects: str
    error: str

    @property
    def verdict(self):
        """A pass counts only if a process served the case, and the case used no Java object without a process."""
        if self.outcome != 'passed':
            return self.outcome
        if self.servers == '0':
            return 'without a server'
        return 'passed in part' if self.empty_objects else 'passed'


def _rows(name):
    lines = (HERE / name).read_text().splitlines()
    return [line.split(None, 2) for line in lines if line.strip() and not line.startswith('#')]


def excluded(*kinds):
    """The class and the methods of each line of exclusions.txt that has one of KINDS, or of all lines."""
    return [cases.split('#') for cases, kind, _ in _rows('exclusions.txt') if not kinds or kind in kinds]


def classes():
    """The Selections of classes.txt, without the methods of exclusions.txt."""
    skips = excluded()
    return [Selection(group, threads, name, skip='|'.join(skip for owner, skip in skips if name.endswith('.' + owner)))
            for group, threads, name in _rows('classes.txt')]


def _batches(selections):
    """Classes share a JVM where they can, which saves much time. JAAS and TLS settings stay in static fields."""
    batches = collections.defaultdict(list)
    for selection in selections:
        if method := APART.get(selection.name):
            batches[method].append(selection._replace(threads='1', only=method))
            selection = selection._replace(skip=selection.skip + '|' + method)
        is_alone = selection.group == 'security' or selection.name in ALONE
        batches[selection.name if is_alone else (selection.group, selection.threads == 'mixed')].append(selection)
    return sorted(batches.values(), key=lambda batch: batch[0].threads != 'mixed')


def _kill_group(process):
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


class Run:
    """One run against the servers that ENVIRONMENT names. Each class gets a directory of logs in `folder`."""

    def __init__(self, paths, environment):
        self.paths = paths
        self.environment = {**os.environ, 'JARS': paths.jars, **environment}
        self.folder = Path(cleanup.folder())
        self.unfinished = []

    def _home(self, selection):
        return self.folder / selection.name.removeprefix('org.apache.')

    def _run_batch(self, batch):
        for selection in batch:
            self._home(selection).mkdir(exist_ok=True)
        scratch = cleanup.folder()
        jvm = spawn(*OWN_NETWORK, 'java', '-Xmx512m', *JAVA_FOR_SHORT_RUNS, COMMON_POOL, '-ea', *ALONE.get(batch[0].name, []),
                    '-Dzookeeper.DigestAuthenticationProvider.superDigest=' + SUPER_USER,
                    '--add-opens=java.base/java.lang=ALL-UNNAMED', '--add-opens=java.base/java.util=ALL-UNNAMED',
                    '-Djava.io.tmpdir=' + scratch, '-Dbuild.test.dir=' + scratch, '-Dtest.data.dir=%s' % self.paths.data,
                    '-Dlogback.configurationFile=%s/logback.xml' % HERE, '-cp', self.paths.tests, 'paddock.Runner',
                    *(' '.join((each.name, each.threads, each.only, each.skip)) for each in batch),
                    log=self._home(batch[0]) / 'jvm.log', cwd=self.folder, env=self.environment, start_new_session=True)
        cleanup.at_end(_kill_group, jvm)
        with suppress(TimeoutExpired):
            jvm.wait(JVM_SECONDS)
        _kill_group(jvm)
        if jvm.wait() != 0:
            self.unfinished += [each.name for each in batch if not (self._home(each) / 'finished').exists()]

    def _run_batches(self, batches):
        with ThreadPoolExecutor(JVMS_AT_A_TIME) as pool:
            list(pool.map(self._run_batch, batches))
        for log in self.folder.rglob('*.log'):
            text = log.read_text(errors='replace')
            found = CRASH.search(text)
            assert not found, '%s:\n%s' % (log, text[max(0, found.start() - 2000):found.end() + 4000])

    def _last_attempts(self, selections):
        cases = {}
        for selection in selections:
            results = self._home(selection) / 'results.tsv'
            for line in results.read_text().splitlines() if results.exists() else []:
                case = Case(*line.split('\t'))
                cases[selection.name, case.name] = case
        return cases

    def play(self, selections):
        """Returns the Cases by class and name, for the first and for the last attempt.

        Cases in one JVM share system properties and static fields, so those that fail are repeated in a new one.
        A crash or a sanitizer report fails the run before that."""
        self._run_batches(_batches(selections))
        first = self._last_attempts(selections)
        failed = collections.defaultdict(set)
        for (name, _), case in first.items():
            if case.outcome == 'failed':
                failed[name].add(case.name.partition('#')[0])
        self._run_batches([[each._replace(threads='1', only='|'.join(failed[each.name]))]
                           for each in selections if each.name in failed])
        return first, self._last_attempts(selections)
