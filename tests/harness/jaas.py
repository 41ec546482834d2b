"""jaas.py -- writes the JAAS files with which servers and clients log in by SASL."""

import os

PROVIDER = {'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider'}
BOB = ('bob', 'bob-secret')  # the `login` of a Client
DIGEST = """Server {
    org.apache.zookeeper.server.auth.DigestLoginModule required
    user_bob="bob-secret" user_super="super-secret";
};
Client {
    org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="bob-secret";
};
"""
SCRAM = DIGEST.replace('required', 'required mechanism="SCRAM-SHA-256"')


def by_key_table(section, key_table, principal):
    """A section for a PRINCIPAL of a kerberos.Realm."""
    return ('%s {\n    com.sun.security.auth.module.Krb5LoginModule required\n'
            '    useKeyTab=true storeKey=true keyTab="%s" principal="%s@EXAMPLE.COM";\n};\n'
            % (section, key_table, principal))


def write(server, text):
    """Makes TEXT the JAAS file of SERVER, its `jaas_path`. A running server never sees half of it."""
    server.jaas_path = server.props['java.security.auth.login.config'] = server.home + '/jaas.conf'
    server.props['zookeeper.fips-mode'] = 'false'  # or Java 3.9 refuses DIGEST-MD5
    with open(server.jaas_path + '.new', 'w', encoding='utf-8') as file:
        os.fchmod(file.fileno(), 0o600)
        file.write(text)
    os.replace(file.name, server.jaas_path)


def with_sasl(server, text=DIGEST):
    """Lets clients log in at SERVER from its next start on, and returns it."""
    server.cfg.update(PROVIDER)
    write(server, text)
    return server
