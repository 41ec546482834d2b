"""kerberos.py -- runs a Kerberos realm of its own for tests: EXAMPLE.COM, on a free port of 127.0.0.1.

    realm = kerberos.Realm()
    realm.add('zookeeper/localhost', 'alice')      principals, whose keys are in realm.key_table
    run(..., env=realm.environment('alice'))

environment(NAME) has tickets of NAME.  Needs Debian's packages krb5-kdc, krb5-admin-server and krb5-user.
"""

import os
import shutil
from pathlib import Path

from harness import cleanup
from harness.network import free_port, is_listening
from harness.processes import need, run, spawn
from harness.waiting import wait_for

PROGRAMS = ('kdb5_util', 'kadmin.local', 'krb5kdc', 'kinit')
CLIENT = """[libdefaults]
 default_realm = EXAMPLE.COM
 dns_lookup_kdc = false
 dns_lookup_realm = false
 rdns = false
 udp_preference_limit = 1
[realms]
 EXAMPLE.COM = {
  kdc = 127.0.0.1:%d
 }
"""
CENTRE = """[kdcdefaults]
 kdc_listen = 127.0.0.1:%d
 kdc_tcp_listen = 127.0.0.1:%d
[realms]
 EXAMPLE.COM = {
  database_name = %s/principal
  key_stash_file = %s/stash
 }
"""


def find(program):
    """The path of a program, which may be in a folder for administrators."""
    return shutil.which(program, path=os.environ.get('PATH', '') + ':/usr/sbin:/sbin') or program


class Realm:
    """A key distribution centre and its database, which end with the test."""

    def __init__(self):
        need(*map(find, PROGRAMS))
        self.home = cleanup.folder()
        self.key_table = self.home + '/all.keytab'
        self.config = self.home + '/krb5.conf'
        port = free_port()
        Path(self.config).write_text(CLIENT % port)
        Path(self.home, 'kdc.conf').write_text(CENTRE % (port, port, self.home, self.home))
        run(find('kdb5_util'), 'create', '-s', '-r', 'EXAMPLE.COM', '-P', 'throwaway', env=self.environment())
        self.centre = spawn(find('krb5kdc'), '-n', env=self.environment())
        wait_for(lambda: is_listening(port), 'krb5kdc')

    def environment(self, user=None):
        """Variables for a client; with tickets if there is a USER."""
        env = dict(os.environ, KRB5_CONFIG=self.config, KRB5_KDC_PROFILE=self.home + '/kdc.conf',
                   KRB5CCNAME='FILE:%s/tickets.%s' % (self.home, (user or 'none').replace('/', '.')),
                   KRB5RCACHEDIR=self.home)
        if user:
            run(find('kinit'), '-k', '-t', self.key_table, user, env=env)
        return env

    def add(self, *principals):
        for principal in principals:
            for query in ('addprinc -randkey', 'ktadd -k ' + self.key_table):
                run(find('kadmin.local'), '-q', '%s %s' % (query, principal), env=self.environment())
