"""test_report.py -- tests what a run with --headline writes into the manual, and what it leaves."""
import re
import shutil
from pathlib import Path

from bench import report
from bench.measurements import MEASUREMENTS
from harness.options import ROOT

PAGES = ('README.md', 'docs/performance.md')
FIGURES = {'rate': 1000, 'p50_us': 10, 'median_ms': 20, 'resident_mb': 6, 'times': 5, 'cpu_us': {'zkserver': 2}}


def brief_results():
    sample = dict.fromkeys(('load', 'get', 'set', 'pause', 'empty', 'ioThreads=0', 'ioThreads=1'), FIGURES)
    return {'date': '2001-02-03', 'settings': {'seconds': 1}, 'versions': {'paddock': '1', 'java': '3'},
            'machine': {'cores': 2, 'processor': 'P', 'memory_gb': 1, 'system': 'S'},
            'samples': {name: dict.fromkeys(('paddock', 'java', 'ceiling'), [sample] * 5) for name in report.BRIEF_NAMES}}


def generated(root):
    """{name: text} of the generated sections of both pages."""
    pattern = '%s(.*?)%s' % (report.BEGIN % '([^>]*)', report.END)
    return dict(re.findall(pattern, ''.join(Path(root, page).read_text() for page in PAGES), re.S))


def test_every_table_names_measurements_that_exist():
    rows = (*report.HEADLINE, *report.ONE_SERVER, *report.THREE_SERVERS, *report.TLS)
    assert {*report.BRIEF_NAMES, *(row.name for row in rows)} <= {one.name for one in MEASUREMENTS}


def test_a_brief_run_writes_only_tables_that_name_their_own_method(folder):
    Path(folder, 'docs').mkdir()
    for page in PAGES:
        shutil.copy(Path(ROOT, page), Path(folder, page))
    report.write_manual(brief_results(), Path(folder), is_brief=True)
    old, new = generated(ROOT), generated(folder)
    assert {name for name in old if new[name] != old[name]} == {'figures', 'shapes', 'threads'}
    for name in ('figures', 'shapes', 'threads'):
        assert 'Measured on 2001-02-03' in new[name] and 'the median of 5 turns' in new[name]
    assert all(row.label in new['figures'] for row in report.HEADLINE)
