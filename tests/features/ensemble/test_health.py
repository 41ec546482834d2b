"""Tests `zkserver health`, and that `ok-to-stop`, `members` and the console report the same facts."""

import json
import os
import re
import time
from pathlib import Path

import pytest

from ensemble import steps
from ensemble.breakable import Breakable, ask
from harness import certificates, cleanup, jaas, releases, web, wire as w
from harness.client import Client
from harness.data_files import snapshots, write_until
from harness.ensemble import Ensemble
from harness.network import Hosts, free_port
from harness.processes import run
from harness.server import Server
from harness.waiting import PATIENCE, let_pass, wait_for, wait_for_value

EXIT_CODES = {'healthy': 0, 'critical': 1, 'unknown': 3, 'warning': 4}
STEADY = {**steps.PATIENT, 'leaderTimeoutMs': 0}
QUORUM_JAAS = '''
QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="secret"; };
'''


def health(member, **env):
    done = ask(member, 'health', '--json', **env)
    result = json.loads(done.stdout)
    assert done.returncode == EXIT_CODES[result['status']]
    return result


def problems_in(report):
    return '\n'.join('%(level)s: %(title)s' % one for one in report['problems'])


def problems(member):
    return problems_in(health(member))


def report_of_rejections(member, *sids):
    """A report in which the servers SIDS reject the certificate of MEMBER. On a busy machine, the first TLS handshakes of a
    JVM take so long that its server counts as unreachable."""
    def complete_report():
        report = health(member)
        return all('refuses our certificate' in (report['members'][sid - 1]['reason'] or '') for sid in sids) and report
    return wait_for(complete_report, f'the servers {sids} to reject the certificate')


def test_a_standalone_server_is_checked(ours, folder):
    server = Server(ours, {'archive.dir': folder}).start()
    wait_for(lambda: health(server)['members'][0]['archive_lag_ms'] is not None, 'the lag of the archive')
    report = health(server)
    assert [one['mode'] for one in report['members']] == ['standalone'] and report['links'] == []
    assert ask(server, 'health').stdout.startswith('status: ')


def test_an_http_port_is_not_taken_for_a_client_port(ours, folder):
    server = web.with_admin(Server(ours)).start()
    wait_for(lambda: web.ask(server, '/readyz').status == 200, 'the HTTP port', ignore=OSError)
    http_address = '%s:%d' % (server.host, server.admin_port)
    done = run(ours, 'health', http_address, code=EXIT_CODES['unknown'])
    assert done.stdout == '' and http_address + ' is an HTTP port, not a client port' in done.stderr
    for addresses in ([http_address, server.address], [server.address, http_address]):
        joined = run(ours, 'join', ','.join(addresses), Path(folder, 'zoo.cfg'), code=1)
        assert 'is standalone' in joined.stderr  # the client port has responded


def test_the_history_reaches_back_to_the_oldest_snapshot(ours):
    day = 24 * 3600
    server = Server(ours, {'snapCount': 10}).start()
    write_until(Client(server), lambda: len(snapshots(server)) > 5, 'six snapshots')
    server.stop()
    os.utime(snapshots(server)[0], (time.time() - 3.5 * day,) * 2)
    server.start()
    history_ms = wait_for(lambda: health(server)['members'][0]['history_ms'], 'the length of the history')
    assert history_ms // 1000 // day == 3
    heads, row = ask(server, 'health').stdout.splitlines()[1:3]
    assert row[heads.index('history'):] == '3 d'


def test_a_session_gets_only_the_public_state(client):
    def query(kind, *targets):
        question = w.i32(len(targets)) + b''.join(map(w.i64, targets))
        client.send(w.request(1, 7005, w.i32(kind) + w.boolean(False) + w.buf(question)))
        return int.from_bytes(client.frame()[12:16], 'big', signed=True)

    assert (query(7), query(7, 1, 2), query(8)) == (w.OK, w.BAD_ARGUMENTS, w.NO_AUTH)


def test_settings_drains_and_lost_members_are_reported(ours):
    ensemble = Ensemble([ours] * 4, observers=(4,), cfg=STEADY)
    ensemble[2].cfg['initLimit'] = 21
    users = Path(cleanup.folder(), 'users')
    users.touch(0o600)
    ensemble[2].cfg['enforce.auth.digestUsers'] = users
    one, two, three, observer = ensemble.start(leader=3)
    offset = one.log_size()
    assert [link['state'] for link in health(observer)['links']] == ['ok'] * 6
    assert 'Connection broken' not in one.log()[offset:]
    ask(two, 'drain', code=0)
    assert 'warning: server 2 is drained' in problems(two)
    assert 'warning: the setting initLimit is 20 on server 1, but 21 on server 2' in problems(one)
    assert 'warning: the setting enforce.auth.digestUsers is not set on server 1, but set on server 2' in problems(one)
    two.kill()
    wait_for(lambda: 'critical: 2 of 3 voters serve' in problems(one), 'the lost voter')
    three.kill()
    ensemble.wait_for_role(1, None)
    assert 'critical: no quorum' in problems(one)


def test_the_leader_must_stay_if_its_followers_cannot_connect(ours):
    ensemble = Ensemble([ours] * 3, cfg=STEADY)
    for a, b in (1, 2), (2, 1):
        ensemble[a].cfg[f'server.{b}'] = f'127.0.0.1:{free_port()}:{free_port()}'
    ensemble.start(leader=3)
    assert 'server 1 cannot connect to server 2' in ask(ensemble[3], 'ok-to-stop', code=1).stdout
    ask(ensemble[1], 'ok-to-stop', code=0)


@pytest.mark.root
@pytest.mark.apart('has its own certificates')
def test_faults_that_existing_connections_hide_are_found(ours):
    ensemble = Breakable(ours, 3, leaderDiskTimeoutMs=0, **STEADY).start(leader=3)
    one, two, leader = ensemble

    def wait_for_no(member, reason):
        wait_for(lambda: reason in (said := ask(member, 'ok-to-stop').stdout) and said.startswith('not ok'), reason)

    one.hosts_file.write_text('')
    wait_for(lambda: 'warning: server 1 cannot resolve the hostname of server 2' in problems(two), 'the DNS failure')
    ask(leader, 'ok-to-stop', code=0)
    ensemble.set_dns(one)

    ensemble.set_certificate(one, 'other.test')
    wait_for_no(two, 'server 1 cannot connect to server 3')
    assert 'for other.test' in problems(two)
    ensemble.set_certificate(one, days=(-1, 5))
    ask(leader, 'ok-to-stop', '--wait', PATIENCE, code=0)
    assert 'server 1: the certificate of ssl.quorum.keyStore.location expires in' in problems(two)

    ensemble.network.cut_port(2, two.quorum_port)
    wait_for_no(leader, 'server 1 cannot reach the quorum port of server 2')
    ensemble.network.heal()

    with leader.disk.hangs():
        Client(one)  # one write, which the followers commit
        let_pass(3)
        assert 'server 3 has a full or unresponsive disk' in ask(two, 'ok-to-stop', code=1).stdout

    ensemble.fill_disk(one)
    wait_for_no(two, 'server 1 has a full or unresponsive disk')


@pytest.mark.apart('has its own certificates and credentials')
def test_only_tls_and_required_authentication(ours, folder):
    authority = certificates.Authority(str(folder))
    authority.issue('server', '/CN=server', certificates.HERE)
    ensemble = Ensemble([ours] * 3, cfg={**STEADY, 'sessionRequireClientSASLAuth': 'true', **{
        'quorum.auth.' + name: 'true' for name in ('enableSasl', 'learnerRequireSasl', 'serverRequireSasl')}})
    for member in ensemble:
        jaas.with_sasl(member, jaas.DIGEST + QUORUM_JAAS)
        web.with_admin(certificates.with_tls(member, authority))
        member.cfg.update({'clientPort': None, 'clientPortAddress': None})
    for member in ensemble.listed([2, 3]):
        member.launch()
    for member in ensemble.listed([2, 3]):
        ask(member, 'status', '--wait', PATIENCE, code=0)
    report = health(ensemble[2], ZKSERVER_AUTH='super:super-secret')
    assert [(link['from'], link['to']) for link in report['links'] if link['state'] == 'ok'] == [(2, 3), (3, 2)]
    wait_for_value(lambda: [one.get('mode') for one in web.ask(ensemble[2], '/api/v1/overview').json['members']],
                   [None, 'follower', 'leader'], 'the console')


@pytest.mark.root
@pytest.mark.apart('the client ports are unreachable')
def test_members_needs_no_client_ports_and_no_permissions(build):
    ensemble = Ensemble([build.server] * 3, cfg=STEADY, network=Hosts(3)).start(leader=3)
    Client(ensemble[1]).do(w.SET_ACL, w.set_acl('/', [(1, 'world', 'anyone')]))
    ask(ensemble[2], 'drain', code=0)
    for member in ensemble.listed([2, 3]):
        ensemble.network.cut_port(member.sid, member.port)

    def shown():
        members = json.loads(run(build.cli, '-server', ensemble[1].address, 'members', '--json').stdout)
        return [(one['mode'], one.get('drained')) for one in members]

    wait_for_value(shown, [('follower', False), ('follower', True), ('leader', False)], 'the members')


@pytest.mark.root
@pytest.mark.apart('has its own certificates')
def test_under_a_java_leader_followers_are_queried_on_their_secure_ports(ours, java, folder):
    """The plain ports are bound to 127.0.0.1, as tls.md advises."""
    ensemble = Ensemble([ours, ours, java], cfg=steps.PATIENT, network=Hosts(3)).start(leader=3)
    one, two, _ = ensemble
    authority = certificates.Authority(str(folder))
    authority.issue('server', '/CN=server', f'IP:{one.host},IP:{two.host}')
    for member in one, two:
        member.stop()
        member.cfg.update(authority.settings(), clientPortAddress='127.0.0.1', secureClientPort=2281)
        ask(member.launch(), 'status', '--wait', PATIENCE, code=0)
    assert 'a quorum remains: 2, 3' in ask(one, 'ok-to-stop', '--wait', PATIENCE, code=0).stdout
    two.kill()
    assert 'server 2 is not serving' in ask(one, 'ok-to-stop', code=1).stdout


@pytest.mark.apart('the test chooses the certificates')
def test_a_member_that_rejects_our_certificate_is_unknown_and_not_down(ours, java, folder):
    ca = certificates.Authority(str(folder))
    ca.issue('server', '/CN=server', certificates.HERE, usage='serverAuth')
    ensemble = Ensemble([ours, ours, java], cfg={
        **steps.PATIENT, **ca.settings(), **ca.settings(prefix='ssl.quorum.'), 'sslQuorum': 'true',
        'ssl.quorum.client.keyStore.location': ca.issue('client', '/CN=client', certificates.HERE, usage='clientAuth')})
    one, two, _ = ensemble
    lines = {f'server.{member.sid}': f'{member.server_line()};;{member.host}:{free_port()}' for member in ensemble}
    for member in ensemble:
        member.cfg.update(lines)
        member.java_classpath = releases.classpath(releases.REFERENCE)
    ensemble.start(leader=3)
    report = report_of_rejections(one, 3)
    assert 'unknown: the state of server 3' in problems_in(report)
    assert not re.search('is not serving|voters serve|network between', json.dumps(report))
    two.kill()
    assert re.search('server 2 .* is not serving', problems(one))
    two.start(java)
    found = problems_in(report_of_rejections(one, 2, 3))
    assert 'unknown: the state of server 2' in found and 'critical' not in found
    assert 'server 2 cannot be asked' in ask(one, 'ok-to-stop', code=3).stdout
