"""together.py -- switches on TLS, SASL, ioThreads, the archive and the audit log at once, for `pytest --together`.

Servers of both kinds use TLS and a password between each other. Client and kazoo_client log in, and use TLS on the
client port of our servers; four-letter words and other clients stay plain there. A test's own keys count first.

Java's client port stays plain: TLS needs Netty there, which closes connections at other points than its default does.
"""

import functools
import os
import ssl

from harness import certificates, cleanup, jaas, network

QUORUM_LOGIN = '''
QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="peer-secret"; };
QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="peer-secret"; };
'''

has_java = False  # in the present test, so that any port may come to be Java's


@functools.cache
def authority():
    """Its certificate `server` is valid for all addresses that servers have in tests."""
    with cleanup.until_the_program_ends():
        made = certificates.Authority(cleanup.folder())
    hosts = ['IP:' + address for host in range(1, 6)
             for address in ('127.0.0.%d' % host, *(network.address(host, number) for number in range(3)))]
    made.issue('server', '/CN=server', ','.join([certificates.HERE, *hosts]))
    return made


def prepare(server):
    """Writes the files that SERVER needs."""
    os.makedirs(server.home + '/archive', exist_ok=True)
    jaas.write(server, jaas.DIGEST + QUORUM_LOGIN)


def settings(server):
    """The keys of zoo.cfg for SERVER."""
    keys = {**jaas.PROVIDER, **authority().settings(), **authority().settings(prefix='ssl.quorum.'), 'sslQuorum': 'true',
            **{'quorum.auth.' + name: 'true' for name in ('enableSasl', 'learnerRequireSasl', 'serverRequireSasl')}}
    if server.is_java:  # knows the scheme x509, as a server with TLS does
        return {**keys, 'fips-mode': 'false',  # for DIGEST-MD5
                'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider'}
    keys['java.security.auth.login.config'] = server.jaas_path  # for `zkserver shadow`, which gets only the file
    return {**keys, 'client.portUnification': 'true', 'ssl.clientAuth': 'none', 'ioThreads': '2',
            'archive.dir': server.home + '/archive', 'audit.enable': 'true', 'audit.file': server.home + '/audit.log'}


def client_context(server):
    """The SSLContext for a connection to a Server or a port; None for a plain one."""
    if getattr(server, 'is_java', has_java):
        return None
    return ssl.create_default_context(cafile=authority().path('ca.pem'))


def kazoo_options():
    return {'use_ssl': not has_java, 'ca': authority().path('ca.pem'),
            'sasl_options': {'mechanism': 'DIGEST-MD5', 'username': jaas.BOB[0], 'password': jaas.BOB[1]}}
