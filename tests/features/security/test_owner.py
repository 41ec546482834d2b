"""Tests that the owner of a server's data becomes its superuser without any set-up, and that nobody else does."""

import json
import os
import shutil
import socket
import subprocess
import threading
from pathlib import Path

import pytest

from console.content import Visitor
from harness import cleanup, jaas, network, web, wire as w
from harness.certificates import with_tls
from harness.client import Client
from harness.ensemble import Ensemble
from harness.processes import run, spawn
from harness.server import Server, command_of
from harness.waiting import PATIENCE, wait_for
from diagnostics.stage import zkcli

pytestmark = pytest.mark.apart('needs servers without a superuser, and clients without a login')

NO_SUPERUSER = {'DigestAuthenticationProvider.superDigest': None}
NOBODY = ('setpriv', '--reuid', '65534', '--regid', '65534', '--clear-groups')
DENIED = 14
MAGIC = b'\xa5PMT'
RESTRICTED = (['history', '/app'], ['get', '--at', 'now', '/app'], ['watch', '--from', '0', '-n', '1', '/app'], ['sessions'],
              ['du'], ['locks'], ['top'], ['kick', '0x1'])


@pytest.fixture
def server(ours):
    return with_secret(Server(ours, NO_SUPERUSER).start())


def with_secret(server, **arguments):
    Client(server, **arguments).authenticate(b'bob:pw').create('/app', b'hidden', w.CREATOR_ACL)
    return server


def password_of(server):
    return run(*command_of(server.kind), 'password', server.config_path).stdout.strip()


def shell(build, servers, *lines, options=()):
    return run(build.cli, '-server', servers, *options, input=''.join(line + '\n' for line in lines), merged=True, code=None).stdout


@pytest.mark.builds('native', 'address', 'windows')
def test_the_owner_needs_no_option_and_an_ordinary_user_is_told_what_to_do(build, server):
    for words in RESTRICTED:
        denial = zkcli(build, server, *words, login='bob:pw', code=DENIED)
        assert denial.stdout == '' and 'only the superuser' in denial.stderr and '--auth FILE' in denial.stderr
        zkcli(build, server, *words, code=10 if words[0] == 'kick' else 0)
    assert 'hidden' in zkcli(build, server, 'history', '/', chroot='/app').stdout
    zkcli(build, server, 'get', '/app', code=DENIED)
    assert 'is drained' in run(*command_of(build.server), 'drain', '--force', server.address).stdout


@pytest.mark.root
def test_another_account_only_reads_the_state(build, server, folder):
    os.chmod(folder, 0o755)
    cli, program = (shutil.copy(each, folder) for each in (build.cli, build.server))
    for words in RESTRICTED:
        run(*NOBODY, cli, '-q', '-server', server.address, *words, code=DENIED, cwd='/')
    refusal = run(*NOBODY, program, 'password', server.address, code=1, cwd='/')
    assert refusal.stdout == '' and 'cannot create a file' in refusal.stderr
    for words in ['drain', '--force'], ['log-level', 'error'], ['handover']:
        assert 'requires the superuser' in run(*NOBODY, program, *words, server.address, code=3, cwd='/').stderr
    assert run(*NOBODY, program, 'log-level', server.address, cwd='/').stdout == 'INFO\n'
    assert 'standalone' in run(*NOBODY, program, 'health', server.address, code=None, cwd='/').stdout


def test_no_acl_and_no_setting_makes_an_administrator(build, ours):
    server = Server(ours, {'skipACL': 'yes'}).start()
    for path in '/', '/zookeeper/config':
        Client(server).authenticate(b'bob:pw').do(w.SET_ACL, w.set_acl(path, w.CREATOR_ACL))
    for words in RESTRICTED:
        zkcli(build, server, *words, login='bob:pw', code=DENIED)
    run(ours, 'drain', '--force', server.address, '--auth', '-', input='bob:pw\n', code=3)
    Client(server).ping()


def test_the_next_command_of_a_shell_is_not_the_superusers(build, server):
    output = shell(build, server.address, 'create -e /mine', 'history /app', 'get /app', 'whoami', 'du', 'ls /')
    assert output.count('hidden') == 1 and 'Insufficient permission' in output and '(owner)' not in output
    assert '(total)' in output and 'mine, zookeeper]' in output
    assert 'only the superuser' in shell(build, server.address, 'addauth digest bob:pw', 'history /app')


def test_the_password_is_in_no_file_and_lasts_for_one_run(server):
    password = password_of(server)
    Client(server).authenticate(b'super:' + password.encode()).get('/app')
    assert len(password) == 32
    assert [path for path in Path(server.home).rglob('*') if path.is_file() and password.encode() in path.read_bytes()] == []
    assert not list(Path(server.data_dir).rglob('*permit*'))
    server.restart()
    assert Client(server).authenticate(b'super:' + password.encode()).error(w.GET_DATA, w.path_watch('/app')) == w.NO_AUTH


def test_the_password_gets_into_no_acl(server):
    root = Client(server).authenticate(b'super:' + password_of(server).encode())
    assert root.error(w.CREATE, w.create('/lost', b'', w.CREATOR_ACL)) == w.INVALID_ACL


@pytest.mark.parametrize('cfg', [{'sessionRequireClientSASLAuth': 'true'}, {'DigestAuthenticationProvider.enabled': 'false'}],
                         ids=['sasl-required', 'digest-disabled'])
def test_it_works_whatever_the_schemes_are(build, ours, folder, cfg):
    server = web.with_admin(jaas.with_sasl(Server(ours, {**NO_SUPERUSER, 'superUser': jaas.BOB[0], **cfg}))).start()
    Client(server, login=jaas.BOB).create('/app', b'hidden')
    assert 'hidden' in zkcli(build, server, 'history', '/app').stdout
    Path(folder, 'password').write_text(jaas.BOB[1])
    zkcli(build, server, 'du', before=('--user', jaas.BOB[0], '--password-file', folder + '/password'))
    assert Visitor(server, 'super:' + password_of(server)).ask('GET', 'du', path='/').status == 200


@pytest.mark.parametrize('words', [['health'], ['log-level', 'debug'], ['drain', '--force']], ids=lambda words: words[0])
def test_an_address_is_enough_where_clients_must_log_in(ours, words):
    server = Server(ours, {**NO_SUPERUSER, 'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest'}).start()
    done = run(ours, *words, server.address, code=None)
    assert done.stderr == '' and done.stdout != ''


def test_it_works_on_a_port_that_has_only_tls(build, ours, authority):
    server = with_tls(Server(ours, {**NO_SUPERUSER, 'clientPort': None, 'clientPortAddress': None}), authority).launch()
    run(ours, 'status', '--wait', PATIENCE, server.config_path)
    run(build.cli, '-q', '-server', 'localhost:%s' % server.cfg['secureClientPort'], '--tls-ca', authority.path('ca.pem'),
        '--tls-cert', authority.path('client.pem'), 'du')


@pytest.mark.root
@pytest.mark.parametrize('is_full', [False, True], ids=['idle', 'at-the-connection-limit'])
def test_it_works_on_a_secondary_address(build, ours, is_full):
    network.enter_new()
    run('ip', 'link', 'add', 'here', 'type', 'veth', 'peer', 'name', 'there')
    for address in '10.9.0.1/24', '10.9.0.2/24':
        run('ip', 'address', 'add', address, 'dev', 'here')
    run('ip', 'link', 'set', 'here', 'up')
    server = Server(ours, {**NO_SUPERUSER, 'clientPortAddress': '10.9.0.2', 'maxClientCnxns': '5',
                           'nio.sessionlessCnxnTimeout': '600000'})
    server.host = '10.9.0.2'
    server.start()
    if is_full:
        for _ in range(10):
            assert cleanup.enter(socket.create_connection((server.host, server.port), PATIENCE)).getsockname()[0] == '10.9.0.1'
    else:
        zkcli(build, server, 'sessions')
        assert len(password_of(server)) == 32
    assert 'is drained' in run(ours, 'drain', '--force', server.config_path).stdout


def test_it_works_with_a_relative_data_directory_from_elsewhere(ours, folder):
    server = Server(ours, NO_SUPERUSER)
    server.lines = 'dataDir=relative\n'
    server.start()
    run(ours, 'log-level', 'debug', server.config_path, cwd=folder)
    assert 'is drained' in run(ours, 'drain', '--force', server.config_path, cwd=folder).stdout


def test_the_configuration_of_another_installation_does_not_act_on_the_server_at_its_port(ours):
    server, stopped = Server(ours, NO_SUPERUSER).start(), Server(ours, NO_SUPERUSER)
    stopped.start().stop()
    stopped.port = server.port
    for words in ['drain', '--force'], ['handover']:
        assert 'requires the superuser' in run(ours, *words, stopped.write_config(), code=3).stderr
    assert 'is drained' not in run(ours, 'health', server.config_path, code=None).stdout


def test_the_messages_lead_to_a_backup_after_the_data_directory_was_deleted(build, server, folder):
    backup = Path(folder, 'backup')
    shutil.rmtree(shutil.move(server.data_dir, server.data_dir + '-deleted'))  # the server cannot add a file meanwhile
    advice = 'zkserver password HOST:PORT | zkcli -server HOST:PORT --auth - backup FILE'
    assert advice in zkcli(build, server, 'backup', backup, code=DENIED).stderr
    assert 'with an empty version-2' in run(build.server, 'password', server.address, code=1).stderr
    Path(server.data_dir, 'version-2').mkdir(parents=True)
    run(build.cli, '-q', '-server', server.address, '--auth', '-', 'backup', backup, input=password_of(server) + '\n')
    assert run(build.tool, 'get', '/app', backup).stdout == 'hidden\n'


def test_a_list_of_servers_leads_to_the_one_that_is_owned(build, ours):
    ensemble = Ensemble([ours] * 3, cfg=NO_SUPERUSER).start()
    with_secret(ensemble[1])
    for member in ensemble[1], ensemble[2]:  # their permits fail, as those of remote members would
        os.rename(member.data_dir, member.data_dir + '-moved')
    servers = ','.join('localhost:%d' % member.port for member in ensemble)
    for _ in range(6):
        done = run(build.cli, '-q', '-server', servers, 'du', '--json')
        assert '/app' in [row['path'] for row in json.loads(done.stdout)['subtrees']] and 'reconnecting' not in done.stderr


def test_a_consumer_fetches_the_new_password_after_a_restart(build, ours, folder):
    server = with_secret(Server(ours, {**NO_SUPERUSER, 'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest'}).start())
    output = Path(folder, 'output')
    with output.open('w') as file:
        spawn(build.cli, '-server', server.address, 'watch', '--json', '--from', '0', '/app', stdout=file, stderr=subprocess.DEVNULL)
    wait_for(lambda: 'hidden' in output.read_text() and server.word('wchp').strip(), 'the first change and the watch')
    Client(server.restart()).authenticate(b'bob:pw').set('/app', b'later')
    wait_for(lambda: 'later' in output.read_text(), 'the change after the restart')


def test_the_console_says_how_to_get_the_password(ours):
    server = with_secret(web.with_admin(Server(ours, {**NO_SUPERUSER, 'admin.console.write': 'true'})).start())
    bob, owner = Visitor(server, 'bob:pw'), Visitor(server, 'super:' + password_of(server))
    for method, name in ('GET', 'history'), ('POST', 'restore'), ('GET', 'du'), ('GET', 'top'), ('GET', 'all_sessions'):
        denial = bob.ask(method, name, path='/app', at='now')
        assert denial.status == 403 and '`zkserver password %s`' % server.address in denial.json['error']
        assert owner.ask(method, name, path='/app', at='now').status == 200


@pytest.mark.root
def test_a_program_that_poses_as_a_server_cannot_pass_a_permit_on(ours):
    """It names the directory of a real server, and sends that server the token from the owner's own address and port."""
    network.enter_new()
    server, responses = Server(ours, NO_SUPERUSER).start(), []

    def pose(listener):
        with listener.accept()[0] as first:
            first.recv(20)
            first.sendall(b'N' + server.data_dir.encode())
        second, owner = listener.accept()
        with second, socket.socket() as relay:
            permit = second.recv(20)
            Path('/proc/sys/net/ipv4/ip_local_port_range').write_text('%d %d' % (owner[1], owner[1] + 1))
            relay.connect((server.host, server.port))
            relay.sendall(permit)
            responses.append((permit[:4], relay.getsockname() == owner, relay.recv(100)))

    with socket.create_server(('127.0.0.2', server.port)) as listener:
        listener.settimeout(PATIENCE)
        thread = threading.Thread(target=pose, args=[listener])
        thread.start()
        cleanup.at_end(thread.join)
        run(ours, 'password', '127.0.0.2:%d' % server.port, code=1)
    assert responses == [(MAGIC, True, b'N')]
