"""test_recovery.py -- tests the operations of the recovery benchmark on a small tree, and its table."""
import copy
import os
import sys

import pytest

from bench import recovery, report, run
from bench.measurements import RECOVERIES
from bench.place import Place
from bench.test_report import changed_by, results_of
from harness.ensemble import PATIENT_TIMES


@pytest.mark.needs('cc', 'openssl', '/usr/include/openssl/ssl.h')
def test_every_kind_of_operation_runs(ours, folder, monkeypatch):
    joins = [recovery.Join(), recovery.Join(is_observer=True, has_tls=True, has_load=True)]
    monkeypatch.setattr(recovery, 'JOINS', joins)
    monkeypatch.setattr(recovery, 'CFG', {**recovery.CFG, **PATIENT_TIMES, 'syncLimit': '60'})
    monkeypatch.setattr(os, 'sync', lambda: None)  # it would wait for the files of other tests
    sample = recovery.measure(0, Place(str(folder), {'paddock': ours}, 1, True, [2000]), 'paddock')
    assert not report.has_failed(sample)
    assert {name: part.get('snapshot_sent') for name, part in sample.items() if name != recovery.RETURN} == {
        recovery.RESTART: 0, recovery.LONG_LOG: 0, joins[0].name: 1, joins[1].name: 1,
        recovery.BACKUP: None, recovery.RESTORE: None, recovery.DELETEALL: None}
    assert [name for name, part in sample.items() if 'p99_us' in part] == [joins[1].name]


def complete_results():
    def ensemble(znodes, took_ms):
        part = {'znodes': znodes, 'took_ms': took_ms, 'elections': 0, 'peak_mb': 200}
        return [{recovery.JOINS[0].name: dict(part), recovery.OTHER_PRODUCT: {**part, 'p99_us': 1500}}]

    return {**results_of([], [], []), 'samples': {RECOVERIES[0]: {'paddock': ensemble(1000000, 1000), 'java': ensemble(1000000, 4000)},
                                                  RECOVERIES[1]: {'paddock': ensemble(10000000, 9000), 'java': ensemble(3000000, 12000)}}}


def test_the_table_names_a_smaller_tree_of_zookeeper_and_the_product_of_the_leader(folder):
    text = changed_by(complete_results(), folder)['docs/performance.md', 'recovery']
    assert '| ZooKeeper, 1 million znodes | Paddock, 10 million znodes | ZooKeeper, only 3 million znodes |' in text
    assert '| an empty follower joins: plain, idle | 1.0 s | 4.0 s | 9.0 s | 12 s |' in text
    assert 'joins a ZooKeeper leader, under load | – | 4.0 s (p99 1.5 ms) | – | 12 s (p99 1.5 ms) |' in text


def test_an_election_in_one_round_of_three_is_reported():
    results = complete_results()
    rounds = results['samples'][RECOVERIES[0]]['paddock']
    rounds += [copy.deepcopy(rounds[0]) for _ in range(2)]
    rounds[1][recovery.JOINS[0].name]['elections'] = 1
    text = report.recovery_times(results)
    assert '| 1.0 s (elections: 1) |' in text and '| elections during all operations | 1 | 0 | 0 | 0 |' in text


def test_a_failed_operation_is_shown_but_not_published(folder):
    results = complete_results()
    results['samples'][RECOVERIES[1]]['java'][0][recovery.BACKUP] = {'failed': 1, 'znodes': 3000000}
    assert '| backup | – | – | – | failed |' in report.section(results, 'recovery')
    assert changed_by(results, folder) == {}


def test_a_resumed_run_keeps_its_sizes_and_adds_the_selected_measurements(folder, monkeypatch):
    def options_of(*words):
        monkeypatch.setattr(sys, 'argv', ['run.sh', '--server', sys.executable, '--out', str(folder), *words])
        return run.parse()

    first = options_of('--only', RECOVERIES[0], '--systems', 'redis', '--znodes', '2000,3000')
    monkeypatch.setattr(run.systems, 'versions', lambda *_: {})
    run.save(first, run.describe(None, first))
    second = options_of('--resume', '--only', 'recovery', '--systems', 'java')
    run.load_results(second)
    assert (second.only, second.systems, second.znodes) == (['recovery'], 'java', [2000, 3000])
