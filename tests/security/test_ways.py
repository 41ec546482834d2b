"""Walks the table of access paths in docs/developing/security-internals.md, under each way of closing a server.

For each row, somebody who lacks what closes the server must get nothing, unless the table says `no`; somebody who has
it must get through. A row without an attempt in ways.py fails, and so does a request of the console that no row names.
The same table holds whether a start, a `reconfig` or a reload has closed the server.
"""

import re
import signal
from pathlib import Path

import pytest

from ensemble import lists
from harness import jaas, options, web, wire as w
from harness.certificates import with_tls
from harness.network import free_port
from harness.server import SUPER_AUTH, Server
from harness.waiting import wait_for
from security.test_digest_users import digest
from security.ways import CLIENT_WAYS, NAME, VALUE, WAYS, Person

# Rows that no client can walk, and who tests them.
ELSEWHERE = {'ports between servers': 'test_quorum_tls.py, test_quorum_sasl.py', 'files': 'tests/archive'}


def table():
    """The rows by the words before the colon in their first cell; each is a dict by the heads of the columns."""
    section = Path(options.ROOT, 'docs/developing/security-internals.md').read_text().partition('## Access paths')[2]
    heads, _, *rows = [[cell.strip() for cell in line.strip('|').split('|')]
                       for line in section.partition('\n## ')[0].splitlines() if line.startswith('|')]
    return {row[0].partition(':')[0]: dict(zip(heads, row)) for row in rows}


@pytest.fixture
def serve(ours, authority):
    """Starts a server with every way switched on. The admin port takes TLS and plain requests, and trusts one
    authority more than the client port does."""
    def serve(cfg, users=None, is_listed=False):
        server = with_tls(web.with_admin(Server(ours, {
            'admin.console.write': 'true', 'admin.snapshot.enabled': 'true', 'admin.restore.enabled': 'true',
            'admin.rateLimiterIntervalInMS': '0', 'admin.portUnification': 'true', 'admin.needClientAuth': 'true',
            '4lw.commands.whitelist': 'wchp', 'ssl.crl': 'true', 'maintenance.trustLocal': 'false',
            'keeper.extensions': 'true', 'ssl.trustStore.location': authority.path('with-list.pem'),
            'ssl.quorum.keyStore.location': authority.path('server.pem'),
            'ssl.quorum.trustStore.location': authority.path('both.pem'), **cfg})), authority)
        server.authority = authority
        if users:
            jaas.with_sasl(server, users)
        if is_listed:
            list_as_only_member(server)
        return await_readiness(server.launch())
    return serve


def await_readiness(server):
    wait_for(lambda: web.ask(server.assert_alive(), '/readyz').status == 200, 'readiness', ignore=OSError)
    return server


def list_as_only_member(server):
    """Makes SERVER an ensemble of one, with both client ports in its line; `line` is a format for the plaintext one."""
    server.line = '127.0.0.1:%d:%d:participant;%%s;127.0.0.1:%d' % (free_port(), free_port(), server.secure_port)
    server.cfg.update(dict.fromkeys(['clientPort', 'clientPortAddress', 'secureClientPort', 'secureClientPortAddress']),
                      reconfigEnabled='true', standaloneEnabled='false', initLimit=20, syncLimit=20)
    server.cfg['server.1'] = server.line % server.address
    server.write_config()
    Path(server.data_dir, 'myid').write_text('1')


def enforced(schemes):
    return {'enforce.auth.enabled': 'true', 'enforce.auth.schemes': schemes}


def fill(server, owner, acl=w.OPEN_ACL):
    """Creates what is to be found; the session stays, with its ephemeral and its watch."""
    client = server.owner = owner.session()
    server.acl = acl
    client.create('/last')
    client.create('/vault', b'', acl)
    client.create(NAME, VALUE, acl, w.EPHEMERAL)
    client.do(w.ADD_WATCH, w.path_int(NAME, 0))
    client.do(w.SET_ACL, w.set_acl('/', acl))
    with owner.session() as root:
        root.authenticate()
        root.do(w.SET_ACL, w.set_acl('/zookeeper/config', acl))
    server.owner_id = client.exists(NAME).owner & (2 ** 64 - 1)
    server.saved = owner.http('/commands/snapshot', headers=owner.authorization).body


def assert_attempts(name, person, is_open):
    got = list(WAYS[name](person))
    assert got == [is_open] * len(got), '%s with %s' % (name, person)


def walk(server, column, member, strangers, acl=w.OPEN_ACL, owner=None, without=()):
    """STRANGERS lack what COLUMN of the table names, and MEMBER has it."""
    fill(server, owner or member, acl)
    assert_table(column, member, strangers, without)


def assert_table(column, member, strangers, without=()):
    rows = table()
    for name in (name for name in WAYS if name not in without):
        for stranger in strangers:
            assert_attempts(name, stranger, rows[name][column] == 'no')
        assert_attempts(name, member, True)


def certificate_holders(server):
    return Person(server, 'client'), [Person(server), Person(server, login=('digest', 'eve:any')),
                                      Person(server, 'foreign'), Person(server, 'revoked')]


def test_each_row_has_an_attempt():
    assert sorted(table()) == sorted([*WAYS, *ELSEWHERE])


def test_each_request_of_the_console_has_a_row():
    named = re.findall(r'`(\w+)`', ' '.join(row['access path'] for row in table().values()))
    requests = re.findall(r'\{"(\w+)", ZK_HTTP_', Path(options.ROOT, 'src/console/console.c').read_text())
    assert set(requests) - set(named) == {'login', 'logout'}


def test_the_only_port_needs_a_certificate(serve):
    server = serve({'clientPort': None, 'clientPortAddress': None})
    walk(server, 'certificate', *certificate_holders(server))


def open_stream(person):
    stream = web.begin(person.server, '/api/v1/live?path=/', headers=person.console_headers(), tls=person.tls)
    assert stream.status == 200
    return stream


def assert_stream_has_ended(stream):
    """Once `fill` has created znodes, it would have their names."""
    with stream:
        line = b'\n'
        while line and b'lost' not in line:
            line = stream.readline()
            assert b'/vault' not in line


def test_a_reconfig_leaves_only_the_port_that_needs_a_certificate(serve):
    server = serve({}, is_listed=True)
    member, strangers = certificate_holders(server)
    stream = open_stream(strangers[0])
    assert strangers[1].console('znode?path=/') is not None
    assert lists.reconfigure(server, w.reconfig('server.1=' + server.line % '')) == w.OK
    server.wait_for_log('The port for clients is closed')
    wait_for(lambda: web.ask(server, '/api/v1/znode?path=/').status == 403, 'the new ports')
    fill(server, member)
    assert_stream_has_ended(stream)
    assert_table('certificate', member, strangers, without=['restore'])  # which no member of an ensemble accepts


@pytest.mark.parametrize('scheme', ['digest', 'sasl'])
def test_a_reload_replaces_a_user(serve, folder, scheme):
    users = Path(folder, 'users')
    users.write_text(digest('bob:bob-secret'))
    server = serve(enforced('sasl'), jaas.DIGEST) if scheme == 'sasl' else serve({**enforced('digest'), 'enforce.auth.digestUsers': users})
    removed, added = Person(server, login=(scheme, 'bob:bob-secret')), Person(server, login=(scheme, 'amy:amy-secret'))
    stream = open_stream(removed)
    if scheme == 'sasl':
        jaas.write(server, jaas.DIGEST.replace('bob', 'amy'))
    users.write_text(digest('amy:amy-secret'))
    server.proc.send_signal(signal.SIGHUP)
    wait_for(lambda: added.ask(w.GET_DATA, w.path_watch('/')) is not None, 'the new user')
    fill(server, added)
    assert_stream_has_ended(stream)
    assert_table('login', added, [removed])


def test_a_login_by_certificate_is_enforced(serve):
    server = serve(enforced('x509'))
    walk(server, 'login', *certificate_holders(server), without=['four-letter words'])  # TLS refuses two of them


def test_a_login_by_digest_is_enforced(serve):
    server = serve(enforced('digest'))
    walk(server, 'login', Person(server, login=('digest', 'bob:pw')), [Person(server), Person(server, 'client')])


def test_a_login_by_sasl_is_required(serve):
    server = serve({'sessionRequireClientSASLAuth': 'true'}, jaas.DIGEST)
    answer = web.ask(server, '/api/v1/children?path=/')
    assert answer.status == 401
    assert 'log in' in answer.text
    assert web.ask(server, '/api/v1/me').json['schemes'] == ['sasl']
    walk(server, 'login', Person(server, login=('sasl', 'bob:bob-secret')),
         [Person(server), Person(server, 'client'), Person(server, login=('sasl', 'bob:wrong-secret')),
          Person(server, login=('digest', 'bob:bob-secret'))])


def test_a_login_by_scram_is_required(serve):
    """A Person has no SCRAM: its certificate stands in at the client port, which test_sasl.py tests."""
    server = serve(enforced('sasl,x509'), jaas.SCRAM)
    walk(server, 'login', Person(server, login=('sasl', 'bob:bob-secret')),
         [Person(server), Person(server, login=('sasl', 'bob:wrong-secret'))], owner=Person(server, 'client'),
         without=CLIENT_WAYS)


def test_acls_close_the_tree(serve):
    server = serve({})
    walk(server, 'ACL', Person(server, login=('digest', 'bob:pw')),
         [Person(server), Person(server, 'client'), Person(server, login=('digest', 'bob:wrong'))], w.CREATOR_ACL)


def test_keys_switch_ways_off(serve):
    keys = {name: re.findall(r'`([\w.]+)=(\w*)`', row['off with']) for name, row in table().items() if name in WAYS}
    del keys['monitoring']  # its key closes the whole port
    server = serve(dict(sum(keys.values(), [])))
    root = Person(server, login=('digest', SUPER_AUTH.decode()))
    fill(server, root)
    for name in WAYS:
        assert_attempts(name, root, not keys.get(name))
