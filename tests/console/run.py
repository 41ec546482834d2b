#!/usr/bin/env python3
"""run.py -- tests the console in a browser and its API without one, on an ensemble of three.

    tests/console/run.py [--server PATH] [--keep-going]

Each test is a function whose name says what is promised. They run in the order of this file, since the last ones stop
servers.
"""

import argparse
import json
import os
import shutil
import ssl
import sys
import tempfile
import time
import traceback

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [HERE, os.path.join(HERE, '..', 'security')]
from browser import Browser, ConsoleEnsemble, ShortListEnsemble, ask, members, servers     # noqa: E402
import certificates                                                     # noqa: E402
import content                                                          # noqa: E402
import wire as w                                                        # noqa: E402

Failed = members.Failed


def expect(condition, what):
    if not condition:
        raise Failed(what)


def login(browser, name='alice', password='wonder'):
    browser.click('#login', 'Log in')
    browser.type('dialog [name=name]', name)
    browser.type('dialog [name=password]', password)
    browser.click('dialog button.main')
    browser.find('#login', 'Log out ' + name)


# ---- the API ------------------------------------------------------------------------------

def any_member_shows_the_whole_ensemble(browser, ensemble):
    for member in ensemble.up():
        status, _, state = ask(member.url, 'overview?history')
        expect(status == 200, 'overview answers with %d' % status)
        seen = {one['id']: one['mode'] for one in state['members'] if one['answers']}
        expect(seen == {one.sid: one.role() for one in ensemble.up()}, 'server %d shows %r' % (member.sid, seen))
        expect([one['id'] for one in state['members'] if one['self']] == [member.sid], 'it does not know itself')
        expect(state['problems'] == [] or all(one['help'] for one in state['problems']), 'a problem without help')


def children_come_in_pages(browser, ensemble):
    url = ensemble[1].url
    names, after, page = [], '', None
    while page is None or page['more']:
        _, _, page = ask(url, 'children?path=/numbers&limit=300&after=' + after)
        names += [child['name'] for child in page['children']]
        after = names[-1]
    expect(names == ['n%04d' % i for i in range(1000)], 'the pages have %d names' % len(names))
    _, _, page = ask(url, 'children?path=/numbers&search=N099')
    expect(page['found'] == 10 and page['total'] == 1000, 'a search finds %r' % page['found'])


def znodes_are_listed_although_only_others_may_read_them(browser, ensemble):
    conn = content.connect(ensemble[1])
    conn.call(1, w.CREATE, w.create('/names/secret', b'x', ((w.READ, 'ip', '192.0.2.1'),)))
    conn.close()
    _, _, page = ask(ensemble[1].url, 'children?path=/names')
    by_name = {child['name']: child for child in page['children']}
    expect(by_name.get('secret') == {'name': 'secret', 'children': None, 'bytes': None, 'ephemeral': None},
           '/names has %r' % page)
    _, _, page = ask(ensemble[1].url, 'children?path=/zookeeper')
    expect({'config', 'quota'} <= {child['name'] for child in page['children']}, '/zookeeper has %r' % page)


def bad_requests_are_refused_with_a_reason(browser, ensemble):
    url = ensemble[1].url
    for name, method, wanted in (
            ('znode?path=/none', 'GET', 404), ('znode?path=none', 'GET', 400), ('znode?path=/a//b', 'GET', 400),
            ('znode?path=/a/../b', 'GET', 400), ('znode', 'GET', 400), ('nothing', 'GET', 404), ('session?id=x', 'GET', 400),
            ('overview', 'POST', 405), ('login?scheme=digest', 'POST', 400), ('login?scheme=x509', 'POST', 400),
            ('live?path=', 'GET', 400)):
        status, _, answer = ask(url, name, method, b'' if method == 'POST' else None)
        expect(status == wanted and answer['error'], '%s %s is answered with %d %r' % (method, name, status, answer))


def other_sites_are_refused(browser, ensemble):
    url = ensemble[1].url
    for headers in ({'Origin': 'https://example.org'}, {'Sec-Fetch-Site': 'cross-site'}, {'Host': 'example.org'}):
        status, _, _ = ask(url, 'me', headers=headers)
        expect(status == 403, 'a request with %r is answered with %d' % (headers, status))


def a_change_needs_login_and_token(browser, ensemble):
    url = ensemble[1].url
    status, _, _ = ask(url, 'znode?path=/api', 'POST', b'x')
    expect(status == 401, 'without a login: %d' % status)
    status, fields, me = ask(url, 'login?scheme=digest', 'POST', b'alice:wonder')
    expect(status == 200 and me['login'] == 'alice', 'login: %d %r' % (status, me))
    cookie = fields['Set-Cookie'].partition(';')[0]
    expect('HttpOnly' in fields['Set-Cookie'] and 'SameSite=Strict' in fields['Set-Cookie'], fields['Set-Cookie'])
    status, _, _ = ask(url, 'znode?path=/api', 'POST', b'x', {'Cookie': cookie})
    expect(status == 403, 'without the token: %d' % status)
    both = {'Cookie': cookie, 'X-Console-Token': me['token']}
    status, _, made = ask(url, 'znode?path=/api', 'POST', bytes(range(256)), both)
    expect(status == 200 and made['stat']['version'] == 0, 'with both: %d' % status)
    status, _, _ = ask(url, 'znode?path=/api&version=7', 'PUT', b'y', both)
    expect(status == 409, 'a wrong version: %d' % status)
    status, _, _ = ask(url, 'znode?path=/api&version=0', 'DELETE', None, both)
    expect(status == 200, 'delete: %d' % status)
    status, _, _ = ask(url, 'logout', 'POST', b'', both)
    expect(status == 204, 'logout: %d' % status)
    status, _, _ = ask(url, 'znode?path=/api', 'POST', b'x', both)
    expect(status == 401, 'after the logout: %d' % status)


def acls_see_the_address_and_the_login(browser, ensemble):
    conn = content.connect(ensemble[1])
    for path, entry in (('/by-address', (w.READ, 'ip', '127.0.0.1')), ('/by-other-address', (w.READ, 'ip', '192.0.2.1'))):
        conn.call(1, w.CREATE, w.create(path, b'x', (entry,)))
    conn.close()
    url = ensemble[1].url
    expect(ask(url, 'znode?path=/by-address')[0] == 200, 'an ACL for this address does not let it read')
    expect(ask(url, 'znode?path=/by-other-address')[0] == 403, 'an ACL for another address lets this one read')


def a_certificate_is_a_login(browser, ensemble):
    home = tempfile.mkdtemp(prefix='zkcerts-')
    try:
        authority = certificates.make(home)
        context = ssl.create_default_context(cafile=authority.path('ca.pem'))
        context.load_cert_chain(authority.path('client.crt'), authority.path('client.key'))
        with ConsoleEnsemble({1: ensemble[1].kind}, cfg={
                'ssl.quorum.keyStore.location': authority.path('server.pem'), 'admin.console.write': 'true',
                'ssl.quorum.trustStore.location': authority.path('ca.pem'), 'admin.forceHttps': 'true',
                'admin.needClientAuth': 'true',
                'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider'}) as alone:
            alone[1].start()
            url = 'https://localhost:%d/' % alone[1].admin_port
            _, _, me = ask(url, 'me', context=context)
            expect(me['login'] is None and 'CN=' in me['certificate'], 'before the login: %r' % me)
            status, fields, me = ask(url, 'login?scheme=x509', 'POST', b'', context=context)
            expect(status == 200 and me['login'] == me['certificate'], 'login: %d %r' % (status, me))
            expect({'scheme': 'x509', 'id': me['certificate']} in me['identities'], 'identities: %r' % me['identities'])
            expect('; Secure' in fields['Set-Cookie'], fields['Set-Cookie'])
            both = {'Cookie': fields['Set-Cookie'].partition(';')[0], 'X-Console-Token': me['token']}
            status, _, _ = ask(url, 'znode?path=/mine&private', 'POST', b'x', both, context)
            expect(status == 200, 'create: %d' % status)
            _, _, made = ask(url, 'znode?path=/mine', context=context)
            expect(made['acl'] == [{'scheme': 'x509', 'id': me['certificate'], 'permissions': 'rwcda'}] or
                   len(made['acl']) > 1, 'the ACL is %r' % made['acl'])
    finally:
        shutil.rmtree(home, ignore_errors=True)


def secrets_are_not_shown(browser, ensemble):
    _, _, answer = ask(ensemble[1].url, 'settings')
    by_key = {one['key']: one for one in answer['settings']}
    digest = by_key['DigestAuthenticationProvider.superDigest']
    expect(digest['secret'] and digest['value'] is None, 'the digest of super is shown')
    expect(by_key['tickTime']['value'] == '500' and by_key['tickTime']['source'] == 'file', 'tickTime: %r' % by_key['tickTime'])
    expect(by_key['maxCnxns']['source'] == 'default', 'maxCnxns: %r' % by_key['maxCnxns'])
    expect(servers.SUPER_DIGEST not in json.dumps(answer), 'the digest of super is somewhere')


# ---- the page -----------------------------------------------------------------------------

def the_overview_tells_who_leads(browser, ensemble):
    browser.open(ensemble[1].url)
    browser.find('.status', '3 of 3 voters serve, server %d leads' % ensemble.leader().sid)
    browser.find('.members tr', 'Server 2')


def servers_that_cannot_be_asked_are_unknown_not_down(browser, ensemble):
    with ShortListEnsemble(dict.fromkeys((1, 2), ensemble[1].kind)) as short:
        short.start()
        browser.open(short[1].url)
        browser.find('.status', 'the state of 1 of 2 voters is unknown')
        browser.find('.problems', 'as ;PORT at the end')
        expect('does not answer' not in browser.find('.members').text, 'a server that serves is said to be down')


def a_znode_is_found_and_its_value_shown(browser, ensemble):
    browser.open(ensemble[1].url + '#/tree/config')
    browser.type('.find', 'ORD\n')
    browser.click('.found a', 'orders')
    browser.find('.value', '"host": "db-2.internal"')
    browser.click('.forms button', 'Hex')
    browser.find('.value', '000000  7b 22 64 61')
    browser.type('.find', '/numbers\n')
    browser.click('.more button', 'Show more (200 of 1,000)')
    browser.find('.browser [role=treeitem]', 'n0399')


def a_missing_znode_is_said_to_be_missing(browser, ensemble):
    browser.open(ensemble[1].url + '#/tree/config/nothing')
    browser.find('.znode .error', 'There is no znode /config/nothing.')
    browser.find('.browser .name', 'orders')
    expect('nothing' not in browser.texts('.browser .name'), 'the tree shows it')


def keys_move_through_the_tree(browser, ensemble):
    browser.open('about:blank')
    browser.open(ensemble[1].url + '#/tree/')
    root = browser.find('[role=treeitem][tabindex="0"]')
    browser.find('.browser .name', 'config')
    browser.driver.execute_script('arguments[0].focus()', root)

    def press(key):
        browser.driver.switch_to.active_element.send_keys(key)
    for key in ('\ue015', '\ue015', '\ue015'):      # down to /binary, /by-..., ...
        press(key)
    name = browser.driver.switch_to.active_element.get_attribute('aria-label')
    press('\ue007')                                 # Enter
    browser.find('.znode .path', name)


def data_that_looks_like_html_stays_text(browser, ensemble):
    browser.open(ensemble[1].url + '#/tree/markup')
    browser.find('.value', content.MARKUP)
    browser.open(ensemble[1].url + '#/tree/names')
    browser.find('.browser .name', '<b>bold')
    browser.find('.browser .tag', 'no access')
    expect(browser.all('.value img') == [] and browser.all('.browser b') == [], 'data became elements')
    expect('broken' not in browser.driver.title, 'a script in a znode was run')


def json_is_shown_with_its_own_digits_and_keys(browser, ensemble):
    conn = content.connect(ensemble[1])
    conn.call(1, w.CREATE, w.create('/names/json', b'{"9":1798263588922000123, "1":[1.0,{ }],"1":"\\u00e4, \\" ["}'))
    conn.close()
    browser.open(ensemble[1].url + '#/tree/names/json')
    expect(browser.find('.value', '"9": ').text ==
           '{\n  "9": 1798263588922000123,\n  "1": [\n    1.0,\n    {}\n  ],\n  "1": "\\u00e4, \\" ["\n}',
           'the page shows %s' % browser.find('.value').text)


def kinds_and_watches_are_shown_as_they_are(browser, ensemble):
    conn = content.connect(ensemble[1])
    conn.call(1, w.CREATE_CONTAINER, w.create('/names/box', flags=w.CONTAINER))
    conn.call(2, w.CREATE_TTL, w.create_ttl('/names/brief', ttl=3600000))
    conn.call(3, w.CREATE, w.create('/names/own', flags=w.EPHEMERAL))
    conn.call(4, w.GET_CHILDREN, w.path_watch('/names/box', True))
    conn.call(5, w.ADD_WATCH, w.path_int('/names', 1))
    for name, kind in (('box', 'container'), ('brief', 'with a time to live 1 h'), ('own', 'ephemeral session 0x')):
        browser.open(ensemble[1].url + '#/tree/names/' + name)
        browser.find('.stat', kind)
    browser.find('.znode', 'all below /names')
    browser.click('.stat a', 'session 0x')
    browser.find('main', '/names/box: children')
    browser.find('main', '/names: all below (persistent)')
    conn.call(6, w.CLOSE_SESSION)
    conn.close()


def a_required_login_is_asked_for(browser, ensemble):
    with tempfile.NamedTemporaryFile('w', suffix='.conf') as jaas:
        jaas.write('Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_alice="wonder"; };')
        jaas.flush()
        port = servers.free_port()
        with servers.Server(ensemble[1].kind, cfg={
                'admin.enableServer': 'true', 'admin.serverPort': port, 'sessionRequireClientSASLAuth': 'true',
                'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
                'java.security.auth.login.config': jaas.name}):
            browser.open('http://127.0.0.1:%d/#/tree/' % port)
            browser.find('.znode .error', 'logged in by SASL')
            browser.find('.znode button', 'Log in')
            login(browser)
            browser.find('.browser .name', 'zookeeper')
            browser.open('about:blank')


def sessions_show_what_they_hold(browser, ensemble):
    browser.open(ensemble[1].url + '#/tree/services/orders/10.0.4.11')
    browser.click('.stat a', 'session 0x')
    browser.find('main', '/services/orders/10.0.4.11')
    browser.find('main', '/config/orders')


def changes_appear_as_they_happen(browser, ensemble):
    browser.open(ensemble[1].url + '#/changes/config')
    browser.until(lambda: ensemble[1].mntr()['watch_count'] != ensemble_watches[0], 'the watch of the stream')
    conn = content.connect(ensemble[3])
    conn.call(1, w.SET_DATA, w.set_data('/config/search', b'shards: 24\n'))
    conn.call(2, w.CREATE, w.create('/config/new', b''))
    conn.close()
    browser.find('.changes li', '/config/search')
    browser.find('.changes .created', '/config/new')


def a_browser_without_login_changes_nothing(browser, ensemble):
    browser.open(ensemble[1].url + '#/tree/config/search')
    browser.find('.value')
    expect(browser.all('.znode button.danger') == [], 'the page offers to delete')


def somebody_logs_in_and_edits(browser, ensemble):
    login(browser)
    browser.open('about:blank')
    browser.open(ensemble[1].url + '#/tree/config/search')
    browser.click('.znode button', 'Change')
    browser.type('dialog textarea', 'shards: 48')
    conn = content.connect(ensemble[2])
    conn.call(1, w.SET_DATA, w.set_data('/config/search', b'somebody else was faster'))
    browser.click('dialog button.main')
    browser.find('dialog .error', 'changed by somebody else')
    browser.click('dialog button', 'Cancel')
    browser.driver.refresh()
    browser.find('.value', 'faster')
    browser.click('.znode button', 'Change')
    browser.type('dialog textarea', 'shards: 48')
    browser.click('dialog button.main')
    browser.find('.value', 'shards: 48')
    conn.call(2, w.SYNC, w.ustr('/'))
    expect(conn.call(3, w.GET_DATA, w.path_watch('/config/search')).body[0] == b'shards: 48', 'the server has another value')
    conn.close()


def an_acl_refuses_what_it_forbids(browser, ensemble):
    browser.open(ensemble[1].url + '#/tree/guarded')
    browser.find('.error', 'The ACL of /guarded does not allow this')
    browser.find('.browser [aria-label=guarded]', 'no access')
    browser.click('#login', 'Log out')
    browser.find('#login', 'Log in')
    login(browser, 'keeper', 'of-secrets')
    browser.find('.value', 'for the keeper')
    browser.until(lambda: 'no access' not in browser.find('.browser [aria-label=guarded]').text, 'a tree for the keeper')


def a_server_stops_in_time_while_somebody_looks(browser, ensemble):
    observer = next(member for member in ensemble.followers() if member.sid != 1)
    browser.open(observer.url + '#/changes/')
    browser.find('main', 'Waiting for changes')
    began = time.monotonic()
    code = observer.stop()
    expect(code == 0 and time.monotonic() - began < 10, 'exit code %r after %.1f s' % (code, time.monotonic() - began))
    browser.find('#trouble', 'does not answer')
    observer.launch()
    ensemble.settle()


def a_lost_leader_is_seen(browser, ensemble):
    browser.open(ensemble[1].url + '#/')
    leader = ensemble.leader()
    browser.find('.status', 'server %d leads' % leader.sid)
    leader.kill()
    ensemble.settle()
    browser.find('.status', '2 of 3 voters serve, server %d leads' % ensemble.leader().sid)
    browser.find('.problems .bad', 'Quorum at risk')
    browser.find('.members .bad', 'does not answer')


def a_lost_quorum_is_seen(browser, ensemble):
    ensemble[2].kill()
    browser.find('.status', 'nothing can be written')
    browser.find('.problems .bad', 'No quorum')


TESTS = [
    any_member_shows_the_whole_ensemble, children_come_in_pages, znodes_are_listed_although_only_others_may_read_them,
    bad_requests_are_refused_with_a_reason, other_sites_are_refused,
    a_change_needs_login_and_token, acls_see_the_address_and_the_login, a_certificate_is_a_login, secrets_are_not_shown, the_overview_tells_who_leads,
    servers_that_cannot_be_asked_are_unknown_not_down,
    a_znode_is_found_and_its_value_shown, a_missing_znode_is_said_to_be_missing,
    keys_move_through_the_tree, data_that_looks_like_html_stays_text, sessions_show_what_they_hold,
    json_is_shown_with_its_own_digits_and_keys, changes_appear_as_they_happen, kinds_and_watches_are_shown_as_they_are,
    a_required_login_is_asked_for, a_browser_without_login_changes_nothing, somebody_logs_in_and_edits, an_acl_refuses_what_it_forbids,
    a_server_stops_in_time_while_somebody_looks, a_lost_leader_is_seen, a_lost_quorum_is_seen]
ensemble_watches = ['0']


def prepare(ensemble):
    """Fills the tree; returns the clients that hold ephemerals."""
    clients = content.fill(ensemble[1])
    conn = content.connect(ensemble[1])
    content.create_all(conn, [('/numbers', b''), ('/names', b''), ('/names/<b>bold<%2fb>&amp;', b'')])
    content.create_all(conn, [('/numbers/n%04d' % i, b'') for i in range(1000)])
    conn.call(w.AUTH_XID, w.AUTH, w.auth('digest', b'keeper:of-secrets'))
    content.create_all(conn, [('/guarded', b'for the keeper')], acl=w.CREATOR_ACL)
    conn.close()
    ensemble_watches[0] = ensemble[1].mntr()['watch_count']
    return clients


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--keep-going', action='store_true', help='run the other tests after a failure')
    options = parser.parse_args()
    failed = 0
    browser = Browser()
    try:
        with ConsoleEnsemble(dict.fromkeys((1, 2, 3), options.server), cfg={'admin.console.write': 'true'}) as ensemble:
            ensemble.start(leader=3)
            clients = prepare(ensemble)
            for test in TESTS:
                began = time.monotonic()
                try:
                    test(browser, ensemble)
                    complaints = browser.errors()
                    expect(complaints == [], 'the browser complains: %s' % complaints)
                    print('ok   %s (%.1f s)' % (test.__name__.replace('_', ' '), time.monotonic() - began), flush=True)
                except Exception:
                    failed += 1
                    print('FAIL %s' % test.__name__.replace('_', ' '))
                    traceback.print_exc(file=sys.stdout)
                    sys.stdout.flush()
                    if not options.keep_going:
                        break
            for client in clients:
                client.close()
    finally:
        browser.close()
    return 1 if failed else 0


if __name__ == '__main__':
    servers.skip_main(main)
