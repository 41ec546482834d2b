#!/usr/bin/python3
"""reconfig_commands.py -- types every form of `config` and `reconfig` and compares what ZooKeeper prints with ours.

    reconfig_commands.py [--server PATH] [--cli PATH] [--verbose]

The lines of LINES are sent to Java's zkCli and to ours, on an ensemble of Java servers and on one of ours,
each time on new servers: four runs. Java's on Java's is the reference. Ports, versions, times and zxids are
masked. Then the example of the tutorials is typed in ours, whose second -add Java's zkCli ignores: one command
makes a voter an observer at another client port, adds a server and removes one.

The last line is 'N passed, N failed'.
"""

import argparse
import os
import re
import time

import members
import reconfig
import servers
import cli

# {2} is the server line of server 2, {2o} the same as observer, {2p} at another client port, {2x} without one.
LINES = (
    'config', 'config -c', 'config -s', 'config -w', 'config -x', 'config /x', 'reconfig', 'reconfig -s',
    'reconfig -remove 4', 'addauth digest super:secret',
    'reconfig -add foo', 'reconfig -add 5=foo', 'reconfig -add 5={5x}', 'reconfig -add x={5}', 'reconfig -remove x',
    'reconfig -add 5=10.0.0.1:2888:3888:leader;2181', 'reconfig -add',
    'reconfig -v zz -remove 4', 'reconfig -v 1 -remove 4', 'reconfig -v', 'reconfig -v 1',
    'reconfig -file /none/none', 'reconfig -file FILE -members 1={1}', 'reconfig -add 5={5} -file FILE',
    'reconfig -members 1={1} -remove 4', 'reconfig -members server.1={1}', 'reconfig -members ""',
    'reconfig -members server.1={1},server.2={2},foo=bar', 'reconfig -members 1={1},2={2}',
    'reconfig -remove 2,3,4', 'reconfig -remove 1,2,3,4', 'config',
    'reconfig -add 6=127.0.0.1:1:2;3,7=127.0.0.1:4:5;6,8=127.0.0.1:7:8;9,9=127.0.0.1:10:11;12',
    'reconfig -remove 99', 'reconfig -remove 4', 'config', 'config -c', 'reconfig -remove 4', 'reconfig -s -add 4={4}',
    'reconfig -add SERVER.5={5}', 'reconfig -remove 5,4', 'reconfig -add 4={4},server.5={5o}',
    'reconfig -v VERSION -remove 5', 'reconfig -v VERSION -s -add 5={5}',
    'reconfig -members server.1={1},server.2={2},server.3={3},server.5={5}', 'config -s',
    'reconfig -members server.1={1},server.2={2},server.3={3},group.1=1:2:3,weight.1=2', 'config', 'config -c',
    'reconfig -add 5={5}', 'reconfig -file FILE', 'reconfig -file FILE -v VERSION', 'reconfig -add 2={2p}', 'config',
)
# Log lines, and what ours adds after a lost connection and after a refusal.
OURS = re.compile(r'\d{4}-\d\d-\d\d |whether it was committed is not known|cause: ')
# What the tutorials show after their example, in order.
TUTORIAL = 'reconfig --add 2={2op} --add 5={5o} -remove 4', (
    'Committed new configuration:',
    'server.1=127.0.0.1:quorum1:election1:participant;CONNECT',
    'server.2=127.0.0.1:quorum2:election2:observer;0.0.0.0:OTHER',
    'server.3=127.0.0.1:quorum3:election3:participant;127.0.0.1:client3',
    'server.5=127.0.0.1:quorum5:election5:observer;0.0.0.0:client5',
    'version=VERSION')


def start(kind):
    """Servers 1 to 3 vote, 4 observes, 5 runs and is not listed; 3 leads."""
    ensemble = reconfig.Ensemble({sid: kind for sid in (1, 2, 3, 4)}, observers=(4,))
    ensemble.start(leader=3)
    ensemble.join(5, kind)
    return ensemble


def fill(ensemble, line, other_port):
    def server(found):
        member, forms = ensemble[int(found.group(1))], found.group(2)
        text = '127.0.0.1:%d:%d' % (member.quorum_port, member.election_port)
        text += ':observer' if 'o' in forms or member.observer else ''
        return text if 'x' in forms else text + ';%d' % (other_port if 'p' in forms else member.port)
    return re.sub(r'\{(\d)(\w*)\}', server, line)


def masked(ensemble, rows, other_port):
    """ROWS, sorted, because Java has no order of servers, with names instead of ports and versions."""
    text = '\n'.join(row for row in rows if not OURS.match(row)).replace('commmitted', 'committed')
    for member in ensemble.members.values():
        for name, port in (('client', member.port), ('quorum', member.quorum_port), ('election', member.election_port)):
            text = re.sub(r'\b%d\b' % port, '%s%d' % (name, member.sid), text)
    text = re.sub(r'\b%d\b' % other_port, 'OTHER', text)
    rows = re.sub(r'(?m)^(version=|)[0-9a-f]{9,}( |$)', r'\1VERSION\2', text).split('\n')
    return sorted(' '.join(sorted(re.split('[ ,]', row))) if row.startswith('VERSION ') else row for row in rows)


def present_version(member):
    """The version of the list, as soon as MEMBER serves."""
    for _ in range(100):
        for row in reconfig.read_list(member):
            if row.startswith('version='):
                return row[8:]
        time.sleep(0.1)
    raise members.Failed('%s does not serve' % member.describe())


def play(kind, command, lines):
    """[(line, rows)] of one client on a new ensemble."""
    ensemble = start(kind)
    results = []
    try:
        other_port = members.free_ports(1)[0]
        path = ensemble.home + '/servers.txt'
        with open(path, 'w') as f:
            f.write('\n'.join('server.%d=%s' % (sid, ensemble[sid].line()) for sid in (1, 2, 3, 4)) + '\n')
        client = cli.Client(command, ensemble[1].address)
        for line in lines:
            version = next(row[8:] for row in reconfig.read_list(ensemble[1]) if row.startswith('version='))
            typed = fill(ensemble, line.replace('VERSION', version).replace('FILE', path), other_port)
            rows = cli.rewrite(line, client.run(typed))
            results.append((line, [row.replace(path, 'FILE') for row in masked(ensemble, rows, other_port)]))
        client.close()
        results.append(('(events)', client.events))
    finally:
        ensemble.close()
    return results


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.add_argument('--cli')
    parser.add_argument('--verbose', action='store_true')
    args = parser.parse_args()
    ours = [os.path.abspath(args.cli or os.path.join(os.path.dirname(args.server), 'zkcli')), '-compat', cli.RELEASE]
    servers.check_available(args.server)
    servers.check_available('java')
    java = cli.java_command(None)
    reference = play('java', java, LINES)
    if args.verbose:
        for line, rows in reference:
            print('%s\n%s' % (line, '\n'.join('    ' + row for row in rows)))
    passed = failed = 0
    for name, command, kind in (('our zkcli, Java servers', ours, 'java'), ("Java's zkCli, our servers", java, args.server),
                                ('our zkcli, our servers', ours, args.server)):
        for (line, expected), (_, rows) in zip(reference, play(kind, command, LINES)):
            if rows == expected:
                passed += 1
                continue
            failed += 1
            print('FAILED  %s: %s\n%s\n  instead of\n%s' % (
                name, line, '\n'.join('    ' + row for row in rows), '\n'.join('    ' + row for row in expected)),
                flush=True)
    line, expected = TUTORIAL
    rows = play(args.server, ours, ('addauth digest super:secret', line))[1][1]
    if rows == sorted(expected):
        passed += 1
    else:
        failed += 1
        print('FAILED  the example of the tutorials\n    ' + '\n    '.join(rows))
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    servers.skip_main(main)
