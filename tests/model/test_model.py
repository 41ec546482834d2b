"""Checks failover.pml exhaustively with Spin, and verifies that the check fails without each rule."""

import re
from pathlib import Path

import pytest

from harness.processes import run

pytestmark = pytest.mark.needs('spin')

MODEL = Path(__file__).with_name('failover.pml')
RULES = sorted(set(re.findall(r'WITHOUT_\w+', MODEL.read_text())))


def search(folder, optimization, *defines):
    run('spin', *defines, '-a', MODEL, cwd=folder)
    run('cc', optimization, '-w', '-DSAFETY', '-DMEMLIM=2000', '-o', 'pan', 'pan.c', cwd=folder)
    return run(folder + '/pan', '-n', cwd=folder, code=None, seconds=600).stdout


def test_no_reachable_state_violates_an_assertion(folder):
    report = search(folder, '-O1')
    assert 'errors: 0' in report and not re.search('not completed|too small|MEMLIM', report), report
    assert int(re.search(r'(\d+) states, stored', report)[1]) > 100000


@pytest.mark.parametrize('rule', RULES)
def test_each_rule_is_necessary(folder, rule):
    assert 'assertion violated' in search(folder, '-O0', '-D' + rule, '-DHORIZON=2')
