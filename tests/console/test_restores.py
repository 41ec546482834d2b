"""Tests in a browser that a restore covers the row on which it was started, and that times keep their zone."""

import re
import time

import pytest

from console.steps import open_as_super
from harness.client import Client
from harness.waiting import let_pass

pytestmark = pytest.mark.browsers('chromium', 'firefox')


@pytest.fixture
def client(alone):
    return Client(alone)


def confirm(browser, scope):
    browser.find('#dialog', 'Restores %s to its state' % scope)
    assert 'inside a deletion' not in browser.find('#dialog').text
    browser.click('#dialog button.main', 'Restore')
    browser.find('main .note', 'Restored ' + scope)


@pytest.mark.parametrize('is_ticked', [True, False])
def test_the_row_of_a_value_restores_only_its_znode(browser, alone, client, is_ticked):
    client.create('/a/c', b'old')
    client.set('/a', b'second')
    client.set('/a/c', b'new')
    open_as_super(browser, alone, 'history/a')
    browser.find('.past', 'new')
    if is_ticked:
        browser.click('main .check input')
        browser.until(lambda: len(browser.all('.past > li')) == 2, 'the changes of /a alone')
    browser.click('.past > li:nth-child(%d) button' % (1 if is_ticked else 2), 'before this')
    confirm(browser, 'only /a')
    assert (client.get('/a'), client.get('/a/c')) == (b'first', b'new')


def test_the_row_of_a_deletion_restores_only_its_subtree(browser, alone, client):
    for path in ('/other', '/shop', '/shop/cfg', '/shop/cfg/1', '/shop/cfg/2'):
        client.create(path)
    Client(alone).delete('/other')
    for path in ('/shop/cfg/1', '/shop/cfg/2', '/shop/cfg'):
        client.delete(path)
    client.set('/a', b'later')
    open_as_super(browser, alone, 'history/')
    browser.click('.past .delete button')
    confirm(browser, '/shop/cfg and all below it')
    assert (sorted(client.children('/shop/cfg')), client.exists('/other'), client.get('/a')) == (['1', '2'], None, b'later')


def test_the_deletes_of_siblings_are_named_after_their_parent(browser, alone, client):
    for path in ('/a/x', '/a/x/1', '/a/tmp'):
        client.create(path)
    for path in ('/a/x/1', '/a/x', '/a/tmp'):
        client.delete(path)
    open_as_super(browser, alone, 'history/')
    browser.type('main input.find', ' /a \n')
    browser.until(lambda: browser.driver.current_url.endswith('#/history/a'), 'the path without its spaces')
    assert browser.find('.past .delete .head').text.split()[:4] == ['3', 'deleted', 'below', '/a']
    assert browser.all('.past .delete button') == []  # it would also revert the other children of /a


@pytest.mark.parametrize('form', [r'.*', r'\S+ \S+', r'\d\d:\d\d:\d\d'], ids=['pasted', 'without the zone', 'only the clock'])
def test_a_time_from_history_means_the_same_moment(browser, alone, client, form):
    let_pass(1.05 - time.time() % 1)  # History shows whole seconds
    client.set('/a', b'second')
    open_as_super(browser, alone, 'history/a')
    shown = re.search(r'\d{4}-\S+ \S+ \+05:45', browser.find('.past .setData .by').text)[0]
    browser.click('main button', 'Restore to a time')
    browser.type('#dialog [name=at]', re.search(form, shown)[0] + '\n')
    browser.find('#dialog', 'its state at ' + shown)
    confirm(browser, '/a and all below it')
    assert client.get('/a') == b'first'


def test_another_form_of_time_needs_its_zone(browser, alone):
    open_as_super(browser, alone, 'history/a')
    browser.click('main button', 'Restore to a time')
    browser.type('#dialog [name=at]', 'yesterday 14:00\n')
    browser.find('#dialog .error', 'with its zone')
