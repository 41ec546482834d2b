"""ensemble.py -- starts ensembles of Java and Paddock servers.

A member has the same id, ports and directory after a restart, and may be started again as the other kind of server, as
in a rolling upgrade.
"""

import contextlib
import functools
import os
import re

from harness import cleanup, options, programs
from harness.network import address, free_ports
from harness.server import FOLLOWER, JAVA_CLASSPATH, LEADER, Server
from harness.waiting import PATIENCE, wait_for, wait_for_value

# On a busy machine a leader or its disk may stall for seconds. With these it is replaced only after syncLimit, which a
# test chooses; heartbeats are still exchanged. A test of a default sets its key to None.
PATIENT_TIMES = {'leaderTimeoutMs': '600000', 'leaderDiskTimeoutMs': '600000'}
# The same for files that a program writes.
PATIENT_LEADER = {'JAVA_OPTS': ' '.join('-Dzookeeper.%s=%s' % item for item in PATIENT_TIMES.items())}


@functools.cache
def _waking_server():
    """The class path and the main class of Debian's server, with a workaround for requests that it leaves unanswered."""
    with cleanup.until_the_program_ends():
        return programs.compile_java(options.TESTS + '/harness/WakingQuorumPeerMain.java', lint='all,-path,-classfile')[-2:]


class Member(Server):
    """One server of an ensemble. `members` has the sids of its server list; None stands for all."""

    # Without a leader Java logs a stack trace for each client that it turns away, which slows its start and hides the
    # rest of its log.
    java_options = (*Server.java_options,
                    '-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.NIOServerCnxn=error')

    def __init__(self, ensemble, sid, kind, observer=False):
        super().__init__(kind, ensemble.cfg, ensemble.props, home='%s/%d' % (ensemble.home, sid))
        self.ensemble, self.sid, self.observer = ensemble, sid, observer
        self.quorum_port, self.election_port = free_ports(2)
        self.members = None
        if ensemble.network is not None:
            self.host = self.cfg['clientPortAddress'] = address(sid)
            self.prefix = ensemble.network.prefix(sid)
        os.makedirs(self.data_dir, exist_ok=True)
        with open(self.data_dir + '/myid', 'w') as f:
            f.write('%d\n' % sid)

    def __str__(self):
        return 'server %d (%s)' % (self.sid, 'Java' if self.is_java else 'ours')

    def _java_program(self):
        is_debians = self.java_classpath == JAVA_CLASSPATH and not os.environ.get('ZK_JAVA_CLASSPATH')
        return _waking_server() if is_debians else super()._java_program()

    def server_line(self):
        """What follows `server.N=`."""
        return '%s:%d:%d%s' % (self.host, self.quorum_port, self.election_port, ':observer' if self.observer else '')

    def settings(self):
        return {'peerType': 'observer' if self.observer else None,
                # otherwise Java's observers look for the leader only once a minute after a long outage
                'fastleader.maxNotificationInterval': 2000 if self.is_java else None,
                **{'server.%d' % m.sid: m.server_line() for m in self.ensemble.listed(self.members)},
                **super().settings()}


class Ensemble:
    """Servers by sid, not started yet. KINDS is {1: JAVA, 2: ours}, or a list for the sids from 1; OBSERVERS has the
    sids that do not vote. With NETWORK, a network.Hosts, each runs on the host of its sid."""

    member_class = Member

    def __init__(self, kinds, observers=(), cfg=None, props=None, network=None):
        self.home = cleanup.folder()
        self.cfg = {'initLimit': '20', 'syncLimit': '10', 'tickTime': '500', 'minSessionTimeout': '1000',
                    **PATIENT_TIMES, 'snapCount': '100000', **(cfg or {})}
        self.props = dict(props or {})
        self.network = network
        self.members = {}
        for sid, kind in sorted(kinds.items()) if isinstance(kinds, dict) else enumerate(kinds, 1):
            self.add(sid, kind, sid in observers)

    def add(self, sid, kind, observer=False):
        self.members[sid] = self.member_class(self, sid, kind, observer)
        return self.members[sid]

    def __getitem__(self, sid):
        return self.members[sid]

    def __iter__(self):
        return iter(self.listed())

    def listed(self, sids=None):
        return [m for sid, m in sorted(self.members.items()) if sids is None or sid in sids]

    def up(self):
        return [m for m in self if m.alive()]

    def hosts(self, sids=None):
        return ','.join(m.address for m in self.listed(sids))

    def roles(self, sids=None):
        return {m.sid: m.role() for m in (self.listed(sids) if sids else self.up())}

    def start(self, leader=None):
        """Starts all servers. LEADER, the highest sid of the voters, starts first with one other, and so leads."""
        # Java's servers sometimes hang at their start on a busy machine.
        for _ in range(2 if any(m.is_java for m in self) else 0):
            with contextlib.suppress(AssertionError):
                return self._start(leader, PATIENCE / 2)
            for member in self:
                if member.proc is not None and not member.is_java:
                    member.assert_alive()
            self.kill_all()
        return self._start(leader, PATIENCE)

    def _start(self, leader, seconds):
        for sids in ([leader, min(self.members)], None) if leader else (None,):
            for member in self.listed(sids):
                if not member.alive():
                    member.launch()
            self.settle(sids, seconds)
        return self

    def settle(self, sids=None, seconds=PATIENCE):
        """Waits until every running server (or those of SIDS) has a role, and one of them leads."""
        def is_settled():
            for member in self:
                if member.proc is not None:
                    member.assert_alive()
            roles = list(self.roles(sids).values())
            return None not in roles and 'read-only' not in roles and roles.count(LEADER) == 1

        wait_for(is_settled, lambda: 'one leader and its learners: %s' % self.roles(sids), seconds)
        return self

    def leader(self):
        return wait_for(lambda: next((m for m in self.up() if m.role() == LEADER), None), 'a leader')

    def followers(self):
        """The servers that follow, as soon as there is one."""
        return wait_for(lambda: [m for m in self.up() if m.role() == FOLLOWER], 'a follower')

    def wait_for_role(self, sid, role):
        """Waits until the server SID has this ROLE; None: until it does not serve."""
        wait_for_value(self[sid].role, role, 'the role of %s' % self[sid])

    def wait_for_same_zxid(self):
        """Waits until every running server has applied the leader's last zxid. A leader that has written nothing yet
        shows the beginning of its epoch, which the others do not."""
        wait_for(lambda: len({zxid for zxid in (m.zxid() for m in self.up()) if zxid & 0xffffffff}) <= 1,
                 'the same zxid on all servers', ignore=TypeError)

    def kill_all(self):
        """Crashes all members at the same moment: none can react to the end of another."""
        for member in self:
            if member.alive() and not member.is_windows:
                member.pause()
        for member in self:
            member.kill()


# ---- how a learner was synchronised

DIFF, TRUNC, SNAP = 'DIFF', 'TRUNC', 'SNAP'
_SENT = re.compile(r'Sending (DIFF|TRUNC|snapshot) .*?sid: (\d+)')
_GOT = re.compile(r'Getting a (diff|snapshot)|(Truncating) log to get in sync')


class Synchronisations:
    """Reads from the logs which of DIFF, TRUNC and SNAP the learner SID has received since this was created.

    Paddock servers log it, as leader and as learner. Two Java servers, whose log has only warnings, show only
    a TRUNC, so `seen` may stay empty."""

    def __init__(self, ensemble, sid):
        self.ensemble, self.sid = ensemble, sid
        self.offsets = {m.sid: m.log_size() for m in ensemble}

    def seen(self):
        found = set()
        for member in self.ensemble:
            text = member.log_since(self.offsets[member.sid])
            if member.sid == self.sid:
                found.update({'diff': DIFF, 'snapshot': SNAP, '': TRUNC}[m.group(1) or '']
                             for m in _GOT.finditer(text))
            else:
                found.update(SNAP if m.group(1) == 'snapshot' else m.group(1)
                             for m in _SENT.finditer(text) if int(m.group(2)) == self.sid)
        return found

    def assert_seen(self, kind):
        """Asserts KIND, if a Paddock server was the leader or the learner."""
        if not (self.ensemble[self.sid].is_java and self.ensemble.leader().is_java):
            wait_for(lambda: kind in self.seen(), lambda: '%s to get a %s, not only %s' % (
                self.ensemble[self.sid], kind, self.seen()))
