"""Tests that the manual builds as a website, that a broken link fails the build, and that its search finds tasks."""

import functools
import http.server
import json
import shutil
import sys
import threading
from pathlib import Path

import pytest

from console.chromium import Chromium
from harness import cleanup, network
from harness.processes import environment, run
from manual.pages import ROOT

pytestmark = pytest.mark.needs('module:pip')
OUT = ROOT / 'build-test/site'
FIRST_RESULTS = {'replace a server': 'production.html', 'rotate CA': 'production.html', 'certificate expired': 'tls.html'}


def build_site(checkout):
    with network.of_the_machine():
        done = run(checkout / 'installer/site/build.sh', OUT, code=None, merged=True, seconds=900,
                   env=environment(PYTHON=sys.executable))
    if done.returncode == 3:
        pytest.skip('cannot install MkDocs Material: ' + done.stdout[-300:])
    return done


@pytest.fixture(scope='module')
def site():
    """A copy, because the next build overwrites the site."""
    done = build_site(ROOT)
    assert done.returncode == 0, done.stdout
    return shutil.copytree(OUT / 'html', Path(cleanup.folder(), 'html'))


def test_the_site_builds_unless_a_link_is_broken(folder, site):
    shutil.copytree(ROOT / 'installer/site', Path(folder, 'installer/site'))
    Path(folder, 'docs').mkdir()
    for page in ROOT.glob('*.md'):
        Path(folder, page.name).write_text('# Title\n')
    Path(folder, 'docs/index.md').write_text('[a](no-page.md) [b](../README.md#no-heading)\n## All\n' + ''.join(
        '- [page](../%s)\n' % page.name for page in ROOT.glob('*.md')))
    done = build_site(Path(folder))
    assert done.returncode == 1 and 'no-page.md' in done.stdout and '#no-heading' in done.stdout

    index = json.loads((site / 'search/search_index.json').read_text())
    assert 'recovery.html#all-disks-are-lost' in {entry['location'] for entry in index['docs']}
    assert [page.name for page in site.glob('**/*.html') if '```' in page.read_text()] == []


def test_the_search_finds_the_page_of_a_task_first(site):
    browser = Chromium()
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=site)
    server = cleanup.enter(http.server.ThreadingHTTPServer(('127.0.0.1', 0), handler))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    cleanup.at_end(server.shutdown)
    found = {}
    for query in FIRST_RESULTS:
        browser.open('http://127.0.0.1:%d/faq.html?q=%s' % (server.server_port, query.replace(' ', '+')))
        found[query] = browser.find('.md-search-result__link').get_attribute('pathname').lstrip('/')
    assert found == FIRST_RESULTS
