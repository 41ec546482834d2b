"""interfaces.py -- times jobs through each interface, at two sizes, with each system's own server, shell and C library.

The servers are first warmed up with reads and writes, and then with each job.  A result is the median of up to five runs.
"""
import contextlib
import resource
import statistics
import time
from dataclasses import dataclass
from typing import Callable

from bench import ensemble, interface_jobs as jobs, loads, scale
from harness import cleanup, network
from harness.delay import Delay

PREFIX = "interfaces: "
GROWTH = 10
RUNS_MAX, RUNS_SECONDS, JVM_WARM_UP_SECONDS = 5, 2, 2
WARM_UP = ["--mix", "get=5,set=2,churn=2,ls=1"]
CFG = {"tickTime": "2000", "maxSessionTimeout": "600000", "snapCount": None}


@dataclass
class Row:
    """LABEL has %s for the size.  ZooKeeper has no such job if IS_OURS."""

    label: str
    job: Callable
    size: int
    is_ours: bool = False

    def part(self, size):
        return self.label % "{:,}".format(size)


def commands(size, where=""):
    return [Row("`%s` of %%s znodes%s" % (name, where), job, size, is_ours) for name, job, is_ours in (
        ("ls -R", jobs.shell("ls", "-R", "%s"), False),
        ("setAcl -R", jobs.shell("setAcl", "-R", "%s", "world:anyone:cdra"), False),
        ("deleteall", jobs.shell("deleteall", "%s"), False),
        ("find", jobs.shell("find", "%s"), True),
        ("tree", jobs.shell("tree", "%s"), True),
        ("export", jobs.shell("export", "%s"), True),
        ("import", jobs.import_tree, True),
        ("restore-subtree", jobs.restore_acls, True))]


def syncs(where=""):
    return [Row("%s linearizable reads at the leader" + where, jobs.linearizable_reads("leader"), 800),
            Row("%s linearizable reads at a follower" + where, jobs.linearizable_reads("follower"), 800),
            Row("%s linearizable reads between writes" + where, jobs.linearizable_reads("follower", True), 800)]


@contextlib.contextmanager
def standalone(place, system):
    server = loads.new_server(place.kinds[system], CFG)
    server.java_heap = "4g"  # ZooKeeper keeps its last 500 transactions, here of 1 MB each
    with contextlib.closing(server.start()):
        place.warm_up(system, server.address, [WARM_UP])
        yield jobs.Stage(place, system, [server])


@contextlib.contextmanager
def with_tls(place, system):
    with contextlib.closing(place.tls.start(place.kinds[system], None)) as server:
        place.warm_up(system, loads.hosts_of(server.secure), [[*WARM_UP, *place.tls.options()]])
        yield jobs.Stage(place, system, [server])


def three(is_distant):
    """Distant members are warmed up before the delay begins, and commands run on the host of another member."""
    @contextlib.contextmanager
    def start(place, system):
        if is_distant and not network.is_isolated():
            network.isolate()
        hosts = network.Hosts(3) if is_distant else None
        with ensemble.Three([place.kinds[system]] * 3, cfg={**ensemble.CFG, **CFG}, network=hosts) as members:
            place.warm_up(system, members.start().hosts(), [WARM_UP], 3)
            if is_distant:
                Delay(hosts, scale.ROUND_TRIP_SECONDS / 2, 0)
            followers = members.followers()
            yield jobs.Stage(place, system, [members.leader(), *followers], followers[0].prefix)
    return start


GROUPS = {
    PREFIX + "one server": (standalone, [
        Row("C library: %s reads by one thread", jobs.library(1), 10000),
        Row("C library: %s reads by 10 threads", jobs.library(10), 30000),
        Row("C library: %s reads by 100 threads", jobs.library(100), 30000),
        Row("C library: opening %s handles", jobs.library(0), 300),
        Row("passing on a lock with %s waiters", jobs.load("--shape lock --conns %d"), 1000),
        Row("one watch for %s clients", jobs.load("--shape herd --conns %d", is_per_client=True), 10000),
        Row("expiry of %s sessions", jobs.expiry, 10000),
        Row("`multi` of %s operations", jobs.multi, 9000),
        Row("reading %s bytes", jobs.load("--mix get=1 --keys 20 --conns 4 --window 1 --size %d"), 1000000),
        Row("writing %s bytes", jobs.load("--mix set=1 --keys 20 --conns 4 --window 1 --size %d"), 1000000),
        *commands(10000)]),
    PREFIX + "TLS": (with_tls, [Row("storm of %s TLS connections", jobs.tls_storm, 1000)]),
    PREFIX + "three servers": (three(False), syncs()),
    PREFIX + "20 ms apart": (three(True), [*syncs(", 20 ms"), *commands(150, ", 20 ms")]),
}


def median_cost(stage, row, size):
    def runs(count, seconds):
        end = time.monotonic() + seconds
        costs = [row.job(stage, size)]
        while len(costs) < count and time.monotonic() < end:
            costs.append(row.job(stage, size))
        return costs

    if stage.system in loads.JVMS and not stage.place.is_quick:
        runs(1000, JVM_WARM_UP_SECONDS)
    costs = runs(RUNS_MAX, RUNS_SECONDS)
    return {name: statistics.median(cost[name] for cost in costs) for name in costs[0]}


def measure(name, place, system):
    """The measurement NAME, a key of GROUPS."""
    start, rows = GROUPS[name]
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with cleanup.scope(), start(place, system) as stage:
        return {row.part(size): median_cost(stage, row, size) for row in rows for size in (row.size // GROWTH, row.size)
                if system == "paddock" or not row.is_ours}
