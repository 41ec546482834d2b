"""processes.py -- runs the other programs of a test. A process is only ever ended through its Popen object."""

import functools
import importlib.util
import os
import re
import shlex
import shutil
import subprocess
from unittest import SkipTest

from harness import cleanup, crashes, options
from harness.waiting import PATIENCE, wait_for

# The runtimes that the tests require, and Debian lacks: the argument that prints the version, the name, and the version.
RUNTIMES = {'go': ('version', 'Go', (1, 27)), 'javac': ('--version', 'Java', (25,)), 'node': ('--version', 'Node.js', (26,))}


@functools.cache
def _version_of(program):
    """Empty if PROGRAM is missing."""
    if not shutil.which(program):
        return ()
    printed = subprocess.run([program, RUNTIMES[program][0]], capture_output=True, text=True, timeout=PATIENCE).stdout
    return tuple(map(int, re.findall(r'\d+', printed)[:2]))


def need(*names):
    """Skips the test unless these programs, files ("/...") or Python modules ("module:NAME") are installed."""
    for name in names:
        if name in RUNTIMES and _version_of(name) < RUNTIMES[name][2]:
            _, runtime, version = RUNTIMES[name]
            raise SkipTest('this test needs %s %s in the PATH' % (runtime, '.'.join(map(str, version))))
        if name.startswith('module:'):
            found = importlib.util.find_spec(name[7:])
        else:
            found = os.path.exists(name) if name.startswith('/') else shutil.which(name)
        if not found:
            raise SkipTest('%s is not installed; on Debian, run unix/setup-debian.sh %s' % (name, options.size('test', 'long')))


def environment(**changes):
    """This process's environment with CHANGES; None removes a variable."""
    return {name: str(value) for name, value in {**os.environ, **changes}.items() if value is not None}


def run(*command, code=0, input=None, text=True, merged=False, seconds=PATIENCE, **popen):
    """Runs COMMAND to its end and returns the CompletedProcess. It must exit with CODE; None allows any.

    MERGED puts standard error into stdout. Text is UTF-8 that keeps other bytes, and line ends as they are."""
    __tracebackhide__ = True
    command = [str(word) if isinstance(word, (int, os.PathLike)) else word for word in command]
    if input is None:
        popen.setdefault('stdin', subprocess.DEVNULL)
    elif isinstance(input, str):
        input = input.encode('utf-8', 'surrogateescape')
    popen.setdefault('stdout', subprocess.PIPE)
    popen.setdefault('stderr', subprocess.STDOUT if merged else subprocess.PIPE)
    try:
        done = subprocess.run(command, input=input, timeout=seconds, **popen)
    except subprocess.TimeoutExpired as timeout:
        crashes.check(output=((timeout.stdout or b'') + (timeout.stderr or b'')).decode('utf-8', 'replace'))
        raise
    out, err = ((part or b'').decode('utf-8', 'surrogateescape') for part in (done.stdout, done.stderr))
    crashes.check(done.returncode, out[-20000:] + err)
    if code is not None and done.returncode != code:
        raise AssertionError('%s\nexit code %d, not %d:\n%s%s' % (
            shlex.join(map(os.fsdecode, command)), done.returncode, code, out[-3000:], err[-3000:]))
    if text:
        done.stdout, done.stderr = out, err
    return done


def spawn(*command, log=None, **popen):
    """Starts COMMAND and returns its Popen object; it is killed at the end of the test. Output that POPEN does not
    redirect is appended to the file LOG, by default a temporary one: `process.log_path`, which a failure shows."""
    log = str(log or cleanup.folder() + '/' + os.path.basename(command[0]) + '.log')
    with open(log, 'ab') as file:
        process = subprocess.Popen(list(map(str, command)),
                                   **{'stdin': subprocess.DEVNULL, 'stdout': file, 'stderr': file, **popen})
    process.log_path = log
    crashes.watch(process)
    cleanup.show_on_failure(log)
    cleanup.at_end(kill, process)
    return process


def kill(process):
    """Ends PROCESS by SIGKILL unless it has ended; returns its exit code."""
    if process.poll() is None:
        process.kill()
    crashes.check(process.wait())
    return process.returncode


def is_suspended(pid):
    """Whether all threads of a process are stopped, which takes a moment after SIGSTOP."""
    states = set()
    for task in os.listdir('/proc/%d/task' % pid):
        try:
            with open('/proc/%d/task/%s/stat' % (pid, task)) as f:
                states.add(f.read().rpartition(')')[2].split()[0])
        except OSError:  # a thread that has ended
            pass
    return states == {'T'}


def processor_seconds(pid):
    """The processor time that all threads of a process have used."""
    with open('/proc/%d/stat' % pid) as f:
        fields = f.read().rpartition(')')[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf('SC_CLK_TCK')


def dialogue(*command):
    """Starts a program that answers each line with one line; returns the function that asks it."""
    process = spawn(*command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def ask(line):
        print(line, file=process.stdin, flush=True)
        answer = process.stdout.readline()
        assert answer, line
        return answer.strip()
    return ask


def wait_for_exit(process, seconds=PATIENCE):
    """The exit code of PROCESS, which ends by itself."""
    wait_for(lambda: process.poll() is not None, 'the end of %s' % process.args[0], seconds)
    return process.returncode
