"""sandbox.py -- runs shell commands as an ordinary user of a machine that ends with the test.

It has its own files, processes and loopback (sandbox.sh). The test shares its network.
"""

from pathlib import Path

from harness import cleanup, network, options
from harness.ensemble import PATIENT_TIMES
from harness.processes import run, spawn
from harness.screen import Terminal
from harness.waiting import wait_for

USER_ID = 1000
HOME = '/home/you'
ENVIRONMENT = {'HOME': HOME, 'USER': 'you', 'LC_ALL': 'C.UTF-8', 'TZ': 'UTC', 'TERM': 'dumb',
               'PATH': HOME + '/build/bin:/usr/bin:/bin',
               'SERVER_JVMFLAGS': ' '.join('-Dzookeeper.%s=%s' % item for item in PATIENT_TIMES.items())}
# Each command has a shell of its own, and leaves its variables and its directory to the next.
SHELL = '''set -a -o pipefail; cd; . /tmp/variables; cd "$PWD"; trap 'export -p >/tmp/variables' EXIT\n'''


class Sandbox:
    def __init__(self, build):
        first = spawn('unshare', '--mount', '--net', '--pid', '--fork', '--kill-child', '--propagation=private',
                      Path(__file__).with_suffix('.sh'), cleanup.folder(), build.bin, options.ROOT + '/conf', USER_ID)
        wait_for(lambda: 'ready' in cleanup.tail(first.log_path) or first.poll() is not None, 'the sandbox')
        assert first.poll() is None
        self._process = '/proc/%d' % first.pid
        network.enter_that_of(first.pid)
        self.write('/tmp/variables', '')
        cleanup.show_on_failure('the logs in the sandbox', self._logs)

    def _logs(self):
        return ''.join('\n%s:\n%s' % (path.name, cleanup.tail(path, 1200)) for path in self.path('.').rglob('*.out'))

    def _words(self, script):
        return ['nsenter', '--mount=%s/ns/mnt' % self._process, '--pid=%s/ns/pid_for_children' % self._process,
                '--setuid=%d' % USER_ID, '--setgid=%d' % USER_ID, 'bash', '-c', SHELL + script]

    def path(self, name):
        """Where the test finds the file NAME of the sandbox."""
        return Path(self._process + '/root' + str(Path(HOME, name)))

    def run(self, script, code=0, input=None):
        """Standard output and standard error of SCRIPT."""
        __tracebackhide__ = True
        return run(*self._words(script), code=code, input=input, merged=True, env=ENVIRONMENT).stdout

    def terminal(self, script):
        return Terminal(*self._words(script), env=ENVIRONMENT)

    def write(self, name, text):
        words = self._words('')[:-1] + ['mkdir -p "${0%/*}" && cat >"$0"', Path(HOME, name)]
        run(*words, input=text, env=ENVIRONMENT)

    def repeat(self, script):
        """Runs SCRIPT until it succeeds."""
        wait_for(lambda: self.run(script) is not None, script, ignore=AssertionError)
