#!/usr/bin/python3
"""reconfig.py -- changes the server list of ensembles of Java and Paddock servers while they run, under load.

    reconfig.py [--server PATH] [--java java] [--only NAME] [--list]

After each change every server must show the same list, exactly as it was asked for, and have the role that
the list gives it; the writers continue. At the end all servers have the same tree, and no acknowledged write
is lost. Each server keeps the files that it writes itself, and at the end each is started from them as the
other kind of server.
"""

import os
import random
import subprocess
import threading
import time

import load
import members
import servers
import wire as w

SECONDS = 30
NO_QUORUM_YET, IN_PROGRESS = -13, -14


class Listed(members.Member):
    """A server with its client address in the server list, as clients need it that follow the list. Its zoo.cfg
    is written before the first start; later the server changes it."""

    def line(self):
        return '127.0.0.1:%d:%d:%s;127.0.0.1:%d' % (
            self.quorum_port, self.election_port, 'observer' if self.observer else 'participant', self.port)

    def _write_config(self):
        path = self.home + '/zoo.cfg'
        if not os.path.exists(path):
            with open(path, 'w') as f:
                for key, value in self.cfg.items():
                    f.write('' if key == 'clientPortAddress' else '%s=%s\n' % (key, value))
                for member in self.ensemble.listed(self.members):
                    f.write('server.%d=%s\n' % (member.sid, member.line()))
        return path


class Ensemble(members.Ensemble):
    """Servers by sid, those of `named` in the server list."""

    member_class = Listed

    def __init__(self, kinds, observers=(), cfg=None):
        super().__init__(kinds, observers, dict({'reconfigEnabled': 'true'}, **(cfg or {})),
                         props={'zookeeper.fastleader.maxNotificationInterval': '2000'})
        self.named = set(kinds)
        self.groups = []                        # lines after those of the servers

    def join(self, sid, kind):
        """Starts a new server, which lists itself as an observer: so it cannot elect anybody. Before it is in the
        list of the others it follows without a vote."""
        member = self.add(sid, kind, observer=True)
        member.members = self.named | {sid}
        member.launch()
        self.settle()
        member.observer = False

    def lines(self):
        return ['server.%d=%s' % (sid, self[sid].line()) for sid in sorted(self.named)] + self.groups

    def is_in_force(self, seen):
        """Whether all servers have the list and their roles in it. SEEN: role and lines of each."""
        leaders = [sid for sid, (role, _) in seen.items() if role == members.LEADER]
        lists = [lines for _, lines in seen.values()]
        return len(leaders) == 1 and leaders[0] in self.named and lists.count(lists[0]) == len(lists) and \
            [line for line in lists[0] if not line.startswith('version=')] == sorted(self.lines()) and \
            all((role == members.OBSERVER) == self[sid].observer for sid, (role, _) in seen.items())

    def change(self, joining=(), leaving=(), port=None):
        """Gives the servers JOINING their present lines, and removes LEAVING; asks the leader, or the server at
        PORT."""
        self.named = self.named - set(leaving) | set(joining)
        self.request(w.reconfig(','.join('server.%d=%s' % (sid, self[sid].line()) for sid in joining) or None,
                                ','.join(map(str, leaving)) or None), port)

    def request(self, body, port=None):
        """Sends a reconfiguration until it is accepted, and waits until it is in force."""
        port, end = port or self.leader().port, time.monotonic() + SECONDS
        while True:
            reply = ask(port, body)
            if reply is None or reply.err == 0:     # None: the server has left its role, and closed the connection
                break
            if reply.err not in (NO_QUORUM_YET, IN_PROGRESS) or time.monotonic() > end:
                raise members.Failed('the change to %s is answered with %d' % (self.lines(), reply.err))
            time.sleep(0.1)
        self.await_list()

    def await_list(self):
        """Waits until every running server has the list, and the listed ones their roles."""
        end = time.monotonic() + SECONDS
        while True:
            seen = {m.sid: (m.role(), read_list(m)) for m in self.up()}
            if self.is_in_force(seen):
                return
            if time.monotonic() > end:
                raise members.Failed('not the list %s with its roles, but %s' % (self.lines(), '\n'.join(
                    '%s: %s' % (self[sid].describe(), found) for sid, found in seen.items())))
            time.sleep(0.1)


def ask(port, request):
    """The reply to a reconfiguration by the superuser; None if the connection ended before it."""
    conn = w.Conn(port, timeout=SECONDS)
    try:
        if not conn.handshake(timeout=20000) or not conn.call(w.AUTH_XID, w.AUTH, w.auth('digest', servers.SUPER_AUTH)):
            return None
        return conn.call(1, w.RECONFIG, request)
    finally:
        conn.close()


def read_list(member):
    """The lines of /zookeeper/config, sorted, because Java writes them in no particular order; none if the server
    does not serve."""
    try:
        conn = w.Conn(member.port, timeout=5)
    except OSError:
        return []
    try:
        reply = conn.handshake(timeout=5000) and conn.call(1, w.GET_DATA, w.path_watch('/zookeeper/config'))
        conn.call(2, w.CLOSE_SESSION)
        return sorted(reply.body[0].decode().split('\n')) if reply and reply.err == 0 else []
    except OSError:
        return []
    finally:
        conn.close()


# ---- the steps -------------------------------------------------------------------------------

def add_one_of_each_kind(ensemble, ours, java):
    ensemble.join(4, ours)
    ensemble.join(5, java)
    ensemble.change(joining=(4, 5))


def make_an_observer_and_a_voter_again(ensemble, *_):
    """The observer is at another port for clients, as in the example of the tutorials."""
    for sid in (1, 2):
        asked = ensemble.leader().port
        ensemble[sid].observer, ensemble[sid].port = True, members.free_ports(1)[0]
        ensemble.change(joining=(sid,), port=asked)
        ensemble[sid].observer = False
        ensemble.change(joining=(sid,))


def move_client_ports(ensemble, *_):
    """The new port accepts clients, the old one does not, and connections that were open stay."""
    for member in (ensemble[1], ensemble[2], ensemble.leader()):
        conn = w.Conn(member.port, timeout=SECONDS)
        conn.handshake(timeout=20000)
        old, member.port = member.port, members.free_ports(1)[0]
        ensemble.change(joining=(member.sid,), port=old)
        if conn.call(1, w.EXISTS, w.path_watch('/')) is None:
            raise members.Failed('%s closed a connection when its port moved' % member.describe())
        conn.close()
        try:
            w.Conn(old, timeout=SECONDS).close()
        except ConnectionRefusedError:
            continue
        raise members.Failed('%s still accepts clients at its old port' % member.describe())


def move_peer_ports(ensemble, *_):
    """The leader too, which then loses its role."""
    for member in (ensemble[1], ensemble[2], ensemble.leader()):
        member.quorum_port, member.election_port = members.free_ports(2)
        ensemble.change(joining=(member.sid,))


def set_groups_and_remove_them(ensemble, *_):
    """Only a whole list can do this. The version of the present list makes it conditional."""
    for groups in ['group.1=1:2:3', 'group.2=4', 'group.3=5', 'weight.1=1', 'weight.2=1', 'weight.3=2', 'weight.4=1',
                   'weight.5=1'], []:
        ensemble.groups = groups
        version = next(int(line[8:], 16) for line in read_list(ensemble.leader()) if line.startswith('version='))
        ensemble.request(w.reconfig(members=','.join(ensemble.lines()), config=version))


def remove_one_of_each_kind(ensemble, *_):
    ensemble.change(leaving=(4, 5))
    for sid in (4, 5):
        ensemble.members.pop(sid).close()


def remove_the_leader(ensemble, *_):
    leader = ensemble.leader()
    ensemble.change(leaving=(leader.sid,))
    ensemble.members.pop(leader.sid).close()


def add_another_server(ensemble, ours, java):
    ensemble.join(6, ours)
    ensemble.change(joining=(6,))


def start_each_as_the_other_kind(ensemble, ours, java):
    for member in sorted(ensemble.up(), key=lambda m: m.role() == members.LEADER):
        member.stop()
        ensemble.settle()
        member.launch(ours if member.is_java() else java)
        ensemble.settle()
        ensemble.await_list()


STEPS = (add_one_of_each_kind, make_an_observer_and_a_voter_again, move_client_ports, move_peer_ports,
         set_groups_and_remove_them, remove_one_of_each_kind, remove_the_leader, add_another_server,
         start_each_as_the_other_kind)
# A Java server leads first, then one of ours.
SHORT = (move_client_ports, make_an_observer_and_a_voter_again, remove_the_leader, add_one_of_each_kind,
         make_an_observer_and_a_voter_again, remove_one_of_each_kind)


def run(kinds, ours, java, steps=STEPS):
    with Ensemble(kinds) as ensemble:
        ensemble.start(leader=max(kinds))
        with load.Load([m.address for m in ensemble.members.values()], timeout=20.0).start() as loaded:
            for step in steps:
                began = time.monotonic()
                step(ensemble, ours, java)
                for writer in loaded.writers:
                    writer.client.set_hosts(ensemble.hosts())
                loaded.await_progress()
                print('  %-36s %5.1f s, leader now %d' % (
                    step.__name__, time.monotonic() - began, ensemble.leader().sid), flush=True)
            loaded.stop()
            time.sleep(0.5)
            tree = members.compare(ensemble.up())
            loaded.check(tree)
            print('  %d znodes equal on %d servers; %s' % (
                len(tree), len(ensemble.up()), loaded.describe()), flush=True)


def settled_list(ensemble):
    """Waits until every server shows the same list, and returns its lines."""
    end = time.monotonic() + SECONDS
    while True:
        ensemble.settle()
        lists = [read_list(m) for m in ensemble.up()]
        if lists[0] and lists.count(lists[0]) == len(lists):
            return [line for line in lists[0] if not line.startswith('version=')]
        if time.monotonic() > end:
            raise members.Failed('the servers keep different lists: %s' % lists)
        time.sleep(0.1)


def kill_during_a_change(ensemble):
    """Moves the ports of a follower, and kills the leader at some moment of that: 'new' if the change is done
    when it is back, 'old' if not."""
    leader = ensemble.leader()
    member = random.choice(ensemble.followers())
    ports, before = (member.quorum_port, member.election_port), sorted(ensemble.lines())
    member.quorum_port, member.election_port = members.free_ports(2)
    body = w.reconfig('server.%d=%s' % (member.sid, member.line()))
    asking = threading.Thread(target=lambda: ask_until_closed(leader.port, body))
    asking.start()
    time.sleep(0.01 + random.random() * 0.04)
    leader.kill()
    asking.join()
    leader.launch()
    now = settled_list(ensemble)
    if now == sorted(ensemble.lines()):
        return 'new'
    member.quorum_port, member.election_port = ports
    if now == before:
        return 'old'
    raise members.Failed('neither the old list nor the new one is in force: %s' % now)


def kill_leaders(kinds, rounds=10):
    """Kills the leader at any moment of a change: afterwards the old or the new list is in force on all servers."""
    with Ensemble(kinds) as ensemble:
        ensemble.start()
        outcomes = []
        with load.Load([m.address for m in ensemble.members.values()], timeout=20.0).start() as loaded:
            for _ in range(rounds):
                outcomes.append(kill_during_a_change(ensemble))
                loaded.await_progress()
            loaded.stop()
            time.sleep(0.5)
            loaded.check(members.compare(ensemble.up()))
            print('  after each kill the list was: %s; %s' % (' '.join(outcomes), loaded.describe()), flush=True)


def ask_until_closed(port, request):
    try:
        ask(port, request)
    except OSError:
        pass


def grow_and_shrink(first, second, third):
    """From one server to three, and back to another one."""
    with Ensemble({1: first}, cfg={'standaloneEnabled': 'false'}) as ensemble:
        ensemble.start()
        for sid, kind in (2, second), (3, third):
            ensemble.join(sid, kind)
            ensemble.change(joining=(sid,))
        for sid in 1, 2:
            ensemble.change(leaving=(sid,))
            ensemble.members.pop(sid).close()


def sleep_through_changes(ours):
    """Server 3 is down while 4 and 5 replace 1 and 2, and returns twice with its old files: to a leader that it does
    not know, and to a server that has no majority without it."""
    with Ensemble({1: ours, 2: ours, 3: ours}) as ensemble:
        ensemble.start()
        ensemble.await_list()
        ensemble[3].stop()
        ensemble.settle()
        with open(ensemble[3].home + '/zoo.cfg') as f:
            old_files = f.read()
        for sid in 4, 5:
            ensemble.join(sid, ours)
        ensemble.change(joining=(4, 5), leaving=(1, 2))
        for sid in 1, 2:
            ensemble.members.pop(sid).close()
        ensemble[3].launch()
        ensemble.await_list()
        for sid in 3, 5:
            ensemble[sid].stop()
        with open(ensemble[3].home + '/zoo.cfg', 'w') as f:
            f.write(old_files)
        ensemble[3].launch()
        ensemble.await_list()


def keep_hosts_and_explain_mistakes(ours):
    """A wildcard address in a new list does not replace the host in a server's files; zkcli says what is wrong with a
    list that is refused."""
    with Ensemble({1: ours, 2: ours, 3: ours}) as ensemble:
        ensemble.start()
        ensemble[3].stop()
        ensemble.settle()
        named = 'server.3=' + ensemble[3].line()
        reply = ask(ensemble.leader().port, w.reconfig(named.replace('127.0.0.1', '0.0.0.0', 1), None))
        with open(ensemble.leader().home + '/zoo.cfg') as f:
            dynamic = next(line.split('=', 1)[1].strip() for line in f if line.startswith('dynamicConfigFile'))
        with open(dynamic) as f:
            if reply.err != 0 or named not in f.read():
                raise members.Failed('%s is not in %s; the answer was %d' % (named, dynamic, reply.err))
        path = ensemble.home + '/servers.txt'
        with open(path, 'w') as f:
            f.write('# the list\n%s\nserver.2=127.0.0.1:1:2:voter;3\n' % named)
        said = subprocess.run(
            [os.path.join(os.path.dirname(ours), 'zkcli'), '-server', ensemble[1].address], text=True, timeout=SECONDS,
            input='addauth digest super:secret\nreconfig -file %s\nreconfig -add 4=127.0.0.1:1:2\n' % path,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout
        for cause in path + ', line 3: Unrecognised peertype: voter', 'each server should have 3 ports':
            if cause not in said:
                raise members.Failed('zkcli does not say %r, but:\n%s' % (cause, said))


def scenarios(ours, java):
    return {'short': lambda: run({1: ours, 2: ours, 3: java}, ours, java, SHORT),
            'grow-from-ours': lambda: grow_and_shrink(ours, java, ours),
            'grow-from-java': lambda: grow_and_shrink(java, ours, java),
            'sleeper': lambda: sleep_through_changes(ours),
            'mistakes': lambda: keep_hosts_and_explain_mistakes(ours),
            'killed-leaders': lambda: kill_leaders({1: ours, 2: java, 3: ours, 4: ours, 5: java}),
            'ours-leads': lambda: run({1: ours, 2: java, 3: ours}, ours, java),
            'java-leads': lambda: run({1: ours, 2: java, 3: java}, ours, java),
            'all-ours': lambda: run({1: ours, 2: ours, 3: ours}, ours, ours),
            'all-java': lambda: run({1: java, 2: java, 3: java}, java, java)}


def main():
    return members.main(__doc__, scenarios, leave_out=('all-java',))


if __name__ == '__main__':
    servers.skip_main(main)
