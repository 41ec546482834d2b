"""bench.py -- measures Paddock and the Java server on the same machine in the same run, and prints ratios.

    PYTHONPATH=tests /usr/bin/python3 -m bench.bench --server build/bin/zkserver [--seconds 5] [--rounds 3] [--quick]

It is not part of the tests: figures depend on the machine, ratios much less.  Builds the load generator
(zkload.c here), starts each server itself on a free port with a data directory on the same disk, and prints the
machine, the build, then one line per figure: Paddock, Java, the ratio, and for reads the share of the maximum that
sockets allow (zkload --limit).  Rounds alternate between the servers, so that a slow minute affects both; the median
counts.
"""
import argparse
import os
import platform
import statistics
import sys
import tempfile
import time
from pathlib import Path

from bench.loads import Limit, build_zkload, fill, idle_sessions, new_server, resident_kb, zkload
from harness.releases import use_reference

LOADS = [
    ("reads", ["--mix", "get=1"]),
    ("writes", ["--mix", "set=1"]),
    ("creates", ["--mix", "churn=1"]),
    ("mix 90/10", ["--mix", "get=9,set=1"]),
    ("reads, one by one", ["--mix", "get=1", "--conns", "1", "--window", "1"]),
    ("writes, one by one", ["--mix", "set=1", "--conns", "1", "--window", "1"]),
]


def throughput(kinds, program, seconds, rounds):
    rows = {}
    limits = {}
    for name, options in LOADS:
        samples = {kind: [] for kind in kinds}
        for _ in range(rounds):
            for kind in kinds:
                server = new_server(kind).start()
                try:
                    samples[kind].append(zkload(program, server.port, options, seconds))
                finally:
                    server.close()
        rows[name] = samples
        if "set" not in " ".join(options) and "churn" not in " ".join(options):
            limit = Limit(program)
            try:
                limits[name] = zkload(program, limit.port, options, seconds)
            finally:
                limit.close()
    return rows, limits


def show_throughput(kinds, rows, limits):
    ours, java = kinds
    print("\n%-20s %12s %12s %7s %9s   %s" % ("load", "ours/s", "java/s", "ratio", "of limit",
                                              "p50/p99/p99.9 us ours | java"))
    for name, samples in rows.items():
        mid = {k: statistics.median(s["ops_per_s"] for s in samples[k]) for k in kinds}
        last = {k: sorted(samples[k], key=lambda s: s["ops_per_s"])[len(samples[k]) // 2] for k in kinds}
        share = "%8.0f%%" % (100 * mid[ours] / limits[name]["ops_per_s"]) if name in limits else "        -"
        quant = " | ".join("%d/%d/%d" % (last[k]["p50_us"], last[k]["p99_us"], last[k]["p999_us"])
                           for k in kinds)
        errors = sum(s["errors"] for k in kinds for s in samples[k])
        print("%-20s %12.0f %12.0f %6.1fx %s   %s%s" % (
            name, mid[ours], mid[java], mid[ours] / max(mid[java], 1), share, quant,
            "" if errors == 0 else "  ERRORS %d" % errors))
    for name, limit in limits.items():
        print("limit, %-13s %12.0f   p50 %d us" % (name, limit["ops_per_s"], limit["p50_us"]))


def memory_and_start(kind, program, znodes, sessions):
    """Measures: resident kB when empty, bytes per znode without name and data, bytes per idle session, start
    times in ms."""
    server = new_server(kind).start()
    result = {}
    try:
        result["empty_kb"] = resident_kb(server.proc.pid)
        result["fill"] = fill(program, server.port, znodes)
        full = resident_kb(server.proc.pid)
        # 8 bytes of name and 128 of data per leaf.
        result["per_znode"] = (full - result["empty_kb"]) * 1024 / znodes - 136
        with idle_sessions(program, server.port, sessions):
            result["per_session"] = (resident_kb(server.proc.pid) - full) * 1024 / sessions
        server.stop()
        began = time.monotonic()
        server.start(seconds=300)
        result["start_full_ms"] = (time.monotonic() - began) * 1000
        result["full_restarted_kb"] = resident_kb(server.proc.pid)
    finally:
        server.close()
    server = new_server(kind)
    try:
        began = time.monotonic()
        server.start()
        result["start_empty_ms"] = (time.monotonic() - began) * 1000
    finally:
        server.close()
    return result


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--znodes", type=int, default=1000000)
    parser.add_argument("--sessions", type=int, default=5000)
    parser.add_argument("--quick", action="store_true", help="2 s, 1 round, 100,000 znodes")
    parser.add_argument("--skip-memory", action="store_true")
    options = parser.parse_args()
    if options.quick:
        options.seconds, options.rounds, options.znodes = 2, 1, 100000
    use_reference()
    kinds = [os.path.abspath(options.server), "java"]
    print("machine: %s, %d cores, %s" % (platform.platform(), os.cpu_count(), time.strftime("%Y-%m-%d")))
    print("build: %s (%d bytes)" % (Path(options.server).name, os.path.getsize(options.server)))
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        program = build_zkload(folder)
        rows, limits = throughput(kinds, program, options.seconds, options.rounds)
        show_throughput(kinds, rows, limits)
        if options.skip_memory:
            return 0
        print("\nmemory and start, %d znodes of 128 bytes, %d idle sessions" % (options.znodes, options.sessions))
        results = {kind: memory_and_start(kind, program, options.znodes, options.sessions) for kind in kinds}
        for key, unit in (("empty_kb", "kB resident, empty"), ("per_znode", "bytes per znode + name + data"),
                          ("per_session", "bytes per idle session"), ("start_empty_ms", "ms to serve, empty"),
                          ("start_full_ms", "ms to serve, full")):
            ours, java = results[kinds[0]][key], results[kinds[1]][key]
            print("%-32s %12.0f %12.0f" % (unit, ours, java))
        for kind in kinds:
            print(Path(kind).name, results[kind]["fill"])
    return 0


if __name__ == "__main__":
    sys.exit(main())
