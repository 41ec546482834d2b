"""verdict.py -- decides where a result of Paddock is worse than that of ZooKeeper.

The tolerances and the accepted trade-offs are those of tests/sim/paired.c; docs/differences.md explains the latter.
"""

import math
from typing import NamedTuple

WAIT_TOLERANCE = 1.5  # an election, and a reconnection to the next server but one
RENEWAL = 1  # a lease is partly used up before a fault, and is renewed some time after it
HOLD, TICK, LEADER_TIMEOUT = 2, 2, 0.5  # holdClientsMs, tickTime and leaderTimeoutMs
SILENCING = ('stall', 'repeated stalls', 'cut', 'unreachable', 'all cut')
WAITS = ('reader', 'writer', 'slow reader', 'pipeline', 'watcher')


class Result(NamedTuple):
    # 'expired', 'disconnects' and 'errors' count for all live clients. 'lock' is the time until the dead client's lock
    # was free. Each of WAITS that the plan has is the longest wait of that kind of client.
    measures: dict
    near_timeouts: int = 0  # how often a client only just escaped a disconnection
    elections: int = 0
    isolated: float = 0  # the longest time for which the faults kept a running server from reaching a quorum


def limits(plan, ours, theirs):
    """The worst value that is accepted for each measure."""
    limit = dict(theirs.measures)
    waits = [name for name in WAITS if name in limit]

    def allow_wait(seconds):
        for name in waits:
            limit[name] += seconds

    limit['disconnects'] += theirs.near_timeouts
    # A server that may be cut off stops responding when the lease expires, and closes the connection later.
    lease = plan.timeout / 4
    if ours.isolated and ours.isolated + RENEWAL > lease:
        limit.update({name: max(limit[name], limit['writer']) for name in waits})
        allow_wait(min(ours.isolated, HOLD))
        if ours.isolated + RENEWAL > lease + HOLD:
            limit['disconnects'] = math.inf
    for fault in plan.faults:
        # The clients of a leader that hands over wait for its disk.
        if fault.kind == 'slow disk':
            allow_wait(fault.length)
            limit['disconnects'] = math.inf
        # The sessions of a silent or lagging server, and all sessions during a stall, expire later.
        if fault.kind == 'repeated stalls':
            limit['lock'] += 3 * fault.length
        elif (fault.role in (0, plan.dying_role) or ours.isolated or
              (plan.observer_master and fault.role == plan.voters and plan.dying_role == 1)):
            limit['lock'] += fault.begin + fault.length + plan.timeout / 3
    # ZooKeeper has kept a silent leader. All timeouts restart, and a server behind slow links needs seconds to follow again.
    if ours.elections > theirs.elections and any(fault.kind in SILENCING and fault.length > LEADER_TIMEOUT for fault in plan.faults):
        limit['lock'] += plan.timeout
        if any(fault.kind in ('slow links', 'congestion') for fault in plan.faults):
            allow_wait(HOLD)
            limit['disconnects'] += 2 * len(plan.running_roles()) + len(plan.extra_clients)
    allow_wait(WAIT_TOLERANCE)
    limit['lock'] += 2 * TICK
    return limit


def worse(plan, ours, theirs):
    """A description for each measure that exceeds its limit."""
    return {name: f'{name}: {ours.measures[name]:g} against {theirs.measures[name]:g}, accepted {limit:.3g}'
            for name, limit in limits(plan, ours, theirs).items() if ours.measures[name] > limit}
