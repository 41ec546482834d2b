"""conftest.py -- gives pytest the options, marks and fixtures of all tests, and says more about a failure."""

import fcntl
import os
import resource
import shlex
import signal
import sys
import tempfile
import threading
from pathlib import Path

import pytest

# Asserts show their values in every module below tests, not only in test files.
pytest.register_assert_rewrite(*{path.parent.name for depth in ('*/*.py', '*/*/*.py') for path in Path(__file__).parent.glob(depth)})

from harness import options  # noqa: E402

# Compiling the tests takes most of the time of collecting them, so cache the bytecode, away from the sources.  Environment
# variables would also affect the programs that tests start.
sys.pycache_prefix, sys.dont_write_bytecode = options.ROOT + '/build-test/bytecode', False

from harness import cleanup, crashes, network, processes, releases, together  # noqa: E402
from harness.client import Client  # noqa: E402
from harness.ensemble import Ensemble  # noqa: E402
from harness.failures import FailureList  # noqa: E402
from harness.server import JAVA, Server, need_java  # noqa: E402
from harness.wine import Wine, restart as restart_wine  # noqa: E402

# ---- the command line and the marks


def pytest_addoption(parser):
    add = parser.getgroup('paddock').addoption
    add('--builds', metavar='DIR', default=options.ROOT + '/build-test',
        help='the folder that has the builds native, address, thread and windows (default: build-test)')
    add('--build', metavar='DIR', help='another native build')
    add('--long', action='store_true', help='large sizes, many seeds, and the tests marked long')
    add('--together', action='store_true',
        help='the conformance and ensemble tests, with TLS, SASL, ioThreads=2, archive and audit on')
    add('--rounds', type=int, metavar='N', help='how often tests disrupt a leader in each way')
    add('--seeds', metavar='FIRST..LAST', help='the seeds of tests/features/budget/test_sizes.py')
    add('--scale', type=int, default=1, metavar='N', help='multiply the memory limit of that test by N')
    add('--minutes', type=float, default=20, metavar='N',
        help='the duration of long tests that repeat or watch (default: 20)')
    add('--zookeeper', action='store_true', help='run tests/compatibility/applications and tests/compatibility/upstream on ZooKeeper, for comparison')
    add('--wine', metavar='DIR', help='use the wine that win/cross/wine.sh has set up in DIR')
    add('--ucrtbase', metavar='FILE', help="give wine this ucrtbase.dll, which is Microsoft's C runtime")
    add('--keep', action='store_true', help='do not remove the directories of servers')
    add('--failures', metavar='FILE', help='list the failed tests in FILE, and whether each may be retried')
    add('--list-marks', metavar='FILE', help='list each test file in FILE, with the marks of its tests')


def pytest_configure(config):
    config.pluginmanager.register(FixtureScopes())
    config.pluginmanager.register(CrashScopes())
    if hasattr(pytest, 'PytestReturnNotNoneWarning'):  # since pytest 7.2
        config.addinivalue_line('filterwarnings', 'error::pytest.PytestReturnNotNoneWarning')
    if config.getoption('failures'):
        config.pluginmanager.register(FailureList(config.getoption('failures')))
    options.long, options.together, options.keep = map(config.getoption, ('long', 'together', 'keep'))
    options.rounds, options.minutes, options.zookeeper = map(config.getoption, ('rounds', 'minutes', 'zookeeper'))
    options.wine, options.ucrtbase = (path and os.path.abspath(path) for path in map(config.getoption, ('wine', 'ucrtbase')))
    if options.wine:
        if not os.path.exists(options.wine + '/bin/wine'):
            raise pytest.UsageError('there is no wine in %s: run win/cross/wine.sh' % options.wine)
        os.environ['PATH'] = options.wine + '/bin:' + os.environ['PATH']
    # A run in the background of a shell ignores Ctrl+C, and so would the programs that it starts.
    if threading.current_thread() is threading.main_thread():  # now and then xdist runs a worker in another one
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, signal.default_int_handler)
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    os.environ.update(LC_ALL='C.UTF-8',  # names beyond ASCII
                      PYTHONPATH=':'.join(map(str, config.getini('pythonpath'))),
                      ASAN_OPTIONS='detect_leaks=1:abort_on_error=1',
                      UBSAN_OPTIONS='print_stacktrace=1:halt_on_error=1',
                      TSAN_OPTIONS='halt_on_error=1:second_deadlock_stack=1')


def pytest_generate_tests(metafunc):
    mark = metafunc.definition.get_closest_marker('builds')
    if mark is not None:
        metafunc.parametrize('build', [pytest.param(name, marks=getattr(pytest.mark, name)) for name in mark.args],
                             indirect=True, scope='module')


def is_wanted(item):
    has = item.get_closest_marker
    if has('long') and not options.long:
        return False
    if options.together:
        return (has('together') or item.nodeid.startswith(('tests/compatibility/conformance/', 'tests/features/ensemble/'))) and not has('apart')
    return True


def list_marks(items, path):
    """Writes a line for each test file: its path and all marks of its tests, separated by tabs."""
    marks = {}
    for item in items:
        marks.setdefault(item.nodeid.partition('::')[0], set()).update(mark.name for mark in item.iter_markers())
    Path(path).write_text(''.join('\t'.join((file, *sorted(names))) + '\n' for file, names in marks.items()))


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    wanted, others = [], []
    for item in items:
        if not any(item.get_closest_marker(name) for name in (*options.BUILDS, 'packages', 'machine')):
            item.add_marker('native')
        if 'java' in item.fixturenames:
            item.add_marker('java')
        (wanted if is_wanted(item) else others).append(item)
    if config.getoption('list_marks'):
        list_marks(items, config.getoption('list_marks'))
    config.hook.pytest_deselected(items=others)
    items[:] = sorted(wanted, key=lambda item: item.get_closest_marker('waits') is None)


def pytest_runtest_setup(item):
    together.has_java = bool(item.get_closest_marker('java'))
    if together.has_java:
        need_java()
    if item.get_closest_marker('root') and not network.is_isolated():
        pytest.skip(network.NO_NAMESPACES)
    for mark in item.iter_markers('needs'):
        processes.need(*mark.args)


def pytest_terminal_summary(terminalreporter):
    """Lists what a test repeated by itself, and recorded as the property `flaky`."""
    for report in (*terminalreporter.getreports('passed'), *terminalreporter.getreports('failed')):
        for name, value in report.user_properties:
            if name == 'flaky':
                terminalreporter.write_line('FLAKY ' + value)


def pytest_collection_finish():
    network.isolate()


# ---- lifetimes, and the report of a failure


def open_scope(request):
    scope = cleanup.Scope()
    cleanup.open_scopes.append(scope)
    request.addfinalizer(lambda: cleanup.open_scopes.remove(scope))
    request.addfinalizer(scope.close)
    return scope


class CrashScopes:
    """A crash counts for the rest of its module, whose tests may share servers."""

    module = None

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item):
        if item.path != self.module:
            self.module = item.path
            crashes.reset()


class FixtureScopes:
    """A plugin, since the hooks of a conftest.py below the root are not called for fixtures of the whole run."""

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, request):
        cleanup.scopes.append(open_scope(request))
        yield
        cleanup.scopes.pop()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item):
    cleanup.scopes.append(open_scope(item))
    yield
    cleanup.scopes.pop()


def repeating_command(item):
    words = ['pytest', item.nodeid]
    for name in ('build', 'builds', 'wine', 'ucrtbase'):
        value = item.config.getoption(name)
        if value and os.path.abspath(value) != options.ROOT + '/build-test':
            words.append('--%s=%s' % (name, os.path.abspath(value)))
    words += ['--' + name for name in ('long', 'together', 'zookeeper') if item.config.getoption(name)]
    words += ['--rounds=%d' % options.rounds] if options.rounds else []
    return 'unix/python.sh -m ' + shlex.join(words)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if report.failed:
        report.sections += [('end of %s' % path, text) for path, text in cleanup.logs()[-12:]]
        report.sections.append(('to repeat it (--keep leaves the directories)', repeating_command(item)))


# ---- fixtures


def find_build(config, name):
    folder = name == 'native' and config.getoption('build') or '%s/%s' % (config.getoption('builds'), name)
    found = options.Build(folder, name)
    if not found.exists():
        (pytest.fail if name == 'native' else pytest.skip)('there is no %s: run unix/test.sh build' % found.server)
    return found


@pytest.fixture(scope='session')
def native(request):
    """The ordinary build, whichever is under test."""
    return find_build(request.config, 'native')


@pytest.fixture(scope='session')
def wine():
    """The Windows in which this process of pytest runs Windows programs."""
    return Wine()


@pytest.fixture(scope='module')
def build(request):
    """The build under test: the native one, or each that the mark `builds` names."""
    found = find_build(request.config, getattr(request, 'param', 'native'))
    if found.is_windows:
        request.getfixturevalue('wine')
        cleanup.at_end(restart_wine)
    return found


@pytest.fixture(scope='module')
def ours(build):
    """The kind of our server."""
    return build.server


@pytest.fixture(scope='session')
def java():
    """The kind of Java's server."""
    return JAVA


@pytest.fixture(scope='module')
def reference(java):
    """The kind of Java's server, which is the reference release for the rest of the module."""
    releases.use_reference()
    return java


@pytest.fixture(scope='module', params=['ours', pytest.param('java', marks=pytest.mark.java)])
def kind(request, ours):
    """Each kind in turn: a test that Java passes too expects what ZooKeeper does."""
    return JAVA if request.param == 'java' else ours


@pytest.fixture
def server(ours):
    """A standalone server that serves."""
    return Server(ours).start()


@pytest.fixture
def client(server):
    """A session on `server`."""
    return Client(server)


@pytest.fixture
def ensemble(ours):
    """Three of our servers that serve."""
    return Ensemble([ours] * 3).start()


@pytest.fixture
def folder():
    """The path of an empty folder."""
    return cleanup.folder()


@pytest.fixture(scope='module')
def own_network():
    """For tests with fixed ports. Without a namespace they take turns."""
    if not network.is_isolated():
        lock = cleanup.enter(open('%s/paddock-ports-%d.lock' % (tempfile.gettempdir(), os.getuid()), 'w'))
        fcntl.flock(lock, fcntl.LOCK_EX)
