"""capacity.py -- fits a model of an ensemble's CPU and network cost, checks it, and predicts dedicated machines.

Each operation, and each batch of writes that a server syncs, has a fixed cost on each thread that handles it. The costs are
fitted to three and five voters whose clients all use one follower, with only reads or only writes.
They are checked against ensembles of other sizes, with clients on all members.
Every client has one request in flight, which is the usual and the most expensive pattern.
"""
import contextlib
import re
import statistics
import subprocess
import time

from bench import ensemble, loads

VALUE_BYTES = 128
ROUNDS = 5
# name: voters, observers, share of writes, clients
FITTED = {"reads": (3, 0, 0, 1000), "writes": (3, 0, 1, 1000), "writes of five": (5, 0, 1, 1000),
          "small batches": (3, 0, 1, 16), "small batches of five": (5, 0, 1, 16)}
CHECKED = {"7 voters, only writes": (7, 0, 1, 1000), "3 voters and 2 observers, 10 % writes": (3, 2, 0.1, 1000)}
SYNCS_PER_SECOND = 2000  # assumed for predictions
PACKET_BYTES = 90  # Ethernet, IP and TCP, for each client message
RESPONSE_BYTES = 92  # length, header and stat


def counters(members, roles):
    """Microseconds of CPU time and log syncs of each role, the bytes that the leader has replicated, and the requests."""
    found = {}
    for role, member in roles.items():
        main, *others = (ns / 1000 for _, ns in loads.thread_times(member.proc.pid))
        found.update({role: main, role + " disk": sum(others), role + " syncs": int(member.mntr()["cnt_fsynctime"])})
    sockets = subprocess.run(["ss", "-tinH", "sport", "=", str(roles["leader"].quorum_port)], capture_output=True,
                             text=True, check=True).stdout
    return {**found, "bytes": sum(map(int, re.findall(r"bytes_acked:(\d+)", sockets))),
            "requests": sum(loads.answered(member.port) for member in members)}


def costs(place, members, writes, clients, is_spread):
    """The counters for one operation."""
    roles = dict(zip(("leader", "follower", "other"), (members.leader(), *members.followers())))
    load = ["--conns", str(clients), "--window", "1", "--mix", "get=%d,set=%d" % (100 - 100 * writes, 100 * writes)]
    with place.beside(members.hosts() if is_spread else roles["follower"].address, load, place.seconds + 0.3):
        before = counters(members, roles)
        time.sleep(place.seconds)
        after = counters(members, roles)
    requests = after.pop("requests") - before["requests"]
    return {name: (value - before[name]) / requests for name, value in after.items()}


def measure(place, system):
    """The median costs of each configuration. They take turns, because the speed of the machine varies."""
    cases = {**FITTED, **CHECKED}
    with contextlib.ExitStack() as stack:
        running = {name: stack.enter_context(ensemble.new_ensemble(place.kinds[system], voters, observers, ioThreads="0"))
                   for name, (voters, observers, *_) in cases.items()}
        rounds = [{name: costs(place, running[name], *case[2:], name in CHECKED) for name, case in cases.items()}
                  for _ in range(ROUNDS)]
    return {name: {key: statistics.median(one[name][key] for one in rounds) for key in rounds[0][name]} for name in cases}


class Model:
    """The costs of one operation in microseconds and bytes, from a result of measure()."""

    def __init__(self, sample):
        def fit(role, suffix=""):
            """The cost of a write and of a batch."""
            large, small = sample["writes" + suffix], sample["small batches" + suffix]
            batch = (small[role] - large[role]) / (small[role + " syncs"] - large[role + " syncs"])
            return large[role] - batch * large[role + " syncs"], batch

        three, of_three, of_five = sample["writes"], fit("leader"), fit("leader", " of five")
        self.read = sample["reads"]["follower"]
        self.follow, self.follow_batch = fit("other")
        self.accept = fit("follower")[0] - self.follow
        self.learner, self.learner_batch = (max(0, more - less) / 2 for less, more in zip(of_three, of_five))
        self.lead, self.lead_batch = of_three[0] - 2 * self.learner, of_three[1] - 2 * self.learner_batch
        self.disk = three["leader disk"]
        self.overhead_bytes = three["bytes"] / 2 - VALUE_BYTES

    def batch(self, members):
        """The leader's cost of a batch."""
        return self.lead_batch + (members - 1) * self.learner_batch

    def predict(self, members, writes, syncs=0, size=VALUE_BYTES):
        """The counters for one operation with SYNCS log syncs, in an ensemble whose clients are spread evenly."""
        serving = (writes * self.accept + (1 - writes) * self.read) / members
        return {"leader": serving + writes * (self.lead + (members - 1) * self.learner) + syncs * self.batch(members),
                "follower": serving + writes * self.follow + syncs * self.follow_batch,
                "bytes": writes * (members - 1) * (size + self.overhead_bytes)}

    def limit(self, members, writes, size, bits_per_second):
        """The operations per second that saturate a resource first, and its name."""
        cost = self.predict(members, writes, size=size)
        sent = cost["bytes"] + (PACKET_BYTES + RESPONSE_BYTES + (1 - writes) * size) / members
        batching = 1 + SYNCS_PER_SECOND * self.batch(members) / 1e6 if writes else 1  # added to each sync interval
        microseconds = {"main thread": batching * max(cost["leader"], cost["follower"]), "disk thread": writes * self.disk,
                        "network": 8e6 * sent / bits_per_second}
        first = max(microseconds, key=microseconds.get)
        return 1e6 / microseconds[first], first
