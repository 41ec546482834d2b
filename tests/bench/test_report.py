"""test_report.py -- tests the method of a run, and what it writes into the manual."""
import itertools
import re
import shutil
from pathlib import Path

import pytest

from bench import builds, capacity, ensemble, loads, report, run, warmup
from bench.measurements import MEASUREMENTS
from harness.options import ROOT
from harness.server import JAVA

PAGES = {page for part in report.PUBLISHED.values() for page in part.pages}


def results_of(names, ours, java, netty=None):
    """Results in which each of NAMES has the figures OURS, JAVA and NETTY (by default as JAVA) in its rounds."""
    def rounds(figures):
        return [dict.fromkeys(('load', 'get', 'set', 'empty', 'tree'), dict.fromkeys(('rate', 'resident_mb', 'p99_us', 'servers_us'), one))
                for one in figures]

    return {'date': '2001-02-03', 'settings': {'seconds': 3}, 'versions': {'paddock': '1', 'java': '3'},
            'machine': {'cores': 2, 'processor': 'P', 'memory_gb': 1, 'system': 'S'},
            'samples': {name: {'paddock': rounds(ours), 'java': rounds(java), 'netty': rounds(netty or java)} for name in names}}


def generated(root):
    """{(page, name): text} of the generated sections."""
    pattern = '%s(.*?)%s' % (report.BEGIN % '([^>]*)', report.END)
    return {(page, name): text for page in PAGES for name, text in re.findall(pattern, Path(root, page).read_text(), re.S)}


def changed_by(results, folder):
    """The generated sections that RESULTS change in a copy of the manual."""
    Path(folder, 'docs/developing').mkdir(parents=True)
    for page in PAGES:
        shutil.copy(Path(ROOT, page), Path(folder, page))
    report.write_manual(results, Path(folder))
    return dict(generated(folder).items() - generated(ROOT).items())


def test_every_table_names_measurements_that_exist():
    rows = (*report.ONE_SERVER, *report.THREE_SERVERS, *report.TLS, *report.ENSEMBLES)
    published = (name for part in report.PUBLISHED.values() for name in part.names)
    assert {*published, *(row.name for row in rows)} <= {one.name for one in MEASUREMENTS}


def test_one_run_measures_what_the_manual_needs_and_nothing_else():
    taken = {(one.name, system) for one, systems in run.published(report.PUBLISHED.values()) for system in systems if system != 'before'}
    assert taken == {pair for part in report.PUBLISHED.values() for pair in part.needs()}


def test_the_readme_and_the_manual_show_the_same_results():
    texts = generated(ROOT)
    assert set(texts) == {(page, name) for name, part in report.PUBLISHED.items() for page in part.pages}
    assert set(texts['README.md', 'summary'].splitlines()) < set(texts['docs/performance.md', 'headline'].splitlines())
    assert all(row.label in texts['README.md', 'summary'] for row in report.SUMMARY)
    assert all(row.label in texts['docs/performance.md', 'headline'] for row in report.HEADLINE)


def test_a_partial_run_rewrites_its_tables_with_two_digits_and_the_range_of_the_ratio(folder):
    changed = changed_by(results_of(report.HEADLINE_NAMES, [9960, 12345, 30000], [4980, 4000, 5000]), folder)
    assert set(changed) == {('README.md', 'summary'), ('docs/performance.md', 'headline')}
    assert 'the same clients | 12,000 | 5,000 | 3.1 (2.0 to 6.0) |' in changed['docs/performance.md', 'headline']


def test_the_ratio_of_two_runs_lies_between_their_ratios():
    row = report.STANDALONE[0]

    def ratio(ours, java):
        return report.ratios(results_of([row.name], ours, java), row)[0]

    first, second = ([40, 40, 40], [10, 10, 10]), ([80, 80, 80], [10, 20, 20])
    assert ratio(*first) == ratio(*second) == ratio(first[0] + second[0], first[1] + second[1]) == 4


@pytest.mark.parametrize('java, netty', [([20], [50]), ([50], [20])])
def test_a_ratio_is_against_the_better_connection_factory_and_needs_both(java, netty):
    rate, memory = report.STANDALONE[0], report.MEMORY[0]
    results = results_of([rate.name, memory.name], [100], java, netty)
    assert '| 100 | 50 | 2.0 |' in report.table([rate])(results)
    assert '| 100 MB | 20 MB | 0.20 |' in report.table([memory])(results)
    del results['samples'][memory.name]['netty']
    assert report.advantage(results, memory) == '–' and not report.published_rows((), [memory], report.BOTH).is_measured(results)


def test_the_kind_netty_selects_that_factory():
    for server in (loads.new_server(loads.NETTY), ensemble.Three([loads.NETTY])[1]):
        assert server.is_java and 'Netty' in server.settings()['serverCnxnFactory']


def test_latency_and_cpu_time_at_the_fixed_rate_share_a_line():
    text = report.table(report.PRODUCTION)(results_of(['production: fixed rate'], [10], [30]))
    assert text.endswith('p99 latency; CPU time per request | 10 µs; 10 µs | 30 µs; 30 µs | 3.0; 3.0 |')


@pytest.mark.parametrize('rate, verdict', [(1, 'NO'), (3, 'yes'), (5, 'NO')])
def test_a_repeated_run_is_compared_with_the_range_of_the_earlier_one(rate, verdict):
    names = report.HEADLINE_NAMES[:1]
    text = report.repetition(results_of(names, [2, 4], [1, 1]), results_of(names, [2, 4, rate], [1, 1, 1]))
    assert text.endswith('| 3.0 (2.0 to 4.0) | %.1f | %s |' % (rate, verdict))


def test_a_table_with_a_missing_measurement_is_left_alone(folder):
    assert changed_by(results_of(report.HEADLINE_NAMES[1:], [2], [1]), folder) == {}


@pytest.mark.parametrize('jvms, rising_steps, seconds', [(0, 0, 6), (1, 0, 60), (3, 0, 120), (1, 15, 105)])
def test_a_warm_up_lasts_until_the_rate_is_stable_and_a_minute_for_a_jvm(jvms, rising_steps, seconds):
    rates = (2 ** min(step, rising_steps) for step in itertools.count())
    assert warmup.until_stable([lambda _: next(rates)], jvms) == seconds


def test_a_shared_warm_up_is_longer_and_continues_for_a_workload_whose_rate_rises():
    rates = (2 ** min(step, 15) for step in itertools.count())
    assert warmup.until_stable([lambda _: 1, lambda _: 2], 1) == 70
    assert warmup.until_stable([lambda _: 1, lambda _: next(rates)], 1) == 70 + 7 * 2.5


def test_a_rate_that_keeps_rising_is_not_measured():
    rates = (2 ** step for step in itertools.count())
    with pytest.raises(RuntimeError, match='still rises'):
        warmup.until_stable([lambda _: next(rates)], 1)


def test_no_measured_jvm_has_the_options_for_short_runs():
    assert [server.java_options for server in (loads.new_server(JAVA), ensemble.Three([JAVA])[1])] == [(), ()]


def test_builds_with_different_flags_are_not_compared(folder):
    def build(name, lto):
        Path(folder, name).mkdir()
        Path(folder, name, 'CMakeCache.txt').write_text(
            'CMAKE_C_FLAGS:STRING=-O2 -ffile-prefix-map=%s=.\nZK_LTO:BOOL=%s\n' % (name, lto))
        return Path(folder, name, 'bin/zkserver')

    first = build('first', 'ON')
    builds.require_same_flags(first, build('same', 'ON'))
    with pytest.raises(SystemExit, match='ZK_LTO'):
        builds.require_same_flags(first, build('other', 'OFF'))


def test_the_capacity_model_names_the_first_limit():
    def writes(members, syncs):
        return {'leader': 5 + members + 20 * members * syncs, 'follower': 18 + 30 * syncs, 'other': 4 + 30 * syncs,
                'leader disk': 1, 'bytes': 456, **{role + ' syncs': syncs for role in ('leader', 'follower', 'other')}}

    model = capacity.Model({'reads': {'follower': 10}, 'writes': writes(3, 0.01), 'writes of five': writes(5, 0.02),
                            'small batches': writes(3, 0.2), 'small batches of five': writes(5, 0.3)})
    assert model.predict(7, 1, 0.1) == pytest.approx({'leader': 2 + 12 + 14, 'follower': 2 + 4 + 3, 'bytes': 1368})
    assert model.limit(5, 0, 128, 1e9) == (500000, 'main thread')
    assert model.limit(3, 1, 4096, 1e9) == (pytest.approx(14800, rel=0.01), 'network')


def test_a_round_in_which_the_jvm_compiles_is_repeated():
    rounds = [{'servers_us': 100, 'cpu_us': {'C2 CompilerThre': us, 'main': 100 - us}} for us in (15, 3, 1, 0)]
    assert warmup.without_compilation(iter(rounds).__next__) is rounds[2]
    with pytest.raises(RuntimeError):
        warmup.without_compilation(lambda: rounds[0])
