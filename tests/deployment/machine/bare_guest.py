"""bare_guest.py -- boots only the kernel, BusyBox and some servers, so that a test can cut the power and boot again quickly."""

import contextlib
import lzma
import re
import shutil
import socket
from pathlib import Path
from types import SimpleNamespace

from harness import cleanup
from harness.client import Client
from harness.processes import kill, need, run
from harness.waiting import wait_for
from machine import debian
from machine.debian import GUEST
from machine.guest import SECONDS, create_disk, create_network, emulate

MODULES = 'virtio_pci virtio_blk virtio_net crc32c_generic ext4 xfs'.split()
# Each server has its own disk, because on a shared file system the syncs of one would also save the files of another.
INIT = r"""#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev; mount -t proc proc /proc; mount -t sysfs sys /sys
for module in /modules/*; do insmod $module; done
ip link set lo up; ip address add %s/24 dev eth0; ip link set eth0 up
for name in $(ls /first); do
    mkdir /$name && mount -t %s /dev/$name /$name || poweroff -f
    [ -e /$name/zoo.cfg ] || { cp /first/$name/* /$name; sync; }
    echo FOUND /$name/version-2/snapshot.*
done
for name in $(ls /first); do
    (zkserver /$name/zoo.cfg; echo "EXITED with $?") 2>&1 |
        awk -v name=$name '/Snapshotting|Snapshot taken/ { sub(/.* - /, "") } /^Snapshot|ERROR|EXITED/ { print name, $0; fflush() }' &
done
wait
"""


class BareGuest:
    """Runs SERVER, a static binary, once for each port in SERVERS. Their values map file names to the first content of the
    server's dataDir, in which the settings `dataDir` and `clientPort` are added to `zoo.cfg`."""

    def __init__(self, server, file_system, servers):
        need('busybox', 'modprobe', 'mkfs.' + file_system)
        self.home = Path(cleanup.folder())
        self.names = {port: 'vd' + chr(ord('a') + number) for number, port in enumerate(servers)}
        root = self.home / 'root'
        for name in 'bin', 'dev', 'proc', 'sys', 'tmp', 'modules':
            (root / name).mkdir(parents=True)
        for port, name in self.names.items():
            run('mkfs.' + file_system, '-q', create_disk(self.home / name, 1024))
            (root / 'first' / name).mkdir(parents=True)
            settings = 'dataDir=/%s\nclientPort=%d\n' % (name, port) + servers[port]['zoo.cfg']
            for file, text in {**servers[port], 'zoo.cfg': settings}.items():
                (root / 'first' / name / file).write_text(text)
        shutil.copy(server, root / 'bin/zkserver')
        shutil.copy(shutil.which('busybox'), root / 'bin')
        self._add_modules(root / 'modules')
        (root / 'init').write_text(INIT % (GUEST, file_system))
        (root / 'init').chmod(0o755)
        run('sh', '-c', 'find . | busybox cpio -o -H newc >../initrd', cwd=root)
        create_network()
        self.boot()

    @staticmethod
    def _add_modules(directory):
        system = debian.system()
        version, = (system / 'lib/modules').iterdir()
        lines = run('modprobe', '-d', system, '-S', version.name, '--show-depends', '-a', *MODULES).stdout.splitlines()
        for number, path in enumerate(dict.fromkeys(line.split()[1] for line in lines if line.startswith('insmod'))):
            (directory / ('%02d.ko' % number)).write_bytes(lzma.decompress(Path(path).read_bytes()))

    def boot(self):
        """Boots with one processor. A second one may run QEMU's outdated translation of code that the kernel has just patched."""
        self.sockets = []
        self.qemu = emulate(self.home / 'initrd', ['file=%s' % (self.home / name) for name in self.names.values()],
                            '-smp', 1, '-m', 1024)

    def console(self):
        return Path(self.qemu.log_path).read_text(errors='replace')

    def session(self, port):
        """A new session, or OSError if the server at PORT does not serve now."""
        client = Client(SimpleNamespace(host=GUEST, port=port), seconds=30)
        self.sockets.append(client.sock)
        return client

    def connect(self, port):
        """A session, as soon as the server at PORT serves."""
        def try_once():
            assert self.qemu.poll() is None and 'EXITED' not in self.console()
            return self.session(port)
        return wait_for(try_once, 'the server at port %d' % port, SECONDS, ignore=OSError)

    def snapshot_in_progress(self, port):
        """The path that the snapshot will have, or None. The console lags, so the snapshot may have just been completed."""
        lines = re.findall(r'^%s Snapshot(?:ting: \w+ to (\S+)| taken.*)\s' % self.names[port], self.console(), re.M)
        return lines and lines[-1] or None

    def snapshots_at_boot(self):
        return ' '.join(re.findall('^FOUND (.*)', self.console(), re.M)).split()

    def cut_the_power(self):
        """The guest's page cache is lost. Clients still receive the responses that were sent, and then the end of the stream."""
        kill(self.qemu)
        for sock in self.sockets:
            with contextlib.suppress(OSError):
                sock.shutdown(socket.SHUT_RDWR)
