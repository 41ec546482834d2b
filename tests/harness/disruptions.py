"""disruptions.py -- disrupts the leader of an ensemble in six ways, for tests and benchmarks.

Each of DISRUPTIONS takes the leader of a Disruptable ensemble and returns a context: the disruption lasts inside it,
and after it the server runs and is reachable, but may not serve yet.
"""

import contextlib

from harness import options
from harness.disk import Disk
from harness.ensemble import Ensemble, Member
from harness.network import Hosts
from harness.processes import run
from harness.server import LEADER
from harness.waiting import PATIENCE, wait_for

# As tutorials and the sample configuration have them.
USUAL_TIMES = {'tickTime': '2000', 'initLimit': '10', 'syncLimit': '5', 'minSessionTimeout': None,
               'leaderTimeoutMs': None, 'leaderDiskTimeoutMs': None}


class DisruptableMember(Member):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.disk = Disk(self)

    def others(self):
        return [member for member in self.ensemble if member is not self]

    def hand_over(self, successor=None):
        """Without --long it is asked again if it fails, as it does when the successor stalls."""
        command = [*self.prefix, self.kind, 'handover', *([successor.sid] if successor else []), self.config_path]
        wait_for(lambda: run(*command), '%s to hand over' % self, options.size(PATIENCE, 0), ignore=AssertionError)

    def wait_for_successor(self, seconds=PATIENCE):
        return wait_for(lambda: next((member for member in self.others() if member.role() == LEADER), None),
                        'a leader other than %s' % self, seconds)


class Disruptable(Ensemble):
    """Servers on hosts of their own, with USUAL_TIMES and disks that can hang. Needs root."""

    member_class = DisruptableMember

    def __init__(self, kinds, cfg=None):
        super().__init__(kinds, cfg={**USUAL_TIMES, **(cfg or {})}, network=Hosts(len(kinds)))


@contextlib.contextmanager
def _until(undo):
    try:
        yield
    finally:
        undo()


def killed(server):
    """Its kernel resets its connections."""
    server.kill()
    return _until(server.launch)


def suspended(server):
    """Its connections stay open, and its kernel acknowledges what they receive."""
    return server.paused()


def links_cut(network, links):
    """LINKS are pairs of a receiver and a sender."""
    for link in links:
        network.cut(*link)
    return _until(network.heal)


def cut_off(server):
    """Packets between it and the other servers are dropped; its clients still reach it."""
    outward = [(other.sid, server.sid) for other in server.others()]
    return links_cut(server.ensemble.network, outward + [link[::-1] for link in outward])


def disk_hung(server):
    """No sync of its log returns."""
    return server.disk.hangs()


def stopped(server):
    """By SIGTERM, as a service manager does."""
    server.stop()
    return _until(server.launch)


def handed_over(server):
    """A Java server cannot do that."""
    server.hand_over()
    return contextlib.nullcontext()


DISRUPTIONS = {way.__name__.replace('_', ' '): way
               for way in (killed, suspended, cut_off, disk_hung, stopped, handed_over)}
