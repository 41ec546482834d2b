"""once.py -- fills a folder once for all processes of pytest that need it."""

import contextlib
import fcntl
import shutil
from pathlib import Path


@contextlib.contextmanager
def is_missing(folder):
    """Yields whether the caller has to fill FOLDER, which is empty then; other processes wait meanwhile. After an
    exception the folder is still missing."""
    complete = Path(folder, 'complete')
    with open('%s.lock' % folder, 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            shutil.rmtree(folder, ignore_errors=True)
            complete.parent.mkdir()
        yield not complete.exists()
        complete.touch()
