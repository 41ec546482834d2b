"""mounts.py -- imitates SMB, or a file system without locks, by preloading mounts.c. Linux only.

Each function returns environment variables, for `server.env.update(...)` or `processes.environment(**...)`. They also
preload disk.c, so they can be applied after `Disk(server)`.
"""

import errno
import os
from pathlib import Path

from harness import cleanup, disk


def _preload():
    return {'LD_PRELOAD': disk.library('mounts') + ':' + disk.library()}


def smb():
    """A rename onto a file that the process has open fails and deletes that file. It also fails the test at its end,
    even if the program has ignored the error."""
    journal = Path(cleanup.folder(), 'renames')
    journal.touch()
    journal.chmod(0o666)  # for servers of other accounts
    journal.parent.chmod(0o755)

    def check():
        assert not journal.read_text(), 'a program renamed onto files that it had open:\n' + journal.read_text()
    cleanup.at_end(check)
    return {**_preload(), 'ZK_SMB_JOURNAL': str(journal)}


def mount_type(name):
    """The file system of the tests' directories has the type NAME in the mount table."""
    table = Path(cleanup.folder(), 'mountinfo')
    device = table.parent.stat().st_dev
    table.write_text('1 1 %d:%d / / rw - %s none rw\n' % (os.major(device), os.minor(device), name))
    return {**_preload(), 'ZK_MOUNTINFO': str(table)}


def without_locks(error=errno.ENOLCK):
    """Every file lock fails with ERROR, as on NFS 3 without its lock service."""
    return {**_preload(), 'ZK_LOCK_ERRNO': str(error)}
