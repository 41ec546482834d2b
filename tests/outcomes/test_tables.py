"""Holds the present code to the outcome tables, and its column to that of the last release."""

import sys

import pytest

from harness import options
from harness.processes import environment, run
from outcomes import table
from outcomes.cases import TABLES
from outcomes.ranking import is_worse

# Cases that a release has got wrong, and their neighbours. `unix/test.sh outcomes` plays all cases.
SAMPLE = {
    'files': ('one-dir deleted newest-snapshot+current-log', 'two-dirs deleted newest-snapshot+current-log',
              'one-dir emptied current-log', 'two-dirs deleted older-logs', 'one-dir deleted markers'),
    'start': ('standalone data=first log=other', 'standalone data=current log=empty', 'standalone data=empty log=current',
              'standalone data=older log=current', 'member data=current log=empty'),
    'accident': ('ran-standalone-sessions first-after-full-stop', 'empty-disk while-others-serve',
                 'older-copy while-others-serve'),
    'lists': ('3-to-5 leader=3 kill after-restart-2',),
    'certificates': ('self-signed new-issuer next-follower',),
}


@pytest.mark.needs('openssl', 'ss')
@pytest.mark.parametrize('name', TABLES)
def test_a_sample_of_the_cells_matches_the_file(build, tmp_path, name):
    assert set(SAMPLE[name]) <= set(TABLES[name])
    cases = [word for case in SAMPLE[name] for word in ('--only', case)]
    run(sys.executable, '-m', 'outcomes.play', 'present', name, '--check', *cases, '--jobs', 1, '--build', build.folder,
        '--logs', tmp_path, env=environment(PYTHONPATH=options.TESTS), seconds=600)


@pytest.mark.parametrize('name', TABLES)
def test_every_cell_is_played(name):
    assert [case for case, row in table.read(name).items() if table.NOT_PLAYED in row.values()] == []


@pytest.mark.parametrize('name', TABLES)
def test_no_cell_is_worse_than_in_the_last_release_without_a_reason(name):
    assert [case for case, row in table.read(name).items()
            if is_worse(row['present'], row['release']) and not row[table.REASON]] == []
