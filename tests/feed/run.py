#!/usr/bin/python3
"""run.py -- tests that followers of the changes get each one once and in order, whatever happens to servers and to them.

    run.py [--server PATH] [--changes N] [--only WORD]

An ensemble of three takes N changes (default 20000; 1000000 takes some minutes) while its members and the consumers are
killed, leaders change, logs are rolled and purged, and members come back with a leader's snapshot. The consumers'
files must be equal, and lead to the tree that the servers hold.
"""

import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
import threading
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'ensemble'))

import members                                                          # noqa: E402
import servers                                                          # noqa: E402
import wire as w                                                        # noqa: E402

TOP = '/app'
CHECKS = []
CREATE, DELETE, SET_DATA = 1, 2, 5
AT_ONCE = 100               # requests of a writer that are not answered yet
FAULTS_MIN = 9              # each kind three times


class Failed(members.Failed):
    """A follower did not get what it should."""


def check(function):
    """Registers a check; its name is a sentence."""
    CHECKS.append((function.__name__.replace('_', ' '), function))
    return function


def expect(what, got, wanted):
    if got != wanted:
        raise Failed('%s: %r instead of %r' % (what, got, wanted))


def await_true(what, condition, seconds=60):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise Failed('%s: not within %d s' % (what, seconds))
        time.sleep(0.05)


# ---- the documentation ------------------------------------------------------------------------

def documented():
    """The Python program of docs/change-feed.md, as a namespace."""
    with open(os.path.join(HERE, '..', '..', 'docs', 'change-feed.md')) as f:
        program = re.search(r'```python\n(.*?)```', f.read(), re.S).group(1)
    space = {}
    exec(compile(program, 'docs/change-feed.md', 'exec'), space)
    return space


@check
def the_program_in_the_documentation_follows_a_server(args):
    with servers.Server(args.server) as server:
        conn = w.Conn(server.port)
        conn.handshake()
        for number, (op, body) in enumerate((
                (w.CREATE, w.create('/app', b'x')), (w.CREATE, w.create('/other', b'')),
                (w.SET_DATA, w.set_data('/app', None)), (w.CREATE, w.create('/app/a', b'y')))):
            conn.call(number + 1, op, body)
        follower = documented()['follow']('127.0.0.1', server.port, '/app', 0)
        seen = [next(follower)[1:] for _ in range(3)]
        expect('what was there', seen, [(CREATE, '/app', b'x'), (SET_DATA, '/app', None), (CREATE, '/app/a', b'y')])
        later = threading.Timer(0.2, lambda: conn.call(9, w.DELETE, w.path_version('/app/a')))
        later.start()
        expect('what came later', next(follower)[1:], (DELETE, '/app/a', None))
        later.join()
        conn.close()


# ---- zkcli -----------------------------------------------------------------------------------

def zkcli_text(args, port, *words):
    """What zkcli prints, its exit code, and its errors."""
    done = subprocess.run([os.path.join(os.path.dirname(args.server), 'zkcli'), '-server', '127.0.0.1:%d' % port] +
                          list(words), stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=60)
    return done.stdout.decode(), done.returncode, done.stderr.decode()


def zkcli(args, port, *words):
    """The lines of JSON that zkcli prints, its exit code, and its errors."""
    text, code, said = zkcli_text(args, port, *words)
    return [json.loads(line) for line in text.splitlines()], code, said


def expect_refusal(args, port, why, *words):
    text, code, said = zkcli_text(args, port, *words)
    if text or code != 1 or why not in said:
        raise Failed('%s ends with %d: %s%s' % (' '.join(words), code, text, said))


@check
def zkcli_shows_the_past_and_goes_on_from_a_zxid(args):
    with servers.Server(args.server) as server:
        conn = w.Conn(server.port)
        session = '0x%x' % conn.handshake().session
        conn.call(1, w.CREATE, w.create('/app', b'x', flags=1))
        conn.call(2, w.SET_DATA, w.set_data('/app', b'\xff'))
        conn.call(3, w.CREATE, w.create('/other', b'x'))
        past, code, _ = zkcli(args, server.port, 'history', '--json', '/app')
        expect('exit code', code, 0)
        expect('the past', [(c['zxid'], c['session'], c['op'], c['path'], c.get('kind'), c.get('old'),
                             c.get('data'), c.get('dataBase64')) for c in past],
               [('0x2', session, 'create', '/app', 'ephemeral', None, 'x', None),
                ('0x3', session, 'setData', '/app', None, 'x', None, '/w==')])
        conn.call(4, w.CLOSE_SESSION)
        seen, code, _ = zkcli(args, server.port, 'watch', '--from', '0x2', '-n', '2', '--json', '/app')
        expect('what followed', ([c['op'] for c in seen], code), (['setData', 'delete'], 0))
        follower = subprocess.Popen([os.path.join(os.path.dirname(args.server), 'zkcli'), '-server', server.address,
                                     'watch', '--from', 'end', '-d', '-n', '1', '/'], stdout=subprocess.PIPE)
        await_true('zkcli watches', lambda: servers.four_letter(server.port, 'wchp').strip() != '')
        conn.close()
        conn = w.Conn(server.port)
        conn.handshake()
        conn.call(1, w.CREATE, w.create('/new', b'y'))
        expect('the line of a new change', follower.communicate(timeout=60)[0].split()[-3:],
               [b'create', b'/new', b'"y"'])
        conn.close()


@check
def zkcli_gets_the_data_of_an_earlier_moment(args):
    with servers.Server(args.server) as server:
        conn = w.Conn(server.port)
        conn.handshake()
        for number, (op, body) in enumerate(((w.CREATE, w.create('/app', b'one')),
                                             (w.SET_DATA, w.set_data('/app', b'two')),
                                             (w.DELETE, w.path_version('/app')),
                                             (w.CREATE, w.create('/app/b', b'no parent')),
                                             (w.CREATE, w.create('/app', b'three')))):
            conn.call(number + 1, op, body)
        for moment, data in (('0x2', 'one'), ('0x3', 'two'), ('0x6', 'three'), ('-0s', 'three')):
            got, code, said = zkcli(args, server.port, 'get', '--json', '--at', moment, '/app')
            expect('data at %s (%s)' % (moment, said), (got[-1]['data'], code), (data, 0))
        expect('all that is printed', zkcli_text(args, server.port, 'get', '--at', '0x2', '/app')[:2], ('one\n', 0))
        for moment, why in (('0x1', 'did not exist'), ('0x4', 'did not exist'), ('-1h', 'did not exist'),
                            ('yesterday', '--at must be'), ('6', '--at must be'), ('0xfffff', 'not reached'),
                            ('2999-01-01', 'in the future')):
            expect_refusal(args, server.port, why, 'get', '--at', moment, '/app')
        conn.close()


@check
def zkcli_tells_why_there_are_no_changes(args):
    with servers.Server(args.server) as server:
        text, code, said = zkcli_text(args, server.port, 'history', '/none')
        expect('output', (text, code), ('', 0))
        if 'no change of /none' not in said:
            raise Failed('zkcli says: %s' % said)
        expect_refusal(args, server.port, '--from must be', 'history', '--from', '10', '/')
        expect_refusal(args, server.port, 'not reached', 'watch', '--from', '0xfffff', '-t', '20', '/')


@check
def zkcli_tells_that_old_changes_are_gone(args):
    with servers.Server(args.server, cfg={'autopurge.purgeInterval': '0'}) as server:
        for path in ('/first', '/second'):
            conn = w.Conn(server.port)
            conn.handshake()
            conn.call(1, w.CREATE, w.create(path, b'x'))
            conn.close()
            server.stop()  # each start begins a log
            server.cfg['snapCount'] = '2'
            server.start()
        conn = w.Conn(server.port)
        conn.handshake()
        folder = os.path.join(server.cfg['dataDir'], 'version-2')
        await_true('a snapshot', lambda: conn.call(1, w.SET_DATA, w.set_data('/second', b'y')) and
                   any(re.fullmatch(r'snapshot\.[1-9a-f][0-9a-f]*', name) for name in os.listdir(folder)))
        conn.close()
        server.stop()
        os.remove(os.path.join(folder, 'log.1'))
        server.start()
        expect_refusal(args, server.port, 'leads on from zxid 0x1', 'history', '--from', '0x1', '/')
        expect_refusal(args, server.port, 'unless it was deleted before', 'get', '--at', '0x1', '/second')
        text, code, said = zkcli_text(args, server.port, 'history', '/')
        expect('the rest', ('/first' in text, '/second' in text, code), (False, True, 0))
        if "are not in the server's log" not in said:
            raise Failed('zkcli says: %s' % said)


@check
def zkcli_waits_for_a_server_and_begins_at_its_end(args):
    with servers.Server(args.server) as server:
        conn = w.Conn(server.port)
        conn.handshake()
        conn.call(1, w.CREATE, w.create('/old', b''))
        conn.close()
        server.stop()
        follower = subprocess.Popen([os.path.join(os.path.dirname(args.server), 'zkcli'), '-server', server.address,
                                     'watch', '--from', 'end', '-n', '1', '/'], stdout=subprocess.PIPE)
        try:
            time.sleep(4)                       # longer than a request of zkcli waits for a server
            expect('exit code without a server', follower.poll(), None)
            server.start()
            await_true('zkcli watches', lambda: servers.four_letter(server.port, 'wchp').strip() != '')
            conn = w.Conn(server.port)
            conn.handshake()
            conn.call(1, w.CREATE, w.create('/new', b''))
            conn.close()
            expect('the line of a new change', follower.communicate(timeout=60)[0].split()[-2:], [b'create', b'/new'])
        finally:
            follower.kill()
            follower.wait()


@check
def zkcli_ends_when_the_servers_have_gone_back_to_earlier_data(args):
    with servers.Server(args.server) as server:
        conn = w.Conn(server.port)
        conn.handshake()
        for number in range(20):
            conn.call(number + 1, w.CREATE, w.create('/n%d' % number, b''))
        follower = subprocess.Popen([os.path.join(os.path.dirname(args.server), 'zkcli'), '-timeout', '4000', '-server',
                                     server.address, 'watch', '--from', 'end', '-t', '40', '/'],
                                    stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        try:
            await_true('zkcli watches', lambda: servers.four_letter(server.port, 'wchp').strip() != '')
            conn.close()
            server.stop()
            shutil.rmtree(server.cfg['dataDir'])
            server.start()
            said = follower.communicate(timeout=60)[1].decode()
            expect('exit code', follower.returncode, 1)
            if 'not reached' not in said:
                raise Failed('zkcli says: %s' % said)
        finally:
            follower.kill()
            follower.wait()


@check
def zkcli_tells_that_a_java_server_cannot(args):
    try:
        servers.check_available('java')
    except servers.Skip as reason:
        print('  left out: %s' % reason)
        return
    with servers.Server('java') as server:
        lines, code, said = zkcli(args, server.port, 'history', '--json', '/')
        expect('answer', (lines, code), ([], 1))
        if 'cannot tell past changes' not in said:
            raise Failed('zkcli says: %s' % said)


def start_from_a_snapshot(server):
    """Restarts SERVER, which has snapCount=10, so that it replays nothing of what was written so far."""
    conn = w.Conn(server.port)
    conn.handshake()
    zxid = conn.call(1, w.SET_DATA, w.set_data('/', b'')).zxid

    def has_one():
        conn.call(1, w.SET_DATA, w.set_data('/', b''))
        names = os.listdir(os.path.join(server.cfg['dataDir'], 'version-2'))
        return any(re.fullmatch(r'snapshot\.[0-9a-f]+', name) and int(name[9:], 16) > zxid for name in names)
    await_true('a snapshot', has_one)
    conn.close()
    server.restart()


@check
def a_restart_neither_closes_an_open_past_nor_opens_a_closed_one(args):
    def told(after):
        lines, _, _ = zkcli(args, server.port, 'watch', '--from', hex(after), '-n', '1', '--json', '/app')
        return lines[0]['path'], lines[0].get('data'), lines[0].get('withheld', False)

    def write_and_delete(acl):
        """Returns the zxid after which the value is written: the ACLs come before it."""
        conn = w.Conn(server.port)
        conn.handshake()
        conn.call(w.AUTH_XID, w.AUTH, w.auth('digest', b'bob:pw'))
        conn.call(1, w.CREATE, w.create('/app', b'', acl))
        zxid = conn.call(2, w.CREATE, w.create('/app/key', b'', acl)).zxid
        conn.call(3, w.SET_DATA, w.set_data('/app/key', b'value'))
        conn.call(4, w.DELETE, w.path_version('/app/key'))
        conn.call(5, w.DELETE, w.path_version('/app'))
        conn.close()
        return zxid

    with servers.Server(args.server, cfg={'snapCount': '10', 'autopurge.purgeInterval': '0'}) as server:
        after = write_and_delete(w.OPEN_ACL)
        start_from_a_snapshot(server)
        expect('a tree without ACLs', told(after), ('/app/key', 'value', False))
        after = write_and_delete(w.CREATOR_ACL)
        server.restart()
        expect('a closed znode', told(after), ('/app', None, False))     # only the delete of /app
        for _ in range(2):
            start_from_a_snapshot(server)
            expect('a closed znode before the snapshot', told(after), ('/app', None, True))
        server.cfg['feed.enabled'] = 'false'
        server.restart()
        expect_refusal(args, server.port, 'feed.enabled=false', 'history', '/')


# ---- the load ---------------------------------------------------------------------------------

class Writer(threading.Thread):
    """Changes znodes below TOP until it is halted, slowly once `left` changes are acknowledged; goes on with another
    server when one is lost."""

    def __init__(self, ensemble, number, count):
        super().__init__(daemon=True)
        self.ports = [m.port for m in ensemble.members.values()]
        self.base = '%s/w%d' % (TOP, number)
        self.random = random.Random(number)
        self.left = count
        self.halt = False

    def operation(self):
        """The next request and how many changes it makes, if it succeeds."""
        path = '%s-%d' % (self.base, self.random.randrange(20))
        kind = self.random.randrange(10)
        if kind == 0:
            return w.CREATE, w.create(path, b'new', flags=self.random.choice((0, 0, 1))), 1
        if kind == 1:
            return w.DELETE, w.path_version(path), 1
        if kind == 2:
            return w.MULTI, w.multi([(w.SET_DATA, w.set_data(self.base, b'one')),
                                     (w.SET_DATA, w.set_data(self.base, b'two'))]), 2
        return w.SET_DATA, w.set_data(self.random.choice((self.base, path)), b'v' * self.random.randrange(200)), 1

    def write(self, conn):
        """Sends and receives until the connection ends."""
        conn.call(1, w.CREATE, w.create(self.base, b''))
        while not self.halt:
            if self.left <= 0:
                time.sleep(0.1)
            sent = [self.operation() for _ in range(AT_ONCE)]
            if not conn.send(b''.join(w.request(5, op, body) for op, body, _ in sent)):
                return
            for op, _, changes in sent:
                payload = conn.frame()
                if payload is None:
                    return
                self.left -= changes if w.decode_header(payload)[2] == 0 else 0

    def run(self):
        while not self.halt:
            conn = None
            try:
                conn = w.Conn(self.random.choice(self.ports), timeout=5)
                if conn.handshake(timeout=2000) is not None:
                    self.write(conn)
            except OSError:
                pass
            if conn is not None:
                conn.close()
            time.sleep(0.05)


class Follower:
    """A consumer process and its file."""

    def __init__(self, ensemble, number):
        self.name = os.path.join(ensemble.home, 'followed-%d' % number)
        self.command = [sys.executable, os.path.join(HERE, 'consumer.py'), TOP, self.name] + [
            str(m.port) for m in ensemble.members.values()]
        self.process = None
        self.kills = 0

    def start(self):
        self.process = subprocess.Popen(self.command)

    def kill(self):
        if self.process.poll() == 3:
            raise Failed('no server leads on from where %s is' % self.name)
        self.process.kill()
        self.process.wait()
        self.kills += 1

    def at(self):
        """The zxid up to which it has come."""
        with open(self.name, 'rb') as f:
            f.seek(0, os.SEEK_END)
            f.seek(max(0, f.tell() - 4096))
            found = re.findall(rb'at (\d+)\n', f.read())
        return int(found[-1]) if found else 0

    def changes(self):
        """Every change it has got: (zxid, operation, version, path), and checks that no transaction was split."""
        out, last_at = [], -1
        with open(self.name) as f:
            for line in f:
                first, _, rest = line.rstrip('\n').partition(' ')
                if first == 'at':
                    last_at = int(rest)
                    continue
                operation, version, path = rest.split(' ', 2)
                if int(first) <= last_at:
                    raise Failed('0x%x comes after an answer that ended with 0x%x' % (int(first), last_at))
                out.append((int(first), int(operation), int(version), path))
        return out


def replay(changes):
    """The versions of all znodes after CHANGES. Each change must be possible after the one before: a lost, repeated or
    exchanged one is not."""
    versions, last = {}, 0
    for zxid, operation, version, path in changes:
        if zxid < last:
            raise Failed('0x%x comes after 0x%x' % (zxid, last))
        last = zxid
        if operation == CREATE and path not in versions:
            versions[path] = 0
        elif operation == DELETE and path in versions:
            del versions[path]
        elif operation == SET_DATA and versions.get(path) == version - 1:
            versions[path] = version
        else:
            raise Failed('0x%x: operation %d, version %d of %s after version %s' % (
                zxid, operation, version, path, versions.get(path)))
    return versions


# ---- faults -----------------------------------------------------------------------------------

def disturb(ensemble, followers, writers, choose):
    """Kills members and followers in turn until the writers have made their changes."""
    faults = 0
    while faults < FAULTS_MIN or any(writer.left > 0 for writer in writers):
        time.sleep(choose.uniform(0.3, 1.5))
        follower = choose.choice(followers)
        follower.kill()
        if faults % 3 != 2:                     # an election, or a follower that comes back
            victim = ensemble.leader() if faults % 3 == 0 else choose.choice(ensemble.followers())
            victim.kill()
            time.sleep(choose.uniform(0, 1))
            victim.launch()
        follower.start()
        ensemble.settle()
        faults += 1
    for writer in writers:
        writer.halt = True
        writer.join(60)
    return faults


def last_zxid(ensemble):
    return max(int(m.mntr().get('last_proposed_zxid', '0'), 0) if 'last_proposed_zxid' in m.mntr() else
               int(re.search(r'Zxid: 0x([0-9a-f]+)', servers.four_letter(m.port, 'srvr')).group(1), 16)
               for m in ensemble.up())


@check
def every_change_comes_once_and_in_order_while_servers_and_followers_are_killed(args):
    kinds = {sid: args.server for sid in (1, 2, 3)}
    cfg = {'snapCount': str(max(1000, args.changes // 20)), 'commitLogCount': '500', 'autopurge.purgeInterval': '1'}
    with members.Ensemble(kinds, cfg=cfg) as ensemble:
        ensemble.start()
        conn = w.Conn(ensemble[1].port)
        conn.handshake()
        conn.call(1, w.CREATE, w.create(TOP, b''))
        conn.close()
        followers = [Follower(ensemble, number) for number in range(3)]
        writers = [Writer(ensemble, number, args.changes // 4) for number in range(4)]
        for one in followers + writers:
            one.start()
        try:
            faults = disturb(ensemble, followers, writers, random.Random(args.changes))
            await_true('the ephemerals of the writers are deleted, as their sessions have expired',
                       lambda: all(m.mntr().get('ephemerals_count') == '0' for m in ensemble.up()))
            last = last_zxid(ensemble)
            await_true('all changes are followed', lambda: all(f.at() >= last for f in followers))
        finally:
            for writer in writers:
                writer.halt = True
            for follower in followers:
                follower.process.kill()
                follower.process.wait()
        compare(ensemble, followers, args.changes)
        print('  %d faults, %d followers killed' % (faults, sum(f.kills for f in followers)))


def compare(ensemble, followers, least):
    first = followers[0].changes()
    for follower in followers[1:]:
        if follower.changes() != first:
            raise Failed('%s and %s differ' % (followers[0].name, follower.name))
    if len(first) < least:
        raise Failed('%d changes were followed, %d made' % (len(first), least))
    versions = replay(first)
    tree = members.read_tree(ensemble.leader(), top=TOP)
    held = {path: got[0][1].version for path, got in tree.items()}
    expect('znodes that the changes lead to', {p: v for p, v in versions.items() if held.get(p) != v}, {})
    expect('znodes that no change made', sorted(set(held) - set(versions)), [])
    print('  %d changes' % len(first))


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--changes', type=int, default=20000)
    parser.add_argument('--only', default='', metavar='WORD')
    args = parser.parse_args()
    args.server = os.path.abspath(args.server)
    servers.check_available(args.server)
    failed = 0
    chosen = [(name, function) for name, function in CHECKS if args.only in name]
    for name, function in chosen:
        print(name, flush=True)
        try:
            function(args)
        except (members.Failed, servers.StartFailed, OSError) as fault:
            failed += 1
            print('  FAILED: %s' % fault, flush=True)
    print('%d passed, %d failed' % (len(chosen) - failed, failed))
    return 1 if failed or not chosen else 0


if __name__ == '__main__':
    servers.skip_main(main)
