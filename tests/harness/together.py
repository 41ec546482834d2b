"""together.py -- switches on TLS, SASL, ioThreads, the archive and the audit log at once, for `pytest --together`.

Servers of both kinds use TLS and a password between each other, and take clients with TLS on their client port. Client
and kazoo_client use TLS and log in; four-letter words and other clients stay plain. A test's own keys count first.
"""

import functools
import os
import ssl
from pathlib import Path

from harness import certificates, cleanup

LOGIN = ('bob', 'bob-secret')
JAAS = '''
Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_%s="%s"; };
QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="peer-secret"; };
QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="peer-secret"; };
''' % LOGIN


@functools.cache
def _authority():
    with cleanup.until_the_program_ends():
        authority = certificates.Authority(cleanup.folder())
    authority.issue('server', '/CN=server', ','.join([certificates.HERE, *('IP:10.78.0.%d' % i for i in range(1, 10))]))
    jaas = Path(authority.path('jaas.conf'))
    jaas.touch(0o600)
    jaas.write_text(JAAS)
    return authority


def settings(server):
    """The keys of zoo.cfg for SERVER."""
    keys = {**_authority().settings(), 'client.portUnification': 'true', 'ssl.clientAuth': 'none',
            'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
            **_authority().settings(prefix='ssl.quorum.'), 'sslQuorum': 'true',
            **{'quorum.auth.' + name: 'true' for name in ('enableSasl', 'learnerRequireSasl', 'serverRequireSasl')}}
    if server.is_java:
        return {**keys, 'serverCnxnFactory': 'org.apache.zookeeper.server.NettyServerCnxnFactory'}
    os.makedirs(server.home + '/archive', exist_ok=True)
    return {**keys, 'ioThreads': '2', 'archive.dir': server.home + '/archive',
            'audit.enable': 'true', 'audit.file': server.home + '/audit.log'}


def properties():
    """The Java properties of a server; with fips-mode ZooKeeper 3.9 refuses DIGEST-MD5."""
    return {'java.security.auth.login.config': _authority().path('jaas.conf'), 'zookeeper.fips-mode': 'false'}


@functools.cache
def client_context():
    return ssl.create_default_context(cafile=_authority().path('ca.pem'))


def kazoo_options():
    return {'use_ssl': True, 'ca': _authority().path('ca.pem'),
            'sasl_options': {'mechanism': 'DIGEST-MD5', 'username': LOGIN[0], 'password': LOGIN[1]}}
