"""load.py -- writes to an ensemble from several clients, and checks that no acknowledged write is lost.

Each writer is a kazoo client with its own session. It creates numbered znodes below its own znode and
sets a counter with the version it expects, one request after the other. A reply makes an operation
certain; after a lost connection it is possible. At the end every certain operation must be applied on
every server, and no operation that is neither certain nor possible. An ephemeral shows whether the
session still exists.

The size of the tree that a scenario reads and compares does not depend on the speed of the machine:
between two of its steps a writer creates QUICK_CREATES znodes as fast as it can, and then one each SLOW_PAUSE.
The options `quick` and `slow_pause` of a Load replace these.
"""

import contextlib
import math
import threading
import time

from kazoo import exceptions as e
from kazoo.client import KazooState
from kazoo.handlers.threading import KazooTimeoutError

from harness import cleanup, kazoo_client
from harness.waiting import PATIENCE, let_pass, wait_for

TOP = '/load'
QUICK_CREATES = 400
SLOW_PAUSE = 0.05
_OPEN = (e.ConnectionLoss, e.SessionExpiredError, e.ConnectionClosedError, e.OperationTimeoutError,
         e.SessionMovedError, KazooTimeoutError)


class Writer(threading.Thread):
    def __init__(self, name, hosts, pause, timeout, quick=QUICK_CREATES, slow_pause=SLOW_PAUSE, **options):
        super().__init__(daemon=True)
        self.base = '%s/%s' % (TOP, name)
        self.pause, self.slow_pause = pause, slow_pause
        self.certain, self.possible = set(), set()
        self.quick_creates = self.quick = quick
        self.creates_max = math.inf
        self.counter, self.counter_open = 0, set()
        self.sessions_lost = 0
        self.last_success = time.monotonic()
        self.longest_gap = 0.0
        self.halt = threading.Event()
        self.may_write = threading.Event()
        self.may_write.set()
        self.is_idle = threading.Event()
        self.fault = None
        # No login with --together: kazoo gives up for good if a connection ends in the middle of one.
        self.client = kazoo_client.connect(hosts, self._state, timeout=timeout, **{'sasl_options': None, **options})

    def _state(self, state):
        if state == KazooState.LOST and not self.halt.is_set():
            self.sessions_lost += 1

    def _succeeded(self):
        now = time.monotonic()
        self.longest_gap = max(self.longest_gap, now - self.last_success)
        self.last_success = now

    def _create(self, number):
        path = '%s/n%08d' % (self.base, number)
        try:
            self.client.create(path, path.encode())
            self.certain.add(path)
            self._succeeded()
        except _OPEN:
            self.possible.add(path)
            return False
        return True

    def _count(self):
        """Compares and sets: the version equals the number of sets."""
        with contextlib.suppress(*_OPEN):
            data, stat = self.client.get(self.base)
            self.client.set(self.base, b'%d' % (stat.version + 1), stat.version)
            self.counter = stat.version + 1

    def run(self):
        number = 0
        try:
            self.client.ensure_path(self.base)
            self.client.create(self.base + '-session', b'', ephemeral=True)
            self.last_success = time.monotonic()
            while not self.halt.is_set():
                if not self.may_write.is_set():
                    self.is_idle.set()
                    self.may_write.wait(1)
                    continue
                self.is_idle.clear()
                if len(self.certain) >= self.creates_max:
                    let_pass(SLOW_PAUSE)
                    continue
                number += 1
                if not self._create(number):
                    let_pass(0.05)
                elif number % 10 == 0:
                    self._count()
                self.quick_creates -= 1
                let_pass(self.pause if self.quick_creates > 0 else max(self.pause, self.slow_pause))
        except Exception as fault:  # reported by check()
            if not self.halt.is_set():
                self.fault = fault

    def has_written(self, count):
        assert self.fault is None, self.base
        return len(self.certain) >= count

    def check(self, tree):
        """Compares the answered operations with TREE, as read_tree returns it."""
        assert self.fault is None, self.base
        there = {path for path in tree if path.startswith(self.base + '/')}
        assert sorted(self.certain - there) == [], 'acknowledged creates are lost'
        assert sorted(there - self.certain - self.possible) == [], 'nobody created these'
        assert [path for path in there if tree[path][0][0] != path.encode()] == [], 'their data has changed'
        data, stat = tree[self.base][0]
        assert stat.version >= self.counter, 'acknowledged sets are lost'
        assert stat.version == 0 or data == b'%d' % stat.version


class Load:
    """COUNT writers, which write from now until the end of the test; each starts with another server of ADDRESSES.
    OPTIONS are those of kazoo."""

    def __init__(self, addresses, count=3, pause=0.002, timeout=10.0, **options):
        turned = [addresses[i % len(addresses):] + addresses[:i % len(addresses)] for i in range(count)]
        self.writers = [Writer('w%d' % i, ','.join(hosts), pause, timeout, **options)
                        for i, hosts in enumerate(turned)]
        cleanup.at_end(self._halt)
        for writer in self.writers:
            writer.start()
        self.wait_for_progress(4)

    def _halt(self):
        for writer in self.writers:
            writer.halt.set()

    def done(self):
        return sum(len(x.certain) for x in self.writers)

    def wait_for_progress(self, more=20):
        """Waits until every writer has received MORE replies."""
        goals = {writer: len(writer.certain) + more for writer in self.writers}
        self._hurry()
        wait_for(lambda: all([writer.has_written(goal) for writer, goal in goals.items()]), 'the writers to go on')
        self._hurry()

    def _hurry(self):
        for writer in self.writers:
            writer.quick_creates = writer.quick

    def slow_down(self, pause):
        """From now on every writer waits PAUSE seconds after each request."""
        for writer in self.writers:
            writer.pause = pause

    def limit(self, more):
        """Until `resume`, every writer creates at most MORE znodes, however long that lasts."""
        for writer in self.writers:
            writer.creates_max = len(writer.certain) + more

    def rest(self):
        """Stops all writes, and waits until none is in flight; the sessions stay open."""
        for writer in self.writers:
            writer.may_write.clear()
            writer.is_idle.clear()
        wait_for(lambda: all(writer.is_idle.is_set() for writer in self.writers), 'the writes under way')

    def resume(self):
        for writer in self.writers:
            writer.creates_max = math.inf
            writer.may_write.set()

    def stop(self):
        """Ends the writes; the sessions stay open."""
        self._halt()
        for writer in self.writers:
            writer.join(PATIENCE / 2)
        return self

    def disconnect(self):
        for writer in self.writers:
            kazoo_client.disconnect(writer.client)

    def check(self, tree, sessions_kept=False):
        for writer in self.writers:
            writer.check(tree)
            if sessions_kept:
                assert writer.sessions_lost == 0, writer.base
                assert tree.get(writer.base + '-session'), 'the ephemeral of %s is gone' % writer.base

    def check_server(self, address, sessions_kept=False, **options):
        """As `check`, with the tree that a kazoo client with OPTIONS reads at ADDRESS."""
        client = kazoo_client.connect(address, **options)
        client.sync('/')
        paths = [TOP + '/' + name for name in client.get_children(TOP)]
        paths += [path + '/' + name for path in paths for name in client.get_children(path)]
        responses = {path: client.get_async(path) for path in paths}
        self.check({path: (response.get(), None) for path, response in responses.items()}, sessions_kept)
        kazoo_client.disconnect(client)

    def describe(self):
        return '%d answered, %d open, longest gap %.1f s, %d sessions lost' % (
            self.done(), sum(len(x.possible) for x in self.writers),
            max(x.longest_gap for x in self.writers),
            sum(x.sessions_lost for x in self.writers))
