"""Writes the results of the application tests, on Paddock and on ZooKeeper, into docs/developing/measurements.md."""

import json
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Only applications whose workload waits for ZooKeeper. The times of the others do not show a failover.
APPLICATIONS = {
    'Kafka 3.9.2': 'three brokers', 'BookKeeper 4.18.2': 'three bookies', 'Pulsar 4.2.4': 'a broker, a bookie',
    'Patroni 4.1.5': 'a primary, a standby',
}
DISRUPTIONS = ('leader suspended, clients on followers', 'leader suspended, clients on leader', 'leader killed',
               'followers restarted', 'rolling restart')


def cell(effect):
    counts = {'errors': sum(effect['errors'].values()), 'lost sessions': effect['sessions_lost']}
    seconds = max(effect['longest_write_ms'], effect['longest_admin_ms'] or 0) / 1000
    return '%.1f s' % seconds + ''.join('; %s: %d' % item for item in counts.items() if item[1])


def row(application, server):
    name = ('%s-%s.json' % (application.split()[0], server)).lower()
    results = json.loads((ROOT / 'build-test/applications/results' / name).read_text())
    effects = {effect['disruption']: effect for effect in results['effects']}
    title = '%s: %s' % (application, APPLICATIONS[application]) if server == 'Paddock' else ''
    return [title, server, *(cell(effects[disruption]) for disruption in DISRUPTIONS)]


def main():
    rows = [['application', 'servers', *DISRUPTIONS], ['---'] * (len(DISRUPTIONS) + 2),
            *(row(application, server) for application in APPLICATIONS for server in ('Paddock', 'ZooKeeper'))]
    table = ''.join('| %s |\n' % ' | '.join(cells) for cells in rows)
    page = ROOT / 'docs/developing/measurements.md'
    page.write_text(re.sub(r'(?s)(?<=report\.py -->\n).*?(?=<!-- end)', '\n%s\n' % table, page.read_text()))


if __name__ == '__main__':
    main()
