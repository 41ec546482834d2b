#!/usr/bin/python3
"""ways.py -- walks the table of ways to the data in docs/security.md, under each way of closing a server.

    ways.py [--server PATH] [--only WORD]

For each row, somebody who lacks what closes the server must get nothing, unless the table says `no`; somebody who has
it must get through. A row without an attempt here fails, and so does a request of the console that no row names.
"""

import argparse
import base64
import http.client
import json
import os
import re
import ssl
import struct
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, '../conformance'))
import certificates  # noqa: E402
import raw  # noqa: E402
import sasl  # noqa: E402
import servers  # noqa: E402
import wire as w  # noqa: E402
from raw import expect  # noqa: E402

NAME, VALUE = '/vault/hidden-name', b'hidden-value'
CHANGES, BACKUP = 7001, 7002
LISTS = ('dump', 'watches', 'watches_by_path')
# Rows that no client can walk, and who tests them.
ELSEWHERE = {'ports between servers': 'quorum_tls.py, quorum_sasl.py', 'files': 'tests/archive'}


def read(*path):
    with open(os.path.join(HERE, '..', '..', *path)) as f:
        return f.read()


def table():
    """The rows by the words before the colon in their first cell; each is a dict by the heads of the columns."""
    section = read('docs', 'security.md').partition('## Ways to the data')[2].partition('\n## ')[0]
    heads, _, *rows = [[cell.strip() for cell in line.strip('|').split('|')]
                       for line in section.splitlines() if line.startswith('|')]
    return {row[0].partition(':')[0]: dict(zip(heads, row)) for row in rows}


# ---- a server, and who comes to it ---------------------------------------------------------

class Server(servers.Server):
    """Every way is switched on. The admin port takes TLS and plain requests, and trusts one authority more than the
    client port does."""

    def __init__(self, program, authority, cfg):
        self.authority = authority
        self.admin_port = servers.free_port()
        self.secure_port = servers.free_port()
        self.has_plain_port = cfg.pop('clientPort', True)
        super().__init__(program, cfg={
            'admin.enableServer': 'true', 'admin.serverPort': self.admin_port, 'admin.console.write': 'true',
            'admin.snapshot.enabled': 'true', 'admin.restore.enabled': 'true', 'admin.rateLimiterIntervalInMS': '0',
            'admin.portUnification': 'true', 'admin.needClientAuth': 'true', '4lw.commands.whitelist': 'wchp',
            'secureClientPort': self.secure_port, 'secureClientPortAddress': '127.0.0.1', 'ssl.crl': 'true',
            'ssl.keyStore.location': authority.path('server.pem'),
            'ssl.trustStore.location': authority.path('with-list.pem'),
            'ssl.quorum.keyStore.location': authority.path('server.pem'),
            'ssl.quorum.trustStore.location': authority.path('both.pem'),
            'clientPortAddress': '127.0.0.1' if self.has_plain_port else None, **cfg})

    def _write_config(self):
        path = super()._write_config()
        if not self.has_plain_port:
            certificates.write(path, re.sub(r'(?m)^clientPort=.*\n', '', certificates.read(path)))
        return path

    def _wait(self, seconds):
        end = time.monotonic() + seconds
        while self.alive() and time.monotonic() < end:
            try:
                if Person(self).http('/readyz')[0] == 200:
                    return True
            except OSError:
                pass
            time.sleep(0.05)
        return False


class Person:
    """Shows CERTIFICATE and logs in with LOGIN, a scheme and USER:PASSWORD, as far as the server lets it."""

    def __init__(self, server, certificate=None, login=None):
        self.server, self.certificate, self.login = server, certificate, login
        self.context = ssl.create_default_context(cafile=server.authority.path('ca.pem'))
        if certificate:
            self.context.load_cert_chain(server.authority.path(certificate + '.pem'))
        self.authorization = {'Authorization': ' '.join(login) if login else 'x509' if certificate else 'ip'}
        self.console_login = None

    def __str__(self):
        return 'certificate %s, login %s' % (self.certificate, self.login)

    def socket(self):
        is_plain = self.server.has_plain_port and not self.certificate
        conn = w.Conn(self.server.port if is_plain else self.server.secure_port, timeout=60)
        if not is_plain:
            conn.sock = self.context.wrap_socket(conn.sock, server_hostname='localhost')
        return conn

    def session(self):
        conn = self.socket()
        conn.handshake(timeout=600000)
        if self.login and self.login[0] == 'sasl':
            err, challenge = sasl.send_token(conn, 1, b'')
            sasl.send_token(conn, 2, sasl.respond(challenge, *self.login[1].split(':')))
        elif self.login:
            conn.call(w.AUTH_XID, w.AUTH, w.auth('digest', self.login[1].encode()))
        return conn

    def ask(self, op, body):
        """The reply without its header; None: it is refused."""
        try:
            conn = self.session()
        except (ssl.SSLError, ConnectionError):
            return None
        conn.send(w.request(5, op, body))
        payload = conn.frame()
        conn.close()
        return payload[16:] if payload is not None and w.decode_header(payload)[2] == 0 else None

    def begin(self, path, method='GET', body=None, headers=None):
        port = self.server.admin_port
        client = (http.client.HTTPSConnection('localhost', port, timeout=60, context=self.context) if self.certificate
                  else http.client.HTTPConnection('127.0.0.1', port, timeout=60))
        client.request(method, path, body, {'Connection': 'close', **(headers or {})})
        return client.getresponse()

    def http(self, *arguments, **named):
        with self.begin(*arguments, **named) as answer:
            return answer.status, answer.read()

    def console_headers(self):
        """Those of its login; without a password, of one that anybody can have."""
        if self.console_login is None:
            scheme, credential = self.login or (('x509', '') if self.certificate else ('digest', 'eve:any'))
            if not self.login and 'digest' in self.server.cfg.get('enforce.auth.schemes', ''):
                return {}
            with self.begin('/api/v1/login?scheme=' + scheme, 'POST', credential) as answer:
                self.console_login = {} if answer.status != 200 else {
                    'Cookie': answer.headers['Set-Cookie'].partition(';')[0],
                    'X-Console-Token': json.load(answer)['token']}
        return self.console_login

    def console(self, request, method='GET', body=None):
        status, text = self.http('/api/v1/' + request, method, body, self.console_headers())
        expect('%s %s is answered or refused, not %d' % (method, request, status), status in (200, 401, 403, 404), True)
        return text if status == 200 else None


# ---- the attempts: each yields whether it has got through ----------------------------------

def has(text, *words):
    return text is not None and any(word in text for word in words or (b'hidden-name', VALUE, base64.b64encode(VALUE)))


def reads(person):
    yield has(person.ask(w.GET_DATA, w.path_watch(NAME)))
    yield has(person.ask(w.GET_CHILDREN, w.path_watch('/vault')))
    yield has(person.ask(w.MULTI_READ, w.multi([(w.GET_DATA, w.path_watch(NAME))])))
    yield person.ask(w.GET_ACL, w.ustr(NAME)) is not None


def writes(person):
    yield person.ask(w.SET_DATA, w.set_data('/vault', b'')) is not None
    yield person.ask(w.CREATE, w.create('/vault/new', flags=w.SEQUENTIAL)) is not None


def watches(person):
    try:
        conn = person.session()
    except (ssl.SSLError, ConnectionError):
        yield False
        return
    conn.call(5, w.ADD_WATCH, w.path_int('/', 1))
    person.server.owner.call(6, w.SET_DATA, w.set_data(NAME, VALUE))
    conn.send(w.request(w.PING_XID, w.PING))                            # the event comes before its answer
    yield has(conn.frame())
    conn.close()


def feed(person):
    yield has(person.ask(CHANGES, w.ustr('/') + struct.pack('>?qi', True, 0, 0)))


def backup(person):
    yield person.ask(BACKUP, w.i64(-1)) is not None


def words(person):
    try:
        conn = person.socket()
    except (ssl.SSLError, ConnectionError):
        yield False
        return
    conn.send(b'wchp')
    while conn.receive():
        pass
    yield has(bytes(conn.pending))
    conn.close()


def console_reads(person):
    yield has(person.console('znode?path=' + NAME))
    yield has(person.console('children?path=/vault'))
    with person.begin('/api/v1/live?path=/', headers=person.console_headers()) as stream:
        if stream.status != 200:
            yield False
            return
        person.server.owner.call(6, w.SET_DATA, w.set_data(NAME, VALUE))
        person.server.owner.call(7, w.SET_DATA, w.set_data('/last', b''))
        seen = b''
        while b'/last' not in seen:
            seen += stream.readline() or b'/last'
        yield has(seen)


def console_writes(person):
    version = person.server.owner.call(6, w.EXISTS, w.path_watch('/vault')).body[0].version
    yield person.console('znode?path=/vault&version=%d' % version, 'PUT', b'x') is not None
    person.server.owner.call(7, w.CREATE, w.create('/vault/old'))
    yield person.console('znode?path=/vault/old&version=0', 'DELETE') is not None
    yield person.console('znode?path=/vault/%d' % time.monotonic_ns(), 'POST', b'x') is not None


def console_sessions(person):
    yield has(person.console('session?id=%#x' % person.server.owner_id))
    yield has(person.console('watchers?path=' + NAME), b'"session"')


def commands(person):
    for name in LISTS[:2] if person.server.has_plain_port else LISTS:   # the plain port answers `wchp` to everybody
        status, text = person.http('/commands/' + name, headers=person.authorization)
        expect(name + ' has names, or says why not', (status, has(text)), (200, 'withheld' not in json.loads(text)))
        yield has(text)


def snapshot(person):
    yield has(person.http('/commands/snapshot', headers=person.authorization)[1])


def restore(person):
    yield person.http('/commands/restore', 'POST', person.server.saved, person.authorization)[0] == 200


def monitoring(person):
    names = re.findall(r'href="/commands/(\w+)"', person.http('/commands')[1].decode())
    paths = ['/commands/' + name for name in names if name not in LISTS + ('snapshot', 'restore')]
    if person.server.cfg.get('admin.console.enabled') != 'false':
        paths += ['/', '/api/v1/overview', '/api/v1/sessions', '/api/v1/settings', '/api/v1/me']
    for path in paths + ['/livez', '/readyz', '/metrics']:
        status, text = person.http(path)
        expect(path + ' shows a znode', has(text), False)
        yield status == 200


# `restore` comes last: it ends the connections.
WAYS = {'reads': reads, 'writes': writes, 'watches': watches, 'feed': feed, 'backup': backup, 'four-letter words': words,
        'console, reads': console_reads, 'console, writes': console_writes, 'console, sessions': console_sessions,
        'commands that list': commands, 'monitoring': monitoring, 'snapshot': snapshot, 'restore': restore}
CLIENT_WAYS = ('reads', 'writes', 'watches', 'feed', 'backup')


# ---- the ways of closing -------------------------------------------------------------------

def fill(server, owner, acl=w.OPEN_ACL):
    """Creates what is to be found; the session stays, with its ephemeral and its watch."""
    conn = server.owner = owner.session()
    conn.call(5, w.CREATE, w.create('/last'))
    expect('create', conn.call(5, w.CREATE, w.create('/vault', b'', acl)).err, 0)
    conn.call(5, w.CREATE, w.create(NAME, VALUE, acl, w.EPHEMERAL))
    conn.call(5, w.ADD_WATCH, w.path_int(NAME, 0))
    conn.call(5, w.SET_ACL, w.set_acl('/', acl))
    server.owner_id = conn.call(5, w.EXISTS, w.path_watch(NAME)).body[0].owner & (2 ** 64 - 1)
    server.saved = owner.http('/commands/snapshot', headers=owner.authorization)[1]


def walk(server, column, member, strangers, acl=w.OPEN_ACL, owner=None, without=()):
    """STRANGERS lack what COLUMN of the table names, and MEMBER has it."""
    rows = table()
    fill(server, owner or member, acl)
    for name, attempts in WAYS.items():
        if name in without:
            continue
        is_open = rows[name][column] == 'no'
        for person, wanted in [(stranger, is_open) for stranger in strangers] + [(member, True)]:
            got = list(attempts(person))
            expect('%s with %s' % (name, person), got, [wanted] * len(got))


def the_table_has_every_way(program, authority):
    rows = table()
    expect('rows', sorted(rows), sorted(list(WAYS) + list(ELSEWHERE)))
    named = set(re.findall(r'`(\w+)`', ' '.join(row['way'] for row in rows.values())))
    requests = set(re.findall(r'\{"(\w+)", ZK_HTTP_', read('src', 'console', 'console.c')))
    expect('requests of the console without a row', requests - named, {'login', 'logout'})


def certificate_holders(server):
    return Person(server, 'client'), [Person(server), Person(server, login=('digest', 'eve:any')),
                                      Person(server, 'foreign'), Person(server, 'revoked')]


def the_only_port_needs_a_certificate(program, authority):
    with Server(program, authority, {'clientPort': None}) as server:
        walk(server, 'certificate', *certificate_holders(server))


def a_login_by_certificate_is_enforced(program, authority):
    with Server(program, authority, {'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'x509'}) as server:
        walk(server, 'login', *certificate_holders(server), without=['four-letter words'])  # TLS refuses two of them


def a_login_by_digest_is_enforced(program, authority):
    with Server(program, authority, {'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest'}) as server:
        walk(server, 'login', Person(server, login=('digest', 'bob:pw')), [Person(server), Person(server, 'client')])


def with_sasl(program, authority, jaas, cfg):
    certificates.write(authority.path('jaas.conf'), jaas)
    return Server(program, authority, {'java.security.auth.login.config': authority.path('jaas.conf'),
                                       **sasl.PROVIDER, **cfg})


def a_login_by_sasl_is_required(program, authority):
    with with_sasl(program, authority, sasl.JAAS, {'sessionRequireClientSASLAuth': 'true'}) as server:
        status, text = Person(server).http('/api/v1/children?path=/')
        expect('the console asks for a login', (status, b'log in' in text), (401, True))
        expect('the logins that it offers', json.loads(Person(server).http('/api/v1/me')[1])['schemes'], ['sasl'])
        walk(server, 'login', Person(server, login=('sasl', 'bob:bob-secret')),
             [Person(server), Person(server, 'client'), Person(server, login=('sasl', 'bob:wrong-secret')),
              Person(server, login=('digest', 'bob:bob-secret'))])


def a_login_by_scram_is_required(program, authority):
    """The client of this test has no SCRAM: its certificate stands in at the client port, which sasl.py tests."""
    cfg = {'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'sasl,x509'}
    with with_sasl(program, authority, sasl.SCRAM, cfg) as server:
        walk(server, 'login', Person(server, login=('sasl', 'bob:bob-secret')),
             [Person(server), Person(server, login=('sasl', 'bob:wrong-secret'))], owner=Person(server, 'client'),
             without=CLIENT_WAYS)


def acls_close_the_tree(program, authority):
    with Server(program, authority, {}) as server:
        walk(server, 'ACL', Person(server, login=('digest', 'bob:pw')),
             [Person(server), Person(server, 'client'), Person(server, login=('digest', 'bob:wrong'))], w.CREATOR_ACL)


def keys_switch_ways_off(program, authority):
    rows = table()
    keys = {name: re.findall(r'`([\w.]+)=(\w*)`', row['off with']) for name, row in rows.items() if name in WAYS}
    del keys['monitoring']                                              # its key closes the whole port
    with Server(program, authority, dict(sum(keys.values(), []))) as server:
        root = Person(server, login=('digest', servers.SUPER_AUTH.decode()))
        fill(server, root)
        for name, attempts in WAYS.items():
            got = list(attempts(root))
            expect(name, got, [not keys.get(name)] * len(got))


CHECKS = (the_table_has_every_way, the_only_port_needs_a_certificate, a_login_by_certificate_is_enforced,
          a_login_by_digest_is_enforced, a_login_by_sasl_is_required, a_login_by_scram_is_required, acls_close_the_tree,
          keys_switch_ways_off)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--only', help='only checks whose name holds this word', default='')
    args = parser.parse_args()
    failed = 0
    with tempfile.TemporaryDirectory(prefix='zkways-') as home:
        authority = certificates.make(home)
        for name, parts in (('both.pem', ('ca.pem', 'foreign-ca.pem')), ('with-list.pem', ('ca.pem', 'ca.crl'))):
            certificates.write(authority.path(name), ''.join(certificates.read(authority.path(part)) for part in parts))
        for check in CHECKS:
            name = check.__name__.replace('_', ' ')
            if args.only not in name:
                continue
            try:
                check(args.server, authority)
                print('ok      %s' % name, flush=True)
            except (raw.Failed, servers.StartFailed, OSError) as error:
                failed += 1
                print('FAILED  %s: %s' % (name, error), flush=True)
    return 1 if failed else 0


if __name__ == '__main__':
    servers.skip_main(main)
