"""Kills the guest under a write load, boots it again, and looks for every acknowledged write."""

import contextlib
import itertools
import os
import random
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import wire as w
from harness.waiting import let_pass, wait_for
from machine.bare_guest import BareGuest
from machine.guest import SECONDS

pytestmark = [pytest.mark.machine, pytest.mark.long, pytest.mark.root,
              pytest.mark.parametrize('file_system', ['ext4', 'xfs'])]
STANDALONE, MEMBERS = 2181, (2191, 2192, 2193)
SETTINGS = 'snapCount=200\nautopurge.snapRetainCount=3\npreAllocSize=1024\nadmin.enableServer=false\nskipACL=yes\n'
LINE = 'server.{0}=127.0.0.1:289{0}:389{0}:{1};219{0}'
ENSEMBLE = SETTINGS + 'initLimit=30\nsyncLimit=15\nreconfigEnabled=true\nstandaloneEnabled=false\n' + ''.join(
    LINE.format(sid, 'participant') + '\n' for sid in (1, 2, 3))
SERVERS = {STANDALONE: {'zoo.cfg': SETTINGS},
           **{port: {'zoo.cfg': ENSEMBLE, 'myid': '%d\n' % sid} for sid, port in enumerate(MEMBERS, 1)}}
numbers = itertools.count()


class Writes:
    """What one tree has acknowledged: `values` by path, and the latest version of its server list."""

    def __init__(self):
        self.values, self.version, self.is_reconfiguring = {}, 0, False

    def create(self, client):
        """Until the connection breaks, with eight requests in flight."""
        with contextlib.suppress(OSError):
            while True:
                batch = {'/n%d' % next(numbers): os.urandom(random.randrange(1, 1000)) for _ in range(8)}
                client.send(b''.join(w.request(next(client.xids), w.CREATE, w.create(*item)) for item in batch.items()))
                for path, value in batch.items():
                    response = client.reply(w.CREATE)
                    if response is None:
                        return
                    assert response.err == w.OK
                    self.values[path] = value
                let_pass(0.02)

    def reconfigure(self, client):
        """Until the connection breaks, takes the vote from server 3 and returns it."""
        with contextlib.suppress(OSError):
            for role in itertools.cycle(('observer', 'participant')):
                self.is_reconfiguring = True
                response = client.ask(w.RECONFIG, w.reconfig(joining=LINE.format(3, role)))
                self.is_reconfiguring = False
                if response.err == w.OK:
                    self.version = version_of(response.body[0])
                else:
                    let_pass(0.5)  # so that the cut rarely meets a request that is rejected

    def lost(self, client):
        present = ['/' + name for name in client.sync().children('/') if '/' + name in self.values]
        responses = client.do_all(w.GET_DATA, map(w.path_watch, present))
        return sorted(set(self.values) - {path for path, response in zip(present, responses)
                                          if response.body[0] == self.values[path]})


def version_of(server_list):
    return int(re.search(rb'version=(\w+)', server_list)[1], 16)


def cut_under_load(guest, trees, await_moment):
    """Writes at each port of TREES, cuts the power when AWAIT_MOMENT(start) returns, and boots again.

    `start(function, port)` runs another client. Each client reconnects until the cut."""
    def keep_running(function, port):
        while qemu.poll() is None:
            with contextlib.suppress(OSError):
                function(guest.session(port))
            let_pass(0.1)

    def start(function, port):
        tasks.append(threads.submit(keep_running, function, port))

    qemu, tasks = guest.qemu, []
    goals = {writes: len(writes.values) + 100 for writes in trees.values()}
    with ThreadPoolExecutor(len(trees) + 1) as threads:
        try:
            for port, writes in trees.items():
                start(writes.create, port)
            wait_for(lambda: all(len(writes.values) > goal for writes, goal in goals.items()), 'the first writes', SECONDS)
            await_moment(start)
        finally:
            guest.cut_the_power()
    for task in tasks:
        task.result()
    guest.boot()


def test_no_acknowledged_write_is_lost(static_server, file_system):
    guest = BareGuest(static_server, file_system, SERVERS)
    ensemble = Writes()
    trees = {STANDALONE: Writes(), **dict.fromkeys(MEMBERS, ensemble)}
    for port in STANDALONE, MEMBERS[0]:  # so that a snapshot lasts long enough to be interrupted
        guest.connect(port).do_all(w.CREATE, (w.create('/ballast%d' % n, os.urandom(100000)) for n in range(50)), window=2)

    begun, interrupted = [], []

    def at_random(start):
        let_pass(random.uniform(0, 2))

    def during_a_snapshot_of(port):
        def await_moment(start):
            wait_for(lambda: not guest.snapshot_in_progress(port), 'the end of a snapshot', SECONDS)
            begun.append(wait_for(lambda: guest.snapshot_in_progress(port), 'the start of a snapshot', SECONDS))
        return await_moment

    def during_a_reconfig(start):
        version = ensemble.version
        start(ensemble.reconfigure, MEMBERS[0])
        wait_for(lambda: ensemble.version > version, 'a reconfig', SECONDS)
        at_random(start)
        wait_for(lambda: ensemble.is_reconfiguring, 'the next reconfig', SECONDS)

    def read_all():
        """An election, or a reconfig that the cut has left unfinished, may close a connection."""
        clients = {port: guest.connect(port) for port in trees}
        return ({port: trees[port].lost(client) for port, client in clients.items()},
                {clients[port].get('/zookeeper/config') for port in MEMBERS})

    for await_moment in 2 * [at_random, during_a_snapshot_of(STANDALONE), during_a_snapshot_of(MEMBERS[1]), during_a_reconfig]:
        cut_under_load(guest, trees, await_moment)
        lost, server_lists = wait_for(read_all, 'the trees of all servers', SECONDS, ignore=ConnectionError)
        assert lost == dict.fromkeys(trees, [])
        server_list, = server_lists
        assert version_of(server_list) >= ensemble.version
        found = guest.snapshots_at_boot()
        assert found
        if begun and (path := begun.pop()) not in found:
            interrupted.append(path)
        print('acknowledged: %d standalone, %d in the ensemble' % (len(trees[STANDALONE].values), len(ensemble.values)))
    print('interrupted:', *interrupted)
    assert len({path.split('/')[1] for path in interrupted}) == 2, 'a snapshot of each kind of server must be interrupted'


def test_the_cut_loses_writes_that_were_not_synced(static_server, file_system):
    """The control: it proves that the other test can fail."""
    guest = BareGuest(static_server, file_system, {STANDALONE: {'zoo.cfg': 'forceSync=no\nadmin.enableServer=false\n'}})
    writes = Writes()
    guest.connect(STANDALONE)
    cut_under_load(guest, {STANDALONE: writes}, lambda start: None)
    assert writes.lost(guest.connect(STANDALONE))
