"""Tests in a browser that History and Changes show each change once, or mark the gap, for transactions of any size."""

import json
import random
import re

import pytest

from console import content
from console.content import url
from console.steps import open_as_super
from harness import options, wire as w
from harness.client import Client
from harness.processes import run

pytestmark = pytest.mark.browsers('chromium')

# Returns the rows of the page and whether older ones exist, and requests those. Returns null while the page is loading.
TURN_PAGE = """const rows = Array.from(document.querySelectorAll(".past > li"), (row) =>
    [row.querySelector(".tag").textContent, row.querySelector(".name").textContent, row.textContent.match(/zxid (\\w+)/)[1]]);
if (rows.length === 0) return null;
const older = [...document.querySelectorAll("main button")].find((button) => button.textContent === "Show older");
older?.click();
return [rows, older !== undefined];"""
CHANGES = 'return Array.from(document.querySelectorAll(".changes li"), (row) => row.querySelector("a")?.textContent ?? "gap")'
WORDS = {'create': 'created', 'setData': 'changed', 'delete': 'deleted'}


def write_transactions(client, choices, sizes):
    """One multi of each size, which creates, changes and deletes children of /p."""
    present, count = [], 0
    for size in sizes:
        operations = []
        for _ in range(size):
            kind = choices.choice([w.CREATE, w.CREATE, w.SET_DATA, w.DELETE]) if present else w.CREATE
            if kind == w.CREATE:
                count += 1
                present.append('/p/%x-%x' % (choices.getrandbits(24), count))
                operations.append((kind, w.create(present[-1])))
            elif kind == w.SET_DATA:
                operations.append((kind, w.set_data(choices.choice(present), b'x')))
            else:
                operations.append((kind, w.path_version(present.pop())))
        client.do(w.MULTI, w.multi(operations))


def history_of(build, server):
    lines = run(build.cli, '-q', '-server', server.address, 'history', '--json', '/p').stdout.splitlines()
    return [(WORDS[change['op']], change['path'], change['zxid']) for change in map(json.loads, lines)]


def rows_of_all_pages(browser):
    """The tag, the path and the zxid of each row, the newest first.

    Each page has its own call and deadline, because Selenium abandons a call after two minutes."""
    rows, has_older = [], True
    while has_older:
        page, has_older = browser.until(lambda: browser.driver.execute_script(TURN_PAGE), 'the next changes')
        rows += page
    return rows


@pytest.mark.parametrize('seed', range(options.size(1, 5)))
def test_the_pages_of_history_have_each_change_once(browser, build, alone, seed):
    choices, client = random.Random(seed), Client(alone)
    sizes = [1, 2, 99, 100, 101, 150, choices.randrange(200, 1000), 10000]
    client.create('/p')
    write_transactions(client, choices, choices.sample(sizes, len(sizes)))
    expected = history_of(build, alone)
    assert len(expected) == 1 + sum(sizes)
    open_as_super(browser, alone, 'history/p')
    place = 0
    for tag, path, zxid in reversed(rows_of_all_pages(browser)):
        count = int(re.match(r'\d*', tag)[0] or 1)  # a row can have several deletes
        assert {(change[0], change[1].startswith(path)) for change in expected[place:place + count]} == {(tag.split()[-1], True)}
        assert expected[place][2] == zxid and (count > 1 or expected[place][1] == path)
        place += count
    assert place == len(expected)


@pytest.mark.parametrize('has_feed', [True, False], ids=['feed', 'watch'])
def test_changes_counts_each_change_once_or_marks_a_gap(browser, build, alone, has_feed):
    choices, client = random.Random(1), Client(alone)
    client.create('/p')
    open_as_super(browser, alone, 'changes/p') if has_feed else browser.open(url(alone, '#/changes/p'))
    browser.find('main', 'Waiting for changes')
    write_transactions(client, choices, [1, 150, 10000, choices.randrange(1, 400)])
    paths = [path for _, path, _ in history_of(build, alone)[1:]]
    state = browser.until(lambda: re.search(f'{len(paths):,} changes|gap', browser.find('main [role=status]').text), 'the end')
    assert not has_feed or state[0] != 'gap'
    assert state[0] == 'gap' or browser.driver.execute_script(CHANGES)[::-1] == paths[-500:]


def test_events_above_the_limit_of_a_stream_leave_a_gap(browser, alone):
    owner = Client(alone)
    content.create_all(owner, [('/a/%d' % number + 'x' * 800, b'') for number in range(8000)], w.EPHEMERAL)
    browser.open(url(alone, '#/changes/a'))
    browser.find('main', 'Waiting for changes')
    owner.end_session()
    browser.until(lambda: re.search('8,000 changes|gap', browser.find('main [role=status]').text), 'all changes, or a gap')
