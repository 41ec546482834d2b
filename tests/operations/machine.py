"""machine.py -- runs one server, and reads and removes its files."""

import contextlib
import re
import shutil
import signal
from pathlib import Path

from harness import processes
from harness.data_files import files_in, zxid_of
from harness.ensemble import Member
from harness.server import four_letter
from harness.waiting import wait_for
from operations.ledger import Data, Finding

PARTS = {'data': ['dataDir'], 'log': ['dataLogDir'], 'both': ['dataDir', 'dataLogDir']}
LOCK_FILES = ('paddock.lock', 'paddock.owner')  # a server takes the lock before it reads its data


def writes_of(content):
    return {name.decode() for name in re.findall(rb'/(w\d+-\d-\d)', content)}


def writes_in(files):
    return {name for file in files for name in writes_of(file.read_bytes())}


def is_data_file(file):
    return file.name.startswith(('log.', 'snapshot.'))


class Machine(Member):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.data = Data()        # what the next start finds
        self.opened = self.data   # what the process has opened
        self.unmounted = None     # the Data of a volume that is not mounted
        self.volumes = {}         # by setting: where that volume is
        self.unrepaired = None    # what remains of `opened` if the process is killed after a cleanup job
        self.saved = None         # a directory with copies by setting, and its Data
        self.deleted = {}         # the content of the files that cleanup jobs have deleted, by name
        self.is_alone = False
        self.is_displaced = False  # a directory was taken from the process
        self.is_emptied = False    # and that directory is still there, without data
        self.displaced_at = None  # the size of its log and its zxid at that time
        self.at_launch = None     # the files, unless the operator has changed them since
        self.log_offset = 0

    def settings(self):
        return {key: value for key, value in super().settings().items()
                if not (self.is_alone and key.startswith('server.'))}

    def keys(self, part='both'):
        return [key for key in PARTS[part] if self.cfg[key]]

    def directory(self, key):
        return Path(self.cfg[key] or self.data_dir, 'version-2')

    def files(self):
        return [file for key in self.keys() for file in self.directory(key).glob('*') if file.is_file()]

    def logs(self):
        return files_in(self.directory('dataLogDir'), 'log')

    def snapshots(self):
        return files_in(self.directory('dataDir'), 'snapshot')

    def contents(self):
        return {file: file.read_bytes().rstrip(b'\0') for file in self.files() if file.name not in LOCK_FILES}

    def boot(self, is_alone):
        """Starts the process as a container image does, which creates the directories and myid."""
        self.is_alone, self.is_displaced, self.opened, self.unrepaired = is_alone, False, self.data, None
        self.is_emptied = False
        self.write_config()
        Path(self.data_dir, 'myid').write_text(f'{self.sid}\n')
        self.at_launch, self.log_offset = self.contents(), self.log_size()
        self.launch(keep_config=True)

    def output(self):
        return self.log_since(self.log_offset)

    def srvr(self):
        try:
            return four_letter(self.port, 'srvr', 3) if self.alive() else ''
        except OSError:
            return ''

    @contextlib.contextmanager
    def frozen(self):
        """Suspends the process, so that a step has the same effect however long it takes."""
        with contextlib.suppress(OSError, AttributeError):  # it has exited
            self.proc.send_signal(signal.SIGSTOP)
            wait_for(lambda: not self.alive() or processes.is_suspended(self.proc.pid), f'{self} to be suspended')
        yield
        if self.alive():
            self.resume()

    def zxid(self):
        found = re.search(r'Zxid: (0x\w+)', self.srvr())
        return int(found[1], 16) if found else None

    def displace(self):
        if not self.is_displaced and self.alive():
            self.displaced_at = self.log_size(), self.zxid()
        self.is_displaced, self.at_launch = True, None

    def allow_snapshot(self):
        """Like ZooKeeper, a server writes into an emptied directory after an election or snapCount/2 transactions."""
        if not (self.is_emptied and self.displaced_at):
            return
        (offset, before), now = self.displaced_at, self.zxid()
        has_elected = not self.is_alone and (before is None or 'ELECTION TOOK' in self.log_since(offset))
        if has_elected or before is not None and (now or 0) - before > int(self.cfg.get('snapCount', 100000)) // 2:
            self.data.possible |= self.opened.possible

    def remove(self, part, what):
        if part != 'data' and not self.volumes:
            self.deleted.clear()
        for directory in map(self.directory, self.keys(part)):
            if what in ('parent', 'directory'):
                shutil.rmtree(directory.parent if what == 'parent' else directory, ignore_errors=True)
            for file in list(directory.glob('*')):
                if what == 'files' or is_data_file(file):
                    file.unlink()

    def remainder(self, deleted):
        """The writes that a start certainly finds without the files DELETED; None if it needs none of those files."""
        snapshot, logs = self.snapshots()[-1:], self.logs()
        if not snapshot or snapshot[0] in deleted:
            return set() if deleted else None
        earlier = [log for log in logs if zxid_of(log) <= zxid_of(snapshot[0]) + 1]
        needed = set(logs) - set(earlier[:-1])
        if not needed & deleted:
            return None
        return set() if needed - deleted else writes_in(snapshot)

    def has_stored(self, names):
        """A member can serve a write before its own log has it."""
        places = [*map(self.directory, self.keys()), *(volume / 'version-2' for volume in self.volumes.values())]
        return names <= writes_in(file for place in places for file in place.glob('*') if is_data_file(file))

    def check_unchanged(self):
        """For a server that refuses. One that runs may have stored epochs, or have had another leader before."""
        if self.at_launch is None or re.search('Getting a|Truncating log|discards that history', self.output()):
            return
        with self.frozen():
            now = self.contents()
        if 'Have quorum of supporters' in self.output():  # while it led, it may have taken a snapshot of the same zxid
            now.update({file: self.at_launch[file] for file in self.snapshots()
                        if file in self.at_launch and writes_of(now[file]) == writes_of(self.at_launch[file])})
        files = filter(is_data_file, self.at_launch) if self.alive() else {*now, *self.at_launch}
        if changed := sorted(file.name for file in files if now.get(file) != self.at_launch.get(file)):
            raise Finding(f'{self} refuses, but has changed ' + ' '.join(changed))
