"""guest.py -- runs the guest in QEMU under software emulation, in a network namespace without a route out."""

import contextlib
import shlex
from pathlib import Path

from harness import cleanup, network
from harness.processes import need, run, spawn
from harness.waiting import PATIENCE, wait_for
from machine import debian
from machine.debian import GUEST, HOST

SECONDS = 5 * PATIENCE  # emulation is about ten times slower than the host
# With panic=-1, a kernel panic ends QEMU, so the test fails at once.
KERNEL_OPTIONS = ('console=ttyS0 net.ifnames=0 mitigations=off nowatchdog tsc=reliable init_on_alloc=0 cryptomgr.notests quiet '
                  'panic=-1')


def create_network():
    """For the rest of the scope, this thread is in a namespace with only loopback and the link to the guest."""
    network.enter_new()
    run('ip', 'tuntap', 'add', 'tap0', 'mode', 'tap')
    run('ip', 'address', 'add', HOST + '/24', 'dev', 'tap0')
    run('ip', 'link', 'set', 'tap0', 'up')


def create_disk(path, megabytes):
    with open(path, 'wb') as file:
        file.truncate(megabytes << 20)
    return path


def emulate(initrd, disks, *options, append=''):
    """Starts QEMU with the guest's kernel, and returns its process, whose log is the console. DISKS are values for -drive."""
    need('qemu-system-x86_64')
    drives = [word for disk in disks for word in ('-drive', disk + ',format=raw,if=virtio')]
    return spawn('qemu-system-x86_64', '-accel', 'tcg,thread=multi,tb-size=512', '-cpu', 'Nehalem', '-nodefaults',
                 '-display', 'none', '-no-reboot', '-serial', 'stdio', '-device', 'virtio-rng-pci',
                 '-netdev', 'tap,id=net,ifname=tap0,script=no,downscript=no', '-device', 'virtio-net-pci,netdev=net,romfile=',
                 '-kernel', debian.system() / 'vmlinuz', '-initrd', initrd, '-append', '%s %s' % (KERNEL_OPTIONS, append),
                 *drives, *options)


class Guest:
    """Debian under systemd, with so many empty DISKS from /dev/vdb on. Its changes are discarded at the end of the scope."""

    def __init__(self, disks=0):
        self.system, self.home = debian.system(), Path(cleanup.folder())
        need('ssh')
        create_network()
        self.devices = ['vd' + chr(ord('b') + number) for number in range(disks)]
        drives = ['file=%s,cache=unsafe' % create_disk(self.home / name, 1024) for name in self.devices]
        self.qemu = emulate(self.system / 'initrd', ['file=%s,snapshot=on' % (self.system / 'disk'), *drives],
                            '-smp', 2, '-m', 3584, append='root=/dev/vda rw')
        self._connect()

    def _ssh(self, *words):
        return ['ssh', '-F', '/dev/null', '-i', self.system / 'key', '-S', self.home / 'ssh', '-c', 'aes128-ctr',
                '-m', 'umac-64@openssh.com', '-oStrictHostKeyChecking=no', '-oUserKnownHostsFile=/dev/null',
                '-oLogLevel=error', '-oBatchMode=yes', 'root@' + GUEST, *words]

    def _connect(self):
        """All commands share one connection, because a handshake takes seconds."""
        wait_for(lambda: self.qemu.poll() is not None or network.is_listening(22, GUEST), 'the boot of the guest', SECONDS)
        assert self.qemu.poll() is None
        master = spawn(*self._ssh('-M', '-N'))
        wait_for(lambda: master.poll() is not None or (self.home / 'ssh').exists(), 'the connection to the guest', SECONDS)
        assert master.poll() is None

    def run(self, command, **arguments):
        """Runs a shell command as root, and returns its output. ARGUMENTS are those of processes.run."""
        __tracebackhide__ = True
        return run(*self._ssh(command), **{'seconds': SECONDS, **arguments}).stdout

    def write(self, path, content, mode=0o644):
        """Creates a file with CONTENT, which is text, bytes or the Path of a file of the host."""
        self.run('install -D -m %o /dev/stdin %s' % (mode, shlex.quote(path)),
                 input=content.read_bytes() if isinstance(content, Path) else content)

    def forward(self, *ports):
        """These ports of the host's loopback lead to the same ports of the guest's."""
        run(*self._ssh('-O', 'forward', *('-L127.0.0.1:%d:127.0.0.1:%d' % (port, port) for port in ports)))

    def show_on_failure(self, command):
        """A failure shows what COMMAND prints in the guest."""
        def read():
            with contextlib.suppress(Exception):  # the guest may be what has failed
                return self.run(command, code=None, merged=True, seconds=PATIENCE)[-8000:]
        cleanup.show_on_failure(command, read)
