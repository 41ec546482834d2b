"""pauses.py -- measures for how long writes stop, and how many clients are disconnected, when a leader is disrupted.

Three servers run on hosts of their own, and harness/disruptions.py disrupts their leader. Clients write at the other
two. The pause is the longest time in which no write is acknowledged, so it includes a server's way back to its clients.
"""
import contextlib
import itertools
import statistics
import threading
import time

from bench import etcd, loads
from harness import cleanup, network, wire as w
from harness.client import Client
from harness.disruptions import USUAL_TIMES, Disruptable, cut_off, disk_hung, suspended
from harness.waiting import wait_for

WRITERS_PER_SERVER = 2
WRITE_PAUSE = 0.004
REST_SECONDS = 1
# A leader that is not replaced within syncLimit and two ticks more stays.
REPLACED_WITHIN = (int(USUAL_TIMES["syncLimit"]) + 2) * int(USUAL_TIMES["tickTime"]) / 1000


class Session:
    """Writes to a server of ZooKeeper's protocol; after a disconnect the session goes on at the same server."""

    def __init__(self, server, acknowledged):
        self.server, self.acknowledged = server, acknowledged
        self.client = Client(server, timeout=40000)
        self.client.ask(w.CREATE, w.create("/pause"))
        self.is_connected = True

    def write(self):
        if not self.is_connected:
            self.client = self.client.renewed(self.server, timeout=40000)
        self.is_connected = False
        self.client.set("/pause", b"x")
        self.is_connected = True
        self.acknowledged()

    def close(self):
        self.client.end_session()


class Writer(threading.Thread):
    """Keeps the times at which the writes of one client are acknowledged."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self.times, self.was_disconnected, self.halt = [], False, threading.Event()
        kind = etcd.Connection if isinstance(server, etcd.Member) else Session
        self.client = kind(server, lambda: self.times.append(time.monotonic()))
        cleanup.at_end(self.halt.set)
        self.start()

    def run(self):
        while not self.halt.wait(WRITE_PAUSE):
            try:
                self.client.write()
            except OSError:
                self.was_disconnected = True

    def stop(self):
        self.halt.set()
        self.join()
        self.client.close()


def wait_for_writes(writers):
    goals = [len(writer.times) + 20 for writer in writers]
    wait_for(lambda: all(len(writer.times) >= goal for writer, goal in zip(writers, goals)), "writes of all clients")


def disrupt_once(ensemble, disruption):
    """The pause, the share of the clients that were disconnected, and the ms until another server leads or None."""
    leader, replaced_ms = ensemble.leader(), None
    writers = [Writer(server) for server in leader.others() * WRITERS_PER_SERVER]
    time.sleep(REST_SECONDS)
    wait_for_writes(writers)
    began = time.monotonic()
    with disruption(leader):
        with contextlib.suppress(AssertionError):
            leader.wait_for_successor(REPLACED_WITHIN)
            replaced_ms = 1000 * (time.monotonic() - began)
        wait_for_writes(writers)
        for writer in writers:
            writer.stop()
    ensemble.settle(seconds=600)
    times = sorted(moment for writer in writers for moment in writer.times)
    pause = max(later - earlier for earlier, later in itertools.pairwise(times) if later > began)
    return 1000 * pause, statistics.mean(writer.was_disconnected for writer in writers), replaced_ms


def start(place, system, znodes, heap):
    if not network.is_isolated():
        network.isolate()
    if system == "etcd":
        ensemble = etcd.Cluster()
    else:
        ensemble = Disruptable([place.kinds[system]] * 3, {"preAllocSize": None, "snapCount": None})
    for member in ensemble:
        member.java_heap, member.java_options = heap, ()
    ensemble.start()
    if znodes:
        loads.fill(place.zkload, ensemble.leader().address, znodes)
        for member in ensemble:
            Client(member).sync().end_session()
    return ensemble


def measure(place, system, disruption, times, znodes, heap):
    """The figures of TIMES disruptions. Paddock backs off after an unresponsive leader or disk, so each gets a new ensemble."""
    results = []
    for rounds in [1] * times if disruption in (suspended, cut_off, disk_hung) else [times]:
        with cleanup.scope():
            ensemble = start(place, system, znodes, heap)
            results += [disrupt_once(ensemble, disruption) for _ in range(rounds)]
    pauses, shares, replaced = zip(*results)
    return {"median_ms": statistics.median(pauses), "worst_ms": max(pauses), "times": times,
            "disconnected_percent": 100 * statistics.mean(shares),
            **({} if None in replaced else {"replaced_ms": statistics.median(replaced)})}
