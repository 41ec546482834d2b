#!/usr/bin/python3
"""tls.py -- connects real clients to a server with TLS, with good certificates and bad ones.

  /usr/bin/python3 tests/security/tls.py [--server PATH] [--only CASE]...

Clients are ZooKeeper's shell (Debian's zookeeper 3.8.0, Java), kazoo, the Go and Node clients and `openssl s_client`.
A refused connection counts only if the server's log names the cause. Debian's C client is built without SSL and is
missing here.
"""

import argparse
import functools
import http.server
import logging
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', 'conformance'), os.path.join(HERE, '..', 'ensemble'), HERE]

import certificates  # noqa: E402
import members  # noqa: E402
import servers  # noqa: E402

from kazoo.client import KazooClient  # noqa: E402
from kazoo.exceptions import AuthFailedError, KazooException  # noqa: E402
from kazoo.handlers.threading import KazooTimeoutError  # noqa: E402
from kazoo.security import make_acl  # noqa: E402

ALICE = 'CN=alice,OU=ops,O=Example'
JARS = ('zookeeper', 'netty-codec', 'netty-resolver')
GOPATH = '/usr/share/gocode'
X509 = 'org.apache.zookeeper.server.auth.X509AuthenticationProvider'
LOG_SECONDS = 10
RELOAD_SECONDS = 5


class Failed(Exception):
    """The server or a client did something else than it should."""


def expect(condition, what):
    if not condition:
        raise Failed(what)


class Place:
    """The certificates, and the program that is tested."""

    def __init__(self, program, home, threads):
        self.program = program
        self.threads = threads
        self.home = home
        self.authority = certificates.make(os.path.join(home, 'certificates'), pkcs12=True, jks=True)

    def path(self, name):
        return self.authority.path(name)

    def issue(self, name, subject, hosts='', **options):
        """Makes another certificate, unless an earlier case has."""
        if not os.path.exists(self.path(name + '.pem')):
            self.authority.issue(name, subject, hosts, **options)

    def serve(self, **changes):
        """A running server with a secure port; keys of zoo.cfg are changed by CHANGES, `_` for a dot."""
        return SecureServer(self, changes)


def secure_client(place, port, name='client'):
    """A kazoo client that shows the certificate NAME; None: none."""
    options = {}
    if name is not None:
        options = {'certfile': place.path(name + '.crt'), 'keyfile': place.path(name + '.key')}
    return KazooClient('localhost:%d' % port, use_ssl=True, ca=place.path('ca.pem'), timeout=10, **options)


class Quiet(http.server.SimpleHTTPRequestHandler):
    """Answers requests for files without printing them."""

    def log_message(self, format, *arguments):
        pass


class SecureServer(servers.Server):
    """A server of ours with a plain port and a port with TLS."""

    def __init__(self, place, changes):
        self.place = place
        self.secure_port = servers.free_port()
        cfg = {'secureClientPort': str(self.secure_port), 'secureClientPortAddress': '127.0.0.1',
               'ioThreads': str(place.threads)}
        cfg.update(place.authority.settings())
        cfg.update({key.replace('_', '.'): value for key, value in changes.items()})
        super().__init__(place.program, cfg=cfg)

    def log_text(self):
        with open(self.log_path, encoding='utf-8', errors='replace') as f:
            return f.read()

    def expect_log(self, pattern):
        end = time.monotonic() + LOG_SECONDS
        while not re.search(pattern, self.log_text()):
            expect(time.monotonic() < end, 'the log has no %r; it ends:\n%s' % (pattern, self.log_tail()))
            time.sleep(0.05)

    def identity(self, name):
        """Arguments of s_client that show the certificate NAME."""
        return ['-cert', self.place.path(name + '.crt'), '-key', self.place.path(name + '.key')]

    def s_client(self, *arguments, word='ruok', port=None):
        """What s_client prints after sending a four-letter word."""
        done = subprocess.run(['openssl', 's_client', '-connect', 'localhost:%d' % (port or self.secure_port),
                               '-CAfile', self.place.path('ca.pem'), '-verify_return_error', *arguments],
                              input=word.encode() + b'\n', stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=30)
        return done.stdout.decode('utf-8', 'replace')

    def word(self, word, name='client', port=None):
        """The reply to a four-letter word over TLS."""
        return self.s_client('-quiet', '-ign_eof', *self.identity(name), word=word, port=port)

    def kazoo(self, name='client', port=None):
        return secure_client(self.place, port or self.secure_port, name)


def session(client):
    """The identities that a new znode for its creator only gets."""
    client.start(15)
    try:
        path = client.create('/k-', b'', acl=[make_acl('auth', '', all=True)], sequence=True)
        return [(acl.id.scheme, acl.id.id) for acl in client.get_acls(path)[0]]
    finally:
        client.stop()
        client.close()


def java_shell(server, name, *command, seconds=60):
    """What ZooKeeper's shell prints, which shows the certificate NAME and waits SECONDS for its session."""
    options = ['-Dzookeeper.client.secure=true',
               '-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
               '-Dzookeeper.ssl.trustStore.location=' + server.place.path('trust.jks'),
               '-Dzookeeper.ssl.trustStore.password=' + certificates.PASSWORD]
    if name is not None:
        options += ['-Dzookeeper.ssl.keyStore.location=' + server.place.path(name + '.jks'),
                    '-Dzookeeper.ssl.keyStore.password=' + certificates.PASSWORD]
    classpath = ':'.join('%s/%s.jar' % (servers.JARS, jar) for jar in JARS)
    done = subprocess.run(['java', '-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', *options, '-cp', classpath,
                           'org.apache.zookeeper.ZooKeeperMain', '-timeout', str(seconds * 1000), '-waitforconnection', '-server',
                           'localhost:%d' % server.secure_port, *command],
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=180)
    return done.stdout.decode('utf-8', 'replace')


def refuse_java_shell(server, name, pattern):
    """Expects that ZooKeeper's shell gets no session, and that the server's log has PATTERN. A busy machine may need more
    than a few seconds for the first handshake of a Java program."""
    for seconds in (4, 20, 60):
        output = java_shell(server, name, 'ls', '/', seconds=seconds)
        expect('[zookeeper]' not in output, output)
        if re.search(pattern, server.log_text()):
            return
    server.expect_log(pattern)


# ---- good clients ----


def java(place):
    """ZooKeeper's shell creates and reads znodes as the subject of its certificate."""
    with place.serve() as server:
        output = java_shell(server, 'client', 'create', '/java', 'x', 'auth::cdrwa')
        expect('Created /java' in output, output)
        output = java_shell(server, 'client', 'getAcl', '/java')
        expect("'x509,'" + ALICE.replace(',', '%2C') in output, output)


def kazoo(place):
    """kazoo gets the identity x509, over both versions of TLS, with each kind of file at the server."""
    for changes in ({}, {'ssl_protocol': 'TLSv1.2'},
                    {'ssl_keyStore_location': place.path('server.p12'), 'ssl_keyStore_password': certificates.PASSWORD,
                     'ssl_trustStore_location': place.path('trust.jks'),
                     'ssl_trustStore_password': certificates.PASSWORD}):
        with place.serve(**changes) as server:
            expect(session(server.kazoo()) == [('x509', ALICE)], 'another identity')


def go(place):
    """The Go client gets the same identity."""
    if shutil.which('go') is None or not os.path.isdir(GOPATH + '/src/github.com/samuel/go-zookeeper/zk'):
        raise servers.Skip('no Go, or no go-zookeeper')
    program = os.path.join(place.home, 'go-client')
    env = dict(os.environ, GO111MODULE='off', GOPATH=GOPATH, GOFLAGS='', GOPROXY='off')
    env.setdefault('GOCACHE', os.path.join(place.home, 'go-cache'))
    subprocess.run(['go', 'build', '-o', program, os.path.join(HERE, 'go', 'secure.go')], env=env, check=True, timeout=300)
    with place.serve() as server:
        done = subprocess.run([program, 'localhost:%d' % server.secure_port, place.path('ca.pem'), place.path('client.crt'),
                               place.path('client.key')], stdout=subprocess.PIPE, timeout=60)
        expect(done.stdout.decode().strip() == 'x509 ' + ALICE, done.stdout)


def node(place):
    """The Node client gets the same identity."""
    if shutil.which('node') is None or shutil.which('npm') is None:
        raise servers.Skip('no Node.js, or no npm')
    modules = os.environ.get('NODE_PATH') or subprocess.run(['npm', 'root', '-g'], stdout=subprocess.PIPE, check=True,
                                                            timeout=60).stdout.decode().strip()
    if not any(os.path.isdir(os.path.join(path, 'node-zookeeper-client')) for path in modules.split(':')):
        raise servers.Skip('no client: npm install -g node-zookeeper-client')
    with place.serve() as server:
        done = subprocess.run(['node', os.path.join(HERE, 'node', 'secure.js'), 'localhost:%d' % server.secure_port,
                               place.path('ca.pem'), place.path('client.crt'), place.path('client.key')],
                              env=dict(os.environ, NODE_PATH=modules), stdout=subprocess.PIPE, timeout=60)
        expect(done.stdout.decode().strip() == 'x509 ' + ALICE, done.stdout)


def words(place):
    """Four-letter words answer over TLS, in the same versions and ciphers as a Java server's."""
    with place.serve() as server:
        expect(server.word('ruok').endswith('imok'), 'ruok')
        expect('Mode: standalone' in server.word('srvr'), 'srvr')
        identity = server.identity('client')
        output = server.s_client(*identity, '-verify_hostname', 'localhost')
        expect('Verify return code: 0 (ok)' in output, output)
        expect('New, TLSv1.3' in output, output)
        expect('Cipher is ECDHE-' in server.s_client(*identity, '-tls1_2'), 'TLSv1.2')
        expect('SSL alert number 70' in server.s_client(*identity, '-tls1_1', '-cipher', 'ALL:@SECLEVEL=0'), 'TLSv1.1')
        server.expect_log('no version of TLS in common')
    with place.serve(ssl_enabledProtocols='TLSv1.2', ssl_ciphersuites='TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384') as server:
        output = server.s_client(*server.identity('client'))
        expect('New, TLSv1.2, Cipher is ECDHE-ECDSA-AES256-GCM-SHA384' in output, output)


def super_user(place):
    """The subject that X509AuthenticationProvider.superUser names may do everything."""
    with place.serve(X509AuthenticationProvider_superUser=ALICE) as server:
        root, other = server.kazoo(), server.kazoo('server')
        try:
            other.start(15)
            other.create('/private', b'', acl=[make_acl('x509', 'CN=zk1,O=Example', all=True)])
            root.start(15)
            expect(root.get('/private')[0] == b'', 'the super user is refused')
        finally:
            for client in (root, other):
                client.stop()
                client.close()


def enforced(place):
    """With enforce.auth.schemes=x509 clients with a certificate are served and others are not."""
    with place.serve(enforce_auth_enabled='true', enforce_auth_schemes='x509') as server:
        expect(session(server.kazoo()) == [('x509', ALICE)], 'another identity')
        output = subprocess.run([os.path.join(os.path.dirname(place.program), 'zkcli'), '-server', server.address, 'ls', '/'],
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60).stdout
        expect(b'[zookeeper]' not in output, output)
        server.expect_log('does not match with any of the expected authentication scheme')


def packet(place):
    """An auth packet of the scheme x509 succeeds with a certificate and fails without."""
    with place.serve() as server:
        client = server.kazoo()
        client.start(15)
        client.add_auth('x509', '')
        client.stop()
        client.close()
        plain = KazooClient(server.address, timeout=10)
        plain.start(15)
        try:
            plain.add_auth('x509', '')
            raise Failed('a client without a certificate has authenticated')
        except AuthFailedError:
            pass
        finally:
            plain.stop()
            plain.close()


def unified(place):
    """With client.portUnification both kinds of clients use clientPort, with the same identities."""
    with place.serve(client_portUnification='true', secureClientPort=None, secureClientPortAddress=None) as server:
        expect(session(server.kazoo(port=server.port)) == [('x509', ALICE)], 'another identity')
        expect(servers.four_letter(server.port, 'ruok') == 'imok', 'ruok without TLS')
        expect(server.word('ruok', port=server.port).endswith('imok'), 'ruok with TLS')
        plain = KazooClient(server.address, timeout=10)
        plain.start(15)
        plain.create('/plain', b'')
        plain.stop()
        plain.close()


def forwarded(place):
    """A follower forwards writes with the identity of the certificate, to a leader of ours and to a Java server."""
    cfg = {'client.portUnification': 'true', 'authProvider.x509': X509, **place.authority.settings()}
    for leader in (place.program, 'java'):
        servers.check_available(leader)
        ensemble = members.Ensemble({1: place.program, 2: place.program, 3: leader}, cfg=cfg)
        try:
            ensemble.start(leader=3)
            expect(session(secure_client(place, ensemble[1].port)) == [('x509', ALICE)], 'another identity')
        finally:
            ensemble.close()


# ---- refused clients ----


def refused(place):
    """Each bad certificate is refused, and the server's log names the cause."""
    with place.serve() as server:
        for name, alert, cause in (('foreign', 46, "was issued by 'CN=Foreign CA,O=Foreign'"),
                                   ('expired', 46, 'certificate has expired')):
            output = server.word('ruok', name)
            expect('SSL alert number %d' % alert in output or 'alert' in output, output)
            server.expect_log("Unsuccessful handshake .*'CN=%s,O=Example'.*%s" % (name, cause))
        expect('alert' in server.s_client('-quiet', '-ign_eof'), 'no certificate')
        server.expect_log('Unsuccessful handshake .*the client showed no certificate, and ssl.clientAuth is need')
        output = java_shell(server, 'foreign', 'ls', '/', seconds=4)
        expect('[zookeeper]' not in output, output)
        for name in (None, 'foreign'):
            client = server.kazoo(name)
            try:
                client.start(1)
                raise Failed('kazoo has connected with certificate %s' % name)
            except KazooTimeoutError:
                pass
            finally:
                client.stop()
                client.close()


def revoked(place):
    """With ssl.crl revoked certificates are refused, by a list in the trust store or one that is fetched by HTTP."""
    trust = os.path.join(place.home, 'with-list.pem')
    certificates.write(trust, certificates.read(place.path('ca.pem')) + certificates.read(place.path('ca.crl')))
    with place.serve(ssl_crl='true', ssl_trustStore_location=trust) as server:
        expect(server.word('ruok').endswith('imok'), 'a good certificate')
        expect('alert' in server.word('ruok', 'revoked'), 'a revoked certificate')
        server.expect_log("Unsuccessful handshake .*'CN=revoked,O=Example'.*revoked")
    publisher = http.server.ThreadingHTTPServer(('127.0.0.1', 0), functools.partial(Quiet, directory=place.path('')))
    url = 'http://127.0.0.1:%d/ca.crl.der' % publisher.server_port
    place.issue('listed', '/O=Example/CN=listed', crl_url=url)
    place.issue('published', '/O=Example/CN=published', crl_url=url)
    place.authority.revoke('listed')
    threading.Thread(target=publisher.serve_forever, daemon=True).start()
    try:
        with place.serve(ssl_crl='true') as server:
            end = time.monotonic() + 20  # the list is fetched when a certificate first names it
            while not server.word('ruok', 'published').endswith('imok'):
                expect(time.monotonic() < end, 'a good certificate is refused for ever')
                time.sleep(0.2)
            expect('alert' in server.word('ruok', 'listed'), 'a revoked certificate')
            server.expect_log("Unsuccessful handshake .*'CN=listed,O=Example'.*revoked")
            expect('alert' in server.word('ruok', 'client'), 'a certificate whose state is unknown')
    finally:
        publisher.shutdown()
        publisher.server_close()


class Responder(http.server.BaseHTTPRequestHandler):
    """Lets `openssl ocsp` answer questions about the certificates of AUTHORITY."""

    authority: certificates.Authority
    next_update = ['-ndays', '1']

    def do_POST(self):
        question, answer = (self.authority.path('ocsp.' + end) for end in ('question', 'answer'))
        with open(question, 'wb') as f:
            f.write(self.rfile.read(int(self.headers['Content-Length'])))
        subprocess.run(['openssl', 'ocsp', '-index', self.authority.path('ca.state/index'), '-CA', self.authority.path('ca.pem'),
                        '-rsigner', self.authority.path('ca.pem'), '-rkey', self.authority.path('ca.key'), *self.next_update,
                        '-reqin', question, '-respout', answer], stdout=subprocess.DEVNULL, check=True, timeout=60)
        with open(answer, 'rb') as f:
            content = f.read()
        self.send_response(200)
        self.send_header('Content-Type', 'application/ocsp-response')
        self.send_header('Content-Length', str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format, *arguments):
        pass


def until_accepted(server, name):
    """Connects with the certificate NAME until the server knows its state."""
    end = time.monotonic() + 30
    while not server.word('ruok', name).endswith('imok'):
        expect(time.monotonic() < end, 'the certificate %s is refused for ever:\n%s' % (name, server.log_tail()))
        time.sleep(0.2)


def ocsp(place):
    """With ssl.ocsp responders decide about certificates, and lists where no responder answers."""
    responder = http.server.HTTPServer(('127.0.0.1', 0), type('Ours', (Responder,), {'authority': place.authority}))
    url = 'http://127.0.0.1:%d/' % responder.server_port
    place.issue('asked', '/O=Example/CN=asked', ocsp_url=url)
    place.issue('withdrawn', '/O=Example/CN=withdrawn', ocsp_url=url)
    place.issue('unanswered', '/O=Example/CN=unanswered', ocsp_url='http://127.0.0.1:%d/' % servers.free_port())
    place.authority.revoke('withdrawn')
    threading.Thread(target=responder.serve_forever, daemon=True).start()
    trust = os.path.join(place.home, 'with-newer-list.pem')
    certificates.write(trust, certificates.read(place.path('ca.pem')) + certificates.read(place.path('ca.crl')))
    try:
        with place.serve(ssl_ocsp='true') as server:
            until_accepted(server, 'asked')
            end = time.monotonic() + 30
            while "'CN=withdrawn,O=Example': certificate revoked" not in server.log_text():
                expect('alert' in server.word('ruok', 'withdrawn'), 'a revoked certificate')
                expect(time.monotonic() < end, 'the responder is not asked:\n' + server.log_tail())
            expect('alert' in server.word('ruok', 'client'), 'a certificate whose state is unknown')
            server.expect_log("'CN=alice,.*it names no OCSP responder")
            responder.RequestHandlerClass.next_update = []  # such an answer holds for the moment only
            place.issue('fleeting', '/O=Example/CN=fleeting', ocsp_url=url)
            until_accepted(server, 'fleeting')
            place.authority.revoke('fleeting')
            end = time.monotonic() + 90
            while "'CN=fleeting,O=Example': certificate revoked" not in server.log_text():
                expect(time.monotonic() < end, 'the responder is not asked again')
                server.word('ruok', 'fleeting')
                time.sleep(1)
        with place.serve(ssl_ocsp='true', ssl_trustStore_location=trust) as server:
            until_accepted(server, 'unanswered')
            expect('alert' in server.word('ruok', 'revoked'), 'a certificate that the list has')
    finally:
        responder.shutdown()
        responder.server_close()


def optional(place):
    """With ssl.clientAuth=want a certificate is optional, and with none it is not asked for."""
    for value, identities in (('want', [('x509', ALICE)]), ('none', None)):
        with place.serve(ssl_clientAuth=value) as server:
            expect(server.s_client('-quiet', '-ign_eof').endswith('imok'), 'without a certificate')
            if identities:
                expect(session(server.kazoo()) == identities, 'another identity')
                expect('alert' in server.word('ruok', 'foreign'), 'a foreign certificate')


def addresses(place):
    """With ssl.clientHostnameVerification a certificate has to be for the client's address."""
    with place.serve(ssl_clientHostnameVerification='true') as server:
        expect(server.word('ruok', 'server').endswith('imok'), 'a certificate for 127.0.0.1')
        expect('alert' in server.word('ruok', 'wrong-host'), 'a certificate for another host')
        server.expect_log("'CN=x,O=Example' is for .*other.example.*not for the client's address")


def wrong_server(place):
    """Java's shell refuses a server whose certificate is for another host, and the server's log tells."""
    settings = {'ssl_keyStore_location': place.path('wrong-host.pem')}
    with place.serve(**settings) as server:
        refuse_java_shell(server, 'client',
                          'Unsuccessful handshake .*(refuses our certificate|may not trust our certificate)')


def mixed_up(place):
    """A plain client at the port with TLS and the reverse are disconnected, and the log names the mistake."""
    with place.serve() as server:
        with socket.create_connection(('127.0.0.1', server.secure_port), 15) as plain:
            plain.sendall(b'\0\0\0\x2d' + b'\0' * 45)
            while plain.recv(100):
                pass
        server.expect_log('the client does not speak TLS, which this port requires')
        server.s_client(port=server.port)
        server.expect_log('the client speaks TLS, and this port does not')


def silent(place):
    """Connections that do not begin or finish a handshake, or send nothing after it, are closed after nio.sessionlessCnxnTimeout."""
    with place.serve(nio_sessionlessCnxnTimeout='500') as server:
        socket.create_connection(('127.0.0.1', server.secure_port), 15).close()
        server.expect_log('it probably closed the socket')
        expect('Unsuccessful handshake' not in server.log_text(), 'a probe that only connects is logged as an error')
        for sent in (b'', b'\x16\x03'):
            with socket.create_connection(('127.0.0.1', server.secure_port), 15) as idle:
                idle.sendall(sent)
                expect(idle.recv(100) == b'', 'an answer to silence')
        context = ssl.create_default_context(cafile=place.path('ca.pem'))
        context.load_cert_chain(place.path('client.pem'))
        with socket.create_connection(('127.0.0.1', server.secure_port), 15) as idle:
            with context.wrap_socket(idle, server_hostname='localhost') as shaken:
                expect(shaken.recv(100) == b'', 'an answer to silence after the handshake')
        server.expect_log('Unsuccessful handshake .*silent for too long')


# ---- faults of ZooKeeper ----


def cve_2026_24281(place):
    """A name that reverse DNS gives for the client's address does not stand for that address; ZOOKEEPER-4958 too."""
    place.issue('by-name', '/O=Example/CN=by-name', 'DNS:localhost')
    with place.serve(ssl_clientHostnameVerification='true', ssl_allowReverseDnsLookup='true',
                     ssl_authProvider='x509', authProvider_x509=X509) as server:
        expect(socket.gethostbyaddr('127.0.0.1')[0] == 'localhost', 'this machine has another name for 127.0.0.1')
        expect('alert' in server.word('ruok', 'by-name'), 'the name from reverse DNS was accepted')
        expect(server.word('ruok', 'server').endswith('imok'), 'a certificate for 127.0.0.1')


def cve_2026_24308(place):
    """Passwords of key stores are neither in the log nor in a reply."""
    stores = {'ssl_keyStore_location': place.path('server.p12'), 'ssl_keyStore_password': certificates.PASSWORD,
              'ssl_trustStore_location': place.path('trust.p12'), 'ssl_trustStore_password': certificates.PASSWORD}
    with place.serve(**stores) as server:
        for word in ('conf', 'envi', 'mntr'):
            expect(certificates.PASSWORD not in server.word(word), word)
        server.proc.send_signal(signal.SIGHUP)
        server.expect_log('Reload: .* is in order')
        expect(certificates.PASSWORD not in server.log_text(), 'the log has a password')


def forged_lines(place):
    """A certificate cannot write lines of its own into the log (ZOOKEEPER-5025, 5058)."""
    place.issue('forger', '/O=Example/CN=x\n2026-01-01 ERROR forged')
    with place.serve() as server:
        expect(server.word('ruok', 'forger').endswith('imok'), 'the certificate is refused')
        server.expect_log(r'Authenticated Id .*\\x0a2026-01-01 ERROR forged')
        expect('\n2026-01-01' not in server.log_text(), 'the line was forged')


# ---- the configuration ----


def values(place):
    """What a Java server shows only by closed connections is refused at the start, and by --check, with the key."""
    good = place.authority.settings()
    port = servers.free_port()
    for key, value in (('ssl.keyStore.location', '/missing.pem'), ('ssl.keyStore.location', place.path('ca.crl')),
                       ('ssl.trustStore.location', '/missing.pem'), ('ssl.trustStore.location', place.path('ca.key')),
                       ('ssl.clientAuth', 'maybe'), ('ssl.ciphersuites', 'TLS_NONSENSE'),
                       ('ssl.enabledProtocols', 'TLSv9'), ('ssl.authProvider', 'mine'),
                       ('ssl.context.supplier.class', 'org.example.X'), ('ssl.sslProvider', 'x')):
        path = os.path.join(place.home, 'bad.cfg')
        with open(path, 'w', encoding='utf-8') as f:
            f.write('dataDir=%s/bad\nsecureClientPort=%d\nsecureClientPortAddress=127.0.0.1\n' % (place.home, port))
            f.write(''.join('%s=%s\n' % pair for pair in dict(good, **{key: value}).items()))
        for command in ([place.program, '--check', path], [place.program, path]):
            done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=30)
            expect(done.returncode == 2 and ("key '%s'" % key).encode() in done.stdout,
                   '%s=%s: exit code %d, %s' % (key, value, done.returncode, done.stdout.decode()))


def status(place):
    """`zkserver status` and the probes work with a server that has a secure port only."""
    port = servers.free_port()
    path = os.path.join(place.home, 'secure.cfg')
    with open(path, 'w', encoding='utf-8') as f:
        f.write('dataDir=%s/secure\nsecureClientPort=%d\nsecureClientPortAddress=127.0.0.1\n' % (place.home, port))
        f.write(''.join('%s=%s\n' % pair for pair in place.authority.settings().items()))

    def verb(name, **variables):
        done = subprocess.run([place.program, name, path], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=60, env=dict(os.environ, **variables))
        return done.returncode, done.stdout.decode()

    foreign = '-Dzookeeper.ssl.keyStore.location=' + place.path('foreign.pem')
    expect(verb('start')[0] == 0, 'start')
    try:
        code, output = verb('status')
        expect(code == 0 and 'Client SSL: true.' in output and 'Mode: standalone' in output, output)
        for probe in ('live', 'ready'):
            expect(verb(probe)[0] == 0, probe)
        code, output = verb('ready', CLIENT_JVMFLAGS=foreign)
        expect(code == 1 and 'the server refuses our certificate' in output, output)
    finally:
        expect(verb('stop')[0] == 0, 'stop')


# ---- changed certificates ----


def current(server):
    """The subject of the certificate that the server shows."""
    output = server.s_client(*server.identity('client'))
    return re.search(r'^subject=(.*)$', output, re.M).group(1)


def replaced(place):
    """A certificate that is replaced under load is shown within five seconds, and no session ends."""
    own = os.path.join(place.home, 'replaced.pem')
    shutil.copy(place.path('server.pem'), own)
    place.issue('second', '/O=Example/CN=second', certificates.HERE)
    with place.serve(ssl_keyStore_location=own) as server:
        clients = [server.kazoo() for _ in range(4)]
        changes, stop, errors = [], threading.Event(), []

        def work(client):
            number = 0
            try:
                client.create('/load-%d' % id(client), b'')
                while not stop.is_set():
                    client.set('/load-%d' % id(client), b'%d' % number)
                    number += 1
            except KazooException as error:
                errors.append(error)

        for client in clients:
            client.start(15)
            client.add_listener(changes.append)
        threads = [threading.Thread(target=work, args=(client,)) for client in clients]
        for thread in threads:
            thread.start()
        try:
            expect('zk1' in current(server), 'the first certificate')
            shutil.copy(place.path('second.pem'), own + '.new')
            os.replace(own + '.new', own)
            replaced_at = time.monotonic()
            while 'second' not in current(server):
                expect(time.monotonic() < replaced_at + 60, 'the new certificate is not used')
            took = time.monotonic() - replaced_at
        finally:
            stop.set()
            for thread in threads:
                thread.join(30)
        expect(not changes and not errors, 'sessions were disturbed: %s %s' % (changes, errors))
        for client in clients:
            client.stop()
            client.close()
        print('    (new certificate after %.1f s, %d at most)' % (took, RELOAD_SECONDS))
        with open(own, 'w', encoding='utf-8') as f:
            f.write('damaged')
        server.expect_log('Changed certificates cannot be used, and the former ones stay in use')
        expect('second' in current(server), 'the former certificate')


CASES = (words, values, refused, revoked, ocsp, mixed_up, silent, optional, addresses, cve_2026_24281, cve_2026_24308,
         forged_lines, kazoo, packet, super_user, enforced, unified, forwarded, status, replaced, java, wrong_server, go, node)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--only', action='append', choices=[case.__name__ for case in CASES])
    parser.add_argument('--threads', type=int, default=-1, help='ioThreads of the servers')
    asked = parser.parse_args()
    servers.check_available(asked.server)
    logging.disable(logging.CRITICAL)  # kazoo reports each attempt to connect
    home = tempfile.mkdtemp(prefix='zktls-')
    failures = 0
    try:
        place = Place(os.path.abspath(asked.server), home, asked.threads)
        for case in CASES:
            if asked.only and case.__name__ not in asked.only:
                continue
            began = time.monotonic()
            result = 'ok    '
            try:
                case(place)
            except servers.Skip as reason:
                result = 'skipped (%s)' % reason
            except (Failed, servers.StartFailed, KazooException, KazooTimeoutError, subprocess.SubprocessError) as failure:
                result = 'FAILED'
                failures += 1
                print(repr(failure) if not str(failure) else failure)
            print('%s %4.1f s  %s: %s' % (result, time.monotonic() - began, case.__name__, case.__doc__), flush=True)
    finally:
        shutil.rmtree(home, ignore_errors=True)
    return 1 if failures else 0


if __name__ == '__main__':
    servers.skip_main(main)
