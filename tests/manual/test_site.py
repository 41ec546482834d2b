"""Tests that the manual builds as a website, and that a broken link fails the build."""

import json
import shutil
import sys
from pathlib import Path

import pytest

from harness import network
from harness.processes import environment, run
from manual.pages import ROOT

pytestmark = pytest.mark.needs('module:pip')
OUT = ROOT / 'build-test/site'


def build_site(checkout):
    with network.of_the_machine():
        done = run(checkout / 'installer/site/build.sh', OUT, code=None, merged=True, seconds=900,
                   env=environment(PYTHON=sys.executable))
    if done.returncode == 3:
        pytest.skip('cannot install MkDocs Material: ' + done.stdout[-300:])
    return done


def test_the_site_builds_unless_a_link_is_broken(folder):
    shutil.copytree(ROOT / 'installer/site', Path(folder, 'installer/site'))
    Path(folder, 'docs').mkdir()
    for page in ROOT.glob('*.md'):
        Path(folder, page.name).write_text('# Title\n')
    Path(folder, 'docs/index.md').write_text('[a](no-page.md) [b](../README.md#no-heading)\n## All\n' + ''.join(
        '- [page](../%s)\n' % page.name for page in ROOT.glob('*.md')))
    done = build_site(Path(folder))
    assert done.returncode == 1 and 'no-page.md' in done.stdout and '#no-heading' in done.stdout

    done = build_site(ROOT)
    assert done.returncode == 0, done.stdout
    index = json.loads((OUT / 'html/search/search_index.json').read_text())
    assert 'recovery.html#a-subtree-was-deleted' in {entry['location'] for entry in index['docs']}
    assert [page.name for page in OUT.glob('html/**/*.html') if '```' in page.read_text()] == []
