"""certificates.py -- makes an authority and the good and bad certificates that tests of TLS need.

  unix/python.sh -m harness.certificates DIR [--pkcs12] [--jks]

writes into DIR, each certificate as NAME.key, NAME.crt, and NAME.pem with both for Java and for zoo.cfg:

  ca.pem        the authority that tests trust; ca.crl lists what it has revoked, and ca.crl.der
                does in the form that is fetched by HTTP
  server        for localhost and 127.0.0.1, as the certificate of any server
  client        CN=alice,OU=ops,O=Example, without a host name
  wrong-host    for other.example only
  expired       as `server`, since yesterday
  foreign       as `server`, from the authority foreign-ca.pem, which tests do not trust
  revoked       as `server`, listed in ca.crl

--pkcs12 and --jks add NAME.p12 and NAME.jks, and trust.p12 and trust.jks with ca.pem; the password is PASSWORD.
A test that needs another certificate calls Authority.issue(); authorities that answer questions about
revocation by HTTP are for revocation tests: see `crl_url` and `ocsp_url`.
"""

import argparse
import datetime
import os
import ssl
import sys

from harness.network import free_port
from harness.processes import run

PASSWORD = 'changeit'
HERE = 'DNS:localhost,IP:127.0.0.1'
NETTY = 'org.apache.zookeeper.server.NettyServerCnxnFactory'
CONFIGURATION = """
[ca]
default_ca = authority
[authority]
database = {state}/index
serial = {state}/serial
crlnumber = {state}/crlnumber
new_certs_dir = {state}
certificate = {home}/{name}.pem
private_key = {home}/{name}.key
default_md = sha256
default_crl_days = 30
unique_subject = no
string_mask = utf8only
policy = any
[any]
[req]
distinguished_name = empty
string_mask = utf8only
utf8 = yes
[empty]
[root]
basicConstraints = critical,CA:TRUE
keyUsage = critical,keyCertSign,cRLSign
subjectKeyIdentifier = hash
"""


def moment(days):
    """The time DAYS from here, as `openssl ca` reads it."""
    then = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=days)
    return then.strftime('%Y%m%d%H%M%SZ')


def write(path, text):
    with open(path, 'w', encoding='utf-8') as f:
        f.write(text)


def read(path):
    with open(path, encoding='utf-8') as f:
        return f.read()


class Authority:
    """A certificate authority whose files are NAME.pem, NAME.key and NAME.crl in the folder HOME."""

    def __init__(self, home, name='ca', subject='/O=Example/CN=Test CA'):
        self.home = os.path.abspath(home)
        self.name = name
        state = self.path(name + '.state')
        os.makedirs(state)
        self.configuration = state + '/openssl.cnf'
        write(self.configuration, CONFIGURATION.format(home=self.home, name=name, state=state))
        write(state + '/index', '')
        write(state + '/serial', '%04X\n' % (0x1000 if name == 'ca' else 0x2000))
        write(state + '/crlnumber', '01\n')
        self.make_key(name)
        run('openssl', 'req', '-x509', '-new', '-config', self.configuration, '-extensions', 'root', '-days', '120',
            '-subj', subject, '-key', self.path(name + '.key'), '-out', self.path(name + '.pem'))
        self.write_crl()

    def path(self, name):
        return os.path.join(self.home, name)

    def make_key(self, name, kind='EC'):
        """A key in the form that Java reads (PKCS#8), readable by its owner only; KIND is EC or RSA."""
        option = {'EC': 'ec_paramgen_curve:P-256', 'RSA': 'rsa_keygen_bits:2048'}[kind]
        run('openssl', 'genpkey', '-algorithm', kind, '-pkeyopt', option, '-out', self.path(name + '.key'))
        os.chmod(self.path(name + '.key'), 0o600)

    def issue(self, name, subject, hosts='', days=(-1, 90), usage='', kind='EC', crl_url='', ocsp_url='', is_self_signed=False):
        """Writes NAME.key, NAME.crt and NAME.pem and returns the path of the last one.

        subject   as `openssl req -subj` reads it: /O=Example/CN=alice
        hosts     the subject alternative names: 'DNS:localhost,IP:127.0.0.1'
        days      from when to when it is valid, counted from here
        usage     extended key usages: 'serverAuth', 'clientAuth'; empty: any
        crl_url, ocsp_url   where its state can be asked for
        is_self_signed      its own key signs it; if NAME has a key already, that key stays
        """
        key = self.path(name + '.key')
        if not (is_self_signed and os.path.exists(key)):
            self.make_key(name, kind)
        request, extensions = self.path(name + '.csr'), self.path(name + '.ext')
        run('openssl', 'req', '-new', '-utf8', '-config', self.configuration, '-subj', subject,
            '-key', key, '-out', request)
        lines = ['basicConstraints=CA:FALSE', 'authorityKeyIdentifier=keyid']
        lines += ['subjectAltName=' + hosts] if hosts else []
        lines += ['extendedKeyUsage=' + usage] if usage else []
        lines += ['crlDistributionPoints=URI:' + crl_url] if crl_url else []
        lines += ['authorityInfoAccess=OCSP;URI:' + ocsp_url] if ocsp_url else []
        write(extensions, '\n'.join(lines) + '\n')
        run('openssl', 'ca', '-batch', '-notext', '-preserveDN', '-config', self.configuration,
            '-extfile', extensions, '-startdate', moment(days[0]), '-enddate', moment(days[1]), '-in', request,
            '-out', self.path(name + '.crt'), *(('-selfsign', '-keyfile', key) if is_self_signed else ()))
        write(self.path(name + '.pem'), read(self.path(name + '.key')) + read(self.path(name + '.crt')))
        os.chmod(self.path(name + '.pem'), 0o600)
        os.remove(request)
        os.remove(extensions)
        return self.path(name + '.pem')

    def revoke(self, name):
        """Adds the certificate NAME to NAME-OF-AUTHORITY.crl."""
        run('openssl', 'ca', '-config', self.configuration, '-revoke', self.path(name + '.crt'))
        self.write_crl()

    def write_crl(self):
        run('openssl', 'ca', '-config', self.configuration, '-gencrl', '-out', self.path(self.name + '.crl'))
        run('openssl', 'crl', '-in', self.path(self.name + '.crl'), '-outform', 'DER',
            '-out', self.path(self.name + '.crl.der'))

    def write_pkcs12(self, name):
        """Writes NAME.p12 with the key and the certificate."""
        run('openssl', 'pkcs12', '-export', '-name', name, '-passout', 'pass:' + PASSWORD,
            '-inkey', self.path(name + '.key'), '-in', self.path(name + '.crt'), '-out', self.path(name + '.p12'))
        return self.path(name + '.p12')

    def write_jks(self, name):
        """Writes NAME.jks with the key and the certificate."""
        self.write_pkcs12(name)
        run('keytool', '-importkeystore', '-noprompt', '-srcstoretype', 'PKCS12', '-deststoretype', 'JKS',
            '-srcstorepass', PASSWORD, '-deststorepass', PASSWORD, '-srckeystore', self.path(name + '.p12'),
            '-destkeystore', self.path(name + '.jks'))
        return self.path(name + '.jks')

    def write_trust(self, kind):
        """Writes trust.p12 (KIND PKCS12) or trust.jks (JKS) with this authority, as Java wants them."""
        path = self.path({'PKCS12': 'trust.p12', 'JKS': 'trust.jks'}[kind])
        run('keytool', '-importcert', '-noprompt', '-alias', self.name, '-storetype', kind, '-storepass', PASSWORD,
            '-file', self.path(self.name + '.pem'), '-keystore', path)
        return path

    def settings(self, name='server', prefix='ssl.'):
        """The keys of zoo.cfg for a server that shows the certificate NAME and trusts this authority."""
        return {prefix + 'keyStore.location': self.path(name + '.pem'),
                prefix + 'trustStore.location': self.path(self.name + '.pem')}

    def context(self, name='client'):
        """The SSLContext of a client that trusts this authority and shows the certificate NAME; None: none."""
        context = ssl.create_default_context(cafile=self.path(self.name + '.pem'))
        if name is not None:
            context.load_cert_chain(self.path(name + '.pem'))
        return context


def with_tls(server, authority, name='server'):
    """Gives SERVER a `secure_port` with the certificate NAME from its next start on, and returns it. Keys that its cfg
    has stay."""
    server.cfg = {'secureClientPort': free_port(), 'secureClientPortAddress': server.host,
                  'serverCnxnFactory': NETTY if server.is_java else None, **authority.settings(name), **server.cfg}
    server.secure_port = server.cfg['secureClientPort']
    return server


def make(home, pkcs12=False, jks=False):
    """Fills the folder HOME as the head of this file says, and returns the trusted authority."""
    os.makedirs(home, exist_ok=True)
    authority = Authority(home)
    foreign = Authority(home, 'foreign-ca', '/O=Foreign/CN=Foreign CA')
    authority.issue('server', '/O=Example/CN=zk1', HERE)
    authority.issue('client', '/O=Example/OU=ops/CN=alice')
    authority.issue('wrong-host', '/O=Example/CN=x', 'DNS:other.example')
    authority.issue('expired', '/O=Example/CN=expired', HERE, days=(-10, -1))
    authority.issue('revoked', '/O=Example/CN=revoked', HERE)
    authority.revoke('revoked')
    foreign.issue('foreign', '/O=Example/CN=foreign', HERE)
    for name in ('server', 'client', 'wrong-host', 'expired', 'revoked', 'foreign'):
        if pkcs12:
            authority.write_pkcs12(name)
        if jks:
            authority.write_jks(name)
    if pkcs12:
        authority.write_trust('PKCS12')
    if jks:
        authority.write_trust('JKS')
    return authority


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('dir', help='a folder that has none of these files')
    parser.add_argument('--pkcs12', action='store_true', help='add PKCS12 files')
    parser.add_argument('--jks', action='store_true', help='add JKS files')
    asked = parser.parse_args()
    make(asked.dir, asked.pkcs12, asked.jks)
    print('\n'.join(sorted(name for name in os.listdir(asked.dir) if not name.endswith('.state'))))
    return 0


if __name__ == '__main__':
    sys.exit(main())
