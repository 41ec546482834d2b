"""Tests that a follower explains why a client loses its connection at every attempt, and that its advice works."""

import re

import pytest
from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss

from ensemble import steps
from harness import certificates, cleanup, kazoo_client, wire as w
from harness.client import Client
from harness.processes import run
from harness.waiting import wait_for
from security.others import java_shell, kazoo_options

pytestmark = pytest.mark.apart('it chooses between plain and TLS itself')

LIMIT = 20000


class Route:
    """A follower, and the way in which clients connect to it."""

    def __init__(self, follower, authority):
        self.follower, self.authority = follower, authority
        self.port = follower.secure_port if authority else follower.port
        self.identity = 'x509:[^)]*CN=alice[^)]*' if authority else 'none'
        self.kazoo_options = kazoo_options(authority, self.port) if authority else {'hosts': follower.address}

    def shell(self, limit, *words):
        """The output of ZooKeeper's shell with jute.maxbuffer=LIMIT."""
        properties = {'jute.maxbuffer': limit}
        if self.authority:
            properties.update(self.authority.settings('client', 'zookeeper.ssl.'), **{
                'zookeeper.client.secure': 'true',
                'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty'})
        return run(*java_shell(self.port, properties, *words), merged=True, code=None).stdout

    def wait_for_warning(self, session, pattern):
        line = r'WARN .* Client /127\.0\.0\.1:\d+ \(session %s, identity %s\) %s' % (session, self.identity, pattern)
        wait_for(lambda: re.search(line, self.follower.log()), lambda: '%s in:\n%s' % (line, self.follower.log()))


@pytest.fixture(scope='module')
def routes(ours):
    """Each has its own follower, because the warnings are rate-limited."""
    authority = certificates.make(cleanup.folder())
    ensemble = steps.patient([ours] * 3, cfg={'jute.maxbuffer': LIMIT})
    certificates.with_tls(ensemble[2], authority)
    ensemble.start(leader=3)
    return {'plain': Route(ensemble[1], None), 'tls': Route(ensemble[2], authority)}


@pytest.fixture(params=['plain', 'tls'])
def route(request, routes):
    return routes[request.param]


def test_a_request_that_is_too_large(route):
    client = kazoo_client.connect(**route.kazoo_options)
    path, session = client.create('/settings', sequence=True), client.client_id[0]
    with pytest.raises(ConnectionLoss):
        client.set(path, bytes(LIMIT))
    route.wait_for_warning(hex(session), 'was disconnected because its request is too large: setData %s, %d bytes, '
                           'jute.maxbuffer=%d. Send less' % (path, 20 + len(path) + LIMIT, LIMIT))
    client.retry(client.exists, path)
    client.set(path, bytes(LIMIT // 2))
    assert client.client_id[0] == session


def test_a_child_list_that_is_too_large(route, java):
    path, name = '/queue%d' % route.port, 'n' * 200
    with Client(route.follower) as client:
        client.create(path)
        client.do_all(w.CREATE, [w.create('%s/%s' % (path, name), flags=w.SEQUENTIAL)] * 100)
    assert 'ConnectionLoss' in route.shell(LIMIT, 'ls', path)
    route.wait_for_warning(r'\w+', r'disconnected after a large response: getChildren2? %s, 214\d\d bytes, '
                           r'100 children. If that size exceeds jute.maxbuffer in the client, raise it' % path)
    if not route.authority:  # Java takes seconds to start with TLS
        assert name in route.shell(2 * LIMIT, 'ls', path)


def test_a_zxid_from_before_a_reset(route):
    with Client(route.follower):  # its session is a write, so the zxid is in the current epoch, as after most resets
        seen = route.follower.zxid() + 1000000
    client = KazooClient(**route.kazoo_options)
    cleanup.at_end(kazoo_client.disconnect, client)
    client.last_zxid = seen
    client.start_async()
    route.wait_for_warning('0x0', r'cannot connect because it has seen zxid %#x, and the leader has only reached \w+'
                           r'\. .* Restart the application, or restore' % seen)
    kazoo_client.disconnect(client)
    assert kazoo_client.connect(**route.kazoo_options).exists('/')
