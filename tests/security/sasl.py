#!/usr/bin/python3
"""sasl.py -- tests logins of clients by SASL: what proves a name, what does not, and what each client is told.

    sasl.py [--server PATH] [--only WORD] [--no-java] [--c-shell PATH]

Most checks send packets by hand, and run against the Java server of the Debian packages too, so that their
expectations are Java's. Others start Java's shell, kazoo and our own zkcli, in a Kerberos realm of their own
(kerberos.py). --c-shell is ZooKeeper's cli_mt, compiled with HAVE_CYRUS_SASL_H; Debian's has no SASL.

All processes listen on 127.0.0.1 and end with their check.
"""

import argparse
import base64
import hashlib
import hmac
import os
import re
import subprocess
import sys
import time
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), '../conformance'))
import kerberos  # noqa: E402
import raw  # noqa: E402
import servers  # noqa: E402
import wire as w  # noqa: E402
from raw import expect  # noqa: E402

JAAS = """Server {
    org.apache.zookeeper.server.auth.DigestLoginModule required
    user_bob="bob-secret" user_super="super-secret";
};
Client {
    org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="bob-secret";
};
"""
SCRAM = JAAS.replace('required', 'required mechanism="SCRAM-SHA-256"', 1)
SECRETS = ('bob-secret', 'super-secret', 'wrong-secret')
PROVIDER = {'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider'}
REQUIRED = -124
CHECKS = []
BOTH, OURS = 'both', 'ours'


def check(where=BOTH, jaas=JAAS, **cfg):
    """Registers a check of a server with this JAAS file and these settings; its name is a sentence."""
    def register(function):
        CHECKS.append((function.__name__.replace('_', ' '), function, where, jaas, cfg))
        return function
    return register


# ---- a client by hand --------------------------------------------------------------------

def md5(data):
    return hashlib.md5(data).hexdigest()


def respond(challenge, user, password, authzid=None, uri='zookeeper/zk-sasl-md5', count='00000001'):
    """The answer to CHALLENGE by RFC 2831."""
    nonce = re.search(rb'nonce="([^"]*)"', challenge).group(1).decode()
    start = hashlib.md5(('%s:zk-sasl-md5:%s' % (user, password)).encode()).digest()
    end = ':%s:c0ffee%s' % (nonce, '' if authzid is None else ':' + authzid)
    response = md5(':'.join((md5(start + end.encode()), nonce, count, 'c0ffee', 'auth',
                             md5(b'AUTHENTICATE:' + uri.encode()))).encode())
    text = ('charset=utf-8,username="%s",realm="zk-sasl-md5",nonce="%s",nc=%s,cnonce="c0ffee",digest-uri="%s",'
            'maxbuf=65536,response=%s,qop=auth' % (user, nonce, count, uri, response))
    return (text + ('' if authzid is None else ',authzid="%s"' % authzid)).encode()


def send_token(conn, xid, token):
    """Sends one token: (error, answer), or None at the end of the connection."""
    reply = conn.call(xid, w.SASL, w.buf(token))
    if reply is None:
        return None
    if not isinstance(reply, w.Reply):
        raise raw.Failed('token %d: %r' % (xid, reply))
    return reply.err, reply.body[0] if reply.body else None


def log_in(conn, user='bob', password='bob-secret', **changes):
    """Logs in by DIGEST-MD5: what the server says to the second token."""
    err, challenge = send_token(conn, 1, b'')
    expect('error of the challenge', err, 0)
    return send_token(conn, 2, respond(challenge, user, password, **changes))


def is_proof(answer):
    return answer is not None and answer[0] == 0 and (answer[1] or b'').startswith(b'rspauth=')


def names(conn):
    """The identities that the connection gives to an ACL of the scheme `auth`."""
    path = '/names%d' % time.monotonic_ns()
    reply = conn.call(3, w.CREATE, w.create(path, acl=w.CREATOR_ACL))
    if reply.err:
        return reply.err
    return sorted('%s:%s' % entry[1:] for entry in conn.call(4, w.GET_ACL, w.ustr(path)).body[0])


# ---- DIGEST-MD5, as Java does it ---------------------------------------------------------

@check()
def a_password_proves_its_user(server):
    conn = raw.session(server)
    err, challenge = send_token(conn, 1, b'')
    expect('challenge', (err, re.sub(rb'"[^"]{40}"', b'"..."', challenge)),
           (0, b'realm="zk-sasl-md5",nonce="...",charset=utf-8,algorithm=md5-sess'))
    expect('a request between two tokens', conn.call(9, w.EXISTS, w.path_watch('/')).err, 0)
    expect('proof', is_proof(send_token(conn, 2, respond(challenge, 'bob', 'bob-secret'))), True)
    expect('identities', names(conn), ['sasl:bob'])


@check()
def a_name_that_is_only_asked_for_is_no_identity(server):
    conn = raw.session(server)
    expect('proof', is_proof(log_in(conn, authzid='super')), True)
    expect('identities', names(conn), ['sasl:bob'])


@check()
def wrong_logins_are_refused_and_end_the_connection(server):
    for changes in ({'password': 'wrong-secret'}, {'user': 'eve', 'password': ''}, {'uri': 'zookeeper/localhost'},
                    {'count': '00000002'}):
        conn = raw.session(server)
        expect('answer to %r' % changes, log_in(conn, **changes), (w.AUTH_FAILED, None))
        raw.ended(conn, 'after %r' % changes)


@check()
def a_second_login_is_refused(server):
    conn = raw.session(server)
    log_in(conn)
    expect('answer', send_token(conn, 3, b''), (w.AUTH_FAILED, None))
    raw.ended(conn, 'after it')


@check()
def tokens_have_a_length_and_a_limit(server):
    conn = raw.session(server)
    expect('null token', send_token(conn, 1, None), None)
    conn = raw.session(server)
    expect('token of 4,096 bytes', send_token(conn, 1, b'x' * 4096)[0], 0)
    conn = raw.session(server)
    expect('token of 4,097 bytes', send_token(conn, 1, b'x' * 4097), (w.AUTH_FAILED, None))


@check()
def who_does_not_log_in_is_served_but_has_no_rights(server):
    conn = raw.session(server)
    log_in(conn)
    expect('create', conn.call(5, w.CREATE, w.create('/bobs', acl=((w.ALL, 'sasl', 'bob'),))).err, 0)
    other = raw.session(server)
    expect('read without login', other.call(1, w.GET_DATA, w.path_watch('/bobs')).err, w.NO_AUTH)
    expect('ACL `auth` without login', names(other), w.INVALID_ACL)
    log_in(other, 'super', 'super-secret')
    expect('read as the user super', other.call(5, w.GET_DATA, w.path_watch('/bobs')).err, 0)


@check(allowSaslFailedClients='true')
def a_failed_login_that_is_allowed_gives_no_identity(server):
    conn = raw.session(server)
    expect('answer', log_in(conn, password='wrong-secret'), (0, None))
    expect('identities', names(conn), w.INVALID_ACL)


@check(sessionRequireClientSASLAuth='true', allowSaslFailedClients='true')
def where_a_login_is_required_nothing_else_is_answered(server):
    conn = raw.session(server)
    expect('ping without login', conn.call(w.PING_XID, w.PING).err, REQUIRED)
    raw.ended(conn, 'after a ping without login')
    conn = raw.session(server)
    expect('wrong password', log_in(conn, password='wrong-secret'), (REQUIRED, None))
    raw.ended(conn, 'after a wrong password')
    conn = raw.session(server)
    log_in(conn)
    expect('identities', names(conn), ['sasl:bob'])


@check(**{'superUser.1': 'bob', 'SASLAuthenticationProvider.superPassword': 'wrong-secret'})
def the_configuration_makes_super_users(server):
    conn = raw.session(server)
    conn.call(1, w.CREATE, w.create('/nobodys', acl=((w.READ, 'sasl', 'nobody'),)))
    log_in(conn)
    expect('whoami', [entry for entry in conn.call(4, w.WHO_AM_I).body[0] if entry[0] != 'ip'],
           [('sasl', 'bob'), ('super', '')])
    expect('write as super user', conn.call(5, w.SET_DATA, w.set_data('/nobodys', b'x')).err, 0)
    conn = raw.session(server)
    expect('the password of the JAAS file', log_in(conn, 'super', 'super-secret'), (w.AUTH_FAILED, None))
    expect('the other one', is_proof(log_in(raw.session(server), 'super', 'wrong-secret')), True)


@check(jaas=JAAS.replace('Server', 'Other'))
def without_a_section_a_login_gives_no_identity_but_acls_may_name_users(server):
    conn = raw.session(server)
    expect('answer', send_token(conn, 1, b''), (0, None))
    expect('ACL `auth`', names(conn), w.INVALID_ACL)
    expect('create', conn.call(5, w.CREATE, w.create('/bobs', acl=((w.ALL, 'sasl', 'bob'),))).err, 0)
    expect('read', conn.call(6, w.GET_DATA, w.path_watch('/bobs')).err, w.NO_AUTH)


@check(jaas=JAAS.replace('user_super', '"user_eve@example.org"'))
def a_user_may_have_the_form_of_a_mail_address(server):
    conn = raw.session(server)
    expect('proof', is_proof(log_in(conn, 'eve@example.org', 'super-secret')), True)
    expect('identities', names(conn), ['sasl:eve@example.org'])


# ---- SCRAM-SHA-256, which Java's server does not have ------------------------------------

def replace(path, text):
    with open(path + '.new', 'w', encoding='utf-8') as file:
        file.write(text)
    os.chmod(path + '.new', 0o600)
    os.replace(path + '.new', path)


def await_log(server, text, seconds=30):
    end = time.monotonic() + seconds
    while text not in server.log_tail(100000):
        if time.monotonic() > end:
            raise raw.Failed('the log has no "%s"' % text)
        time.sleep(0.1)


@check(OURS)
def a_changed_file_counts_for_new_logins(server):
    path = server.props['java.security.auth.login.config']
    under_way, present = raw.session(server), raw.session(server)
    challenge = send_token(under_way, 1, b'')[1]
    log_in(present)
    replace(path, JAAS.replace('user_bob="bob-secret"', 'user_eve="wrong-secret"'))
    await_log(server, 'was read again: new logins use it')
    expect('a new user', is_proof(log_in(raw.session(server), 'eve', 'wrong-secret')), True)
    expect('a former user', is_proof(log_in(raw.session(server))), False)
    expect('a login that had begun', is_proof(send_token(under_way, 2, respond(challenge, 'bob', 'bob-secret'))), True)
    expect('a session that had logged in', names(present), ['sasl:bob'])
    replace(path, JAAS + 'Server {')
    await_log(server, 'cannot be used, and the former users and keys stay in use')
    expect('a damaged file', is_proof(log_in(raw.session(server), 'eve', 'wrong-secret')), True)


def log_in_by_scram(conn, user, password):
    """What the server says to the last token, after RFC 7677."""
    first = 'n=%s,r=c0ffee' % user
    err, challenge = send_token(conn, 1, ('n,,' + first).encode())
    expect('error of the challenge', err, 0)
    nonce, salt, rounds = re.fullmatch('r=(c0ffee.+),s=(.+),i=([0-9]+)', challenge.decode()).groups()
    last = 'c=biws,r=' + nonce
    message = ','.join((first, challenge.decode(), last)).encode()
    secret = hashlib.pbkdf2_hmac('sha256', password.encode(), base64.b64decode(salt), int(rounds))
    key = hmac.digest(secret, b'Client Key', 'sha256')
    signature = hmac.digest(hashlib.sha256(key).digest(), message, 'sha256')
    proof = base64.b64encode(bytes(a ^ b for a, b in zip(key, signature))).decode()
    answer = send_token(conn, 2, ('%s,p=%s' % (last, proof)).encode())
    if answer[0] == 0:
        wanted = hmac.digest(hmac.digest(secret, b'Server Key', 'sha256'), message, 'sha256')
        expect('proof of the server', answer[1], b'v=' + base64.b64encode(wanted))
    return answer


@check(OURS, jaas=SCRAM)
def scram_proves_a_user_and_does_not_tell_who_exists(server):
    conn = raw.session(server)
    expect('error', log_in_by_scram(conn, 'bob', 'bob-secret')[0], 0)
    expect('identities', names(conn), ['sasl:bob'])
    for user in ('bob', 'eve'):
        conn = raw.session(server)
        expect('answer to ' + user, log_in_by_scram(conn, user, 'wrong-secret'), (w.AUTH_FAILED, None))
        raw.ended(conn, 'after it')


# ---- the clients that people use ---------------------------------------------------------

def java_shell(server, *words, flags='', env=None):
    """What Java's shell prints."""
    command = ['java', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', *flags.split(),
               '-cp', servers.JAVA_CLASSPATH + ':/usr/share/java/commons-cli.jar',
               'org.apache.zookeeper.ZooKeeperMain', '-waitforconnection', '-server', 'localhost:%d' % server.port]
    done = subprocess.run(command + list(words), capture_output=True, timeout=60, check=False, env=env,
                          stdin=subprocess.DEVNULL)
    return (done.stdout + done.stderr).decode('utf-8', 'replace')


def expect_text(what, text, wanted):
    if wanted not in text:
        raise raw.Failed('%s: no %r in %r' % (what, wanted, text[-400:]))


@check(OURS, sessionRequireClientSASLAuth='true')
def the_shell_of_java_logs_in(server):
    servers.check_available('java')
    login = '-Djava.security.auth.login.config=%s/jaas.conf' % server.home
    expect_text('whoami', java_shell(server, 'whoami', flags=login), 'sasl: bob')
    expect_text('without login', java_shell(server, 'ls', '/'), 'client failed to authenticate')


@check(OURS)
def kazoo_logs_in(server):
    from kazoo.client import KazooClient
    from kazoo.exceptions import AuthFailedError
    from kazoo.handlers.threading import KazooTimeoutError
    from kazoo.security import make_acl
    options = {'mechanism': 'DIGEST-MD5', 'username': 'bob', 'password': 'bob-secret'}
    client = KazooClient(server.address, sasl_options=options)
    client.start(10)
    client.create('/kazoo', acl=[make_acl('auth', '', all=True)])
    expect('owner', [acl.id.id for acl in client.get_acls('/kazoo')[0]], ['bob'])
    client.stop()
    client = KazooClient(server.address, sasl_options=dict(options, password='wrong-secret'))
    try:
        client.start(10)
        client.get_children('/')
        raise raw.Failed('kazoo is served with a wrong password')
    except (AuthFailedError, KazooTimeoutError):    # start() misses a refusal that comes before it waits
        client.stop()


# ---- Kerberos ----------------------------------------------------------------------------

KERBEROS = """%s {
    com.sun.security.auth.module.Krb5LoginModule required
    useKeyTab=true storeKey=true keyTab="%s" principal="%s@EXAMPLE.COM";
};
"""


class Ticket:
    """One login by GSSAPI, with the library of Kerberos and without one for SASL."""

    def __init__(self, realm, user, mutual):
        import gssapi
        os.environ.update({k: v for k, v in realm.environment(user).items() if k.startswith('KRB5')})
        flags = [gssapi.RequirementFlag.integrity] + [gssapi.RequirementFlag.mutual_authentication] * mutual
        self.context = gssapi.SecurityContext(
            name=gssapi.Name('zookeeper@localhost', gssapi.NameType.hostbased_service), flags=flags, usage='initiate')

    def log_in(self, server, authzid=b''):
        """The connection, and what the server says to the last token."""
        conn = raw.session(server)
        answer = send_token(conn, 1, self.context.step())
        if not self.context.complete:
            self.context.step(answer[1])
            answer = send_token(conn, 2, b'')
        if answer[0]:
            return conn, answer
        expect('layers that the server offers', self.context.unwrap(answer[1]).message, b'\x01\x01\x00\x00')
        return conn, send_token(conn, 3, self.context.wrap(b'\x01\x00\x00\x00' + authzid, False).message)


def run_kerberos(kind):
    """Checks of Kerberos share a realm and a server."""
    with kerberos.Realm() as realm:
        realm.add('zookeeper/localhost', 'alice', 'alice/host1', 'mallory')
        cfg = dict(PROVIDER, **{'security.auth_to_local':
                                'RULE:[1:$1](alice) RULE:[2:$1%$2](alice%host1)s/%.*/2/'})
        props = {'java.security.krb5.conf': realm.config}
        jaas = KERBEROS % ('Server', realm.key_table, 'zookeeper/localhost') + \
            KERBEROS % ('Client', realm.key_table, 'alice')
        with start(kind, jaas, cfg, props) as server:
            for user, mutual, identity in (('alice', False, 'sasl:alice@EXAMPLE.COM'),
                                           ('alice', True, 'sasl:alice@EXAMPLE.COM'),
                                           ('alice/host1', False, 'sasl:alice2/host1@EXAMPLE.COM')):
                conn, answer = Ticket(realm, user, mutual).log_in(server, user.encode())
                expect('last answer to %s' % user, answer, (0, None))
                expect('identities of %s' % user, names(conn), [identity])
            if not servers.is_java(kind):
                conn, answer = Ticket(realm, 'mallory', False).log_in(server, b'alice')
                expect('a principal without a rule', answer, (w.AUTH_FAILED, None))
                raw.ended(conn, 'after it')
                flags = '-Djava.security.krb5.conf=%s -Djava.security.auth.login.config=%s/jaas.conf' % (
                    realm.config, server.home)
                expect_text('whoami', java_shell(server, 'whoami', flags=flags), 'sasl: alice@EXAMPLE.COM')
            expect_no_secret(server)


def run_without_temporary_files(program):
    """A read-only root file system leaves Kerberos no folder for its cache against replays."""
    with kerberos.Realm() as realm:
        realm.add('zookeeper/localhost', 'alice')
        server = start(program, KERBEROS % ('Server', realm.key_table, 'zookeeper/localhost'), {},
                       {'java.security.krb5.conf': realm.config})
        with mock.patch.dict(os.environ, TMPDIR=realm.home + '/missing', KRB5RCACHEDIR=realm.home + '/missing'), server:
            conn, answer = Ticket(realm, 'alice', False).log_in(server)
            expect('last answer', answer, (0, None))
            expect('identities', names(conn), ['sasl:alice@EXAMPLE.COM'])
            token = Ticket(realm, 'alice', False).context.step()
            expect('a ticket, and its replay', [send_token(raw.session(server), 1, token)[0] for _ in range(2)],
                   [0, w.AUTH_FAILED])


# ---- ZooKeeper's C shell -----------------------------------------------------------------

def c_shell(program, server, *words, env=None):
    """What it says to `ls /`."""
    script = '(sleep 1; echo "ls /"; sleep 1; echo quit) | "$0" "$@" 2>&1'
    done = subprocess.run(['sh', '-c', script, program, '-h', server.address, *words], capture_output=True, timeout=60,
                          check=False, env=env)
    return done.stdout.decode('utf-8', 'replace')


def run_c_shell(program, kind):
    """Passwords and tickets, by upstream's own use of Cyrus SASL."""
    required = {'sessionRequireClientSASLAuth': 'true'}
    for jaas, mechanism in ((JAAS, 'DIGEST-MD5'), (SCRAM, 'SCRAM-SHA-256')):
        with start(kind, jaas, required) as server:
            for password, wanted in (('bob-secret', '/: rc = 0'), ('wrong-secret', 'Error -9 for /')):
                with open(server.home + '/password', 'w', encoding='utf-8') as file:
                    file.write(password)
                expect_text(mechanism, c_shell(program, server, '-n', mechanism, '-u', 'bob', '-p', file.name,
                                               '-o', 'zk-sasl-md5'), wanted)
            expect_text('no login', c_shell(program, server), '/: rc = -124')
    with kerberos.Realm() as realm:
        realm.add('zookeeper/localhost', 'alice')
        jaas = KERBEROS % ('Server', realm.key_table, 'zookeeper/localhost')
        with start(kind, jaas, required, {'java.security.krb5.conf': realm.config}) as server:
            expect_text('GSSAPI', c_shell(program, server, '-n', 'GSSAPI', '-u', 'alice', '-l', 'EXAMPLE.COM',
                                          '-o', 'localhost', env=realm.environment('alice')), '/: rc = 0')


# ---- starts that are refused -------------------------------------------------------------

def refusal(program, jaas, *lines):
    """What `zkserver --check` says to a configuration, which it must refuse."""
    import tempfile
    with tempfile.TemporaryDirectory(prefix='zksasl-') as home:
        with open(home + '/jaas.conf', 'w', encoding='utf-8') as file:
            file.write(jaas)
        with open(home + '/zoo.cfg', 'w', encoding='utf-8') as file:
            file.write('dataDir=%s/data\nclientPort=2181\n%s\n' % (home, '\n'.join(lines).replace('HOME', home)))
        done = subprocess.run([program, '--check', home + '/zoo.cfg'], capture_output=True, timeout=30, check=False)
        text = (done.stdout + done.stderr).decode()
    if done.returncode == 0:
        raise raw.Failed('%r is accepted: %s' % (lines, text))
    for secret in SECRETS:
        if secret in text:
            raise raw.Failed('a password is printed: ' + text)
    return text


def run_refusals(program):
    """A start that would serve nobody, or whose files are broken, is refused."""
    file = 'java.security.auth.login.config=HOME/jaas.conf'
    required = 'sessionRequireClientSASLAuth=true'
    for what, jaas, lines, wanted in (
            ('no section', JAAS.replace('Server', 'Sever'), [file, required], "has no section 'Server', only 'Sever', 'Client'"),
            ('no login possible', JAAS, [required], "no client could authenticate by 'sasl'"),
            ('missing file', JAAS, [file + '.old'], "cannot read the JAAS file"),
            ('broken file', JAAS.replace('"bob-secret"', "'bob-secret'"), [file], 'line 3: expected the value of an'),
            ('no users', 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required; };', [file, required],
             'no user may log in'),
            ('no key', KERBEROS % ('Server', '/nowhere', 'zookeeper/h'), [file], "no key for the principal 'zookeeper/h@"),
            ('another module', 'Server { com.example.Login required; };', [file], "the login module 'com.example.Login'")):
        expect_text(what, refusal(program, jaas, *lines), wanted)


# ---- running -----------------------------------------------------------------------------

def start(kind, jaas, cfg, props=None):
    server = servers.Server(kind, cfg=dict(PROVIDER, **cfg))
    path = server.home + '/jaas.conf'
    with open(path, 'w', encoding='utf-8') as file:
        file.write(jaas)
    os.chmod(path, 0o600)
    server.props.update(props or {}, **{'java.security.auth.login.config': path, 'zookeeper.fips-mode': 'false'})
    return server


def expect_no_secret(server):
    """CVE-2026-24308 was a password in a log."""
    with open(server.log_path, encoding='utf-8', errors='replace') as file:
        log = file.read()
    for secret in SECRETS:
        if secret in log:
            raise raw.Failed('a password is in the log')


def run_check(kind, function, jaas, cfg):
    with start(kind, jaas, cfg) as server:
        function(server)
        if not servers.is_java(kind):
            expect_no_secret(server)


def attempts(args):
    """(name, function without arguments) of each check."""
    kinds = [(args.server, '')] + [('java', ' (Java)')] * (not args.no_java)
    yield 'starts without authentication are refused', lambda: run_refusals(args.server)
    yield 'Kerberos needs no temporary files', lambda: run_without_temporary_files(args.server)
    if args.c_shell:
        yield 'the C shell logs in', lambda: run_c_shell(args.c_shell, args.server)
    for kind, suffix in kinds:
        yield 'Kerberos tickets prove their principal' + suffix, lambda kind=kind: run_kerberos(kind)
        for name, function, where, jaas, cfg in CHECKS:
            if where == BOTH or not suffix:
                yield name + suffix, lambda a=(kind, function, jaas, cfg): run_check(*a)


def main():
    parser = argparse.ArgumentParser(description='test logins by SASL')
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--only', help='only checks whose name holds this word', default='')
    parser.add_argument('--no-java', action='store_true', help='do not run the checks against a Java server')
    parser.add_argument('--c-shell', help="ZooKeeper's cli_mt with SASL")
    args = parser.parse_args()
    failed = passed = 0
    for name, function in attempts(args):
        if args.only not in name:
            continue
        try:
            function()
            reason = None
        except servers.Skip as skip:
            print('skipped %s: %s' % (name, skip))
            continue
        except (raw.Failed, servers.StartFailed, OSError, subprocess.SubprocessError) as error:
            reason = error
        failed += reason is not None
        passed += reason is None
        print('%-7s %s%s' % ('FAILED' if reason else 'ok', name, ': %s' % reason if reason else ''))
        sys.stdout.flush()
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    servers.skip_main(main)
