"""interface_jobs.py -- the jobs that interfaces.py times, each through one interface of a server.

A job is a function of a Stage and a size.  It prepares what it needs, and returns the cost of its measured part.
"""
import contextlib
import itertools
import os
import resource
import time
from pathlib import Path

from bench import loads
from harness import processes, wire as w
from harness.client import Client
from harness.server import JARS, JAVA, Server

VALUE = bytes(700)
FAN_OUT = 7
EXPIRY_SECONDS = 8
TLS_CLIENTS = 10
JOB_SECONDS_MAX = 600


class Stage:
    """The running SERVERS of a SYSTEM.  Commands run after the words PREFIX, and connect to the first server."""

    def __init__(self, place, system, servers, prefix=()):
        self.place, self.system, self.servers, self.prefix = place, system, servers, prefix
        self.server, self.numbers = servers[0], itertools.count()

    def new_path(self):
        return "/job%d" % next(self.numbers)

    def used_ms(self):
        """The CPU time of the servers and of all commands so far, without that of the JIT compilers of servers."""
        children = resource.getrusage(resource.RUSAGE_CHILDREN)
        threads = (one for server in self.servers for one in loads.thread_times(server.proc.pid))
        return sum(ns for name, ns in threads if "Compiler" not in name) / 1e6, 1000 * (children.ru_utime + children.ru_stime)

    @contextlib.contextmanager
    def measuring(self, counts_commands=True):
        cost, before, began = {}, self.used_ms(), time.monotonic()
        yield cost
        cost["ms"] = 1000 * (time.monotonic() - began)
        servers, commands = (now - then for now, then in zip(self.used_ms(), before))
        cost["cpu_ms"] = servers + commands * counts_commands

    def run(self, *command):
        with self.measuring() as cost:
            processes.run(*self.prefix, *command, seconds=JOB_SECONDS_MAX)
        return cost

    def shell(self, *words):
        """Runs one command of the system's own shell."""
        java = ["java", "-Xmx256m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp",
                "%s:%s/commons-cli.jar" % (Server.java_classpath, JARS), "org.apache.zookeeper.ZooKeeperMain"]
        return self.run(*(java if self.system == JAVA else [self.place.command("zkcli")]), "-server", self.server.address, *words)


# ---- requests

def exchange(stage, client, requests):
    """Sends all REQUESTS, pairs of an operation and a body, without waiting."""
    frames = b"".join(w.request(next(client.xids), op, body) for op, body in requests)
    with stage.measuring() as cost:
        client.send(frames)
        replies = [client.frame() for _ in requests]
    assert {reply[12:16] for reply in replies} == {bytes(4)}, "a request failed"
    client.end_session()
    return cost


def linearizable_reads(role, has_writes=False):
    def job(stage, size):
        server = next(server for server in stage.servers if server.role() == role)
        client, path = Client(server), stage.new_path()
        client.create(path, VALUE)
        write = [(w.SET_DATA, w.set_data(path, VALUE))] * has_writes
        return exchange(stage, client, [(w.SYNC, w.ustr(path)), (w.GET_DATA, w.path_watch(path)), *write] * size)
    return job


def multi(stage, size):
    """Five transactions, of which each creates, changes and deletes znodes."""
    client, path = Client(stage.server), stage.new_path()
    client.create(path)
    names = ["%s/%d" % (path, number) for number in range(size // 3)]
    operations = [*((w.CREATE, w.create(name, b"1")) for name in names), *((w.SET_DATA, w.set_data(name, b"22")) for name in names),
                  *((w.DELETE, w.path_version(name)) for name in names)]
    return {name: value / 5 for name, value in exchange(stage, client, [(w.MULTI, w.multi(operations))] * 5).items()}


def expiry(stage, size):
    """Only the CPU time counts, because the session timeout decides the time."""
    client, path = Client(stage.server, timeout=60000), stage.new_path()
    client.create(path)
    for first in range(0, size, 50):
        links = [w.Conn(stage.server.port) for _ in range(50)]
        for link in links:
            link.send(w.connect_request(timeout=1000 * EXPIRY_SECONDS))
        for number, link in enumerate(links, first):
            link.frame()
            link.send(w.request(1, w.CREATE, w.create("%s/%d" % (path, number), flags=w.EPHEMERAL)))
        for link in links:
            link.frame()
            link.close()
    assert client.exists(path).children == size, "sessions expired before all were open"
    with stage.measuring() as cost:
        while client.exists(path).children > 0:
            time.sleep(1)
    client.end_session()
    return {"cpu_ms": cost["cpu_ms"]}


# ---- loads of zkload

def load(options, is_per_client=False):
    """OPTIONS has %d for the size.  The job is one operation, or one for each client."""
    def job(stage, size):
        watched = ["--root", stage.new_path(), "--watch", str(stage.server.proc.pid)]
        got = loads.zkload(stage.place.zkload, stage.server.address, [*(options % size).split(), *watched], 0.5, 0.2)
        operations = size if is_per_client else 1
        used_ms = sum(ns for name, ns in got["threads"] if "Compiler" not in name) / 1e6
        return {"ms": 1000 * operations / got["ops_per_s"], "cpu_ms": used_ms * operations / got["answered"]}
    return job


def tls_storm(stage, size):
    command = [stage.place.zkload, "--idle", size // TLS_CLIENTS, "--servers", loads.hosts_of(stage.server.secure), "--seconds", 0,
               *stage.place.tls.options()]
    with stage.measuring(counts_commands=False) as cost, open(os.devnull, "w") as nowhere:
        clients = [processes.spawn(*command, stdout=nowhere) for _ in range(TLS_CLIENTS)]
        assert not any(client.wait(JOB_SECONDS_MAX) for client in clients), "a client could not connect"
    return cost


# ---- the C library

def library(threads):
    """With 0 THREADS, the size counts handles; otherwise it counts calls."""
    def job(stage, size):
        program = Path(stage.place.folder, "threads-" + stage.system)
        if not program.exists():
            Client(stage.server).create("/value", VALUE)
            ours = ["-L%s" % stage.place.library, "-lpaddock", "-Wl,-rpath,%s" % stage.place.library]
            processes.run("cc", "-O2", "-pthread", "-DTHREADED", "-o", program, loads.HERE / "clib/threads.c",
                          *(["-l:libzookeeper_mt.so.2"] if stage.system == JAVA else ours))
        return stage.run(program, stage.server.address, threads, size)
    return job


# ---- commands that walk a tree

def tree_paths(top, size):
    paths = [top]
    for number in range(size - 1):
        paths.append("%s/n%d" % (paths[number // FAN_OUT], number))
    return paths


def on_tree(command):
    """COMMAND(stage, top, client, size) gets a new tree in which each parent has lost a child."""
    def job(stage, size):
        client, paths = Client(stage.server, timeout=600000), tree_paths(stage.new_path(), size)
        gone = [path + "/gone" for path in paths[:size // FAN_OUT]]
        client.do_all(w.CREATE, (w.create(path, VALUE[:60]) for path in paths + gone), 1000)
        client.do_all(w.DELETE, map(w.path_version, gone), 1000)
        cost = command(stage, paths[0], client, size)
        client.end_session()
        return cost
    return job


def shell(*words):
    """WORDS has %s for the top of the tree."""
    return on_tree(lambda stage, top, *unused: stage.shell(*(word.replace("%s", top) for word in words)))


@on_tree
def import_tree(stage, top, *unused):
    file = Path(stage.place.folder, "export")
    file.unlink(missing_ok=True)
    stage.shell("export", top, file)
    return stage.shell("import", file, top + "-copy")


@on_tree
def restore_acls(stage, top, client, size):
    zxid = client.do(w.SET_DATA, w.set_data(top, b"")).zxid
    client.do_all(w.SET_ACL, (w.set_acl(path, [(17, "world", "anyone")]) for path in tree_paths(top, size)), 1000)
    return stage.run(stage.place.command("zktool"), "restore-subtree", "--yes", "--at", hex(zxid), "--path", top, "--into",
                     stage.server.address, stage.server.config_path)
