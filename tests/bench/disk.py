"""disk.py -- measures how much disk a server uses while small writes change a tree of a given size.

    unix/python.sh -m bench.disk --server build/bin/zkserver [--megabytes 500] [--rate 50000]
        [--seconds 600]

It uses the default settings, and is not part of the tests.  It fills a tree with znodes of 1 kB, then changes 16
bytes in one of 1,000 others RATE times a second (0: as fast as possible), and measures the data directory four
times a second.  It prints a line every tenth of the time, and at the end:

  snapshots at most  bytes of all snapshots, the one being written included, beside one snapshot of the tree
  logs at most       allocated bytes of the logs
  writes             how many were made, how many a second, and their latency
  start              how long the next start takes, and how many transactions it replays

ZK_BENCH_DIR names the folder for the data; it needs ten times the tree.
"""
from __future__ import annotations

import argparse
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from bench.loads import Measured, build_zkload, fill
from harness.server import four_letter

MB = 1000 * 1000
ZNODE_BYTES = 1000
WRITE_BYTES = 16
LOOK_SECONDS = 0.25
STEP_SECONDS = 0.02


def allocated(folder: Path, prefixes: tuple[str, ...]) -> int:
    """The allocated bytes of the files that begin with one of PREFIXES."""
    total = 0
    for path in folder.iterdir():
        if path.name.startswith(prefixes):
            try:
                total += path.stat().st_blocks * 512
            except FileNotFoundError:
                pass
    return total


def transactions(server: Measured) -> int:
    """The last zxid, which counts the writes of a standalone server."""
    found = re.search(r"Zxid: 0x([0-9a-f]+)", four_letter(server.port, "srvr", timeout=30))
    return int(found.group(1), 16) if found else 0


class Peaks:
    """Measures the largest size of the data directory."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.snapshots, self.logs, self.both = folder, 0, 0, 0

    def tree(self) -> int:
        """The size of the tree: that of the largest finished snapshot."""
        return max((path.stat().st_blocks * 512 for path in self.folder.glob("snapshot.*")), default=0)

    def look(self) -> tuple[int, int]:
        snapshots = allocated(self.folder, ("snapshot.", "tmp-snapshot."))
        logs = allocated(self.folder, ("log.",))
        self.snapshots, self.logs = max(self.snapshots, snapshots), max(self.logs, logs)
        self.both = max(self.both, snapshots + logs)
        return snapshots, logs


def write(server: Measured, program: str, rate: int, seconds: int, peaks: Peaks) -> dict[str, float]:
    """Lets zkload write for SECONDS, and pauses it if it is faster than RATE."""
    load = subprocess.Popen([program, "--servers", "127.0.0.1:%d" % server.port, "--mix", "set=1", "--size",
                             str(WRITE_BYTES), "--seconds", str(seconds), "--warmup", "0", "--json"],
                            stdout=subprocess.PIPE, text=True)
    first = transactions(server)
    began = last_look = last_line = time.monotonic()
    while load.poll() is None:
        now = time.monotonic()
        if rate > 0:
            ahead = transactions(server) - first > rate * (now - began)
            load.send_signal(signal.SIGSTOP if ahead else signal.SIGCONT)
        if now - last_look >= LOOK_SECONDS:
            last_look = now
            snapshots, logs = peaks.look()
            if now - last_line >= seconds / 10:
                last_line = now
                print("%5.0f s  snapshots %7.1f MB  logs %7.1f MB" % (now - began, snapshots / MB, logs / MB),
                      flush=True)
        time.sleep(STEP_SECONDS)
    figures = json.loads(load.communicate()[0].splitlines()[-1])
    figures["writes"] = transactions(server) - first
    figures["took"] = time.monotonic() - began
    return figures


def restart(server: Measured) -> None:
    server.kill()
    at = os.path.getsize(server.log_path)
    began = time.monotonic()
    server.start(seconds=600)
    took = time.monotonic() - began
    with open(server.log_path, encoding="utf-8", errors="replace") as log:
        log.seek(at)
        replayed = re.search(r"(\d+) txns loaded", log.read())
    print("start                 %.1f s, %s transactions replayed" % (took, replayed.group(1) if replayed else "?"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--megabytes", type=int, default=500)
    parser.add_argument("--rate", type=int, default=50000)
    parser.add_argument("--seconds", type=int, default=600)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="zkbench-", dir=os.environ.get("ZK_BENCH_DIR")) as home:
        program = build_zkload(home)
        server = Measured(os.path.abspath(options.server), home=home,
                          cfg={"preAllocSize": None, "extendedTypesEnabled": None})
        with server:
            znodes = options.megabytes * MB // ZNODE_BYTES
            fill(program, server.port, znodes, ["--size", str(ZNODE_BYTES), "--window", "256"])
            peaks = Peaks(Path(server.cfg["dataDir"]) / "version-2")
            figures = write(server, program, options.rate, options.seconds, peaks)
            tree = peaks.tree()
            print("tree                  %.1f MB as a snapshot" % (tree / MB))
            print("snapshots at most     %.1f MB, %.2f times the tree" % (peaks.snapshots / MB, peaks.snapshots / tree))
            print("logs at most          %.1f MB, %.1f times the tree" % (peaks.logs / MB, peaks.logs / tree))
            print("both at most          %.1f MB, %.1f times the tree" % (peaks.both / MB, peaks.both / tree))
            print("writes                %d, %.0f a second; latency p50 %d us, p99 %d us, p99.9 %d us" % (
                figures["writes"], figures["writes"] / figures["took"], figures["p50_us"], figures["p99_us"],
                figures["p999_us"]))
            restart(server)
    return 0


if __name__ == "__main__":
    sys.exit(main())
