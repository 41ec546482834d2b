"""steps.py -- measures how long each kind of request keeps the main thread of a server from all others, on a large tree.

    PYTHONPATH=tests /usr/bin/python3 -m bench.steps --server build/bin/zkserver [--before OLDER/zkserver]
        [--count 1000000] [--only "getChildren"]

Prints the longest pass of the main thread, in milliseconds of processor time, while one client asks (see
preload/pass_times.c).  COUNT is the number of children, ephemerals and watches.  Needs Linux and a C compiler.
"""
import argparse
import mmap
import os
import struct
import subprocess
import sys
import tempfile
import time

from bench import loads
from harness import wire
from harness.server import four_letter

WIDE = "/wide"  # as zkload fills it
BATCH = 2000


class Passes:
    """The longest pass of a server that was started with environment()."""

    def __init__(self, folder):
        self.library = os.path.join(folder, "pass_times.so")
        subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", self.library,
                        str(loads.HERE / "preload" / "pass_times.c"), "-ldl"], check=True)
        self.path = os.path.join(folder, "longest")
        with open(self.path, "wb") as file:
            file.write(bytes(8))
        with open(self.path, "r+b") as file:
            self.memory = mmap.mmap(file.fileno(), 8)

    def environment(self):
        return {"LD_PRELOAD": self.library, "ZK_PASS_TIMES": self.path}

    def reset(self):
        self.memory[:8] = bytes(8)

    def longest_ms(self):
        return struct.unpack("<q", self.memory[:8])[0] / 1e6


def connect(port):
    client = wire.Conn(port, timeout=300)
    client.handshake(timeout=600000)
    return client


def ask(client, op, body=b""):
    """Sends one request and reads its answer without decoding it, which would take long for a million names."""
    client.send(wire.request(7, op, body))
    while True:
        frame = client.frame()
        if frame is None:
            raise RuntimeError("the server closed the connection")
        xid, _, err = wire.decode_header(frame)
        if xid == 7:
            return err, frame


def pipeline(client, op, bodies):
    """Sends many requests, BATCH at a time; fails with the first error."""
    for first in range(0, len(bodies), BATCH):
        batch = bodies[first:first + BATCH]
        client.send(b"".join(wire.request(7, op, body) for body in batch))
        for _ in batch:
            err = wire.decode_header(client.frame())[2]
            if err not in (wire.OK, wire.NODE_EXISTS):
                raise RuntimeError("error %d" % err)


# ---- what is asked: functions of a server, a client and the number of children ------------------

def reading(op, body):
    def measure(server, client, count):
        err, _ = ask(client, op, body)
        if err != wire.OK:
            raise RuntimeError("error %d" % err)
    return measure


def many_reads(server, client, count):
    """As many reads as fit into one request."""
    ask(client, wire.MULTI_READ, wire.multi([(wire.GET_DATA, wire.path_watch(WIDE))] * 40000))


def large_lists(server, client, count):
    ask(client, wire.MULTI_READ, wire.multi([(wire.GET_CHILDREN, wire.path_watch(WIDE))] * 3))


def ephemerals(server, client, count):
    pipeline(client, wire.CREATE, [wire.create("/own/e%07d" % i, flags=wire.EPHEMERAL) for i in range(count)])


def close_session(server, client, count):
    client.send(wire.request(8, wire.CLOSE_SESSION))
    while client.frame() is not None:
        pass


def watches(server, client, count):
    pipeline(client, wire.ADD_WATCH, [wire.path_int("/watched/%07d" % i, 0) for i in range(count)])


def many_watches_again(server, client, count):
    paths = ["/watched/%07d" % i for i in range(45000)]
    client.send(wire.request(wire.SET_WATCHES_XID, wire.SET_WATCHES, wire.set_watches(1 << 60, paths, [], [])))
    client.frame()


def quota(server, client, count):
    for path in ("/zookeeper/quota" + WIDE, "/zookeeper/quota" + WIDE + "/zookeeper_limits"):
        ask(client, wire.CREATE, wire.create(path, b"count=-1,bytes=-1"))


def word(text):
    def measure(server, client, count):
        four_letter(server.port, text, timeout=300)
    return measure


def create_one(path):
    return lambda server, client, count: ask(client, wire.CREATE, wire.create(path))


def large_multi(server, client, count):
    creates = [(wire.CREATE, wire.create("/own/m%05d" % i)) for i in range(15000)]
    reading(wire.MULTI, wire.multi(creates))(server, client, count)


def watched_close(ephemerals_count, watchers_count):
    def measure(server, client, count):
        owner, watchers = connect(server.port), [connect(server.port) for _ in range(watchers_count)]
        ephemerals(server, owner, ephemerals_count)
        for watcher in watchers:
            ask(watcher, wire.ADD_WATCH, wire.path_int("/own", 1))
        close_session(server, owner, count)
        for watcher in watchers:
            watcher.close()
    return measure


# In this order: later ones need the ephemerals and watches of earlier ones.
CASES = [
    ("one small read", reading(wire.GET_DATA, wire.path_watch("/"))),
    ("getChildren", reading(wire.GET_CHILDREN, wire.path_watch(WIDE))),
    ("getChildren2", reading(wire.GET_CHILDREN2, wire.path_watch(WIDE))),
    ("getAllChildrenNumber", reading(wire.ALL_CHILDREN, wire.ustr(WIDE))),
    ("multiRead of 3 lists", large_lists),
    ("multiRead of 40,000 values", many_reads),
    ("setting a quota", quota),
    ("create /own", create_one("/own")),
    ("txn: multi of 15,000 creates", large_multi),
    ("txn: 20,000 ephemerals, 120 watchers", watched_close(20000, 120)),
    ("txn: 200,000 ephemerals, 120 watchers", watched_close(200000, 120)),
    ("creating ephemerals", ephemerals),
    ("getEphemerals", reading(wire.GET_EPHEMERALS, wire.ustr(""))),
    ("dump", word("dump")),
    ("adding watches", watches),
    ("setWatches, 45,000 paths", many_watches_again),
    ("wchs", word("wchs")),
    ("wchc", word("wchc")),
    ("wchp", word("wchp")),
    ("mntr", word("mntr")),
    ("closing the session with all of them", close_session),
]


def measure(program, path, options):
    """{name: ms} for the server at PATH."""
    found = {}
    with tempfile.TemporaryDirectory(prefix="zksteps-") as folder:
        passes = Passes(folder)
        server = loads.new_server(path, {"snapCount": "2000000000"})
        server.env.update(passes.environment())
        server.start()
        try:
            loads.fill(program, server.port, options.count, ["--root", WIDE, "--flat"])
            client = connect(server.port)
            for name, case in CASES:
                if options.only not in name and not name.startswith("create /own"):
                    continue
                passes.reset()
                try:
                    case(server, client, options.count)
                    time.sleep(0.05)
                    found[name] = passes.longest_ms()
                except (RuntimeError, OSError) as error:
                    print("%s: %s" % (name, error), file=sys.stderr)
                    client = connect(server.port)
        finally:
            server.close()
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--before", help="another build to compare with")
    parser.add_argument("--count", type=int, default=1000000)
    parser.add_argument("--only", default="", help="only requests whose name contains this")
    options = parser.parse_args()
    kinds = [os.path.abspath(path) for path in (options.before, options.server) if path]
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        program = loads.build_zkload(folder)
        columns = [measure(program, path, options) for path in kinds]
    for name, _ in CASES:
        if name in columns[-1]:
            print("%-40s" % name + "".join("%10.2f ms" % column.get(name, -1) for column in columns))
    return 0


if __name__ == "__main__":
    sys.exit(main())
