"""test_steps.py -- tests that no operation on a large tree blocks the leader for long, unless the leader has announced it.

    unix/python.sh -m pytest --long -s tests/bench/test_steps.py -k million    prints the longest step of each operation
"""
import re
import time
from pathlib import Path

import pytest

from bench import steps
from harness import options

pytestmark = pytest.mark.needs('cc')


def found_in(pattern, *files):
    """The matches of PATTERN in the source files that match FILES."""
    found = [match for name in files for path in Path(options.ROOT, 'src').glob(name) for match in re.findall(pattern, path.read_text(), re.M)]
    assert found, 'nothing in %s matches %s' % (files, pattern)
    return found


# The last heartbeat may be a fifth of the timeout old when a step begins. So a machine that is four times slower keeps its leader.
SHORT_MS = int(found_in(r'"leaderTimeoutMs", leader_timeout_ms, (\d+)', 'config/config.def')[0]) / 5


def test_every_operation_has_a_row():
    wanted = {kind + ' ' + name for kind, names in {
        'op': found_in(r'^ZK_(?:WRITE_)?OPCODE\(ZK_OP_(\w+)', 'wire/opcodes.def'),
        'word': found_in(r'^    \{"(\w{4})", (?:true|false),', 'admin/fourlw.c'),
        'command': found_in(r'^    \{"(\w+)", \{', 'admin/command.c'),
        'route': found_in(r'zk_http_route_t\)\{(?:\.path = )?"(/\w*)"', 'admin/*.c', 'server/*.c'),
        'survey': found_in(r'^    \[ZK_SURVEY_(\w+)\] =', 'replica/diagnostics/survey_kinds.c'),
        'order': found_in(r'^    ZK_ORDER_(\w+)', 'wire/maintenance.h'),
        'console': [method + ' ' + name for name, method in found_in(r'^    \{"(\w+)", ZK_HTTP_(\w+),', 'console/console.c')],
    }.items() for name in names} | {'route /', 'reload', 'setquota', 'delquota'}
    assert wanted - {row.name.partition(',')[0] for rows in steps.TABLE.values() for row in rows} == set()


@pytest.fixture(scope='module')
def preload():
    return steps.compile_preload()


@pytest.mark.parametrize('count', [pytest.param(10000, id='small'), pytest.param(1000000, id='million', marks=pytest.mark.long)])
@pytest.mark.parametrize('shape', steps.TABLE, ids=lambda shape: shape.replace(' ', '_'))
def test_every_step_is_short_or_announced(build, preload, shape, count):
    assert sum(row.is_announced for row in steps.TABLE[shape]) <= 1
    stage, problems = steps.Stage(build, preload, count), []
    print()
    for row in steps.TABLE[shape]:
        began = time.monotonic()
        times = stage.measure(row)
        print('%-26s %-50s %8.1f ms, announced %5d ms, in %5.1f s' % (shape, row.name, times.longest, times.announced, time.monotonic() - began))
        assert times.longest > 0, 'the server is not measured'
        # Only a marked row may rely on an announcement, which could otherwise be left over from an earlier row.
        if (times.unannounced if row.is_announced else times.longest) > SHORT_MS or (row.is_announced and not times.announced):
            problems.append((row.name, times))
    assert problems == []
