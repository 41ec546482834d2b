"""test_report.py -- tests what a run writes into the manual."""
import re
import shutil
from pathlib import Path

import pytest

from bench import capacity, report
from bench.measurements import MEASUREMENTS
from harness.options import ROOT

PAGES = ('README.md', *report.PAGES)
FIGURES = {'rate': 1000, 'p50_us': 10, 'median_ms': 20, 'worst_ms': 30, 'disconnected_percent': 0, 'resident_mb': 6,
           'times': 5, 'cpu_us': {'zkserver': 2}}


def brief_results():
    sample = dict.fromkeys(('load', 'get', 'set', 'pause', 'empty', 'ioThreads=0', 'ioThreads=1'), FIGURES)
    return {'date': '2001-02-03', 'settings': {'seconds': 1}, 'versions': {'paddock': '1', 'java': '3'},
            'machine': {'cores': 2, 'processor': 'P', 'memory_gb': 1, 'system': 'S'},
            'samples': {name: dict.fromkeys(('paddock', 'java', 'ceiling'), [sample] * 5) for name in report.BRIEF_NAMES}}


def generated(root):
    """{name: text} of the generated sections of all pages."""
    pattern = '%s(.*?)%s' % (report.BEGIN % '([^>]*)', report.END)
    return dict(re.findall(pattern, ''.join(Path(root, page).read_text() for page in PAGES), re.S))


def test_every_table_names_measurements_that_exist():
    rows = (*report.HEADLINE, *report.ONE_SERVER, *report.THREE_SERVERS, *report.TLS, *report.ENSEMBLES, *report.STORMS)
    assert {*report.BRIEF_NAMES, *(row.name for row in rows)} <= {one.name for one in MEASUREMENTS}


def test_the_readme_and_the_manual_show_the_same_results(folder):
    Path(folder, 'docs/developing').mkdir(parents=True)
    for page in PAGES:
        shutil.copy(Path(ROOT, page), Path(folder, page))
    report.write_manual(brief_results(), Path(folder))
    old, new = generated(ROOT), generated(folder)
    assert all(new[name] != old[name] for name in old)
    assert all(row.label in new['figures'] for row in report.HEADLINE)
    manual = Path(ROOT, 'docs/performance.md').read_text()
    cells = re.findall(r'(?<=\| )[\d.,]+(?: \w+)?(?= \|)', old['figures'])
    assert len(cells) == 2 * len(report.HEADLINE)
    assert all('| %s ' % cell in manual for cell in cells)


def test_the_capacity_model_names_the_first_limit():
    def writes(members, syncs):
        return {'leader': 5 + members + 20 * members * syncs, 'follower': 18 + 30 * syncs, 'other': 4 + 30 * syncs,
                'leader disk': 1, 'bytes': 456, **{role + ' syncs': syncs for role in ('leader', 'follower', 'other')}}

    model = capacity.Model({'reads': {'follower': 10}, 'writes': writes(3, 0.01), 'writes of five': writes(5, 0.02),
                            'small batches': writes(3, 0.2), 'small batches of five': writes(5, 0.3)})
    assert model.predict(7, 1, 0.1) == pytest.approx({'leader': 2 + 12 + 14, 'follower': 2 + 4 + 3, 'bytes': 1368})
    assert model.limit(5, 0, 128, 1e9) == (500000, 'main thread')
    assert model.limit(3, 1, 4096, 1e9) == (pytest.approx(14800, rel=0.01), 'network')
