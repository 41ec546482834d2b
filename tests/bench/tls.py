"""tls.py -- measures clients over TLS beside plain ones.

    unix/python.sh -m bench.tls --server build/bin/zkserver [--seconds 5] [--rounds 3]

TLS is measured with the default ioThreads, and with ioThreads=0.
All clients show a certificate.  The servers take turns in each round, and the median counts.
New connections are sessions that are opened one after the other, each with a full handshake.
"""
import argparse
import os
import re
import statistics
import subprocess
import sys
import tempfile

from bench import loads
from harness import certificates
from harness.network import free_port

LOADS = [("reads", ["--mix", "get=1"]), ("writes", ["--mix", "set=1"]),
         ("reads, one by one", ["--mix", "get=1", "--conns", "1", "--window", "1"])]
SESSIONS = 300


class Place:
    """The programs and certificates of this run."""

    def __init__(self, folder, program=None):
        self.zkload = program or loads.build_zkload(folder)
        self.tls = os.path.join(folder, "tls")
        self.authority = certificates.make(self.tls)

    def start(self, kind, threads):
        """A server with a plain and a TLS port; THREADS is ioThreads, None for the default."""
        secure = free_port()
        cfg = {"secureClientPort": str(secure), "secureClientPortAddress": "127.0.0.1",
               "serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory",
               **self.authority.settings("server")}
        if threads is not None:
            cfg["ioThreads"] = str(threads)
        server = loads.new_server(kind, cfg)
        server.secure = secure
        return server.start()

    def options(self):
        """What zkload needs for TLS."""
        return ["--tls", os.path.join(self.tls, "client.pem"), "--authority", os.path.join(self.tls, "ca.pem")]


def connect(place, port, options):
    """Sessions opened per second."""
    done = subprocess.run([place.zkload, "--idle", str(SESSIONS), "--servers", "127.0.0.1:%d" % port, "--seconds", "0",
                           *options], capture_output=True, text=True, timeout=120, check=True)
    return SESSIONS / max(float(re.search(r"open in ([\d.]+) s", done.stdout)[1]), 0.001)


def measure(place, column, seconds):
    """{load: figure} of one server of the kind COLUMN."""
    kind, threads, is_secure = column
    server = place.start(kind, threads)
    port, options = (server.secure, place.options()) if is_secure else (server.port, [])
    try:
        figures = {name: loads.zkload(place.zkload, port, load + options, seconds)["ops_per_s"]
                   for name, load in LOADS}
        figures["new connections"] = connect(place, port, options)
        return figures
    finally:
        server.close()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    ours = os.path.abspath(options.server)
    columns = {"plain": (ours, None, False), "TLS": (ours, None, True), "TLS, ioThreads=0": (ours, 0, True)}
    samples = {column: [] for column in columns}
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        place = Place(folder)
        for _ in range(options.rounds):
            for column, what in columns.items():
                samples[column].append(measure(place, what, options.seconds))
    print("%-20s" % "per second" + "".join("%18s" % column for column in columns))
    for name in samples["TLS"][0]:
        row = {column: statistics.median(one[name] for one in samples[column]) for column in columns}
        print("%-20s" % name + "".join("%18.0f" % value for value in row.values()))
    return 0


if __name__ == "__main__":
    sys.exit(main())
