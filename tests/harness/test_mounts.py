"""Tests that the imitations of mounts.py take effect."""

import os
import sys

import pytest

from harness import cleanup, mounts
from harness.processes import environment, run


def python(script, folder, variables, code):
    return run(sys.executable, '-c', 'import fcntl, os; ' + script, cwd=folder, env=environment(**variables), code=code)


def test_smb_deletes_an_open_target_and_fails_the_test(folder):
    script = 'open("new", "w").close(); old = open("old", "w"); %s; os.rename("new", "old")'
    python(script % 'old.close(); os.open("old", os.O_PATH)', folder, mounts.smb(), 0)
    with pytest.raises(AssertionError, match='had open:\n *old'), cleanup.scope():
        errors = python(script % 'pass', folder, mounts.smb(), 1).stderr
    assert 'PermissionError' in errors and os.listdir(folder) == ['new']


@pytest.mark.parametrize('call', ['flock', 'lockf'])
def test_locks_fail(folder, call):
    script = 'fcntl.%s(open("file", "w"), fcntl.LOCK_EX)' % call
    assert 'No locks available' in python(script, folder, mounts.without_locks(), 1).stderr
