"""loads.py -- builds the load generator zkload, runs it, and starts the servers that it measures."""
import contextlib
import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

from harness import certificates, cleanup
from harness.network import free_port
from harness.server import JAVA, Server, four_letter
from harness.waiting import wait_for

HERE = Path(__file__).resolve().parent
NETTY = "netty"  # as a system and as a kind of server: ZooKeeper with Netty instead of its default connection factory, NIO
JVMS = (JAVA, NETTY)

# Java as zkServer.sh starts it: with this heap, all of its compilers, and the collector that it chooses.
Server.java_heap = "1000m"
Server.java_options = ()


def build_zkload(folder):
    """Compiles the load generator into FOLDER, and returns its path."""
    program = os.path.join(folder, "zkload")
    sources = sorted(str(path) for path in HERE.glob("*.c"))
    subprocess.run(["cc", "-O2", "-pthread", "-o", program, *sources, "-lssl", "-lcrypto"], check=True)
    return program


def hosts_of(port):
    """The list HOST:PORT,... for such a list, or for a port of 127.0.0.1."""
    return port if isinstance(port, str) else "127.0.0.1:%d" % port


def zkload(program, port, options, seconds, warmup=1):
    """Loads the server at PORT, or those of a list HOST:PORT,..., and returns what zkload prints as JSON."""
    command = [program, "--servers", hosts_of(port), "--seconds", str(seconds), "--warmup", str(warmup), "--json",
               *options]
    done = subprocess.run(command, capture_output=True, text=True, timeout=seconds + 120)
    if not done.stdout.strip():
        raise RuntimeError("zkload failed: " + done.stderr)
    return json.loads(done.stdout.splitlines()[-1])


def fill(program, port, count, options=()):
    """Creates COUNT znodes of 128 bytes, or as OPTIONS of zkload say, and returns what zkload prints."""
    done = subprocess.run([program, "--servers", hosts_of(port), "--fill", str(count), "--window", "512",
                           *options], capture_output=True, text=True, timeout=1800)
    if done.returncode != 0:
        raise RuntimeError("filling %d znodes failed: %s%s" % (count, done.stdout, done.stderr))
    return done.stdout.strip()


@contextlib.contextmanager
def idle_sessions(program, port, count):
    """Keeps COUNT sessions open, from the moment when all are."""
    process = subprocess.Popen([program, "--idle", str(count), "--servers", "127.0.0.1:%d" % port, "--seconds", "600"],
                               stdout=subprocess.PIPE, text=True)
    try:
        if not process.stdout.readline():
            raise RuntimeError("zkload could not open %d sessions" % count)
        yield
    finally:
        process.kill()
        process.communicate()


class Measured(Server):
    """A server that may take long to load its tree, and whose data goes before the next one is measured."""

    def start(self, seconds=None):
        return super().start() if seconds is None else self.launch().wait_until_serving(seconds)

    def close(self):
        self.kill()
        shutil.rmtree(self.home, ignore_errors=True)


def with_factory(server):
    """Turns a SERVER of the kind NETTY into a Java server with that connection factory, and returns it."""
    if server.kind == NETTY:
        server.kind, server.cfg["serverCnxnFactory"] = JAVA, certificates.NETTY
    return server


def new_server(kind, cfg=None):
    """A server of the KIND of harness/server.py, which is not started yet."""
    # The data directory is on the disk of the checkout, not in memory, because a write includes its
    # sync.
    home = tempfile.mkdtemp(prefix="zkbench-", dir=os.environ.get("ZK_BENCH_DIR"))
    cfg = {"preAllocSize": None, "maxClientCnxns": "0", "autopurge.purgeInterval": "0",
           **(cfg or {})}
    cleanup.at_end(shutil.rmtree, home, True)
    return with_factory(Measured(kind, cfg, home=home))


def resident_kb(pid, field="VmRSS"):
    """The resident memory of a process; with the FIELD VmHWM, its peak."""
    for line in Path("/proc/%d/status" % pid).read_text().splitlines():
        if line.startswith(field + ":"):
            return int(line.split()[1])
    return 0


def thread_times(pid):
    """[name, nanoseconds of processor time] of each thread of a process."""
    times = []
    for task in Path("/proc/%d/task" % pid).iterdir():
        try:
            times.append([(task / "comm").read_text().strip(), int((task / "schedstat").read_text().split()[0])])
        except (OSError, IndexError):  # a thread that ended
            pass
    return times


def per_operation(times, operations):
    """{thread: microseconds for one operation} of a list [name, nanoseconds], without threads that needed less than 1 %
    of all.  Threads whose names differ only in a number are added up."""
    used = {}
    for name, ns in times:
        name = re.sub(r"[-#: ]*\d+$", "", name)
        used[name] = used.get(name, 0) + ns
    least = sum(used.values()) / 100
    return {name: round(ns / 1000 / max(operations, 1), 3)
            for name, ns in sorted(used.items(), key=lambda item: -item[1]) if ns > least}


def answered(port):
    """How many requests a server of ZooKeeper's protocol has had."""
    return int(re.search(r"Received: (\d+)", four_letter(port, "srvr", timeout=60))[1])


class Limit:
    """Runs zkload --limit, with the few methods of a server that are used here."""

    def __init__(self, program, options=()):
        self.port = free_port()
        self.proc = subprocess.Popen([program, "--limit", str(self.port), *options])
        cleanup.at_end(self.close)
        wait_for(self.listens, "zkload --limit to listen")

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def close(self):
        self.proc.kill()
        self.proc.wait()
