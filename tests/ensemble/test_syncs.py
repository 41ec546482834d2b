"""Tests that the syncs of one session overlap, and that the reads between them keep their order."""

import pytest

from ensemble import steps
from harness import wire as w
from harness.client import Client
from harness.server import JAVA
from harness.waiting import wait_for_value

ROUNDS = 5


def send_rounds(client):
    """Each round is a sync, a read and a write of /a. Returns the operations."""
    requests = [(w.SYNC, w.ustr('/')), (w.GET_DATA, w.path_watch('/a')), (w.SET_DATA, w.set_data('/a', b''))] * ROUNDS
    client.send(b''.join(w.request(next(client.xids), op, body) for op, body in requests))
    return [op for op, _ in requests]


@pytest.mark.parametrize('leader_is_java', [False, pytest.param(True, marks=pytest.mark.java)])
def test_all_syncs_are_in_flight_before_the_leader_responds(ours, leader_is_java):
    ensemble = steps.patient([ours, ours, JAVA if leader_is_java else ours], (), {'leaderTimeoutMs': '0'}).start(leader=3)
    client = Client(ensemble[1])
    client.create('/a')
    with ensemble[3].paused():
        operations = send_rounds(client)
        wait_for_value(lambda: int(ensemble[1].mntr()['outstanding_requests']), len(operations), 'the requests')
    replies = [client.reply(op) for op in operations]
    assert {reply.err for reply in replies} == {w.OK}
    assert [reply.body[1].version for reply in replies[1::3]] == list(range(ROUNDS))
