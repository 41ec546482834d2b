"""plans.py -- draws an ensemble, its clients and its faults from a seed, as tests/sim/paired.c does.

Times are in seconds. Servers are addressed by the role that they have before the first fault: 0 leads, and the
observer comes last.
"""

import random
from typing import NamedTuple

KINDS = ('stall', 'repeated stalls', 'crash', 'cut', 'unreachable', 'all cut', 'slow links', 'congestion', 'slow disk')
EXTRA_CLIENTS = ('slow reader', 'pipeline', 'watcher', 'idle')
# Mostly near a timeout: leaderTimeoutMs, a lease, holdClientsMs after it, a session, syncLimit.
LENGTHS = (0.4, 0.6, 0.9, 1.2, 1.9, 2.5, 3.2, 4, 5, 8, 9, 12, 20)
STALLS_COUNT, STALLS_PERIOD = 3, 10


class Fault(NamedTuple):
    kind: str
    role: int
    begin: float
    length: float

    def __str__(self):
        target = '' if self.kind in ('repeated stalls', 'all cut', 'slow links') else f' of role {self.role}'
        return f'{self.kind}{target} after {self.begin} s for {self.length} s'

    def occurrences(self):
        count = STALLS_COUNT if self.kind == 'repeated stalls' else 1
        return [self._replace(begin=self.begin + i * STALLS_PERIOD) for i in range(count)]


class Plan(NamedTuple):
    voters: int
    observers: int
    observer_master: bool  # the observer follows role 1
    member_down: bool  # the last follower, throughout
    timeout: int  # of all sessions
    dying_role: int  # the server of a client that dies with a lock, just before the faults
    extra_clients: tuple  # pairs of a kind and a role; each server also has a reader and a writer
    faults: tuple

    def __str__(self):
        return (f'{self.voters} voters{" (one down)" * self.member_down}, {self.observers} observers'
                f'{" of a follower" * self.observer_master}, sessions of {self.timeout} s; '
                f'a client of role {self.dying_role} dies\n  clients: ' +
                ', '.join(f'{kind} at role {role}' for kind, role in self.extra_clients) +
                ''.join(f'\n  fault: {fault}' for fault in self.faults))

    def running_roles(self):
        return [role for role in range(self.voters + self.observers) if not (self.member_down and role == self.voters - 1)]


def _draw_fault(chance, roles):
    kind = 'stall' if chance.random() < 0.3 else chance.choice(KINDS)
    role = 0 if chance.random() < 0.4 else chance.choice(roles)
    return Fault(kind, roles[-1] if (kind, role) == ('congestion', 0) else role, chance.choice((0, 0, 0.3, 1, 3, 10)),
                 chance.choice((0.7, 1.5, 2.5) if kind == 'repeated stalls' else LENGTHS))


def draw(seed):
    chance = random.Random(seed)
    observers = chance.choice((0, 0, 1))
    plan = Plan(voters=chance.choice((3, 3, 3, 4, 5)), observers=observers,
                observer_master=observers > 0 and chance.random() < 0.5, member_down=chance.random() < 0.25,
                timeout=chance.choice((4, 4, 6, 10, 18, 30, 40)), dying_role=chance.randrange(2), extra_clients=(), faults=())
    roles = plan.running_roles()
    return plan._replace(
        extra_clients=tuple((chance.choice(EXTRA_CLIENTS), chance.choice(roles)) for _ in range(chance.randint(2, 5))),
        faults=tuple(_draw_fault(chance, roles) for _ in range(chance.randint(1, 3))))
