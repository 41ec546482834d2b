"""report.py -- writes the results of run.py into docs/failover.md."""

import json
import re
from pathlib import Path

from comparison.faults import SCENARIOS
from harness.options import ROOT

RESULTS = Path(ROOT, 'build-test/comparison')
PAGE = Path(ROOT, 'docs/failover.md')
HEADINGS = ('scenario', 'servers', 'other clients: read', 'write', 'affected clients: read', 'write', 'disconnects',
            'expired sessions')


def cells(scenario, system):
    clients = json.loads((RESULTS / f'{scenario}-{system}.json').read_text())
    for affected in (False, True):
        for operation in ('read', 'write'):
            waits = [one['wait'] for one in clients if (one['affected'], one['operation']) == (affected, operation)]
            yield '%.1f s' % max(waits) if waits else '–'
    for count in ('disconnects', 'expired'):
        yield str(sum(one[count] for one in clients))


def table():
    rows = [HEADINGS, ['---'] * len(HEADINGS)]
    for name, scenario in SCENARIOS.items():
        title = name.replace('_', ' ').replace('dns', 'DNS').replace('cpu', 'CPU')
        rows += [[f'**{title}**', 'Paddock', *cells(name, 'Paddock')], [scenario.__doc__, 'ZooKeeper', *cells(name, 'ZooKeeper')]]
    return '\n'.join('| %s |' % ' | '.join(row) for row in rows)


if __name__ == '__main__':
    PAGE.write_text(re.sub(r'(?s)(tests/comparison/report.py -->).*?(<!-- end of generated)',
                           lambda match: f'{match[1]}\n\n{table()}\n\n{match[2]}', PAGE.read_text()))
