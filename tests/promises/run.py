#!/usr/bin/python3
"""run.py -- checks this tree against the interfaces of each release; see README.md.

    run.py --bin FOLDER --libs FOLDER              check all tables
    run.py --bin ... --libs ... --record RELEASE   write the tables of RELEASE, from --source and these programs
"""

import argparse
import os
import re
import shlex
import socket
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
import answers  # noqa: E402
import library  # noqa: E402

SOURCE = os.path.dirname(os.path.dirname(HERE))
HEADERS = '/src/libpaddock/include'
# The folders of the tables, oldest first.
RELEASES = ('1e6f275', '35c3186')
# A value that one rule accepts is accepted by the other too.
WIDER = {'int': 'long', 'decoded': 'decoded_long'}
# A key that can be set in one source can be set in the other too.
SOURCES = {'FILE': ('ANYWHERE',), 'PROPERTY': ('ANYWHERE', 'EITHER'), 'DEFINE': ('EITHER',)}
# Keys whose default may grow, because it only allows more.
LIMITS = ('globalOutstandingLimit',)
WITHOUT_EFFECT = ('idle', 'known', 'renamed')


def read(release: str, name: str) -> str:
    with open(os.path.join(HERE, release, name)) as f:
        return f.read()


def write(release: str, name: str, text: str) -> None:
    with open(os.path.join(HERE, release, name), 'w') as f:
        f.write(text)


def write_additions(release: str, name: str, text: str) -> None:
    """Writes the lines of TEXT that the table NAME of no earlier release has."""
    known = {line for earlier in RELEASES[:RELEASES.index(release)] for line in read(earlier, name).splitlines()}
    write(release, name, ''.join(line + '\n' for line in text.splitlines() if line not in known))


# ---- configuration ----

def list_keys(source: str) -> str:
    """One line for each key in the tree SOURCE."""
    with tempfile.TemporaryDirectory() as work:
        subprocess.run(['cc', '-I' + source + '/src', '-o', work + '/keys', HERE + '/configuration.c'], check=True)
        return subprocess.run([work + '/keys'], stdout=subprocess.PIPE, check=True).stdout.decode()


def parse_keys(text: str) -> dict[str, tuple[str, str, str, list[int]]]:
    """{key: (rule, source, default, range)}"""
    keys = {}
    for line in text.splitlines():
        rule, source, key, default, bounds = re.match(r'(\S+) (\S+) (\S+) = ?(.*?)(?: in (\S+))?$', line).groups()
        keys[key] = rule, source, default, [int(end) for end in bounds.split('..')] if bounds else []
    return keys


def is_larger_limit(now: str, was: str, key: str) -> bool:
    """Whether the default only allows more than before."""
    return key in LIMITS and int(now) > int(was)


def check_key(key: str, was: tuple[str, str, str, list[int]], now: tuple[str, str, str, list[int]]) -> str:
    if was[0] in WITHOUT_EFFECT:
        return ''
    if now[0] not in (was[0], WIDER.get(was[0])):
        return 'values are read by rule %s, no longer by %s' % (now[0], was[0])
    if now[1] != was[1] and now[1] not in SOURCES.get(was[1], ()):
        return 'it comes from %s, no longer from %s' % (now[1], was[1])
    if now[2] != was[2] and not is_larger_limit(now[2], was[2], key):
        return "the default is '%s', no longer '%s'" % (now[2], was[2])
    if was[3] and (now[3][0] > was[3][0] or now[3][1] < was[3][1]):
        return 'only %d..%d is allowed, no longer %d..%d' % tuple(now[3] + was[3])
    return ''


def check_configuration(release: str, source: str) -> list[str]:
    now = parse_keys(list_keys(source))
    problems = []
    for key, was in parse_keys(read(release, 'configuration.txt')).items():
        problem = check_key(key, was, now[key]) if key in now else 'it is not known any more'
        if problem:
            problems.append('%s: %s' % (key, problem))
    return problems


# ---- command lines ----

def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(('127.0.0.1', 0))
        return probe.getsockname()[1]


def play(release: str, programs: str) -> list[tuple[str, str, int, str]]:
    """Runs the lines of commands.txt in a new folder: [(expected code, line, code, last words)]."""
    port = free_port()
    played = []
    with tempfile.TemporaryDirectory(prefix='promises-') as work:
        with open(work + '/zoo.cfg', 'w') as f:
            f.write('tickTime=2000\ndataDir=%s/data\nclientPort=%d\nclientPortAddress=127.0.0.1\n'
                    'admin.enableServer=false\n' % (work, port))
        env = dict(os.environ, PATH=programs + ':' + os.environ['PATH'], HOME=work, ZOO_LOG_DIR=work + '/logs')
        try:
            for line in read(release, 'commands.txt').splitlines():
                if line.startswith('#'):
                    continue
                expected, command = line.split(None, 1)
                done = subprocess.run(shlex.split(command.replace('PORT', str(port))), cwd=work, env=env,
                                      stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
                played.append((expected, command, done.returncode, done.stdout.decode('utf-8', 'replace')[-300:]))
        finally:
            subprocess.run([programs + '/zkserver', '--config', work, 'stop'], env=env, stdout=subprocess.DEVNULL,
                           stderr=subprocess.DEVNULL)
    return played


def check_commands(release: str, programs: str) -> list[str]:
    return ['%s: exit code %d, no longer %s\n%s' % (command, code, expected, text)
            for expected, command, code, text in play(release, programs) if str(code) != expected]


def record_commands(release: str, programs: str) -> None:
    codes = iter(play(release, programs))
    write(release, 'commands.txt', ''.join(
        (line if line.startswith('#') else '%d %s' % (next(codes)[2], line.split(None, 1)[1])) + '\n'
        for line in read(release, 'commands.txt').splitlines()))


# ---- all ----

def check(release: str, source: str, programs: str, libs: str) -> dict[str, list[str]]:
    """{table: what differs from it}"""
    said = library.check(os.path.join(HERE, release, 'library.txt'), source + HEADERS, libs)
    problems = {'library': [said] if said else [], 'configuration': check_configuration(release, source),
                'commands': check_commands(release, programs)}
    if os.path.exists(os.path.join(HERE, release, 'answers.txt')):
        problems['answers'] = answers.check(read(release, 'answers.txt'), programs)
    return problems


def record(release: str, source: str, programs: str, libs: str) -> None:
    write_additions(release, 'library.txt', library.record(source + HEADERS, libs))
    write_additions(release, 'configuration.txt', list_keys(source))
    record_commands(release, programs)
    write(release, 'answers.txt', answers.record(read(release, 'answers.txt'), programs))


def main() -> int:
    parser = argparse.ArgumentParser(description='what the releases promised')
    parser.add_argument('--bin', required=True, help='folder of zkserver, zkcli and zktool')
    parser.add_argument('--libs', required=True, help='folder of the client libraries')
    parser.add_argument('--source', default=SOURCE, help='source tree that they were built from')
    parser.add_argument('--record', choices=RELEASES[1:], help='write the tables of this release instead of checking')
    args = parser.parse_args()
    programs, libs = os.path.abspath(args.bin), os.path.abspath(args.libs)
    if args.record:
        record(args.record, args.source, programs, libs)
        return 0
    failed = False
    for release in RELEASES:
        for name, found in check(release, args.source, programs, libs).items():
            print('%-7s%s %s' % ('FAILED' if found else 'ok', release, name))
            print(''.join('  %s\n' % problem for problem in found), end='')
            failed = failed or bool(found)
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
