#!/usr/bin/python3
"""cli_extras.py -- tests features that only our zkcli has: export, import, tree, find, watch, --json and others.

    cli_extras.py [--server PATH] [--cli PATH] [--only WORD] [--no-java]

Each function named test_... here, in cli_export.py and in cli_terminal.py uses a separate subtree of a running
server.  All run on our server and, except those about terminals, on a Java server too. The last line is 'N passed,
N failed'.
"""

import argparse
import base64
import glob
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time

import cli_export
import cli_terminal
import raw
import servers
import wire
from shell import ESCAPES, OPEN, SECONDS, Failed, Subtree, check, environment, equal, terminal_only


# ---- errors that name their cause ----

def test_a_missing_parent_is_named(c):
    _, err = c.run('create', c.root + '/gone/x', '1', code=1)
    equal(err, 'Node does not exist: %s/gone/x\nhint: create its parent %s/gone first\n' % (c.root, c.root))
    _, err = c.run('-compat', '3.4', 'create', c.root + '/gone/x', '1', code=1)
    equal(err, 'Node does not exist: %s/gone/x\n' % c.root)


def test_a_missing_chroot_is_named(c):
    address = c.server.address + c.root + '/nowhere'
    for words in (['ls', '/'], ['create', '/x', '1'], ['create', '/x/y', '1']):
        done = subprocess.run([c.cli, '-server', address] + words, capture_output=True, timeout=SECONDS,
                              stdin=subprocess.DEVNULL, env=environment())
        equal(done.returncode, 1)
        equal(done.stderr.decode(), 'Node does not exist: %s\nhint: the chroot %s/nowhere does not exist; '
              'connect without it and create it\n' % (words[1], c.root))


def test_a_path_without_its_slash_is_explained(c):
    _, err = c.run('listquota', 'a')
    check(err.endswith('quota for a does not exist.\nhint: paths begin with "/": /a\n'), err)
    _, err = c.run('delquota', 'a')
    equal(err, 'hint: paths begin with "/": /a\n')
    _, err = c.run('setquota', '-n', 'abc', c.root)
    check(err.endswith('hint: "abc" is not a whole number, or too large\n'), err)


def test_a_request_that_is_too_large_is_explained(c):
    c.run('create', c.root)
    _, err = c.lines('create %s/big %s' % (c.root, 'x' * 1100000), 'create %s/small 1' % c.root)
    check('KeeperErrorCode = ConnectionLoss for %s/big\nhint: a server takes no request of more' % c.root in err, err)
    check('Created %s/small' % c.root in err, err)


def test_a_hard_quota_comes_with_a_note(c):
    c.run('create', c.root)
    for option in 'nbNB':
        _, err = c.run('setquota', '-' + option, '100', c.root)
        equal('enforceQuota=true' in err, option.isupper(), 'a note for -' + option)


@terminal_only
def test_children_with_more_than_64_MiB_of_names_are_listed_and_deleted(c):
    names = ['%03d' % n + 'x' * 500000 for n in range(140)]
    with servers.Server(c.server.kind, cfg={'forceSync': 'no'}) as server:
        c = Subtree(c.cli, server, c.root)
        conn = raw.session(server)
        for xid, path in enumerate([c.root] + [c.root + '/' + name for name in names], 1):
            equal(raw.error(conn, xid, wire.CREATE, wire.create(path)), 0)
        check(c.run('ls', c.root)[0].decode().endswith('[%s]\n' % ', '.join(names)), 'ls has other names')
        c.run('deleteall', c.root)
        c.run('stat', c.root, code=1)


@terminal_only
def test_an_answer_that_is_too_long_is_explained(c):
    for command in ('ls', 'deleteall', 'tree'):
        with socket.create_server(('127.0.0.1', 0)) as listener, subprocess.Popen(
                [c.cli, '-server', '127.0.0.1:%d' % listener.getsockname()[1], command, '/a'], text=True,
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, env=environment()) as cli:
            listener.settimeout(SECONDS)
            with listener.accept()[0] as conn:
                conn.recv(65536)
                conn.sendall(wire.frame(wire.i32(0) + wire.i32(30000) + wire.i64(7) + wire.buf(bytes(16)) + b'\0'))
                conn.recv(65536)
                conn.sendall(wire.i32(600000000))
                line = next((line for line in cli.stderr if line.startswith('hint: ')), '')
            cli.kill()
        check('-Djute.maxbuffer=600000000' in line, command, line)


def test_the_rest_of_a_line_that_is_too_long_is_not_run(c):
    limit = 2 * 1024 * 1024 - 1
    head = 'set / '
    for line in (head + 'x' * (limit - len(head)) + 'create %s 1' % c.root,
                 head + 'x' * (limit - len(head) - 1) + '\rcreate %s 1' % c.root):
        out, err = c.lines(line, 'ls /')
        check('bytes was passed over\n' in err and 'Created' not in err, err[:300])
        check('zookeeper' in out, out)


def test_lost_output_is_an_error(c):
    with open('/dev/full', 'wb') as full:
        for words, lines in (['ls', '/'], b''), ([], b'ls /\n'):
            done = subprocess.run(c.command(*words), input=lines, stdout=full, stderr=subprocess.PIPE,
                                  env=environment(), timeout=SECONDS)
            equal((done.returncode, done.stderr), (1, b'not all of the result could be written\n'))


# ---- --json ----

def test_json_has_the_names_of_the_stat_record(c):
    c.lines('create %s text' % c.root, 'create %s/a ""' % c.root, 'create %s/null' % c.root)
    found = c.json('get', '--json', c.root)
    equal(found['path'], c.root)
    equal(found['data'], 'text')
    equal(sorted(found['stat']), sorted(['czxid', 'mzxid', 'ctime', 'mtime', 'version', 'cversion', 'aversion',
                                         'ephemeralOwner', 'dataLength', 'numChildren', 'pzxid']))
    equal(found['stat']['ephemeralOwner'], '0x0')
    check(re.fullmatch('0x[0-9a-f]+', found['stat']['czxid']), found)
    equal(c.json('get', '--json', c.root + '/a')['data'], '')
    equal(c.json('stat', '--json', c.root)['stat'], c.json('get', '--json', c.root)['stat'])
    equal(c.json('ls', '--json', c.root)['children'], ['a', 'null'])
    equal(c.json('ls', '-R', '--json', c.root)['paths'], [c.root, c.root + '/a', c.root + '/null'])
    equal(c.json('getAcl', '--json', c.root)['acl'], OPEN)


def test_json_writes_bytes_and_text_differently(c):
    c.lines('create %s x' % c.root, 'set -b %s %s' % (c.root, base64.b64encode(ESCAPES).decode()))
    found = c.json('get', '--json', c.root)
    check('data' not in found, found)
    equal(base64.b64decode(found['dataBase64']), ESCAPES)
    equal(base64.b64decode(c.json('get', '-b', '--json', c.root)['dataBase64']), ESCAPES)
    c.run('set', c.root, 'two\nlines "quoted" \\ \t 数据')
    equal(c.data(c.root), 'two\nlines "quoted" \\ \t 数据')
    c.run('get', '-x', '--json', c.root, code=1)
    out, err = c.run('get', '--json', c.root + '/none', code=1)
    equal((out, err), (b'', 'Node does not exist: %s/none\n' % c.root))


# ---- tree, find ----

def test_a_tree_is_printed(c):
    c.lines('create %s' % c.root, 'create %s/a x' % c.root, 'create %s/a/b x' % c.root, 'create %s/a/c x' % c.root,
            'create %s/d x' % c.root)
    out, _ = c.run('tree', c.root)
    equal(out.decode(), '%s\n├── a\n│   ├── b\n│   └── c\n└── d\n\n5 znodes\n' % c.root)
    out, _ = c.run('tree', '-d', '1', c.root)
    equal(out.decode(), '%s\n├── a  (2 children)\n└── d\n\n3 znodes\n' % c.root)
    out, _ = c.run('tree', '-s', c.root + '/d')
    check(re.fullmatch(r'/\S+  \[1 bytes, version 0, mtime .* UTC \d{4}\]\n\n1 znode\n', out.decode()), out)
    out, err = c.run('tree', c.root + '/none', code=1)
    equal((out, err), (b'', 'Node does not exist: %s/none\n' % c.root))


def test_znodes_are_found(c):
    c.lines('create %s' % c.root, 'create %s/app needle' % c.root, 'create %s/app/apple "a needle here"' % c.root,
            'create %s/big "%s"' % (c.root, 'x' * 100), 'create %s/app/b*r x' % c.root)

    def find(*words):
        return [p[len(c.root):] for p in c.run('find', *words, c.root)[0].decode().splitlines()]
    equal(find(), ['', '/app', '/app/apple', '/app/b*r', '/big'])
    equal(find('-name', 'app*'), ['/app', '/app/apple'])
    equal(find('-name', 'b\\*r'), ['/app/b*r'])
    equal(find('-path', c.root + '/*/a*'), ['/app/apple'])
    equal(find('-data', 'needle'), ['/app', '/app/apple'])
    equal(find('-larger', '99'), ['/big'])
    equal(find('-d', '1', '-name', 'app*'), ['/app'])
    equal(find('-n', '2'), ['', '/app'])
    equal(find('-kind', 'ephemeral'), [])
    c.run('find', '-kind', 'odd', c.root, code=1)


def test_a_wide_and_deep_tree_is_printed(c):
    znodes = [{'path': c.root, 'data': None, 'acl': OPEN}]
    for i in range(40):
        znodes.append({'path': '%s/%02d' % (c.root, i), 'data': 'x' * 20000, 'acl': OPEN})
        for j in range(50):
            znodes.append({'path': '%s/%02d/%02d' % (c.root, i, j), 'data': None, 'acl': OPEN})
    path = c.root
    for i in range(300):
        path += '/d'
        znodes.append({'path': path, 'data': None, 'acl': OPEN})
    c.run('import', c.write('wide', *znodes))
    out, _ = c.run('find', c.root)
    equal(out.decode().splitlines(), [z['path'] for z in znodes])
    equal(c.run('export', c.root)[0].count(b'\n'), len(znodes) + 2)

    def below(path):
        children = [z['path'] for z in znodes if z['path'].rsplit('/', 1)[0] == path]
        return sum((below(child) for child in children), children)
    sys.setrecursionlimit(2000)
    equal(c.json('ls', '-R', '--json', c.root)['paths'], [c.root] + below(c.root))
    c.run('deleteall', c.root)
    c.run('stat', c.root, code=1)


def test_an_acl_may_exclude_the_client_that_sets_it(c):
    c.lines('create %s' % c.root, 'create %s/a x' % c.root, 'create %s/a/b x' % c.root, 'create %s/c x' % c.root)
    c.run('setAcl', '-R', c.root, 'world:anyone:a')
    for name in ('', '/a', '/a/b', '/c'):
        equal(c.json('getAcl', '--json', c.root + name)['acl'], [dict(OPEN[0], perms='a')])
    c.run('setAcl', '-R', c.root + '/none', 'world:anyone:r', code=1)
    _, err = c.run('ls', '-R', c.root, code=1)
    equal(err, 'Insufficient permission : %s\n' % c.root)


# ---- watch ----

class Watching:
    """Runs the command `watch` in the background."""

    def __init__(self, c, *words):
        self.process = subprocess.Popen(c.command('watch', *words), stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                        stdin=subprocess.DEVNULL, env=environment())
        time.sleep(1.2 if servers.is_java(c.server.kind) else 0.5)

    def end(self, seconds=SECONDS):
        try:
            out, err = self.process.communicate(timeout=seconds)
        except subprocess.TimeoutExpired:
            self.process.kill()
            raise Failed('watch does not end')
        return (out or b'').decode().splitlines(), err.decode(), self.process.returncode


def test_changes_below_a_znode_are_printed(c):
    plain = Watching(c, '-n', '4', c.root)
    as_json = Watching(c, '-n', '4', '-d', '--json', c.root)
    c.lines('create %s 1' % c.root, 'create %s-other 1' % c.root, 'create %s/a ""' % c.root,
            'set -b %s/a /wA=' % c.root, 'delete %s/a' % c.root)
    out, _, code = plain.end()
    equal(code, 0)
    equal([line.split(' ')[3:] for line in out], [['NodeCreated', c.root], ['NodeCreated', c.root + '/a'],
                                                 ['NodeDataChanged', c.root + '/a'], ['NodeDeleted', c.root + '/a']])
    zxid = '(-|0x[0-9a-f]+)' if servers.is_java(c.server.kind) else '0x[0-9a-f]+'  # since 3.9
    for line in out:
        check(re.match(r'\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} %s Node' % zxid, line), line)
    out, _, code = as_json.end()
    events = [json.loads(line) for line in out]
    equal([e['type'] for e in events], ['NodeCreated', 'NodeCreated', 'NodeDataChanged', 'NodeDeleted'])
    check('dataBase64' not in events[3] and 'data' not in events[3], events[3])


def test_watch_ends_after_a_time_and_by_ctrl_c(c):
    began = time.monotonic()
    equal(Watching(c, '-t', '1', c.root).end()[2], 0)
    check(time.monotonic() - began < 15)
    watching = Watching(c, c.root)
    watching.process.send_signal(signal.SIGINT)
    equal(watching.end()[2], 130)
    watching = Watching(c, c.root)
    watching.process.stdout.close()
    c.lines('create %s x' % c.root, 'set %s y' % c.root)
    watching.process.stdout = None
    equal(watching.end()[2], 1, 'when nobody reads any more')


def test_watch_continues_after_a_restart_of_the_server(c):
    watching = Watching(c, '-n', '2', c.root)
    c.run('create', c.root, 'x')
    c.server.restart()
    end = time.monotonic() + SECONDS
    while watching.process.poll() is None and time.monotonic() < end:
        c.run('set', c.root, 'y', code=None)
        time.sleep(0.5)
    out, err, code = watching.end()
    equal(([line.split(' ')[3] for line in out], code), (['NodeCreated', 'NodeDataChanged'], 0))
    check('connected again; what changed meanwhile is not shown' in err, err)


def test_watch_keeps_the_watches_of_the_session(c):
    out, _ = c.lines('create %s x' % c.root, 'addWatch %s' % c.root, 'watch -t 1 %s' % c.root, 'set %s y' % c.root,
                     'sync %s' % c.root)
    check('type:NodeDataChanged path:%s' % c.root in out, out)


# ---- help, configuration ----

def test_help_lists_further_commands_after_upstreams_text(c):
    usage = c.run('foo', code=127)[1].split('Command not found')[0]
    full = c.run('help')[0].decode()
    check(full.startswith(usage + '\nBeyond '), full)
    equal(c.run('help', 'extras')[0].decode(), full[len(usage) + 1:])
    check('export' not in usage and 'json' not in usage, usage)
    check('\n\tls --json [-s] [-w] [-R] path\n' in full, full)
    check(c.run('help', 'ls')[0].startswith(b'ls [-s] [-w] [-R] path\n\n'), 'help ls')


@terminal_only
def test_a_client_configuration_is_read(c):
    c.run('create', c.root, 'x')
    file = c.write('p', b'zookeeper.client.secure=true')
    out, err = c.run('-client-configuration', file, 'ls', '/', code=1)
    check('may not speak TLS at this port' in err, out, err)
    file = c.write('p', b'zookeeper.client.secure=false', b'zookeeper.request.timeout: 5', b'x=y')
    out, err = c.run('-client-configuration', file, 'get', '--json', c.root)
    equal(json.loads(out)['data'], 'x')
    check('line 2: zookeeper.request.timeout has no effect' in err, err)
    _, err = c.run('-client-configuration', c.path('none'), 'ls', '/', code=2)
    check('cannot read' in err, err)


# ---- times ----

@terminal_only
def test_each_time_that_our_programs_print_is_read_back(c):
    c.run('create', c.root, 'x')
    log = max(glob.glob(c.server.home + '/data/version-2/log.*'), key=os.path.getmtime)
    for zone in ('UTC', 'CET-1CEST,M3.5.0,M10.5.0/3', 'NZST-12NZDT,M9.5.0,M4.1.0/3', '<+0330>-3:30'):
        def tool(*words):
            done = subprocess.run(servers.tool_beside(c.server.kind) + list(words), capture_output=True,
                                  env=environment(TZ=zone), timeout=SECONDS)
            return (done.stdout + done.stderr).decode(errors='replace')
        history = tool('history', c.root, c.server.home + '/data')
        for printed in (re.search('ctime = (.*)', c.run('stat', c.root, env=environment(TZ=zone))[0].decode())[1],
                        str(c.json('stat', '--json', c.root)['stat']['ctime']), history[:23],
                        re.search(r'^(.*) session .* create2? %s,' % c.root, tool('txnlog', log), re.M)[1]):
            equal(tool('history', '--from', printed, c.root, c.server.home + '/data'), history, printed)


# ---- all of them ----

def tests():
    found = {**vars(cli_export), **vars(cli_terminal), **globals()}
    return [(name[5:].replace('_', ' '), function) for name, function in sorted(found.items())
            if name.startswith('test_')]


def play(cli, kind, only):
    passed = failed = 0
    with servers.Server(kind) as server:
        for number, (name, function) in enumerate(tests()):
            if only not in name or (servers.is_java(kind) and hasattr(function, 'terminal_only')):
                continue
            corner = Subtree(cli, server, '/t%02d' % number)
            try:
                function(corner)
                passed += 1
                print('ok      %s' % name, flush=True)
            except (Failed, KeyError, ValueError, subprocess.TimeoutExpired) as error:
                failed += 1
                print('FAILED  %s: %s' % (name, error), flush=True)
    return passed, failed


def main():
    parser = argparse.ArgumentParser(description='what zkcli has beyond Java\'s')
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--cli')
    parser.add_argument('--only', default='')
    parser.add_argument('--no-java', action='store_true')
    args = parser.parse_args()
    cli = os.path.abspath(args.cli or os.path.join(os.path.dirname(args.server), 'zkcli'))
    servers.check_available(args.server)
    if not os.access(cli, os.X_OK):
        raise servers.Skip('no zkcli at %s' % cli)
    print('on our server:')
    passed, failed = play(cli, args.server, args.only)
    try:
        if args.no_java:
            raise servers.Skip('not wanted')
        servers.check_available('java')
        print('on a Java server:')
        more, worse = play(cli, 'java', args.only)
        passed += more
        failed += worse
    except servers.Skip as reason:
        print('not on a Java server: %s' % reason)
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    servers.skip_main(main)
