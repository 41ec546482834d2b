"""recovery.py -- measures restarts, joins, backup, restore and deleteall in an ensemble with a large tree.

Voters 1 and 2 stay up during all operations. Voter 3 and observer 4 run one at a time, and only for their operation.
The tree is filled once for each size, and its snapshot is the first data of both products.

Nothing connects to a member before its log says that it has joined. A poll would wake its threads, and so hide work that
waits for a timer. For the same reason, the leader has no client during the operations on an idle ensemble.
"""
import contextlib
import functools
import itertools
import os
import re
import shutil
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from unittest import SkipTest

from bench import ensemble, loads, systems, warmup
from bench.activity import Activity
from harness import cleanup, processes, releases, web
from harness.client import Client
from harness.ensemble import SNAP, Synchronisations
from harness.server import JAVA, SUPER_AUTH
from harness.waiting import wait_for

ZNODES, QUICK_ZNODES = (1000000, 10000000), (20000,)
JAVA_ZNODES = 3000000  # three JVMs with 10 million need more than 24 GB
MISSED_WRITES, DELETED_ZNODES = 500000, 1000000
WRITE_RATE = 1000
TIMEOUT_SECONDS = 300
POLL_SECONDS = 0.005
WARM_UP_STEP_SECONDS, WARM_UP_STEPS_MAX = 3, 6
STAYING, FOLLOWER, OBSERVER = (1, 2), 3, 4
WRITTEN, REST = "/written", "/rest"  # all writes and deleteall go to the first subtree
JOINED = re.compile(r"Peer state changed: \w+ - broadcast")
JAVA_SERVES = re.compile("Using checkIntervalMs")  # a standalone server can leave an earlier connection unanswered
JAVA_LOGS = tuple("-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.%s=info" % name for name in ("quorum", "ContainerManager"))
# ZooKeeper gives up a transfer that takes longer than initLimit.
CFG = {**ensemble.CFG, "initLimit": str(TIMEOUT_SECONDS // 2), "portUnification": "true"}


@dataclass(frozen=True)
class Join:
    """How an empty member joins."""

    is_observer: bool = False
    has_tls: bool = False
    has_load: bool = False

    @property
    def name(self):
        return "empty %s, %s, %s" % ("observer" if self.is_observer else "follower", "TLS" if self.has_tls else "plain",
                                     "under load" if self.has_load else "idle")


JOINS = [Join(*choices) for choices in itertools.product((False, True), repeat=3)]
RESTART, LONG_LOG, RETURN, OTHER_PRODUCT = "restart", "restart with a long log", "return", "other product joins"
BACKUP, RESTORE, DELETEALL = "backup", "restore", "deleteall"


def java_heap(znodes):
    """More than twice what the tree needs."""
    return "%dm" % (1000 + znodes // 1000)


def files_of(server):
    return Path(server.data_dir, "version-2")


def is_writing_snapshot(server):
    if server.is_java:
        return any(name == "Snapshot Thread" for name, _ in loads.thread_times(server.proc.pid))
    return any(files_of(server).glob("tmp-snapshot.*"))


def await_log(server, pattern, offset=0):
    """Waits until the log of SERVER has PATTERN after OFFSET."""
    end = time.monotonic() + TIMEOUT_SECONDS
    while not pattern.search(server.log_since(offset)):
        if not server.alive() or time.monotonic() > end:
            raise RuntimeError("%s has not started:\n%s" % (server, cleanup.tail(server.log_path)))
        time.sleep(POLL_SECONDS)


def await_session(server):
    """Opens and closes a session. Both are writes, so SERVER has then applied all earlier writes."""
    end = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            return Client(server).end_session()
        except ConnectionError:
            if not server.alive() or time.monotonic() > end:
                raise RuntimeError("%s does not serve:\n%s" % (server, cleanup.tail(server.log_path))) from None
            time.sleep(POLL_SECONDS)


def znode_count(server):
    return int(re.search(r"^Node count: (\d+)", server.word("srvr"), re.M)[1])


class Tree:
    """A snapshot with COUNT znodes of 128 bytes."""

    def __init__(self, place, count):
        self.count, self.written = count, min(count, DELETED_ZNODES)
        self.missed = min(MISSED_WRITES, count // 2)
        backup = Path(tempfile.mkdtemp(prefix="zkbench-", dir=place.data), "backup")
        cleanup.at_end(shutil.rmtree, backup.parent, True)
        with contextlib.closing(loads.new_server(place.kinds["paddock"], {"forceSync": "no", "snapCount": "2000000000",
                                                                          "snapSizeLimitInKb": "-1"})) as server:
            server.start()
            for root, znodes in ((WRITTEN, self.written), (REST, count - self.written)):
                if znodes:
                    loads.fill(place.zkload, server.port, znodes, ["--root", root, "--window", "4096"])
            said = processes.run(place.command("zkcli"), "-server", server.address, "backup", backup, seconds=TIMEOUT_SECONDS).stdout
        self.snapshot = backup.rename(backup.with_name("snapshot." + re.search(r"zxid 0x(\w+)", said)[1]))

    def give_to(self, server):
        """ZooKeeper can overwrite a snapshot in place, so only Paddock gets a hard link."""
        files_of(server).mkdir(parents=True)
        (shutil.copy if server.is_java else os.link)(self.snapshot, files_of(server) / self.snapshot.name)


tree_of = functools.cache(Tree)


class Recovery:
    """The operations on an ensemble of SYSTEM with TREE. Each returns its results."""

    def __init__(self, place, system, tree):
        self.place, self.tree, self.kind = place, tree, place.kinds[system]
        self.members = ensemble.Three([self.kind] * 4, [OBSERVER], {**CFG, **place.tls.authority.settings(prefix="ssl.quorum.")})
        self.staying, self.follower = self.members.listed(STAYING), self.members[FOLLOWER]
        self.backup_file = Path(self.members.home, "backup")
        self.load = ["--root", WRITTEN, "--filled", str(tree.written), "--mix", "set=1", "--conns", "4", "--window", "256",
                     "--rate", str(WRITE_RATE), "--reconnect"]
        for member in self.members:
            member.java_heap = java_heap(tree.count)
        for member in self.members.listed((FOLLOWER, OBSERVER)):
            member.java_options = JAVA_LOGS

    def start(self):
        for member in self.staying:
            if member.is_java:
                member.java_classpath = os.environ.get("ZK_JAVA_CLASSPATH") or releases.classpath(releases.REFERENCE, with_http=True)
                web.with_admin(member).cfg["admin.snapshot.enabled"] = "true"
            self.tree.give_to(member)
            member.launch()
        self.members.settle(STAYING, TIMEOUT_SECONDS)
        await_session(self.members.leader())

    def close(self):
        self.members.close()

    # ---- measuring

    def epoch(self):
        return max(int((files_of(member) / "acceptedEpoch").read_text()) for member in self.members.listed(STAYING))

    def await_quiet(self):
        """Waits for the snapshots and the unwritten pages that the previous operation has left."""
        wait_for(lambda: not any(map(is_writing_snapshot, self.members.up())), "the snapshots to be written", TIMEOUT_SECONDS)
        os.sync()

    def measured(self, operation, has_load=False):
        """Measures OPERATION, a function that returns the server that it has started, if any."""
        self.await_quiet()
        leader, epoch = self.members.leader(), self.epoch()
        with self.place.during(leader.port, self.load, TIMEOUT_SECONDS) if has_load else contextlib.nullcontext() as load:
            activity = Activity([member.proc.pid for member in self.staying], self.members.home)
            started = operation()
            result = activity.result([started.proc.pid] if started else [])
        result.update({"znodes": self.tree.count, "elections": self.epoch() - epoch})
        if load:
            result.update({"p99_us": load.result["p99_us"], "max_us": load.result["max_us"], "rate": load.result["ops_per_s"],
                           "failed_writes": load.result["errors"] + load.result["lost"]})
        if started:
            result["peak_mb"] = loads.resident_kb(started.proc.pid, "VmHWM") / 1024
            if znode_count(started) != znode_count(self.members.leader()):
                raise RuntimeError("%s does not have the leader's znodes" % started)
        return result

    def started(self, member, has_tls=False, has_load=False):
        """Starts MEMBER on the data that it has, measures the time until it serves a client, and kills it."""
        def join():
            member.launch()
            await_log(member, JOINED, offset)
            await_session(member)
            return member

        member.cfg["sslQuorum"] = "true" if has_tls else None
        offset, synchronisations = member.log_size(), Synchronisations(self.members, member.sid)
        try:
            return {**self.measured(join, has_load), "snapshot_sent": int(SNAP in synchronisations.seen())}
        finally:
            member.kill()

    def empty(self, member, kind=None):
        """Deletes the data of MEMBER, which is of KIND from now on, and returns it."""
        member.kind = kind or self.kind
        shutil.rmtree(files_of(member), ignore_errors=True)
        return member

    # ---- the operations

    def restart(self):
        """The follower has the first snapshot, and all that the leader has logged since."""
        self.tree.give_to(self.empty(self.follower))
        for pattern in ("log.*", "*Epoch"):
            for path in files_of(self.members.leader()).glob(pattern):
                shutil.copy(path, files_of(self.follower))
        result = self.started(self.follower)
        if result["snapshot_sent"]:
            raise RuntimeError("the follower has fetched a snapshot instead of using its own data")
        return result

    def come_back(self):
        """The follower has the data with which it was killed after restart()."""
        loads.fill(self.place.zkload, self.members.leader().port, self.tree.missed, ["--root", WRITTEN, "--update"])
        return {**self.started(self.follower), "writes": self.tree.missed}

    def warm_up(self):
        """The missed writes have warmed up requests and snapshots. This adds a transfer over TLS, and the steady load."""
        self.join(Join(is_observer=True, has_tls=True, has_load=True), self.place.kinds["paddock"])
        leader = self.members.leader()
        watched = [word for member in self.staying for word in ("--watch", str(member.proc.pid))]
        for _ in range(WARM_UP_STEPS_MAX):
            load = systems.figures(loads.zkload(self.place.zkload, leader.port, [*self.load, *watched], WARM_UP_STEP_SECONDS, 0))
            if warmup.compiler_percent(load) <= warmup.COMPILER_PERCENT_MAX:
                break

    def join(self, how, kind=None):
        member = self.empty(self.members[OBSERVER if how.is_observer else FOLLOWER], kind)
        try:
            return self.started(member, how.has_tls, how.has_load)
        finally:
            self.empty(member)

    def join_other_product(self):
        if JAVA not in self.place.kinds:
            raise SkipTest("there is no ZooKeeper")
        return self.join(Join(has_load=True), self.place.kinds["paddock"] if self.kind == JAVA else JAVA)

    def backup(self):
        def download():
            if not leader.is_java:
                processes.run(self.place.command("zkcli"), "-server", leader.address, "backup", self.backup_file, seconds=TIMEOUT_SECONDS)
                return
            response = web.begin(leader, "/commands/snapshot", headers={"Authorization": "digest " + SUPER_AUTH.decode()})
            if response.status != 200:
                raise RuntimeError("the snapshot command has failed with status %d" % response.status)
            with open(self.backup_file, "wb") as file:
                shutil.copyfileobj(response, file, 1 << 20)
                file.flush()
                os.fsync(file.fileno())

        leader = self.members.leader()
        return self.measured(download)

    def restore(self):
        """From the file of backup() until a new standalone server serves a client."""
        def install_and_start():
            if server.is_java:
                files_of(server).mkdir(parents=True)
                shutil.copy(self.backup_file, files_of(server) / ("snapshot.%x" % zxid))
                await_log(server.launch(), JAVA_SERVES)
            else:
                processes.run(self.place.command("zktool"), "recover", "--to", server.data_dir, self.backup_file, seconds=TIMEOUT_SECONDS)
                server.launch()
            await_session(server)
            return server

        zxid = self.members.leader().zxid()
        with contextlib.closing(loads.new_server(self.kind)) as server:
            server.java_heap, server.java_options = java_heap(self.tree.count), JAVA_LOGS
            return self.measured(install_and_start)

    def delete_all(self):
        def delete():
            processes.run(self.place.command("zkcli"), "-server", leader.address, "deleteall", WRITTEN, seconds=TIMEOUT_SECONDS)

        leader = self.members.leader()
        return {**self.measured(delete), "deleted": self.tree.written}

    def operations(self, is_first):
        """Names and functions, in an order in which each leaves the data that the next one needs."""
        yield RESTART, self.restart
        yield RETURN, self.come_back
        yield LONG_LOG, lambda: {**self.restart(), "writes": self.tree.missed}
        if self.kind == JAVA and not self.place.is_quick:
            self.warm_up()
        for how in JOINS:
            yield how.name, functools.partial(self.join, how)
        yield from ((OTHER_PRODUCT, self.join_other_product), (BACKUP, self.backup), (RESTORE, self.restore))
        if self.kind != JAVA or is_first:  # it takes ZooKeeper minutes, and the subtree is no larger in a larger tree
            yield DELETEALL, self.delete_all


def sizes(place, system):
    """The sizes of the trees of SYSTEM."""
    counts = place.znodes or (QUICK_ZNODES if place.is_quick else ZNODES)
    return list(dict.fromkeys(min(count, place.java_znodes or JAVA_ZNODES) if system == JAVA else count for count in counts))


def measure(number, place, system):
    """All operations with the tree NUMBER of sizes(). One that fails has only the result `failed`."""
    if number >= len(sizes(place, system)):
        raise SkipTest("there is only one size")
    results = {}
    with place.running(Recovery(place, system, tree_of(place, sizes(place, system)[number]))) as recovery:
        recovery.start()
        for name, operation in recovery.operations(number == 0):
            try:
                results[name] = operation()
                print("%s, %s: %.2f s" % (system, name, results[name]["took_ms"] / 1000), flush=True)
            except SkipTest as reason:
                print("left out: %s: %s" % (name, reason), flush=True)
            except Exception as reason:
                print("FAILED: %s, %s: %s: %s" % (name, system, type(reason).__name__, reason), flush=True)
                results[name] = {"failed": 1, "znodes": recovery.tree.count}
    return results
