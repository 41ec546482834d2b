"""Tests how an operator loads subtree rules, and finds out what to write and why a request fails."""

import re
from pathlib import Path

import pytest

from ensemble import steps
from ensemble.breakable import ask
from harness import releases, web, wire as w
from harness.client import Client
from harness.processes import run
from harness.server import Server
from harness.waiting import wait_for
from security.rules import KAFKA, log_in, reload, start, with_rules
from security.test_digest_users import digest

pytestmark = pytest.mark.apart('the rules name the identities of the clients')

WARNING, INVALID = 1, 2


def check(server, code=0):
    return run(server.kind, '--check', server.write_config(), code=code).stderr


def health(server):
    return ask(server, 'health').stdout


# ---- the file

@pytest.mark.parametrize('encoding', ['utf-8-sig', 'utf-16', 'utf-16-be'])
def test_a_file_from_any_editor_works(ours, encoding):
    server = with_rules(Server(ours), '')
    Path(server.home, 'rules').write_text('/\u4e2d\tr\tdigest:kafka # note\r\n\r\n# end', encoding, newline='')
    server.start()
    assert [log_in(server, user).error(w.GET_DATA, w.path_watch('/\u4e2d')) for user in ('kafka', 'eve')] == [w.NO_NODE, w.NO_AUTH]


@pytest.mark.parametrize('text, message', [('', 'it has no rules'), (KAFKA + '/solr/ none', 'line 3 of'),
                                           ('/a r digest:eve:secret', 'not followed by the hash'), (None, 'rules')])
def test_an_invalid_file_prevents_the_start(ours, text, message):
    server = with_rules(Server(ours), text or '')
    if text is None:
        Path(server.home, 'rules').unlink()
    assert message in (output := check(server, INVALID)) and 'secret' not in output
    assert server.start_refused()[0] == INVALID


@pytest.mark.parametrize('line', ['enforce.subtreeRules=', 'enforce.subtreerules=rules', 'subtreeRules=rules', 'enforce.subtree.rule=rules',
                                  'enforce.subtree=rules', 'enforce.rules=rules'])
def test_a_misspelled_or_empty_setting_prevents_the_start(ours, line):
    server = Server(ours)
    server.lines = line
    assert 'enforce.subtreeRules' in check(server, INVALID)


def test_a_digest_user_needs_a_list_or_a_hash(ours):
    server = with_rules(Server(ours), KAFKA)
    server.cfg['enforce.auth.digestUsers'] = None
    assert re.search('line 1 of .* anybody can claim', check(server, INVALID))
    Path(server.home, 'rules').write_text('/kafka r digest:' + digest('kafka:secret'))
    server.start()
    assert log_in(server, 'kafka').error(w.GET_DATA, w.path_watch('/kafka')) == w.NO_NODE
    assert Client(server).authenticate(b'kafka:guess').error(w.GET_DATA, w.path_watch('/kafka')) == w.NO_AUTH

    server.cfg['enforce.auth.digestUsers'] = server.home + '/users'
    server.write_config()
    assert 'restart it' in reload(server, KAFKA, 'nothing is applied')
    assert Client(server).authenticate(b'kafka:guess').error(w.GET_DATA, w.path_watch('/kafka')) == w.NO_AUTH


def test_a_reload_enables_changes_and_disables_the_rules(ours):
    server = with_rules(Server(ours), KAFKA)
    file = server.cfg.pop('enforce.subtreeRules')
    eve = log_in(server.start(), 'eve')
    for setting, text, logged, code in [
            (file, KAFKA, 'applied changes: enforce.subtreeRules', w.NO_AUTH), (file, '/kafka r', 'nothing is applied', w.NO_AUTH),
            (file, '/kafka r digest:eve', 'applied changes: enforce.subtreeRules', w.NO_NODE),
            (file, '/ none', 'applied changes: enforce.subtreeRules', w.NO_AUTH), (None, '', 'applied changes: enforce.subtreeRules', w.NO_NODE)]:
        server.cfg['enforce.subtreeRules'] = setting
        server.write_config()
        reload(server, text, logged)
        assert eve.error(w.GET_DATA, w.path_watch('/kafka')) == code


# ---- what is denied

def test_each_connection_is_logged_and_each_rule_is_counted(ours):
    server = with_rules(web.with_admin(Server(ours)), KAFKA + 'try /solr cdrwa digest:kafka').start()
    eve, monitor = log_in(server, 'eve'), log_in(server, 'monitor')
    eve.create('/solr')
    for client in eve, eve, eve, monitor:
        client.set('/solr', b'')
    assert eve.error(w.DELETE, w.path_version('/kafka/a')) == w.NO_AUTH
    reload(server, KAFKA + 'try /solr none')
    lines = re.findall(r'The subtree rule for (.*) to session 0x\w+ with ip:127.0.0.1 (.*)', server.log())
    assert lines == [("/solr would deny 'c' on /solr", 'digest:eve'), ("/solr would deny 'w' on /solr", 'digest:monitor'),
                     ("/kafka denies 'd' on /kafka/a", 'digest:eve')]
    assert re.findall(r'^paddock_subtree.*', web.ask(server, '/metrics').text, re.M) == [
        'paddock_subtree_denials_total{rule="/kafka"} 1', 'paddock_subtree_trial_denials_total{rule="/solr"} 5']


def test_the_metrics_port_of_a_secured_server_has_only_the_sum(ours):
    server = with_rules(web.with_metrics(Server(ours, {'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest'})), KAFKA).start()
    assert log_in(server, 'eve').error(w.EXISTS, w.path_watch('/kafka')) == w.NO_AUTH
    text = web.ask(server.metrics_port, '/metrics').text
    assert '\npaddock_subtree_denials_total 1\n' in text and 'kafka' not in text


def test_a_path_with_only_trial_lines_is_subject_to_the_rule_above_it(ours):
    server = start(ours, KAFKA + 'try /kafka/a cdrwa digest:eve')
    eve = log_in(server, 'eve')
    assert eve.error(w.SET_DATA, w.set_data('/kafka/a', b'')) == w.NO_AUTH
    reload(server, KAFKA + '/kafka/a cdrwa digest:eve')
    assert eve.error(w.SET_DATA, w.set_data('/kafka/a', b'')) == w.NO_NODE


def test_a_denied_write_reaches_the_audit_log(ours, folder):
    audit = Path(folder, 'audit.log')
    eve = log_in(start(ours, KAFKA, {'audit.enable': 'true', 'audit.file': audit}), 'eve')
    eve.ask(w.SET_DATA, w.set_data('/kafka', b''))
    eve.ask(w.MULTI, w.multi([(w.DELETE, w.path_version('/kafka'))]))
    wait_for(lambda: len(re.findall(r'eve.*operation=(?:setData|multiOperation).*result=failure', audit.read_text())) == 2, 'both entries')


# ---- mistakes

def test_check_and_health_warn_of_a_path_without_a_znode(ours):
    server = with_rules(Server(ours), '/kafka cdrwa digest:kafka\n/kafak none')
    assert 'does not exist' not in check(server), 'a new server has no data yet'
    superuser = Client(server.start()).authenticate()
    superuser.create('/kafka')
    assert re.findall(r'line (\d) of .* znode (\S+), which does not exist', check(server)) == [('2', '/kafak')]
    assert len(run(ours, '--check', server.config_path).stdout.splitlines()) == 1, 'only the result, without the log of the store'
    assert 'line 2 of the subtree rules is for a znode that does not exist' in health(server)
    superuser.create('/kafak')
    server.restart()
    assert 'does not exist' not in check(server) + health(server)


@pytest.mark.parametrize('identity, reason', [('digest:kafak', 'there is no such user'), ('sasl:kafka', 'cannot authenticate'),
                                              ('x509:CN=kafka', 'cannot authenticate')])
def test_check_and_health_warn_of_an_identity_that_nobody_can_have(ours, identity, reason):
    server = start(ours, '/ r digest:kafka')
    assert 'matches nobody' not in check(server) + health(server)
    reload(server, '/ r digest:kafka\n/ r ' + identity)
    for output in check(server), health(server):
        assert re.search('line 2 of .* matches nobody: .*' + reason, output)


@pytest.mark.parametrize('rules, reason', [('/ none', 'has other rules'), (None, 'has no enforce.subtreeRules'),
                                           (None, 'runs ZooKeeper')])
def test_health_names_a_member_that_does_not_enforce_the_same_rules(ours, java, rules, reason):
    ensemble = steps.patient([ours, ours, java if 'ZooKeeper' in reason else ours])
    ensemble[3].java_classpath = releases.classpath(releases.REFERENCE)
    for member, text in zip(ensemble, ('/ none\n/ r ip:*', '/ r ip:*\n/ none', rules)):
        member.cfg.update({'server.%d' % one.sid: '%s;%s' % (one.server_line(), one.address) for one in ensemble})
        if text:
            with_rules(member, text)
    ensemble.start(leader=2)
    assert re.findall(r'servers 1 and (\d) do not enforce the same subtree rules: the latter (.*)', health(ensemble[1])) == [('3', reason)]
    ask(ensemble[1], 'ok-to-stop', code=0)


def test_the_rollback_check_reports_the_loss_of_the_rules(build):
    server = start(build.server, KAFKA)
    server.stop()
    assert 'LOSS: it ignores enforce.subtreeRules' in run(build.tool, 'check', '--for', 'java', server.config_path, code=WARNING).stdout


# ---- the tools under a closed root

@pytest.fixture
def closed(ours):
    server = start(ours, '/ none\n/apps/kafka cdrwa digest:kafka\n/apps/solr cdrwa digest:eve')
    Client(server).authenticate().create('/apps')
    kafka = log_in(server, 'kafka')
    kafka.create('/apps/kafka')
    kafka.create('/apps/kafka/a', b'value')
    return server


def test_a_denied_target_is_not_taken_for_an_existing_one(build, closed, folder):
    def zkcli(*words, code=0):
        return run(build.cli, '-q', '-server', closed.address, '--auth', '-', *words, input='kafka:secret\n', code=code)

    file = folder + '/export.jsonl'
    zkcli('export', '/apps/kafka/a', file)
    for words in ('import', '-s', file), ('import', file), ('cp', '/apps/kafka/a'), ('mv', '/apps/kafka/a'):
        assert 'Insufficient permission' in zkcli(*words, '/apps/solr/a', code=14).stderr
    zkcli('import', '-s', file, '/apps/kafka/b')
    assert log_in(closed, 'kafka').get('/apps/kafka/b') == b'value'


def test_the_owner_of_a_subtree_restores_it(build, closed):
    kafka = log_in(closed, 'kafka')
    kafka.delete('/apps/kafka/a')
    run(build.tool, 'undelete', '--yes', '--auth', '-', '/apps/kafka/a', closed.config_path, input='kafka:secret\n')
    assert kafka.get('/apps/kafka/a') == b'value'
