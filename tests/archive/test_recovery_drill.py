"""Destroys random disks of an ensemble under writes, and recovers it with the commands of docs/recovery.md."""

import contextlib
import gzip
import itertools
import os
import random
import re
import shutil
import threading
import time
from pathlib import Path

import pytest

from ensemble import steps
from harness import cleanup, options, wire as w
from harness.client import Client
from harness.processes import run
from harness.trees import same_tree
from harness.waiting import let_pass, wait_for

pytestmark = pytest.mark.no_retry('checks for lost writes')

OBSERVER = 4


def typed(start):
    """The command of the manual that begins with START, for four members."""
    page = Path(options.ROOT, 'docs/recovery.md').read_text()
    return re.search(r'^ *(?:\$ )?(%s.*)' % start, page, re.M)[1].replace('1,2,3', '1,2,3,4').replace('1 2 3', '1 2 3 4')


def paths_in(files):
    contents = (gzip.decompress(file.read_bytes()) if file.suffix == '.gz' else file.read_bytes() for file in files)
    return {path.decode() for content in contents for path in re.findall(rb'/write-\d{8}', content)}


class Drill:
    def __init__(self, build, seed):
        self.build, self.chance, self.home = build, random.Random(seed), Path(cleanup.folder())
        self.acknowledged, self.numbers, self.highest_zxid = {}, itertools.count(), 0
        self.ensemble = steps.patient([build.server] * 4, [OBSERVER], {'snapCount': self.chance.choice([100, 100000])})
        (self.home / 'archive').mkdir()
        (self.home / 'pseudo-cluster').symlink_to(self.ensemble.home)
        for member in self.chance.sample(list(self.ensemble), 2):
            member.cfg.update({'archive.dir': self.home / 'archive', 'archive.maxAge': '2s'})
        for member in self.chance.sample(list(self.ensemble), 2):
            member.cfg['dataLogDir'] = member.home + '/datalog'
        self.ensemble.start()

    def shell(self, command):
        return run('sh', '-ec', command, cwd=self.home,
                   env={**os.environ, 'PATH': self.build.bin + ':' + os.environ['PATH']}).stdout

    def write(self, member, halt):
        while not halt.wait(0.05):
            with contextlib.suppress(OSError), Client(member) as client:
                while not halt.wait(0.01):
                    path = '/write-%08d' % next(self.numbers)
                    reply = client.ask(w.CREATE2, w.create(path))
                    if reply.err == w.OK:
                        self.acknowledged[path] = reply.body[1].czxid

    def wait_for_writes(self):
        goal = len(self.acknowledged) + self.chance.randrange(10, 100)
        wait_for(lambda: len(self.acknowledged) >= goal, 'more writes')

    def crash_under_writes(self):
        """Leaves the backup, the archive and the members at different zxids."""
        halt = threading.Event()
        cleanup.at_end(halt.set)
        writers = [threading.Thread(target=self.write, args=(member, halt), daemon=True) for member in self.ensemble]
        for writer in writers:
            writer.start()
        self.wait_for_writes()
        run(self.build.cli, '-server', self.ensemble[1].address, 'backup', '-o', self.home / 'backup.gz')
        for _ in range(self.chance.randrange(3)):
            victim = self.chance.choice([self.ensemble.leader(), *self.ensemble])
            victim.kill()
            self.wait_for_writes()
            self.ensemble.start()
        for member in self.chance.sample(list(self.ensemble), 4):
            member.kill()
            let_pass(self.chance.uniform(0, 1.5) if len(self.ensemble.up()) == 3 else self.chance.choice([0, 0.1]))
        halt.set()
        for writer in writers:
            writer.join()
        self.highest_zxid = max(self.acknowledged.values())

    def destroy_disks(self):
        """Returns the files of the sources that are intact."""
        lost = self.chance.sample([1, 2, 3], self.chance.choice([2, 3])) + self.chance.choice([[], [OBSERVER]])
        intact = [self.home / 'backup.gz', *self.home.glob('archive/*/[ls]*.gz')]
        for member in self.ensemble:
            disks = [disk for disk in (member.data_dir, member.cfg['dataLogDir']) if disk]
            if member.sid in lost:
                for disk in self.chance.sample(disks, self.chance.randint(1, len(disks))):
                    shutil.rmtree(disk)
            else:
                intact += [log for disk in disks for log in Path(disk).glob('version-2/log.*')]
        return intact

    def survive_a_disaster(self):
        self.crash_under_writes()
        recoverable = paths_in(self.destroy_disks())
        report = self.shell(typed('zktool recover pseudo-cluster'))
        print(report)
        announced = int(re.search(r'Any writes after zxid (0x\w+)', report)[1], 16)
        self.shell(typed('zktool recover --to'))
        self.shell(typed('for id in'))
        tree = same_tree(self.ensemble.start())
        lost = {path: self.acknowledged.pop(path) for path in set(self.acknowledged) - set(tree)}
        print('%d acknowledged writes are present, %d are lost' % (len(self.acknowledged), len(lost)))
        assert [path for path, zxid in lost.items() if zxid <= announced] == [], 'their loss was not announced'
        assert set(lost) & recoverable == set(), 'an intact source had them'
        assert self.highest_zxid < Client(self.ensemble[1]).set('/', b'').mzxid < 2 ** 53
        self.shell('rm -rf pseudo-cluster/*/data.old')


@pytest.mark.parametrize('seed', [1, 2, 3])
def test_each_acknowledged_write_is_present_or_announced_as_lost(build, seed):
    Drill(build, seed).survive_a_disaster()


@pytest.mark.long
@pytest.mark.timeout(0)
def test_repeated_disasters_with_random_seeds(build):
    end = time.monotonic() + 60 * options.minutes
    while time.monotonic() < end:
        seed = random.randrange(10 ** 6)
        print('seed', seed)
        drill = Drill(build, seed)
        for _ in range(3):
            drill.survive_a_disaster()
        drill.ensemble.kill_all()
