#!/usr/bin/python3
"""stored.py -- opens what release 35c3186 stored: data directories, an archive, backups and an export.

    tests/promises/stored.py --bin build/bin [--only NAME]

tests/golden/README.md says what has to hold for each file.  Their configurations name the ports 27900 to 27944 of 127.0.0.1.
"""

import argparse
import contextlib
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / 'conformance'))
import golden  # noqa: E402
import raw  # noqa: E402
import servers  # noqa: E402
import wire as w  # noqa: E402

FILES = golden.GOLDEN / 'paddock-35c3186'
SECONDS = 120


class Configured(servers.Server):
    """A server that runs with the zoo.cfg that is in its folder."""

    def __init__(self, kind: str, home: Path, port: int):
        super().__init__(kind, home=str(home), props={
            'zookeeper.DigestAuthenticationProvider.superDigest': servers.SUPER_DIGEST})
        self.port = port

    def _write_config(self) -> str:
        return self.home + '/zoo.cfg'


class Sample:
    """One file of the release, and a folder to open it in."""

    def __init__(self, programs: Path, name: str, home: Path):
        self.programs, self.name, self.home = programs, name, home
        self.zkserver = str(programs / 'zkserver')
        self.expected = json.loads((FILES / (name + '.expected.json')).read_text())

    def unpack(self) -> None:
        """Puts the new folder in the place of the one in which the files were written."""
        golden.unpack(FILES / (self.name + '.tar.gz'), self.home)
        for path in [*self.home.rglob('zoo.cfg'), *self.home.rglob('paddock.archive')]:
            path.write_text(re.sub(r'=/.*?/%s/' % self.name, '=%s/' % self.home, path.read_text()))

    def run(self, program: str, *words: object, typed: str = '') -> str:
        done = subprocess.run([self.programs / program, *map(str, words)], input=typed.encode(), cwd=self.home,
                              capture_output=True, timeout=SECONDS)
        if done.returncode != 0:
            raise raw.Failed('%s %s ends with %d: %s' % (program, words, done.returncode, done.stderr.decode()))
        return done.stdout.decode()

    def as_superuser(self, server: servers.Server, command: str) -> str:
        return self.run('zkcli', '-server', server.address, typed='addauth digest super:secret\n%s\n' % command)

    def serve(self, folder: str = '.') -> servers.Server:
        """A server of FOLDER/data."""
        return golden.make_server(self.zkserver, str(self.home / folder))


def read_tree(server: servers.Server) -> dict:
    with contextlib.closing(golden.super_session(server)) as conn:
        return golden.read_tree(conn)


def expect_nodes(server: servers.Server, nodes: dict, is_list_rewritten: bool = False) -> None:
    """The start of a member, and a restore of a moment, write /zookeeper/config again, with another stat."""
    found = read_tree(server)
    golden.compare_nodes(nodes, found, is_list_rewritten, False)
    raw.expect('the list of servers', found[golden.CONFIG]['data'], nodes[golden.CONFIG]['data'])


def expect_lines(what: str, printed: str, expected: list[dict]) -> None:
    """A line may have more members than the release printed."""
    lines = [json.loads(line) for line in printed.splitlines() if line.startswith('{')]
    for line, wanted in zip(lines, expected):
        raw.expect(what, {name: line[name] for name in wanted if name in line}, wanted)
    raw.expect('lines of ' + what, len(lines), len(expected))


def create(server: servers.Server, path: str, flags: int = 0) -> str:
    with contextlib.closing(golden.super_session(server)) as conn:
        reply = conn.call(1, w.CREATE, w.create(path, b'new', flags=flags))
    raw.expect('create ' + path, reply.err, 0)
    return golden.plain(reply.body)[0]


def standalone(sample: Sample) -> None:
    sample.unpack()
    with sample.serve() as server:
        expect_nodes(server, sample.expected['nodes'])
        expect_lines('zkcli history', sample.as_superuser(server, 'history --json /app'), sample.expected['changes'])


def ensemble(sample: Sample) -> None:
    sample.unpack()
    with contextlib.ExitStack() as stack:
        members = {sid: Configured(sample.zkserver, sample.home / sid, member['port'])
                   for sid, member in sample.expected['members'].items()}
        for member in members.values():
            stack.callback(member.close)
        servers.start_together(members.values())
        for member in members.values():
            expect_nodes(member, sample.expected['nodes'], is_list_rewritten=True)
        leaders = [sid for sid, member in members.items() if 'Mode: leader' in servers.four_letter(member.port, 'srvr')]
        raw.expect('leaders', len(leaders), 1)
        leaving = min(set(members) - set(leaders))
        printed = sample.as_superuser(members[leaders[0]], 'reconfig -remove ' + leaving)
        raw.expect('the list after reconfig', set(re.findall(r'^server\.(\d+)=', printed, re.M)), set(members) - {leaving})
        create(members[leaders[0]], '/after')


def archive(sample: Sample) -> None:
    expected = sample.expected
    sample.unpack()
    expect_lines('zktool history', sample.run('zktool', 'history', '--json', '/app', 'zoo.cfg'), expected['history'])
    (sample.home / 'then').mkdir()
    sample.run('zktool', 'restore', '--at', expected['at']['zxid'], '--to', 'then/data', 'zoo.cfg')
    with sample.serve('then') as server:
        expect_nodes(server, expected['at']['nodes'], is_list_rewritten=True)
    with open(sample.home / 'zoo.cfg', 'a') as f:
        f.write('clientPortAddress=127.0.0.1\n')
    with Configured(sample.zkserver, sample.home, expected['port']) as server:
        expect_nodes(server, expected['nodes'])
        expect_lines('the feed', sample.as_superuser(server, 'history --json /app'), expected['changes'])
        goes_on_archiving(sample, server)


def goes_on_archiving(sample: Sample, server: servers.Server) -> None:
    """The log that the release left open reaches the same folder, and the history has no gap."""
    folder = sample.home / 'archive/standalone'
    before = set(folder.glob('log.*.gz'))
    made = []
    while set(folder.glob('log.*.gz')) == before or not made:
        raw.expect('a new log is archived', len(made) < 2000, True)
        made.append({'op': 'create', 'path': create(server, '/app/later%d' % len(made))})
    raw.expect('folders of the archive', [path.name for path in folder.parent.iterdir() if path.is_dir()], ['standalone'])
    server.stop()
    expect_lines('zktool history afterwards', sample.run('zktool', 'history', '--json', '/app', 'zoo.cfg'),
                 sample.expected['history'] + made)


def backup(sample: Sample) -> None:
    sample.run('zktool', 'restore', FILES / sample.expected['file'], 'data')
    with sample.serve() as server:
        expect_nodes(server, sample.expected['nodes'])


def export(sample: Sample) -> None:
    with sample.serve() as server:
        sample.as_superuser(server, 'import "%s"' % (FILES / sample.expected['file']))
        found = {path: (node['data'], golden.flat_acl(node['acl']))
                 for path, node in read_tree(server).items() if path.startswith('/app')}
        raw.expect('data and ACLs', found, {path: (node['data'], golden.acl_of(node['acl']))
                                            for path, node in sample.expected['nodes'].items()})
        name = sample.expected['nextSequential']
        raw.expect('the next sequential name', create(server, name.rstrip('0123456789'), flags=2), name)


KINDS = {check.__name__: check for check in (standalone, ensemble, archive, backup, export)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument('--bin', required=True, help='folder of zkserver, zkcli and zktool')
    parser.add_argument('--only', default='')
    args = parser.parse_args()
    names = [path.name.split('.')[0] for path in sorted(FILES.glob('*.expected.json')) if args.only in path.name]
    failed = 0
    for name in names:
        with tempfile.TemporaryDirectory(prefix='promises-') as home:
            sample = Sample(Path(args.bin).resolve(), name, Path(home))
            try:
                KINDS[sample.expected['kind']](sample)
                print('ok     ' + name, flush=True)
            except (raw.Failed, golden.Failure, servers.StartFailed) as problem:
                print('FAILED %s: %s' % (name, problem), flush=True)
                failed += 1
    print('%d passed, %d failed' % (len(names) - failed, failed))
    return 1 if failed or not names else 0


if __name__ == '__main__':
    sys.exit(main())
