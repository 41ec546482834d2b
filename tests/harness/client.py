"""client.py -- opens sessions without a client library, in which a test can make requests or send any bytes."""

import hashlib
import itertools
import re

from harness import cleanup, jaas, options, together, wire as w
from harness.server import SUPER_AUTH
from harness.waiting import PATIENCE

MAX_FRAME = 1048575
_numbers = itertools.count()


class Client(w.Conn):
    """A connection to a Server or a port, with a session; it is closed at the end of the test.

    TLS is an SSLContext, LOGIN a user and password for SASL, and FIELDS are those of wire.connect_request. A session
    lasts ten minutes without a ping where the server allows that. SECONDS is the timeout of the socket."""

    def __init__(self, server, tls=None, login=None, seconds=PATIENCE, **fields):
        host, port = ('127.0.0.1', server) if isinstance(server, int) else (server.host, server.port)
        super().__init__(port, seconds, host)
        cleanup.at_end(self.close)
        self.xids = itertools.count(1)
        if options.together:
            tls, login = tls or together.client_context(server), login or jaas.BOB
        if tls is not None:
            self.sock = tls.wrap_socket(self.sock, server_hostname='localhost')
        self.connected = self.handshake(**{'timeout': 600000, **fields})
        if not isinstance(self.connected, w.Connected) or not self.connected.timeout:
            self.close()
            raise ConnectionError('no session: %r' % (self.connected,))
        if login is not None and not is_proof(log_in(self, *login)):
            raise ConnectionError('no login')

    def __enter__(self):
        return self

    def __exit__(self, *unused):
        self.close()

    def renewed(self, server, **arguments):
        """This session on a new connection."""
        return Client(server, session=self.connected.session, password=self.connected.password, **arguments)

    def ask(self, op, body=b'', xid=None):
        """The Reply to one request; ConnectionError if the server closes the connection instead."""
        reply = self.call(next(self.xids) if xid is None else xid, op, body)
        if reply is None:
            raise ConnectionError('%s: the server closed the connection' % w.NAMES.get(op, op))
        assert isinstance(reply, w.Reply)
        return reply

    def error(self, op, body=b'', xid=None):
        return self.ask(op, body, xid).err

    def do(self, op, body=b'', xid=None):
        """The Reply to a request that has to succeed."""
        reply = self.ask(op, body, xid)
        assert reply.err == w.OK, '%s %r' % (w.NAMES.get(op, op), body[:80])
        return reply

    def do_all(self, op, bodies, window=200):
        """The Replies to many requests that have to succeed, with WINDOW of them under way."""
        replies, bodies = [], iter(bodies)
        for batch in iter(lambda: list(itertools.islice(bodies, window)), []):
            self.send(b''.join(w.request(next(self.xids), op, body) for body in batch))
            replies += [self.reply(op) for _ in batch]
            if replies[-1] is None:
                raise ConnectionError('%s: the server closed the connection' % w.NAMES.get(op, op))
        assert {reply.err for reply in replies} <= {w.OK}
        return replies

    def create(self, path, data=b'', acl=w.OPEN_ACL, flags=w.PERSISTENT):
        return self.do(w.CREATE, w.create(path, data, acl, flags)).body[0]

    def set(self, path, data, version=-1):
        return self.do(w.SET_DATA, w.set_data(path, data, version)).body[0]

    def delete(self, path, version=-1):
        self.do(w.DELETE, w.path_version(path, version))

    def get(self, path, watch=False):
        return self.do(w.GET_DATA, w.path_watch(path, watch)).body[0]

    def exists(self, path, watch=False):
        """The Stat of PATH, or None."""
        reply = self.ask(w.EXISTS, w.path_watch(path, watch))
        assert reply.err in (w.OK, w.NO_NODE)
        return reply.body[0] if reply.body else None

    def children(self, path, watch=False):
        return list(self.do(w.GET_CHILDREN, w.path_watch(path, watch)).body[0])

    def sync(self):
        self.do(w.SYNC, w.ustr('/'))
        return self

    def ping(self):
        self.do(w.PING, xid=w.PING_XID)

    def authenticate(self, secret=SUPER_AUTH, scheme='digest'):
        self.do(w.AUTH, w.auth(scheme, secret), w.AUTH_XID)
        return self

    def end_session(self):
        self.do(w.CLOSE_SESSION)
        self.close()


def assert_closed(conn):
    """The server closes the connection without another byte."""
    assert conn.frame() is None
    assert not conn.pending


def assert_serving(server):
    client = Client(server.assert_alive())
    client.delete(client.create('/alive%d' % next(_numbers), b'x'))
    client.end_session()


# ---- SASL by DIGEST-MD5 (RFC 2831)

def _md5(data):
    return hashlib.md5(data).hexdigest()


def respond(challenge, user, password, authzid=None, uri='zookeeper/zk-sasl-md5', count='00000001'):
    """The answer to CHALLENGE."""
    nonce = re.search(rb'nonce="([^"]*)"', challenge).group(1).decode()
    start = hashlib.md5(('%s:zk-sasl-md5:%s' % (user, password)).encode()).digest()
    end = ':%s:c0ffee%s' % (nonce, '' if authzid is None else ':' + authzid)
    response = _md5(':'.join((_md5(start + end.encode()), nonce, count, 'c0ffee', 'auth',
                              _md5(b'AUTHENTICATE:' + uri.encode()))).encode())
    text = ('charset=utf-8,username="%s",realm="zk-sasl-md5",nonce="%s",nc=%s,cnonce="c0ffee",digest-uri="%s",'
            'maxbuf=65536,response=%s,qop=auth' % (user, nonce, count, uri, response))
    return (text + ('' if authzid is None else ',authzid="%s"' % authzid)).encode()


def send_token(conn, xid, token):
    """Sends one token: (error, answer), or None at the end of the connection."""
    reply = conn.call(xid, w.SASL, w.buf(token))
    if reply is None:
        return None
    assert isinstance(reply, w.Reply)
    return reply.err, reply.body[0] if reply.body else None


def log_in(conn, user='bob', password='bob-secret', **changes):
    """What the server says to the second token of a login, as send_token returns it."""
    first = send_token(conn, 1, b'')
    if first is None:
        raise ConnectionError('the server closed the connection instead of a challenge')
    assert first[0] == w.OK
    return send_token(conn, 2, respond(first[1], user, password, **changes))


def is_proof(answer):
    return answer is not None and answer[0] == w.OK and (answer[1] or b'').startswith(b'rspauth=')
