#!/usr/bin/python3
"""run.py -- tests the audit log, and compares its events with those of a Java server.

    run.py [--server PATH] [--only WORD]

Each check starts its own servers on 127.0.0.1. The comparison is skipped without the Debian package of the Java server.
"""

import argparse
import datetime
import itertools
import json
import os
import re
import signal
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'conformance'))

import servers  # noqa: E402
import wire as w  # noqa: E402

CHECKS = []
JAVA_LOGGER = 'org.slf4j.simpleLogger.log.org.apache.zookeeper.audit.Slf4jAuditLogger'
TEXT_HEAD = re.compile(r'^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} (INFO|ERROR) o\.a\.z\.a\.Slf4jAuditLogger: (.*)$')
JAVA_HEAD = re.compile(r'^\[.*\] (INFO|ERROR) org\.apache\.zookeeper\.audit\.Slf4jAuditLogger - (.*)$')


class Failed(Exception):
    """The server did not do what the check expects."""


def check(function):
    """Registers a check; its name is a sentence."""
    CHECKS.append((function.__name__.replace('_', ' '), function))
    return function


def expect(what, got, wanted):
    if got != wanted:
        raise Failed('%s is %r instead of %r' % (what, got, wanted))


def await_true(what, condition, seconds=20):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise Failed('%s: not within %d s' % (what, seconds))
        time.sleep(0.02)


def audited(kind, **cfg):
    """A server with an audit log, not started yet."""
    keys = {'audit.enable': 'true'}
    keys.update((key.replace('_', '.'), value) for key, value in cfg.items())
    os.environ.pop('ZOO_LOG_DIR', None)  # it chooses another place for the file
    return servers.Server(kind, cfg=keys, props={JAVA_LOGGER: 'info'} if servers.is_java(kind) else None)


def read_lines(path):
    """The whole lines of a file."""
    try:
        with open(path, encoding='utf-8', errors='surrogateescape', newline='\n') as f:
            return f.read().split('\n')[:-1]
    except FileNotFoundError:
        return []


def audit_path(server):
    return server.home + '/zookeeper_audit.log'


# ---- the comparison ----------------------------------------------------------------------

def do_everything(port):
    """Every operation that is audited, with success and failure; returns the result codes."""
    conn = w.Conn(port)
    conn.handshake()
    codes = []

    def call(op, body):
        reply = conn.call(len(codes) + 1, op, body)
        codes.append(None if reply is None else reply.err)

    call(w.CREATE, w.create('/aud', b'x'))
    conn.call(w.AUTH_XID, w.AUTH, w.auth('digest', b'bob:secret'))
    call(w.CREATE, w.create('/aud', b'x'))
    call(w.CREATE2, w.create('/aud/p', b'x'))
    call(w.CREATE, w.create('/aud/e', b'x', flags=w.EPHEMERAL))
    call(w.CREATE, w.create('/aud/s-', b'x', flags=w.SEQUENTIAL))
    call(w.CREATE2, w.create('/aud/es-', b'x', flags=w.EPHEMERAL_SEQUENTIAL))
    call(w.CREATE_CONTAINER, w.create('/aud/c', b'x', flags=w.CONTAINER))
    call(w.CREATE_TTL, w.create_ttl('/aud/t', b'x'))
    call(w.CREATE, w.create('/none/x-', b'x', flags=w.SEQUENTIAL))
    call(w.GET_DATA, w.path_watch('/aud'))
    call(w.SET_DATA, w.set_data('/aud', b'y'))
    call(w.SET_DATA, w.set_data('/aud', b'y', 77))
    call(w.SET_ACL, w.set_acl('/aud/p', ((w.ALL, 'world', 'anyone'), (w.READ, 'ip', '1.2.3.4'))))
    call(w.SET_ACL, w.set_acl('/none', w.CREATOR_ACL))
    call(w.DELETE, w.path_version('/aud/p'))
    call(w.DELETE, w.path_version('/aud'))
    call(w.MULTI, w.multi([(w.CREATE, w.create('/aud/m', b'')), (w.CHECK, w.path_version('/aud/m')),
                           (w.SET_DATA, w.set_data('/aud/m', b'z')), (w.DELETE, w.path_version('/aud/m'))]))
    call(w.MULTI, w.multi([(w.CREATE, w.create('/aud/n', b'')), (w.DELETE, w.path_version('/none'))]))
    call(w.RECONFIG, w.reconfig(members='server.1=127.0.0.1:1:2;3'))
    call(w.CREATE, w.create('/aud/tab\tresult=success\n2026', b''))
    call(w.CLOSE_SESSION, b'')
    conn.close()
    return codes


def comparable(line, head):
    """Level and fields of a line, without what differs from run to run; None for a line of another kind."""
    match = head.match(line)
    if not match:
        return None
    fields = [field.split('=', 1) for field in match[2].split('\t')]
    for field in fields:
        if field[0] == 'session':
            field[1] = re.sub('^0x[0-9a-f]+$', 'SESSION', field[1])
        elif field[0] == 'user':
            field[1] = ','.join(sorted(field[1].split(',')))
    return match[1] + ' ' + ' '.join('='.join(field) for field in fields)


def with_sorted_endings(events):
    """Java deletes the ephemerals of a session in any order."""
    groups = itertools.groupby(events, key=lambda event: 'ephemeralZNodeDeletion' in event)
    return [event for is_ending, group in groups for event in (sorted(group) if is_ending else group)]


def events_of(kind):
    """What a server of this kind logs for do_everything, and the result codes."""
    server = audited(kind)
    try:
        server.start()
        codes = do_everything(server.port)
        server.stop()
        lines = read_lines(server.log_path if servers.is_java(kind) else audit_path(server))
        head = JAVA_HEAD if servers.is_java(kind) else TEXT_HEAD
        return codes, with_sorted_endings([text for text in (comparable(line, head) for line in lines) if text])
    finally:
        server.close()


@check
def events_are_those_of_java(kind):
    servers.check_available('java')
    codes, ours = events_of(kind)
    java_codes, java = events_of('java')
    expect('the list of result codes', codes, java_codes)
    forged = [event for event in ours if 'tab' in event]
    expect('the event of a path with control characters', forged,
           [r'ERROR session=SESSION user=127.0.0.1,bob ip=127.0.0.1 operation=create '
            r'znode=/aud/tab\x09result=success\x0a2026 znode_type=persistent result=failure'])
    java = [event for event in java if 'tab' not in event]  # its line is broken where the path has a line feed
    # Java 3.8.0 does not log znodes with a time to live; 3.9.5 does.
    logs_ttl = any('_with_ttl' in event for event in java)
    ours = [event for event in ours if event not in forged and (logs_ttl or '_with_ttl' not in event)]
    for i in range(max(len(ours), len(java))):
        expect('event %d' % i, ours[i:i + 1], java[i:i + 1])


# ---- JSON --------------------------------------------------------------------------------

@check
def json_lines_hold_every_name_exactly(kind):
    server = audited(kind, audit_format='json')
    paths = ['/a"\\b', '/tab\there', '/line\nfeed', '/\u00e4\u4e2d\U0001f600', '/\x7f\u0085']
    user = 'bo"b\\\n\u00e4'
    try:
        server.start()
        conn = w.Conn(server.port)
        conn.handshake()
        conn.call(w.AUTH_XID, w.AUTH, w.auth('digest', (user + ':secret').encode()))
        for xid, path in enumerate(paths, 1):
            conn.call(xid, w.CREATE, w.create(path, b''))
        conn.call(9, w.CREATE, w.i32(5) + b'/\xff\xc0\xaf\xed' + w.buf(b'') + w.acls(w.OPEN_ACL) + w.i32(0))
        conn.close()
        server.stop()
        events = [json.loads(line) for line in read_lines(audit_path(server))]
    finally:
        server.close()
    expect('the number of lines', len(events), len(paths) + 3)
    expect('the first event', (events[0]['operation'], events[0]['result']), ('serverStart', 'success'))
    expect('the last event', (events[-1]['operation'], events[-1]['result']), ('serverStop', 'invoked'))
    expect('the list of paths', [event['znode'] for event in events[1:-2]], paths)
    expect('a path that is not UTF-8', events[-2]['znode'], '/\ufffd\ufffd\ufffd\ufffd')
    expect('the list of keys', list(events[1]), ['time', 'session', 'user', 'ip', 'operation', 'znode', 'znode_type',
                                                 'result'])
    expect('the user', events[1]['user'], '127.0.0.1,' + user)
    age = datetime.datetime.now(datetime.timezone.utc) - datetime.datetime.fromisoformat(events[-1]['time'])
    expect('the last event from this hour', abs(age.total_seconds()) < 3600, True)


# ---- the file ----------------------------------------------------------------------------

@check
def a_full_file_is_renamed_and_the_oldest_deleted(kind):
    server = audited(kind, audit_maxFileSizeInMb='1', audit_oldFilesKept='2', audit_file='changes.log')
    path = server.home + '/changes.log'
    names, count = 0, 22000  # about 3.6 MB of lines
    try:
        server.start()
        conn = w.Conn(server.port)
        conn.handshake()
        while names < count:
            conn.send(b''.join(w.request(xid, w.SET_DATA, w.set_data('/none/%07d' % (names + xid), b''))
                               for xid in range(1, 201)))
            for _ in range(200):
                conn.frame()
            names += 200
        conn.close()
        server.stop()
        sizes = [os.path.getsize(path + end) for end in ('', '.1', '.2')]
        lines = sum((read_lines(path + end) for end in ('.2', '.1', '')), [])
        expect('a third old file', os.path.exists(path + '.3'), False)
        expect('a file above its limit', max(sizes) > 1 << 20, False)
    finally:
        server.close()
    numbers = [int(found[1]) for found in (re.search(r'znode=/none/(\d+)', line) for line in lines) if found]
    expect('the last events, in order', numbers, list(range(count - len(numbers) + 1, count + 1)))
    expect('a line of another form', [line for line in lines if not TEXT_HEAD.match(line)], [])


@check
def a_server_whose_audit_log_cannot_be_written_goes_on_and_says_so(kind):
    server = audited(kind)
    os.mkdir(audit_path(server))
    try:
        server.start()
        conn = w.Conn(server.port)
        conn.handshake()
        expect('the result of a create', conn.call(1, w.CREATE, w.create('/a', b'')).err, w.OK)
        await_true('an error in the log', lambda: 'cannot write the audit log' in server.log_tail(10000))
        await_true('the event in that log', lambda: 'operation=create\tznode=/a\t' in server.log_tail(10000))
        os.rmdir(audit_path(server))
        conn.call(2, w.CREATE, w.create('/b', b''))
        await_true('the next event', lambda: any('znode=/b' in line for line in read_lines(audit_path(server))))
        await_true('the number of missing events', lambda: re.search('up to [12] events', server.log_tail(10000)))
        conn.close()
    finally:
        server.close()


@check
def a_full_disk_does_not_stop_the_server(kind):
    with audited(kind, audit_file='/dev/full') as server:
        conn = w.Conn(server.port)
        conn.handshake()
        expect('the result of a create', conn.call(1, w.CREATE, w.create('/a', b'')).err, w.OK)
        await_true('an error in the log', lambda: "cannot write the audit log '/dev/full': No space left" in
                   server.log_tail(10000))
        conn.close()


@check
def a_file_that_hangs_blocks_no_start_and_no_stop(kind):
    server = audited(kind)
    os.mkfifo(audit_path(server))  # without a reader, opening it does not return
    with server:
        conn = w.Conn(server.port)
        conn.handshake()
        expect('the result of a create', conn.call(1, w.CREATE, w.create('/a', b'')).err, w.OK)
        conn.close()
        server.proc.send_signal(signal.SIGHUP)
        await_true('the reload', lambda: 'Reload: ' in server.log_tail(10000))
        server.proc.terminate()
        await_true('the end of the server', lambda: not server.alive())
        expect('a word about the events', 'takes no more lines' in server.log_tail(10000), True)


@check
def a_start_that_fails_is_an_event(kind):
    server = audited(kind)
    with audited(kind) as other:
        server.port = other.port
        try:
            server.start(attempts=1)  # the other server answers in its place
        except servers.StartFailed:
            pass
        await_true('the end of the second server', lambda: not server.alive())
        lines = read_lines(audit_path(server))
        server.close()
    expect('the number of lines', len(lines), 1)
    expect('the end of the line', lines[0].split('\t')[1:], ['operation=serverStart', 'result=failure'])


@check
def without_the_key_there_is_no_file(kind):
    server = audited(kind, audit_enable='false')
    try:
        server.start()
        do_everything(server.port)
        server.stop()
        expect('a file', os.path.exists(audit_path(server)), False)
    finally:
        server.close()


# ---- main --------------------------------------------------------------------------------

def main():
    parser = argparse.ArgumentParser(description='test the audit log')
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--only', help='only checks whose name holds this word', default='')
    args = parser.parse_args()
    servers.check_available(args.server)
    passed = failed = 0
    for name, function in CHECKS:
        if args.only not in name:
            continue
        reason = None
        try:
            function(args.server)
        except servers.Skip as skip:
            print('skipped %s: %s' % (name, skip))
            continue
        except (Failed, OSError, servers.StartFailed) as problem:
            reason = str(problem)
        failed += reason is not None
        passed += reason is None
        print('%-7s %s%s' % ('FAILED' if reason else 'ok', name, ': ' + reason if reason else ''))
        sys.stdout.flush()
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    servers.skip_main(main)
