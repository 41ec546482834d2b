"""cleanup.py -- ends what a test has started, and collects the logs that its failure shows.

Whatever is created in a test or its fixtures ends with the test; what a fixture of a module or of the whole run creates
ends with that. So tests need no `finally`.
"""

import atexit
import contextlib
import shutil
import tempfile

from harness import options


class Scope(contextlib.ExitStack):
    """The lifetime of a test or a fixture."""

    def __init__(self):
        super().__init__()
        self.logs = {}


program = Scope()
scopes = [program]  # the last one gets what is created
open_scopes = [program]


def at_end(function, *arguments):
    """Calls FUNCTION when the present scope ends, the last registered first."""
    scopes[-1].callback(function, *arguments)


def enter(context):
    """Enters a context manager for the rest of the present scope."""
    return scopes[-1].enter_context(context)


@contextlib.contextmanager
def until_the_program_ends():
    """What is created in this context is shared by all later tests."""
    scopes.append(program)
    try:
        yield
    finally:
        scopes.pop()


@contextlib.contextmanager
def scope():
    """What is created in this context ends with it; for programs that do not run under pytest."""
    with Scope() as own:
        scopes.append(own)
        try:
            yield
        finally:
            scopes.pop()


def folder(prefix='paddock-'):
    """A new temporary folder, with a path short enough for Unix sockets."""
    path = tempfile.mkdtemp(prefix=prefix)
    if not options.keep:
        at_end(shutil.rmtree, path, True)
    return path


def show_on_failure(path, read=None):
    """A failure shows the end of the file PATH, or what READ() returns."""
    scopes[-1].logs[path] = read or (lambda: tail(path))


def tail(path, size=4000):
    """At most SIZE bytes from the end of a file, from the start of a line if they contain one."""
    try:
        with open(path, 'rb') as f:
            start = f.seek(max(0, f.seek(0, 2) - size))
            text = f.read().decode('utf-8', 'replace')
            return (text.partition('\n')[2] or text) if start else text
    except OSError:
        return ''


def logs():
    """(path, text) of each log that is not empty."""
    found = ((path, read()) for each in open_scopes for path, read in each.logs.items())
    return [(path, text) for path, text in found if text]


atexit.register(program.close)
