"""threads.py -- measures how much processor time a server's main thread needs for an operation, with and without
threads for sockets (ioThreads).

    unix/python.sh -m bench.threads --server build/bin/zkserver [--threads 0,1]
        [--before OLDER/bin/zkserver] [--seconds 5]

Needs Linux, whose /proc tells the time of each thread.  The servers take turns in each round, so that a slow minute
affects all.  Medians of the rounds are printed, and their ratios to the first column; of processor times the least,
because other programs can only add to them.  --before adds the same columns for another build.
"""
import argparse
import os
import statistics
import sys
import tempfile
from pathlib import Path

from bench import builds, loads

MANY = ["--conns", "400", "--window", "1"]
READS_OF_MANY = ["--mix", "get=1", *MANY]
WRITES_OF_MANY = ["--mix", "set=1", *MANY]
MIX_OF_MANY = ["--mix", "get=45,ls=45,set=10", "--keys", "100", *MANY]
SHAPED = [
    ("reads, 400 clients, one by one", READS_OF_MANY),
    ("writes, 400 clients, one by one", WRITES_OF_MANY),
    ("mix 45/45/10 with lists of 100, 400 clients, one by one", MIX_OF_MANY),
]
LOADS = [
    *SHAPED,
    ("reads, 32 clients, 16 at a time", ["--mix", "get=1"]),
    ("writes, 32 clients, 16 at a time", ["--mix", "set=1"]),
    ("mix 90/10, 32 clients, 16 at a time", ["--mix", "get=9,set=1"]),
    ("reads, 1 client, one by one", ["--mix", "get=1", "--conns", "1", "--window", "1"]),
]


def main_thread_ns(pid):
    return int(Path("/proc/%d/task/%d/schedstat" % (pid, pid)).read_text().split()[0])


def measure(program, path, threads, options, seconds):
    """Returns operations per second, microseconds of the main thread for one, and the median latency."""
    server = loads.new_server(path, {"ioThreads": threads}).start()
    try:
        before, used = loads.answered(server.port), main_thread_ns(server.proc.pid)
        result = loads.zkload(program, server.port, options, seconds)
        cost_ns = (main_thread_ns(server.proc.pid) - used) / (loads.answered(server.port) - before)
        return result["ops_per_s"], cost_ns / 1000, result["p50_us"]
    finally:
        server.close()


def show(name, columns, samples):
    print(name)
    first = None
    for column in columns:
        rate, latency = (statistics.median(sample[i] for sample in samples[column]) for i in (0, 2))
        cost = min(sample[1] for sample in samples[column])
        first = first or (rate, cost)
        print("  %-20s %9.0f/s (%3.0f%%)   main thread %6.2f us each (%3.0f%%)   median latency %5d us" % (
            column, rate, 100 * rate / first[0], cost, 100 * cost / first[1], latency))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--threads", default="0,1", help="values of ioThreads, with commas (default 0,1)")
    parser.add_argument("--before", help="another build to compare with")
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--loads", default="", help="only loads whose name contains this")
    options = parser.parse_args()
    builds.require_same_flags(*filter(None, (options.server, options.before)))
    columns = {"%sioThreads=%s" % (build, value): (os.path.abspath(path), value) for value in options.threads.split(",")
               for build, path in (("before, ", options.before), ("", options.server)) if path}
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        program = loads.build_zkload(folder)
        for name, load in LOADS:
            if options.loads not in name:
                continue
            samples = {column: [] for column in columns}
            for _ in range(options.rounds):
                for column, (path, threads) in columns.items():
                    samples[column].append(measure(program, path, threads, load, options.seconds))
            show(name, columns, samples)
    return 0


if __name__ == "__main__":
    sys.exit(main())
