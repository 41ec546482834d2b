"""injector.py -- applies the faults of a plan to an ensemble.

Faults overlap, so each step derives the state of every server and link from all the faults that are active.
"""

import contextlib
import itertools
import re
import socket
import struct

from harness.delay import DESTINATION, Delay
from harness.network import HUB
from harness.server import four_letter

SLOW_LINK = 0.1  # seconds each way
SLOW_SYNC, SYNC_GAP = 3, 0.1  # longer than leaderDiskTimeoutMs
OBSERVER_MASTER_PORT = 2191


class Links(Delay):
    """Delays all packets by `slow` seconds. Those of a quorum connection take `congested[host]` longer to that host."""

    def __init__(self, ensemble):
        self.slow, self.congested = 0, {}
        self.ports = {struct.pack('>H', port) for port in (OBSERVER_MASTER_PORT, *(member.quorum_port for member in ensemble))}
        super().__init__(ensemble.network, 0, 0)

    def _queue_and_delay(self, packet):
        is_quorum = packet[20:22] in self.ports  # the source port of TCP
        return is_quorum, self.slow + is_quorum * self.congested.get(socket.inet_ntoa(packet[DESTINATION]), 0)


class Injector:
    """ROLES lists the members of a Disruptable ensemble by role. Times count from the beginning of the faults."""

    def __init__(self, plan, roles):
        self.plan, self.roles, self.ensemble = plan, roles, roles[0].ensemble
        self.members = [roles[role] for role in plan.running_roles()]
        self.faults = [each for fault in plan.faults for each in fault.occurrences()]
        self.end = max(fault.begin + fault.length for fault in self.faults)
        self.links = Links(self.ensemble) if any(fault.kind in ('slow links', 'congestion') for fault in self.faults) else None
        self.targets = {}  # by the index of a fault that has begun
        self.paused, self.cuts, self.hung = set(), set(), {}
        self.isolated_since, self.isolated = {}, 0
        self.events = []

    def _runs(self, member):
        return member.proc is not None and member not in self.paused

    def _leader(self):
        """Not a former leader that is cut off and has not noticed. None during an election."""
        zxids = {}
        for member in self.members:
            if self._runs(member) and (member.sid, HUB) not in self.cuts:
                with contextlib.suppress(OSError):
                    found = re.search(r'Zxid: (\w+)\nMode: leader', four_letter(member.port, 'srvr', 0.5, member.host))
                    if found:
                        zxids[member] = int(found[1], 16)
        return max(zxids, key=zxids.get, default=None)

    def _choose_target(self, fault):
        """A fault that is meant for a follower hits one, also if the follower of that role has been elected meanwhile."""
        if fault.kind == 'repeated stalls':
            return self._leader()
        target = self.roles[fault.role]
        if fault.role != 0 and fault.begin > 0 and target is self._leader():
            return next((other for other in self.members[1:] if other is not target and not other.observer), target)
        return target

    def step(self, now):
        active = []
        for index, fault in enumerate(self.faults):
            if fault.begin <= now < fault.begin + fault.length:
                if index not in self.targets:
                    self.targets[index] = self._choose_target(fault)
                    self.events.append((now, f'{fault}: {self.targets[index]}'))
                active.append((fault, self.targets[index]))

        def hit(*kinds):
            return {target for fault, target in active if fault.kind in kinds and target}

        self._set_processes(hit('crash'), hit('stall', 'repeated stalls'))
        self._set_cuts(self.members if hit('all cut') else hit('cut', 'unreachable'), hit('unreachable'))
        self._set_disks({target for fault, target in active
                         if fault.kind == 'slow disk' and (now - fault.begin) % (SLOW_SYNC + SYNC_GAP) < SLOW_SYNC})
        if self.links:
            self.links.slow = SLOW_LINK if hit('slow links') else 0
            self.links.congested = {target.host: fault.length * 2 / 5 for fault, target in active if fault.kind == 'congestion'}
        self._measure_isolation(now)

    def _set_processes(self, crashed, stalled):
        for member in self.members:
            if member in crashed:
                member.kill()
                self.paused.discard(member)
            elif member.proc is None:
                member.launch()
            elif member in stalled - self.paused:
                member.pause()
                self.paused.add(member)
            elif member in self.paused - stalled:
                member.resume()
                self.paused.remove(member)

    def _set_cuts(self, from_servers, from_clients):
        pairs = [(one.sid, other.sid) for one, other in itertools.product(from_servers, self.members) if one is not other]
        pairs += [(member.sid, HUB) for member in from_clients]
        cuts = {*pairs, *(pair[::-1] for pair in pairs)}
        for receiver in {receiver for receiver, _ in cuts ^ self.cuts}:
            self.ensemble.network.cut_only(receiver, [sender for each, sender in cuts if each == receiver])
        self.cuts = cuts

    def _set_disks(self, hung):
        for member in hung - set(self.hung):
            self.hung[member] = contextlib.ExitStack()
            self.hung[member].enter_context(member.disk.hangs())
        for member in set(self.hung) - hung:
            self.hung.pop(member).close()

    def _is_isolated(self, member):
        """Judged by the faults alone, not by what MEMBER believes."""
        reached = [other for other in self.roles[:self.plan.voters] if self._runs(other) and (member.sid, other.sid) not in self.cuts]
        return 2 * len(reached) <= self.plan.voters or (self.plan.observer_master and member.observer and self.roles[1] not in reached)

    def _measure_isolation(self, now):
        self.isolated_since = {member: self.isolated_since.get(member, now) for member in self.members
                               if member.proc is not None and self._is_isolated(member)}
        self.isolated = max([self.isolated, *(now - since for member, since in self.isolated_since.items() if self._runs(member))])
