"""test_search.py -- tests how the search draws plans and judges results, without servers."""

import pytest

from comparison import plans
from comparison.plans import Fault, Plan
from comparison.search import examine
from comparison.verdict import Result, worse

PLAN = Plan(voters=3, observers=0, observer_master=False, member_down=False, timeout=10, dying_role=1,
            extra_clients=(('watcher', 1),), faults=(Fault('stall', 2, 0, 4),))


def result(near_timeouts=0, elections=0, isolated=0, **measures):
    return Result({'expired': 0, 'disconnects': 0, 'errors': 0, 'lock': 11, 'reader': 0, 'writer': 3, 'watcher': 3, **measures},
                  near_timeouts, elections, isolated)


def test_a_seed_gives_one_plan_whose_faults_and_clients_have_running_servers():
    drawn = [plans.draw(seed) for seed in range(300)]
    assert drawn == [plans.draw(seed) for seed in range(300)] and len(set(drawn)) == 300
    assert {fault.kind for plan in drawn for fault in plan.faults} == set(plans.KINDS)
    assert {kind for plan in drawn for kind, _ in plan.extra_clients} == set(plans.EXTRA_CLIENTS)
    for plan in drawn:
        roles = {plan.dying_role, *(fault.role for fault in plan.faults), *(role for _, role in plan.extra_clients)}
        assert roles <= set(range(plan.voters + plan.observers)) - ({plan.voters - 1} if plan.member_down else set())


@pytest.mark.parametrize('ours, expected', [
    (result(reader=1.5, writer=4.5, lock=15), set()),
    (result(reader=1.6, watcher=4.6, lock=15.1), {'reader', 'watcher', 'lock'}),
    (result(expired=1, disconnects=1, errors=1), {'expired', 'disconnects', 'errors'}),
    (result(isolated=1, reader=2), {'reader'}),  # within the lease
    (result(isolated=3, reader=6.5, disconnects=1), {'disconnects'}),  # within holdClientsMs after it
    (result(isolated=4, reader=6.6, disconnects=9, expired=1), {'reader', 'expired'}),
    (result(elections=1, lock=25, disconnects=1), {'disconnects'})])
def test_only_tolerances_and_trade_offs_are_accepted(ours, expected):
    assert set(worse(PLAN, ours, result())) == expected


def test_a_slow_disk_excuses_waits_but_no_expired_session():
    plan = PLAN._replace(faults=(Fault('slow disk', 0, 0, 4),))
    assert set(worse(plan, result(reader=5, disconnects=2, expired=1), result())) == {'expired'}


def test_an_election_is_accepted_only_after_a_fault_that_can_silence_the_leader():
    slow, ours = Fault('slow links', 0, 0, 4), result(elections=1, lock=25, disconnects=7)
    assert set(worse(PLAN._replace(faults=(slow,)), ours, result())) == {'disconnects', 'lock'}
    assert set(worse(PLAN._replace(faults=(slow, Fault('stall', 0, 0, 1))), ours, result())) == set()


@pytest.mark.parametrize('results, has_time, outcome', [
    ([result()], True, 'not worse'),
    ([result(expired=1)] * 3, True, 'WORSE'),
    ([result(expired=1), result(expired=1), result()], True, 'not reproduced'),
    ([result(expired=1), result(reader=9)], True, 'not reproduced'),
    ([result(expired=1)], False, 'undecided')])
def test_a_finding_is_worse_in_the_same_measure_every_time(results, has_time, outcome):
    assert examine(PLAN, lambda number: (results[number - 1], result()), lambda: has_time) == outcome
