#!/usr/bin/python3
"""budget.py -- fills every queue, the descriptors and the tree of servers that have little memory.

    budget.py --server build/bin/zkserver [--only NAME] [--seconds 600]

The system enforces the limits (prlimit --data, --nofile): a server that takes more ends.  `everything` does all at
once, for --seconds; each of the other scenarios does one thing.  Needs prlimit, cc and openssl.
"""

import argparse
import collections
import contextlib
import gzip
import http.client
import itertools
import os
import resource
import socket
import ssl
import subprocess
import sys
import threading
import time

import members
import servers
import wire as w
from members import Failed

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(os.path.join(HERE, '..', 'security'))
import certificates  # noqa: E402
import sasl  # noqa: E402

CHANGES, QUOTA_EXCEEDED = 7001, -125
LARGE = b'x' * 500000
PATIENCE = 120


def expect(condition, what):
    if not condition:
        raise Failed(what)


def wait_until(condition, what):
    end = time.monotonic() + PATIENCE
    while not condition():
        expect(time.monotonic() < end, what)
        time.sleep(0.05)


class Limited(members.Member):
    """A member with MEGABYTES and 256 descriptors, whose disk hangs on command."""

    megabytes = 256

    def _command(self, config):
        command, env = super()._command(config)
        env.update(LD_PRELOAD=self.ensemble.home + '/shim.so', ZK_HANG_FILE=self.home + '/hang')
        return ['prlimit', '--data=%d' % (self.megabytes << 20), '--nofile=256', '--core=0'] + command, env

    @contextlib.contextmanager
    def disk_hangs(self):
        open(self.home + '/hang', 'w').close()
        try:
            yield
        finally:
            os.remove(self.home + '/hang')

    @contextlib.contextmanager
    def paused(self):
        self.pause()
        try:
            yield
        finally:
            self.resume()

    def peak_mb(self):
        expect(self.alive(), '%s has ended:\n%s' % (self.describe(), self.log_tail(1500)))
        with open('/proc/%d/status' % self.proc.pid) as status:
            return int(status.read().split('VmHWM:')[1].split()[0]) >> 10

    def ask(self, path, method='GET', body=None):
        """Status and body of an answer of the port for administration."""
        with contextlib.closing(http.client.HTTPConnection('127.0.0.1', self.admin_port, timeout=PATIENCE)) as client:
            client.request(method, path, body, {'Authorization': 'digest ' + servers.SUPER_AUTH.decode()})
            answer = client.getresponse()
            return answer.status, answer.read()


class Small(members.Ensemble):
    """COUNT limited servers, not started yet; a single one runs alone."""

    member_class = Limited

    def __init__(self, program, count, megabytes=256, **cfg):
        super().__init__(dict.fromkeys(range(1, count + 1), program), cfg=dict({'syncLimit': '120'}, **cfg))
        subprocess.run(['cc', '-fPIC', '-shared', '-D_GNU_SOURCE', '-o', self.home + '/shim.so',
                        HERE + '/../faults/shim.c', '-ldl'], check=True)
        for member in self.members.values():
            member.megabytes = megabytes
            member.members = None if count > 1 else ()
            member.admin_port, = members.free_ports(1)
            member.cfg.update({'admin.enableServer': 'true', 'admin.serverPort': member.admin_port})

    def alone(self):
        self[1].launch()
        self.await_role(1, members.STANDALONE)
        return self[1]

    def compare(self):
        """A follower that was left behind may notice that only while its tree is read."""
        def are_equal():
            try:
                return members.compare(self.settle().up())
            except Failed as fault:
                expect('closed the connection' in str(fault), fault)
            except ConnectionError:
                self.peaks()
            return False

        wait_until(are_equal, 'the servers do not serve')

    def peaks(self):
        return 'peaks of %s MB' % ', '.join(str(member.peak_mb()) for member in self.members.values())


def connect(port, context=None):
    """A connection with a session; with CONTEXT by TLS, and logged in."""
    conn = w.Conn(port, PATIENCE)
    try:
        if context is not None:
            conn.sock = context.wrap_socket(conn.sock, server_hostname='localhost')
        if conn.handshake(timeout=60000) is None:
            raise ConnectionError('no session')
        if context is not None:
            challenge = sasl.send_token(conn, 1, b'')
            if not challenge or not sasl.is_proof(sasl.send_token(conn, 2, sasl.respond(challenge[1], 'bob',
                                                                                        'bob-secret'))):
                raise ConnectionError('no login')
    except OSError:
        conn.close()
        raise
    return conn


def error_of(conn, op, body):
    reply = conn.call(1, op, body)
    expect(reply is not None, 'the connection was closed')
    return reply.err


def do(conn, op, body):
    err = error_of(conn, op, body)
    expect(err == 0, 'operation %d failed with %d' % (op, err))


def changes(zxid):
    return w.request(1, CHANGES, w.ustr('/') + w.boolean(True) + w.i64(zxid) + w.i32(4 << 20))


# ---- one thing at a time -----------------------------------------------------------------------------

def paused_follower(program):
    with Small(program, 3, 128) as ensemble:
        ensemble.start()
        conn = connect(ensemble.leader().port)
        do(conn, w.CREATE, w.create('/a'))
        with ensemble.followers()[0].paused():
            for _ in range(300):
                do(conn, w.SET_DATA, w.set_data('/a', LARGE))
        expect('does not read what it is sent' in ensemble.leader().log_since(0), 'the follower was not dropped')
        ensemble.compare()
        print('  ' + ensemble.peaks())


def write_until_held(conn, count):
    """Makes up to COUNT large writes; returns whether the answer to the last one is still to come."""
    conn.sock.settimeout(1)
    try:
        for _ in range(count):
            do(conn, w.SET_DATA, w.set_data('/a', LARGE))
        return False
    except socket.timeout:
        return True
    finally:
        conn.sock.settimeout(PATIENCE)


def hung_disks(program):
    """The leader holds writes back and answers reads; a follower is left behind."""
    with Small(program, 3, 128) as ensemble:
        leader = ensemble.start().leader()
        first, second = ensemble.followers()
        conn, reader = connect(first.port), connect(leader.port)
        do(conn, w.CREATE, w.create('/a'))
        with leader.disk_hangs():
            expect(write_until_held(conn, 300), 'the leader keeps any amount for its disk')
            do(reader, w.GET_DATA, w.path_watch('/a'))
        expect(conn.reply(w.SET_DATA).err == 0, 'the write that waited has failed')
        with second.disk_hangs():
            for _ in range(300):
                do(conn, w.SET_DATA, w.set_data('/a', LARGE))
        ensemble.compare()
        print('  ' + ensemble.peaks())


def descriptors(program):
    """Clients, strangers at the ports of the ensemble and clients of HTTP take all that they get."""
    with Small(program, 3, ioThreads='16', snapCount='200') as ensemble, contextlib.ExitStack() as held:
        leader = ensemble.start().leader()
        conn = connect(leader.port)
        do(conn, w.CREATE, w.create('/a'))
        for port in (leader.admin_port, leader.quorum_port, leader.election_port):
            for _ in range(20):
                held.enter_context(socket.create_connection(('127.0.0.1', port), PATIENCE))
        with contextlib.suppress(OSError):
            for _ in range(256):
                held.callback(connect(leader.port).close)
        for _ in range(1000):  # several snapshots and logs
            do(conn, w.SET_DATA, w.set_data('/a', b''))
        expect('raise it (ulimit -n' in leader.log_since(0), 'no client was refused')
        expect(leader.ask('/commands/ruok')[0] == 200, 'clients have the descriptors of HTTP')
        ensemble.peaks()


def feed(program):
    """Many ask for 4 MiB of changes at the same moment, from memory and from the log, and read nothing."""
    with Small(program, 1, 128) as ensemble, contextlib.ExitStack() as held:
        server = ensemble.alone()
        conn = connect(server.port)
        zxid = conn.call(1, w.CREATE, w.create('/a')).zxid
        for _ in range(20):
            do(conn, w.SET_DATA, w.set_data('/a', LARGE))
        consumers = [held.enter_context(contextlib.closing(connect(server.port))) for _ in range(150)]
        with server.paused():
            for consumer in consumers:
                consumer.send(changes(zxid))
        conn.send(changes(zxid))  # they are answered in turn
        conn.frame()
        print('  ' + ensemble.peaks())


def full_tree(program):
    with Small(program, 3, 128) as ensemble:
        leader = ensemble.start().leader()
        conn = connect(ensemble.followers()[0].port)
        count = next((n for n in range(400) if error_of(conn, w.CREATE, w.create('/n%d' % n, LARGE)) != 0), 400)
        expect(80 < count < 128, '%d znodes of 500 kB were taken' % count)
        expect(error_of(conn, w.CREATE, w.create('/more')) == QUOTA_EXCEEDED, 'a full tree grows')
        do(connect(leader.port), w.GET_DATA, w.path_watch('/n0'))
        do(conn, w.SET_DATA, w.set_data('/n0', LARGE))
        log = leader.log_since(0)
        expect(0 < log.find('from then on writes') < log.find('deletes go on'), 'no warning came before the refusal')
        expect(b'\npaddock_tree_full_refusals_total 2' in leader.ask('/metrics')[1], 'the refusals are not counted')
        for member in ensemble.up():  # a tree above the bound is loaded, and can be made smaller
            member.stop()
            member.cfg['treeMemoryLimitInMb'] = '40'
        conn = connect(ensemble.start().leader().port)
        expect(error_of(conn, w.CREATE, w.create('/more')) == QUOTA_EXCEEDED, 'treeMemoryLimitInMb has no effect')
        for number in range(count // 2):
            do(conn, w.DELETE, w.path_version('/n%d' % number))
        do(conn, w.CREATE, w.create('/more', LARGE))
        print('  ' + ensemble.peaks())


def large_uploads(program):
    """Snapshots of 200 MB, in many znodes and in one."""
    def znode(path, size):
        return gzip.compress(w.ustr(path) + w.i32(size)) + megabyte * (size >> 20) + gzip.compress(w.i64(-1) + bytes(60))

    megabyte = gzip.compress(bytes(1 << 20))
    head = gzip.compress(b'ZKSN' + w.i32(2) + w.i64(-1) + w.i32(0) + w.i32(0)) + znode('', 0)
    cfg = {'admin.restore.enabled': 'true', 'admin.rateLimiterIntervalInMS': '0'}
    with Small(program, 1, 128, **cfg) as ensemble:
        server = ensemble.alone()
        for znodes in (b''.join(znode('/n%d' % n, 1 << 20) for n in range(200)), znode('/one', 200 << 20)):
            status, body = server.ask('/commands/restore', 'POST', head + znodes)
            expect(status == 500 and b'does not fit into the memory' in body, '%d %r' % (status, body))
        do(connect(server.port), w.CREATE, w.create('/after', LARGE))
        print('  ' + ensemble.peaks())


# ---- everything at once ------------------------------------------------------------------------------

class Load:
    """Clients in threads, each of which begins again when it loses its connection."""

    WRITES_PER_SECOND = 12  # of each writer, so that ten minutes do not fill the disk

    def __init__(self, ensemble, context):
        self.ensemble, self.context = ensemble, context
        self.over = threading.Event()
        self.acknowledged, self.faults = [], []
        self.counts = collections.defaultdict(list)
        self.numbers = itertools.count()
        self.last_zxid = 0
        jobs = (self.write, self.write, self.follow, self.stall, self.shake, self.scrape)
        self.threads = [threading.Thread(target=self.repeat, args=(job, member), daemon=True)
                        for member in ensemble.up() for job in jobs]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *unused):
        self.over.set()
        for thread in self.threads:
            thread.join(2 * PATIENCE)

    def total(self, name):
        return sum(self.counts[name])

    def repeat(self, job, member):
        while not self.over.is_set():
            try:
                with contextlib.ExitStack() as held:
                    job(member, held)
            except (OSError, http.client.HTTPException):
                self.over.wait(0.2)
            except Exception as fault:
                self.faults.append('%s: %r' % (job.__name__, fault))
                return

    def write(self, member, held):
        conn = held.enter_context(contextlib.closing(connect(member.secure_port, self.context)))
        while not self.over.wait(4 / self.WRITES_PER_SECOND):
            names = ['%d' % next(self.numbers) for _ in range(4)]
            conn.send(b''.join(w.request(1, w.MULTI, w.multi([(w.SET_DATA, w.set_data('/large', LARGE)),
                                                              (w.CREATE, w.create('/done/' + name))]))
                               for name in names))
            for name in names:
                reply = conn.reply(w.MULTI)
                if reply is None or reply.err != 0:
                    return
                self.acknowledged.append(name)
                self.last_zxid = reply.zxid

    def follow(self, member, held):
        """A third of 1,000 requests for changes, recent ones and old ones; no answer is read."""
        for number in range(34):
            conn = held.enter_context(contextlib.closing(connect(member.port)))
            if conn.send(changes(max(self.last_zxid - (10 if number % 2 else 5000), 0)) * 10):
                self.counts['feed requests'].append(10)
        self.over.wait(20)

    def stall(self, member, held):
        """Streams of the console, and answers with a large znode, that nobody reads."""
        for path in ['live?path=/'] * 8 + ['znode?path=/large'] * 4:
            client = held.enter_context(socket.socket())
            client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2048)
            client.settimeout(10)
            client.connect(('127.0.0.1', member.admin_port))
            client.sendall(b'GET /api/v1/%s HTTP/1.1\r\nHost: localhost\r\n\r\n' % path.encode())
            if client.recv(12) == b'HTTP/1.1 200' and path.startswith('live'):
                self.counts['stalled streams'].append(1)
        self.over.wait(20)

    def shake(self, member, held):
        """A third of 6,000 handshakes that end after, or within, their first message."""
        outgoing = ssl.MemoryBIO()
        with contextlib.suppress(ssl.SSLWantReadError):
            self.context.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname='localhost').do_handshake()
        hello = outgoing.read()
        for number in range(2000):
            port = (member.election_port, member.quorum_port)[number % 2] if number < 20 else member.secure_port
            with contextlib.suppress(ConnectionError):
                client = held.enter_context(socket.create_connection(('127.0.0.1', port), 5))
                client.sendall(hello if number % 3 == 0 else hello[:-10])
                self.counts['handshakes'].append(1)
        self.over.wait(20)

    def scrape(self, member, held):
        client = http.client.HTTPConnection('127.0.0.1', member.metrics_port, timeout=10)
        held.callback(client.close)
        client.request('GET', '/metrics')
        self.counts['scrapes'].append(b'paddock_tree_memory_bytes' in client.getresponse().read())
        self.over.wait(1)


def switch_all_on(ensemble):
    """Returns the context of a client of TLS."""
    authority = certificates.make(ensemble.home + '/tls')
    jaas = ensemble.home + '/jaas.conf'
    certificates.write(jaas, sasl.JAAS)
    os.chmod(jaas, 0o600)
    for member in ensemble.members.values():
        member.secure_port, member.metrics_port = members.free_ports(2)
        member.props.update({'java.security.auth.login.config': jaas, 'zookeeper.fips-mode': 'false'})
        os.mkdir(member.home + '/archive')
        member.cfg.update({
            **sasl.PROVIDER, **authority.settings(), **authority.settings(prefix='ssl.quorum.'),
            'secureClientPort': member.secure_port, 'secureClientPortAddress': '127.0.0.1', 'sslQuorum': 'true',
            'archive.dir': member.home + '/archive', 'audit.enable': 'true',
            'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
            'metricsProvider.httpHost': '127.0.0.1', 'metricsProvider.httpPort': member.metrics_port})
    context = ssl.create_default_context(cafile=authority.path('ca.pem'))
    context.load_cert_chain(authority.path('client.pem'))
    return context


def role_of(ensemble, role):
    """A member that has ROLE; the question may be refused while all descriptors are in use."""
    found = []

    def find():
        ensemble.peaks()
        found.extend(member for member in ensemble.up() if member.role() == role)
        return found

    wait_until(find, 'nobody is a ' + role)
    return found[0]


def everything(program, seconds):
    with Small(program, 3, ioThreads='4', syncLimit='20', initLimit='40', snapSizeLimitInKb='131072') as ensemble:
        context = switch_all_on(ensemble)
        with contextlib.closing(connect(ensemble.start().leader().port)) as conn:
            do(conn, w.CREATE, w.create('/large'))
            do(conn, w.CREATE, w.create('/done'))
        faults = ((members.FOLLOWER, Limited.paused), (members.FOLLOWER, Limited.disk_hangs),
                  (members.LEADER, Limited.disk_hangs))
        turns = 3 * max(1, round(seconds / 75))
        with Load(ensemble, context) as load:
            for role, fault in itertools.islice(itertools.cycle(faults), turns):
                before = len(load.acknowledged)
                time.sleep(seconds / turns * 0.4)
                wait_until(lambda: ensemble.peaks() and len(load.acknowledged) > before, 'no write is taken')
                with fault(role_of(ensemble, role)):
                    time.sleep(seconds / turns * 0.6)
                print('  %s, %s: %d writes so far; %s' % (role, fault.__name__, len(load.acknowledged),
                                                          ensemble.peaks()), flush=True)
            least = {'feed requests': 1000, 'handshakes': 6000, 'stalled streams': 8, 'scrapes': 3}
            for name, count in least.items():
                wait_until(lambda: load.faults or load.total(name) >= count, 'too few ' + name)
        expect(not load.faults, '; '.join(load.faults))
        ensemble.compare()
        for member in ensemble.up():
            with contextlib.closing(connect(member.port)) as conn:
                do(conn, w.SYNC, w.ustr('/'))
                lost = set(load.acknowledged) - set(conn.call(1, w.GET_CHILDREN, w.path_watch('/done')).body[0])
                expect(not lost, '%s lacks %d acknowledged writes' % (member.describe(), len(lost)))
                do(conn, w.SET_DATA, w.set_data('/large', LARGE))
        print('  %s; %s' % (', '.join('%d %s' % (load.total(name), name) for name in least), ensemble.peaks()))


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--seconds', type=int, default=20, help='of the scenario `everything`')
    parser.set_defaults(java=None)
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))

    def scenarios(args):
        program = os.path.abspath(args.server)
        single = (paused_follower, hung_disks, descriptors, feed, full_tree, large_uploads)
        return {**{f.__name__.replace('_', '-'): (lambda f=f: f(program)) for f in single},
                'everything': lambda: everything(program, args.seconds)}

    return members.play(parser, scenarios)


if __name__ == '__main__':
    servers.skip_main(main)
