"""failures.py -- lists the failed tests of a run, and decides which of them unix/test.sh may retry.

The list has one line per test, with three tab-separated fields: the test ID, "retry" or the reason against a retry, and
the first line of the failure.
"""

from pathlib import Path

import pytest

from harness import crashes

RETRY = 'retry'
CHECKERS = {Path(__file__).with_name(name) for name in ('load.py', 'trees.py')}


def decide(item, call, report):
    """Returns RETRY, or the reason why a successful retry would not excuse this failure."""
    if mark := item.get_closest_marker('no_retry'):
        return mark.args[0] if mark.args else mark.kwargs.get('reason', 'marked no_retry')
    if evidence := crashes.find(report.longreprtext + report.capstdout + report.capstderr):
        return 'crash or sanitizer report: ' + evidence
    if call.excinfo and any(entry.path in CHECKERS for entry in call.excinfo.traceback):
        return 'checks for lost writes'
    if 'Failed: Timeout >' in report.longreprtext:
        return 'exceeded its time limit'
    if report.when == 'teardown':  # the cause may be any test that shares the fixture
        return 'failed in teardown'
    return RETRY


def first_line(report):
    """The start of the failure message, without tabs."""
    location = getattr(report.longrepr, 'reprcrash', None)
    message = location.message if location else report.longreprtext
    return ' '.join(message.partition('\n')[0].split())


class FailureList:
    """The pytest plugin for --failures. With xdist, the workers decide and the controller writes the list."""

    def __init__(self, path):
        self.path = Path(path)
        self.lines = {}
        self.module = None

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item):
        """A crash counts for the rest of its module, whose tests may share servers."""
        if item.path != self.module:
            self.module = item.path
            crashes.reset()

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_makereport(self, item, call):
        """Decides while the test's processes and logs still exist."""
        report = (yield).get_result()
        if report.failed:
            report.decision = decide(item, call, report)

    def pytest_runtest_logreport(self, report):
        """Collects failures. A failure in teardown replaces an earlier one of the same test."""
        if report.failed:
            decision = getattr(report, 'decision', 'pytest crashed')
            self.lines[report.nodeid] = f'{report.nodeid}\t{decision}\t{first_line(report)}\n'

    def pytest_sessionfinish(self, session, exitstatus):
        """Writes the list unless the run was interrupted: retries must not make an incomplete run pass."""
        if exitstatus == pytest.ExitCode.TESTS_FAILED and not hasattr(session.config, 'workerinput'):
            self.path.write_text(''.join(self.lines.values()), encoding='utf-8', errors='replace')
