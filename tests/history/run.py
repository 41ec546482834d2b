#!/usr/bin/python3
"""run.py -- compares trees of the past, built by zktool from logs, with what clients saw at that time.

    run.py --server build/bin/zkserver [--kinds ours java] [--moments 50] [--seed N]

A server (ours, then Debian's Java server) gets random writes: transactions of several operations, ephemerals, ACLs,
sessions that end and begin, restarts.  Snapshots and logs roll often.  At random moments the whole tree is read, with
the zxid of the server.  Then `zktool restore --at` makes a data directory of each moment, whose znodes, stats and ACLs
must equal what was read; some are served by our server and by Java's.
"""
import argparse
import base64
import faulthandler
import json
import logging
import os
import random
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), '../conformance'))

from kazoo.client import KazooClient  # noqa: E402
from kazoo.exceptions import KazooException  # noqa: E402
from kazoo.security import make_acl, make_digest_acl  # noqa: E402

import servers  # noqa: E402

CFG = {'snapCount': '60', 'preAllocSize': '64', 'autopurge.purgeInterval': '0', 'maxSessionTimeout': '7200000'}
SESSION_SECONDS = 60  # longer than the machine is ever too busy, and kazoo waits for an answer 2/3 of it
RUN_SECONDS = 900
STAT = ('czxid', 'mzxid', 'ctime', 'mtime', 'version', 'cversion', 'aversion', 'ephemeralOwner', 'pzxid',
        'dataLength', 'numChildren')
ACLS = ([make_acl('world', 'anyone', all=True)],
        [make_acl('world', 'anyone', all=True), make_digest_acl('alice', 'secret', read=True)],
        [make_acl('ip', '10.0.0.0/8', read=True), make_acl('world', 'anyone', all=True)])


logging.getLogger('kazoo').addHandler(logging.NullHandler())


def connect(server, timeout=SESSION_SECONDS):
    client = KazooClient(hosts=server.address, timeout=timeout)
    client.start(timeout=30)
    return client


def read_tree(client, path='/'):
    """{path: (data, acl, stat)} of all znodes but those of the server itself."""
    data, stat = client.get(path)
    acls, _ = client.get_acls(path)
    tree = {path: (data, sorted((a.perms, a.id.scheme, a.id.id) for a in acls), {key: getattr(stat, key) for key in STAT})}
    for name in client.get_children(path):
        if path != '/' or name != 'zookeeper':
            tree.update(read_tree(client, path.rstrip('/') + '/' + name))
    return tree


def server_zxid(server):
    text = servers.four_letter(server.port, 'srvr')
    return int(next(line.split()[1] for line in text.splitlines() if line.startswith('Zxid:')), 16)


class Run:
    """Random writes on one server, and the trees that were seen."""

    def __init__(self, server, chance):
        self.server = server
        self.chance = chance
        self.reader = connect(server)
        self.clients = [connect(server) for _ in range(3)]
        self.paths = ['/']
        self.moments = {}

    def write(self):
        chance, client = self.chance, self.chance.choice(self.clients)
        path = chance.choice(self.paths)
        value = bytes(chance.randrange(256) for _ in range(chance.randrange(40)))
        kind = chance.randrange(20)
        below = path.rstrip('/') + '/n'
        if kind < 7:
            self.paths.append(client.create(below, value, acl=chance.choice(ACLS), sequence=True,
                                            ephemeral=chance.random() < 0.3))
        elif kind < 11:
            client.set(path, value)
        elif kind < 13:
            client.delete(path)
        elif kind < 15:
            client.set_acls(path, chance.choice(ACLS))
        elif kind < 19:
            batch = client.transaction()
            batch.create(below + str(chance.randrange(10**6)), value)
            batch.set_data(path, value)
            batch.delete(chance.choice(self.paths))
            batch.commit()
        else:
            self.clients.remove(client)
            client.stop()
            client.close()
            self.clients.append(connect(self.server))

    def look(self):
        before = server_zxid(self.server)
        tree = read_tree(self.reader)
        if server_zxid(self.server) != before:
            raise AssertionError('the tree changed while it was read')
        self.paths = [path for path in tree if tree[path][2]['ephemeralOwner'] == 0]
        self.moments[before] = tree

    def restart(self):
        """Clients reconnect once the server serves: a Java server may never answer one that comes while it starts."""
        clients = self.clients + [self.reader]
        for client in clients:
            client.set_hosts('127.0.0.1:%d' % servers.free_port())
        self.server.restart()
        for client in clients:
            client.set_hosts(self.server.address)
        self.reader.retry(self.reader.get, '/')

    def play(self, moments):
        steps = moments * 12
        looks = set(self.chance.sample(range(30, steps), moments))
        for step in range(steps):
            try:
                self.write()
            except KazooException:
                pass  # NoNode, NotEmpty and the like: failed requests are in the log, too
            if step in looks:
                self.look()
            if step == steps // 2:
                self.restart()
        for client in self.clients + [self.reader]:
            client.stop()
            client.close()


def zktool(tool, *words, warning=None):
    """What zktool prints; errors fail the test, except for one line with WARNING."""
    done = subprocess.run([*tool, *words], capture_output=True, text=True, check=False)
    is_expected = warning is not None and warning in done.stderr and done.stderr.count('\n') == 1
    if done.returncode != 0 or (done.stderr and not is_expected):
        raise AssertionError('zktool %s: %d %s' % (' '.join(words), done.returncode, done.stderr))
    return done.stdout


def stored_stats(tool, snapshot):
    """{path: {field: value}} of a snapshot file, as clients see it."""
    stats, path = {}, None
    for line in zktool(tool, 'snapshot', snapshot).split('\n----\n')[1:-1]:
        path, *fields = line.splitlines()
        found = dict(field.strip().split(' = ', 1) for field in fields if ' = ' in field)
        stats[path] = found
    return stats


def restore(tool, data, zxid, target):
    """ZooKeeper 3.8.0 sometimes logs a digest that its own tree does not have, and says so.  Then zktool warns too."""
    with open(os.path.dirname(data) + '/server.log', errors='replace') as log:
        is_wrong = 'org.apache.zookeeper.server.DataTree - First digest mismatch' in log.read()
    zktool(tool, 'restore', '--at', hex(zxid), '--to', target, data,
           warning='does not have the digest' if is_wrong else None)


def check_moment(tool, home, zxid, tree, target):
    """Restores the data of ZXID to TARGET, and compares it with TREE."""
    restore(tool, home, zxid, target)
    folder = target + '/version-2'
    snapshot = next(name for name in os.listdir(folder) if name.startswith('snapshot.'))
    stats = stored_stats(tool, folder + '/' + snapshot)
    lines = [json.loads(line) for line in zktool(tool, 'export', '/', target).splitlines()][1:-1]
    if {line['path'] for line in lines} != set(tree):
        raise AssertionError('zxid %#x: other znodes: %s' % (zxid, {line['path'] for line in lines} ^ set(tree)))
    for line in lines:
        data, acl, stat = tree[line['path']]
        perms = {'r': 1, 'w': 2, 'c': 4, 'd': 8, 'a': 16}
        stored = stats[line['path']]
        old = {'data': data, 'acl': acl, 'czxid': stat['czxid'], 'mzxid': stat['mzxid'], 'pzxid': stat['pzxid'],
               'version': stat['version'], 'aversion': stat['aversion'], 'owner': stat['ephemeralOwner'],
               'created': (stat['cversion'] + stat['numChildren']) // 2}
        new = {'data': base64.b64decode(line['dataBase64']) if 'dataBase64' in line else line['data'].encode(),
               'acl': sorted((sum(perms[c] for c in a['perms']), a['scheme'], a['id']) for a in line['acl']),
               'czxid': int(stored['cZxid'], 16), 'mzxid': int(stored['mZxid'], 16),
               'pzxid': int(stored['pZxid'], 16), 'version': int(stored['dataVersion']),
               'aversion': int(stored['aclVersion']), 'owner': int(stored['ephemeralOwner'], 16),
               'created': line.get('nextSequence', 0)}
        if old != new:
            raise AssertionError('zxid %#x, %s: was %s, restored %s' % (zxid, line['path'], old, new))


def check_server(kind, target, tree):
    """A server of KIND serves the data in TARGET: the same znodes and counters, and new zxids above all old ones."""
    home = os.path.dirname(target) + '/home-' + os.path.basename(target)
    os.makedirs(home)
    with servers.Server(kind, home=home, cfg=dict(CFG, dataDir=target)) as server:
        client = connect(server)
        client.create('/first', b'')
        now = read_tree(client)
        first = now.pop('/first')
        if first[2]['czxid'] <= max(stat['mzxid'] for _, _, stat in tree.values()) or first[2]['czxid'] >> 32 == 0:
            raise AssertionError('the zxids of the new server do not begin above the old ones')
        for path, (data, acl, stat) in tree.items():
            if path != '/' and now.get(path) != (data, acl, stat):
                raise AssertionError('%s serves %s as %s, not %s' % (kind, path, now.get(path), (data, acl, stat)))
        client.stop()
        client.close()


def check_kind(kind, options, tool, work):
    chance = random.Random(options.seed)
    home = work + '/' + os.path.basename(kind)
    os.makedirs(home)
    server = servers.Server(kind, home=home, cfg=CFG)
    server.start()
    run = Run(server, chance)
    run.play(options.moments)
    server.stop()
    data = home + '/data'
    for zxid, tree in run.moments.items():
        check_moment(tool, data, zxid, tree, '%s/at-%x' % (home, zxid))
    for zxid in chance.sample(sorted(run.moments), 2):
        check_server(options.server, '%s/at-%x' % (home, zxid), run.moments[zxid])
    zxid = chance.choice(sorted(run.moments))
    restore(tool, data, zxid, home + '/for-java')
    if 'java' in options.kinds:
        check_server('java', home + '/for-java', run.moments[zxid])
    names = os.listdir(data + '/version-2')
    print('ok  %s: %d moments restored, from %d snapshots and %d logs' % (
        os.path.basename(kind), len(run.moments), sum(name.startswith('snapshot.') for name in names),
        sum(name.startswith('log.') for name in names)))


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n', maxsplit=1)[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--kinds', nargs='+', default=['ours', 'java'], choices=['ours', 'java'])
    parser.add_argument('--moments', type=int, default=50)
    parser.add_argument('--seed', type=int, default=random.randrange(10**6))
    options = parser.parse_args()
    options.server = os.path.abspath(options.server)
    faulthandler.dump_traceback_later(RUN_SECONDS, exit=True)
    if 'java' in options.kinds:
        servers.check_available('java')
    print('seed %d' % options.seed)
    tool = servers.tool_beside(options.server)
    with tempfile.TemporaryDirectory(prefix='zkhistory-') as work:
        for kind in options.kinds:
            check_kind(options.server if kind == 'ours' else kind, options, tool, work)
    return 0


if __name__ == '__main__':
    servers.skip_main(main)
