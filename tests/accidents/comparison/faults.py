"""faults.py -- defines the scenarios. Each injects a fault, repairs it, and returns the affected server, if there is one.

The docstrings appear in the manual.
"""

import time

from harness import disruptions
from harness.delay import Delay
from harness.network import HUB, address
from harness.waiting import let_pass

SECONDS = 15


def _during(fault, server):
    with fault:
        let_pass(SECONDS)
    return server


def _repeat(fault, server, seconds, gap):
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        with fault():
            let_pass(seconds)
        let_pass(gap)
    return server


def _drop_some(server, condition):
    network = server.ensemble.network
    network.drop(server.sid, 'ip saddr != %s %s' % (address(HUB), condition))
    let_pass(SECONDS)
    network.heal()
    return server


def leader_killed(ensemble):
    """SIGKILL"""
    leader = ensemble.leader()
    return _during(disruptions.killed(leader), leader)


def leader_unreachable(ensemble):
    """all its packets are dropped"""
    leader = ensemble.leader()
    ensemble.network.cut_both(leader.sid, HUB)
    return _during(disruptions.cut_off(leader), leader)


def leader_stalling(ensemble):
    """suspended for 1 s of every 3 s"""
    leader = ensemble.leader()
    return _repeat(leader.paused, leader, 1, 2)


def follower_cut_off(ensemble):
    """only its clients reach it"""
    follower = ensemble.followers()[0]
    return _during(disruptions.cut_off(follower), follower)


def asymmetric_partition(ensemble):
    """the leader receives nothing from its followers"""
    leader = ensemble.leader()
    return _during(disruptions.links_cut(ensemble.network, [(leader.sid, other.sid) for other in leader.others()]), leader)


def slow_link(ensemble):
    """150 ± 50 ms each way between all servers"""
    Delay(ensemble.network, 0.15, 0.05)
    let_pass(SECONDS)


def lossy_link(ensemble):
    """10 % of the followers' packets to the leader are lost"""
    return _drop_some(ensemble.leader(), 'meta random < %d' % (2**32 // 10))


def slow_disk(ensemble):
    """the leader's fsyncs take up to 3 s"""
    leader = ensemble.leader()
    return _repeat(leader.disk.hangs, leader, 3, 0.05)


def dns_outage(ensemble):
    """no hostname resolves, and the leader is killed"""
    leader, hosts = ensemble.leader(), ensemble.hosts_file.read_text()
    ensemble.hosts_file.write_text('')
    leader.kill()
    let_pass(SECONDS)
    ensemble.hosts_file.write_text(hosts)
    return leader


def cpu_quota(ensemble):
    """the leader is suspended for 90 ms of every 100 ms"""
    leader = ensemble.leader()
    return _repeat(leader.paused, leader, 0.09, 0.01)


def lagging_observer(ensemble):
    """it receives at most 20 KB/s"""
    return _drop_some(ensemble[4], 'limit rate over 20 kbytes/second')


def rolling_restart(ensemble):
    """SIGTERM without a drain, the leader last"""
    for member in [*ensemble.followers(), ensemble.leader()]:
        member.stop()
        member.launch()
        ensemble.settle()
        let_pass(2)


SCENARIOS = {scenario.__name__: scenario for scenario in (
    leader_killed, leader_unreachable, leader_stalling, follower_cut_off, asymmetric_partition, slow_link, lossy_link,
    slow_disk, dns_outage, cpu_quota, lagging_observer, rolling_restart)}
