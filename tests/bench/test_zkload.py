"""test_zkload.py -- tests that the loads of zkload run, and that its ceiling sends what a server sends."""
import json
import re
from pathlib import Path

import pytest

from bench import loads, production, scale
from harness import certificates, cleanup, wire as w
from harness.options import ROOT
from harness.server import Server

pytestmark = pytest.mark.needs('cc', '/usr/include/openssl/ssl.h')
DATA = b'x' * 128
KEYS = 3000


@pytest.fixture(scope='module')
def zkload():
    return loads.build_zkload(cleanup.folder())


@pytest.fixture
def ceiling(zkload):
    return loads.Limit(zkload, ['--keys', str(KEYS)])


def measure(zkload, server, *options):
    got = loads.zkload(zkload, server.port, [*options, '--watch', str(server.proc.pid)], 0.2, 0)
    assert got['answered'] > 0 and got['errors'] == 0, json.dumps(got)
    assert sum(ns for _, ns in got['threads']) > 0
    return got


@pytest.mark.parametrize('which', ['server', 'ceiling'])
def test_every_shape_runs_again_and_again(request, zkload, which):
    server = request.getfixturevalue(which)
    for shape in ('herd', 'registry', 'storm', 'lock', 'multi') * 2:
        got = measure(zkload, server, '--shape', shape, '--conns', '50')
        assert shape in ('lock', 'multi') or got['answered'] % 50 == 0


@pytest.mark.parametrize('window', ['1', '4'])
def test_lists_longer_than_the_buffers_are_counted(zkload, server, window):
    loads.fill(zkload, server.port, 20000, ['--flat'])
    for one in (server, loads.Limit(zkload, ['--keys', '500000'])):
        measure(zkload, one, '--mix', 'ls=1,get=1', '--keys', '1', '--conns', '2', '--window', window)


@pytest.fixture(scope='module')
def authority():
    authority = certificates.Authority(cleanup.folder())
    authority.issue('server', '/CN=zk1', certificates.HERE)
    return authority


@pytest.mark.parametrize('suite', ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'])
def test_a_client_authenticates_and_decrypts_pipelined_responses(zkload, ours, authority, suite):
    cfg = {'ssl.ciphersuites': suite, 'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest'}
    server = certificates.with_tls(Server(ours, cfg), authority).start()
    options = ['--flat', '--tls', authority.path('server.pem'), '--authority', authority.path('ca.pem'), '--auth', production.CREDENTIAL]
    before = int(server.mntr()['znode_count'])
    assert loads.fill(zkload, server.secure_port, KEYS, options).endswith(' 0 errors')
    assert int(server.mntr()['znode_count']) == before + 1 + KEYS


def test_the_production_ensemble_has_the_settings_of_the_manual(ours, authority):
    block = re.search('```properties\n(.*?)```', Path(ROOT, 'docs/production.md').read_text(), re.S)[1]
    cfg = production.new_ensemble(ours, authority)[1].cfg
    for name, value in (line.split('=', 1) for line in block.splitlines()):
        assert name in cfg and (cfg[name] == value or value.startswith('/') or name.endswith('Port'))


def frames_of_a_talk(port):
    """The sizes of the frames that two sessions get, in a talk with each request of the shapes, and their xids."""
    one, other, seen = w.Conn(port), w.Conn(port), []
    for conn in (one, other):
        conn.handshake()

    def take(conn):
        frame = conn.frame()
        xid, _, error = w.decode_header(frame)
        seen.append((conn is one, xid, error, len(frame)))
        return xid

    def ask(conn, op, body):
        conn.sock.sendall(w.request(op, op, body))
        while take(conn) != op:
            pass

    ask(one, w.GET_CHILDREN2, w.path_watch('/zkload'))
    ask(one, w.CREATE, w.create('/s', DATA))
    ask(one, w.GET_DATA, w.path_watch('/s', True))
    ask(other, w.SET_DATA, w.set_data('/s', DATA))
    for conn in (one, other):
        ask(one, w.GET_CHILDREN, w.path_watch('/s', True))
        ask(conn, w.CREATE, w.create('/s/l-', DATA, flags=w.EPHEMERAL_SEQUENTIAL))
    ask(other, w.GET_DATA, w.path_watch('/s/l-0000000000', True))
    ask(one, w.DELETE, w.path_version('/s/l-0000000000'))
    ask(other, w.GET_DATA, w.path_watch('/s/l-0000000000', True))
    ask(other, w.GET_CHILDREN, w.path_watch('/s'))
    ask(one, w.MULTI, w.multi([(w.CREATE, w.create('/s/log-', DATA, flags=w.SEQUENTIAL)),
                               (w.CREATE, w.create('/s/part', DATA)), (w.SET_DATA, w.set_data('/s', DATA)),
                               (w.DELETE, w.path_version('/s/part'))]))
    for conn in (one, other):
        ask(conn, w.CLOSE_SESSION, b'')
        conn.close()
    return seen


def test_the_ceiling_sends_the_frames_of_a_server(zkload, server, ceiling):
    loads.fill(zkload, server.port, KEYS, ['--flat'])
    real = frames_of_a_talk(server.port)
    assert [xid for _, xid, _, _ in real].count(w.EVENT_XID) == 4
    assert frames_of_a_talk(ceiling.port) == real


def test_the_clients_of_a_killed_follower_reconnect_with_their_watches(ours):
    result = scale.storm(ours, 60)['storm']
    assert (result['lost'], result['notified']) == (0, 60)
