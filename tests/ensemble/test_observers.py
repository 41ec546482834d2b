"""Tests observers of both kinds that follow followers of both kinds (observerMasterPort)."""

import pytest

from ensemble import steps
from harness.ensemble import Ensemble, Member
from harness.network import free_port
from harness.waiting import wait_for

OBSERVERS = (4, 5)


class AtOwnAddress(Member):
    """Other servers reach it at 127.0.0.N, because observerMasterPort is the same on all."""

    def server_line(self):
        return super().server_line().replace(self.host, '127.0.0.%d' % self.sid)


class AtOwnAddresses(Ensemble):
    member_class = AtOwnAddress


def masters(ensemble):
    """Waits until the observers follow followers that run, and returns those."""
    def look():
        followers = {member.sid for member in steps.other_voters(ensemble)}
        found = [int(ensemble[sid].mntr().get('observer_master_id', '-1')) for sid in OBSERVERS]
        return set(found) <= followers and [ensemble[sid] for sid in found]

    return wait_for(look, 'the observers to follow followers')


@pytest.mark.parametrize('voters', ['ours-ours-ours', 'ours-ours-java', 'java-java-java'])
def test_observers_find_another_follower_when_theirs_or_the_leader_is_killed(ours, java, voters):
    ensemble = AtOwnAddresses(steps.kinds_of(voters, ours) + [ours, java], OBSERVERS,
                              {**steps.PATIENT, 'observerMasterPort': free_port()}).start(leader=3)
    victims = masters(ensemble)[0], ensemble.leader()
    load = steps.load_on(ensemble.listed(OBSERVERS), 4)
    for victim in victims:
        victim.kill()
        ensemble.settle()
        load.wait_for_progress()
        masters(steps.launch(ensemble, victim.sid).settle())
        load.wait_for_progress()
        steps.wait_until_safe_to_restart(ensemble)
    steps.assert_nothing_lost(ensemble, load, sessions_kept=True)
