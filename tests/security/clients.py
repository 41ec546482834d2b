#!/usr/bin/python3
"""clients.py -- connects our clients over TLS and with SASL to Java's server and to ours.

    clients.py --build FOLDER [--server KIND]...

FOLDER has bin/zkserver, bin/zkcli and lib/libpaddock.so.  KIND is as in tests/conformance/servers.py, "java" being
Debian's server with the libraries that it needs for TLS; by default that and the one of FOLDER.  program.c, written for
upstream's C library, and zkcli have to prove who they are, also after a restart of the server; where they must fail, the
message has to name the cause.
"""

import argparse
import os
import queue
import socket
import subprocess
import sys
import tempfile
import threading
import time

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
sys.path[:0] = [HERE, os.path.join(ROOT, 'tests', 'conformance'), os.path.join(ROOT, 'tests', 'ensemble')]
import certificates  # noqa: E402
import kerberos  # noqa: E402
import members  # noqa: E402
import servers  # noqa: E402

JAVA = 'java:' + ':'.join('/usr/share/java/%s.jar' % name
                          for name in ('zookeeper', 'slf4j-simple', 'netty-codec', 'netty-resolver'))
ALICE = 'x509:CN=alice,OU=ops,O=Example'
BOB = 'sasl:bob'
SECONDS = 15
COUNTS = {'passed': 0, 'failed': 0}


class Place:
    """The files and programs of this run."""

    def __init__(self, home, build):
        self.home = home
        self.authority = certificates.make(home + '/tls')
        self.zkcli = build + '/bin/zkcli'
        self.program = home + '/program'
        self.env = {name: value for name, value in os.environ.items() if 'JVMFLAGS' not in name}
        self.env['LD_LIBRARY_PATH'] = build + '/lib'
        subprocess.run(['gcc', '-Wall', '-Wextra', '-Werror', '-DTHREADED', '-DHAVE_OPENSSL_H', '-DHAVE_CYRUS_SASL_H',
                        '-I' + ROOT + '/src/libpaddock/include', HERE + '/program.c', '-o', self.program,
                        '-L' + build + '/lib', '-lpaddock', '-lsasl2'], check=True)
        self.cert = ','.join(self.tls(name) for name in ('ca.pem', 'client.crt', 'client.key'))
        self.password = self.write('password', 'bobpw\n')
        self.wrong_password = self.write('wrong', 'nope\n')
        self.server_jaas = self.write('server.jaas', 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required\n'
                                                     '  user_bob="bobpw"; };\n')
        self.client_jaas = self.write('client.jaas', 'Client { org.apache.zookeeper.server.auth.DigestLoginModule required\n'
                                                     '  username="bob" password="bobpw"; };\n')
        self.properties = self.write('client.properties', 'zookeeper.client.secure=true\n'
                                     'zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty\n'
                                     'zookeeper.ssl.keyStore.location=%s\nzookeeper.ssl.trustStore.location=%s\n'
                                     % (self.tls('client.pem'), self.tls('ca.pem')))

    def tls(self, name):
        return self.home + '/tls/' + name

    def write(self, name, text):
        path = self.home + '/' + name
        with open(path, 'w') as file:
            file.write(text)
        os.chmod(path, 0o600)
        return path

    def server(self, kind, certificate, jaas=None, **props):
        """A server of KIND that takes TLS at the second port, and logins at both."""
        secure = servers.free_port()
        cfg = {'secureClientPort': str(secure), 'secureClientPortAddress': '127.0.0.1',
               'serverCnxnFactory': 'org.apache.zookeeper.server.NettyServerCnxnFactory',
               'authProvider.sasl': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider'}
        cfg.update(self.authority.settings(certificate))
        props['java.security.auth.login.config'] = jaas or self.server_jaas
        server = servers.Server(kind, cfg=cfg, props=props)
        server.secure = 'localhost:%d' % secure
        return server


class Running:
    """A program whose output is read while it runs."""

    def __init__(self, env, *command):
        self.proc = subprocess.Popen(command, env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                     stderr=subprocess.STDOUT)
        self.lines = queue.Queue()
        self.seen = []
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.proc.stdout:
            self.lines.put(line.decode('utf-8', 'replace').rstrip())
        self.lines.put(None)

    def wait_for(self, text):
        """Reads up to a line with TEXT; None, or what is wrong."""
        end = time.monotonic() + SECONDS
        while time.monotonic() < end:
            try:
                line = self.lines.get(timeout=end - time.monotonic())
            except queue.Empty:
                break
            if line is None:
                break
            self.seen.append(line)
            if text in line:
                return None
        return 'no %r in:\n    %s' % (text, '\n    '.join(self.seen[-12:]))

    def send(self, line):
        self.proc.stdin.write(line.encode() + b'\n')
        self.proc.stdin.flush()

    def end(self):
        self.proc.kill()
        self.proc.wait()


def report(name, problem):
    COUNTS['failed' if problem else 'passed'] += 1
    print('%-7s %s%s' % ('FAILED' if problem else 'ok', name, '\n    ' + problem if problem else ''))
    sys.stdout.flush()


def expect(place, name, texts, *command, **env):
    """Runs COMMAND until all TEXTS have come, in this order."""
    running = Running(dict(place.env, **env), *command)
    problem = None
    for text in texts:
        problem = problem or running.wait_for(text)
    running.end()
    report(name, problem)


def check_identities(place, server, plain):
    """Who are we, by each way in?"""
    program, zkcli = place.program, place.zkcli
    expect(place, 'C library, TLS', [ALICE], program, server.secure, 'ssl', place.cert)
    expect(place, 'C library, SASL', [BOB], program, plain, 'sasl', 'bob', place.password)
    expect(place, 'C library, both', [ALICE, BOB], program, server.secure, 'both', place.cert, 'bob', place.password)
    mine = ['create', '-e', '/cli', 'x', 'auth::cdrwa']
    show = ['getAcl', '/']
    expect(place, 'zkcli, client properties', ['Created /cli'], zkcli, '-client-configuration', place.properties,
           '-server', server.secure, *mine)
    expect(place, 'zkcli, options', ['cdrwa'], zkcli, '--tls-ca', place.tls('ca.pem'), '--tls-cert', place.tls('client.crt'),
           '--tls-key', place.tls('client.key'), '-server', server.secure, *show)
    expect(place, 'zkcli, JAAS file', ['SaslAuthenticated', 'cdrwa'], zkcli, '-server', plain, *show,
           CLIENT_JVMFLAGS='-Xmx1g -Djava.security.auth.login.config=' + place.client_jaas)
    expect(place, 'zkcli, user', ['SaslAuthenticated', 'cdrwa'], zkcli, '-server', plain, '--user', 'bob',
           '--password-file', place.password, *show)


def check_reconnect(place, server):
    """A session keeps its credentials when the server is started again."""
    running = Running(place.env, place.program, server.secure, 'both', place.cert, 'bob', place.password)
    problem = running.wait_for(BOB)
    if problem is None:
        server.restart()
        problem = running.wait_for('state 3')
    if problem is None:
        running.send('again')
        problem = running.wait_for(ALICE) or running.wait_for(BOB)
    running.end()
    report('identities after a restart of the server', problem)


def forward(port):
    """A port of localhost that passes each connection on to PORT, and the list of these connections."""
    listener = socket.create_server(('127.0.0.1', 0))
    taken = []

    def copy(source, target):
        try:
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)
        except OSError:
            pass

    def accept():
        while True:
            try:
                near = listener.accept()[0]
            except OSError:
                return
            far = socket.create_connection(('127.0.0.1', port))
            taken.append((near, far))
            threading.Thread(target=copy, args=(near, far), daemon=True).start()
            threading.Thread(target=copy, args=(far, near), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return listener, taken


def check_servers(place, server):
    """After zoo_set_servers the next connection is encrypted too, and the session has the same identity."""
    listener, taken = forward(int(server.secure.rpartition(':')[2]))
    running = Running(place.env, place.program, server.secure, 'ssl', place.cert)
    problem = running.wait_for(ALICE)
    if problem is None:
        running.send('servers localhost:%d' % listener.getsockname()[1])
        problem = running.wait_for('state 3')
    if problem is None:
        running.send('again')
        problem = running.wait_for(ALICE)
    if problem is None and not taken:
        problem = 'the client has not changed its server'
    running.end()
    listener.close()
    report('another list of servers', problem)


def check_renewal(place, server):
    """After a lost connection, a client shows the certificate that its file has by then."""
    place.authority.issue('renewed', '/CN=before')
    cert = ','.join(place.tls(name) for name in ('ca.pem', 'renewed.crt', 'renewed.key'))
    running = Running(place.env, place.program, server.secure, 'ssl', cert)
    problem = running.wait_for('x509:CN=before')
    place.authority.issue('renewed', '/CN=after')
    if problem is None:
        server.restart()
        problem = running.wait_for('state 3')
    if problem is None:
        running.send('again')
        problem = running.wait_for('x509:CN=after')
    running.end()
    report('a certificate that was renewed', problem)


def check_failures(place, server, plain):
    """Each failure names its cause."""
    program, zkcli = place.program, place.zkcli
    rows = [
        ('no certificate', 'the server wants a certificate', program, server.secure, 'ssl', place.tls('ca.pem')),
        ('unknown authority', "which trustStore.location does not have", program, server.secure, 'ssl',
         place.tls('foreign-ca.pem')),
        ('foreign certificate', 'refuses our certificate', program, server.secure, 'ssl',
         ','.join([place.tls('ca.pem'), place.tls('foreign.crt'), place.tls('foreign.key')])),
        ('TLS at a plain port', 'may not speak TLS', program, plain, 'ssl', place.cert),
        ('plain at a TLS port', 'its port is for TLS', program, server.secure, 'sasl', 'bob', place.password),
        ('wrong password', 'refused the SASL login', program, plain, 'sasl', 'bob', place.wrong_password),
        ('zkcli, no certificate', 'the server wants a certificate', zkcli, '--tls-ca', place.tls('ca.pem'), '-server',
         server.secure, 'ls', '/'),
        ('zkcli, wrong password', 'refused the SASL login', zkcli, '--user', 'bob', '--password-file',
         place.wrong_password, '-server', plain, 'ls', '/'),
        ('zkcli, no such file', 'none.pem', zkcli, '--tls-ca', place.tls('none.pem'), '-server', server.secure, 'ls', '/'),
    ]
    for name, text, *command in rows:
        expect(place, name, [text], *command)


def check_host(place, kind):
    """The server's certificate has to be for its name, unless that is turned off."""
    with place.server(kind, 'wrong-host') as server:
        expect(place, 'wrong host name', ['other.example'], place.program, server.secure, 'ssl', place.cert)
        expect(place, 'zkcli, wrong host name', ['other.example'], place.zkcli, '-client-configuration',
               place.properties, '-server', server.secure, 'ls', '/')
        expect(place, 'host name not checked', [ALICE], place.program, server.secure, 'ssl', place.cert,
               ZOO_SSL_VERIFY_HOSTNAME='false')
        expect(place, 'zkcli, host name not checked', ['zookeeper'], place.zkcli, '-client-configuration',
               place.properties, '--tls-any-host', '-server', server.secure, 'ls', '/')


def check_kerberos(place, kind):
    """Tickets that the user has, and tickets that zkcli gets with a key table of several principals."""
    section = ('%s { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true\n'
               '  keyTab="%s" principal="%s@EXAMPLE.COM"; };\n')
    with kerberos.Realm() as realm:
        realm.add('zookeeper/localhost', 'alice')
        jaas = place.write('kerberos.jaas', section % ('Server', realm.key_table, 'zookeeper/localhost') +
                           section % ('Client', realm.key_table, 'alice'))
        env = {name: value for name, value in realm.environment('alice').items() if name.startswith('KRB5')}
        os.environ.update(env)  # for our server
        with place.server(kind, 'server', jaas, **{'java.security.krb5.conf': realm.config}) as server:
            plain = 'localhost:%d' % server.port
            expect(place, 'C library, ticket', ['sasl:alice@EXAMPLE.COM'], place.program, plain, 'kerberos', 'alice', **env)
            env['KRB5CCNAME'] = 'FILE:%s/no-tickets' % place.home
            expect(place, 'C library, no ticket', ['kinit gets a ticket'], place.program, plain, 'kerberos', 'alice', **env)
            env['CLIENT_JVMFLAGS'] = '-Djava.security.auth.login.config=' + jaas
            expect(place, 'zkcli, key table', ['SaslAuthenticated', 'Created /kerberos'], place.zkcli, '-server', plain,
                   'create', '/kerberos', 'x', 'sasl:alice@EXAMPLE.COM:cdrwa', **env)
            expect(place, 'zkcli, what its ticket allows', ['alice@EXAMPLE.COM'], place.zkcli, '-server', plain, 'getAcl',
                   '/kerberos', **env)
            by_address = (place.zkcli, '-server', '127.0.0.1:%d' % server.port, 'whoami')
            expect(place, 'zkcli, canonical name of an address', ['sasl: alice@EXAMPLE.COM'], *by_address, **env)
            env['CLIENT_JVMFLAGS'] += ' -Dzookeeper.sasl.client.canonicalize.hostname=false'
            expect(place, 'zkcli, the address as it is', ['zookeeper/127.0.0.1'], *by_address, **env)
        for name in env:
            os.environ.pop(name, None)


def check_scram(place, kind):
    """SCRAM-SHA-256, which Java's server lacks."""
    section = '%s { org.apache.zookeeper.server.auth.DigestLoginModule required mechanism="SCRAM-SHA-256" %s; };\n'
    jaas = place.write('scram.jaas', section % ('Server', 'user_bob="bobpw"') +
                       section % ('Client', 'username="bob" password="bobpw"'))
    with place.server(kind, 'server', jaas) as server:
        expect(place, 'zkcli, SCRAM-SHA-256', ['SaslAuthenticated', 'bob'], place.zkcli, '-server',
               'localhost:%d' % server.port, 'whoami', CLIENT_JVMFLAGS='-Djava.security.auth.login.config=' + jaas)


class Host(members.Member):
    """A member with a loopback address of its own, where clients connect by TLS only."""

    def _write_config(self):
        path = servers.Server._write_config(self)
        with open(path, 'a', encoding='utf-8') as file:
            file.write('secureClientPortAddress=127.0.0.%d\n' % self.sid)
            for one in self.ensemble.members.values():
                file.write('server.%d=127.0.0.%d:%d:%d\n' % (one.sid, one.sid, one.quorum_port, one.election_port))
        return path


class Hosts(members.Ensemble):
    member_class = Host


def check_members(place, kind):
    """`members` asks all servers by the TLS of its session."""
    keys = place.authority.issue('hosts', '/CN=hosts', ','.join('IP:127.0.0.%d' % i for i in (1, 2, 3)))
    secure = str(members.free_ports(1)[0])
    cfg = {'secureClientPort': secure, 'ssl.keyStore.location': keys, 'ssl.trustStore.location': place.tls('ca.pem')}
    with Hosts({1: kind, 2: kind, 3: kind}, cfg=cfg) as ensemble:
        ensemble.start()
        done = subprocess.run([place.zkcli, '-client-configuration', place.properties, '-server', '127.0.0.2:' + secure,
                               'members'], env=place.env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60)
        output = done.stdout.decode('utf-8', 'replace')
    missing = [i for i in (1, 2, 3) if '127.0.0.%d:%s' % (i, secure) not in output]
    report('zkcli, members', output if missing or output.count('follower') != 2 else None)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--build', required=True, help='the folder of bin and lib')
    parser.add_argument('--server', action='append', help='kind of server; may be repeated')
    options = parser.parse_args()
    build = os.path.abspath(options.build)
    with tempfile.TemporaryDirectory(prefix='zkclients-') as home:
        place = Place(home, build)
        for kind in options.server or ['java', build + '/bin/zkserver']:
            print('--- %s' % kind)
            kind = JAVA if kind == 'java' else kind
            with place.server(kind, 'server') as server:
                plain = 'localhost:%d' % server.port
                check_identities(place, server, plain)
                check_failures(place, server, plain)
                check_reconnect(place, server)
                check_renewal(place, server)
                check_servers(place, server)
            check_host(place, kind)
            if not servers.is_java(kind):
                check_scram(place, kind)
                check_members(place, kind)
            try:
                check_kerberos(place, kind)
            except servers.Skip as reason:
                print('skipped Kerberos: %s' % reason)
    print('%(passed)d passed, %(failed)d failed' % COUNTS)
    return 1 if COUNTS['failed'] else 0


if __name__ == '__main__':
    servers.skip_main(main)
