#!/usr/bin/python3
"""cost.py -- measures what archiving costs a server under full write load.

    tests/archive/cost.py --server build/bin/zkserver [--seconds 3] [--rounds 5] [--pairs 6] [--bytes 128]
                          [--archive FOLDER]

A server with archive.dir and one without run side by side, and the load goes to one after the other, so that a slow
moment of the machine affects both.  Each pair of servers has ROUNDS of that: two equal servers differ by some percent,
as their memory lies, so the means of many pairs are compared.  They keep their data on the disk of ZK_BENCH_DIR
(default: that of /tmp).  Prints for each pair writes per second and the processor time of one write, of the server's
threads and of the one that archives, and at last the means.
"""
import argparse
import os
import statistics
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "bench"))
import loads  # noqa: E402
import quiet  # noqa: E402

# A new log begins several times in each round, so that the archive always has work.
CFG = {"snapSizeLimitInKb": "32768", "snapCount": "100000000"}
# The archive looks for finished logs once a second: after this it has as much work as later.
WARMUP_SECONDS = 1.5


def times_of(pid):
    """Nanoseconds of processor time of the archiving thread, and of all others."""
    times = loads.thread_times(pid)
    archiving = sum(ns for name, ns in times if name == "zk-archive")
    return archiving, sum(ns for _, ns in times) - archiving


def measure(program, server, options):
    """Writes per second, and microseconds of the archiving thread and of the others for one."""
    before, count = times_of(server.proc.pid), loads.answered(server.port)
    result = loads.zkload(program, server.port, ["--mix", "set=1", "--size", str(options.bytes)], options.seconds,
                          WARMUP_SECONDS)
    await_archive(server.proc.pid)
    after, count = times_of(server.proc.pid), loads.answered(server.port) - count
    return result["ops_per_s"], *((now - then) / 1000 / count for now, then in zip(after, before))


def await_archive(pid):
    """Waits until the archiving thread has nothing to do, so that it does not slow the other server."""
    before, now = -1, times_of(pid)[0]
    while now - before > 5e6:
        time.sleep(1.2)
        before, now = now, times_of(pid)[0]


def means(samples):
    return [statistics.mean(column) for column in zip(*samples)]


def measure_pair(program, folder, options):
    """The means of what measure() returns, without and with an archive."""
    path = os.path.abspath(options.server)
    servers, samples = [], [[], []]
    try:
        for archive in (None, folder):
            servers.append(loads.new_server(path, {**CFG, **({"archive.dir": archive} if archive else {})}))
            servers[-1].start()
        for number in range(options.rounds):
            for which in (0, 1) if number % 2 == 0 else (1, 0):
                samples[which].append(quiet.measure("writes", measure, program, servers[which], options))
    finally:
        for server in servers:
            server.close()
    without, archived = map(means, samples)
    print("without %7.0f writes/s, %.2f us each   with an archive %7.0f writes/s, %.2f us each, archiving %.2f us" % (
        without[0], without[2], archived[0], archived[2], archived[1]), flush=True)
    return without, archived


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--rounds", type=int, default=5, help="of each pair of servers")
    parser.add_argument("--pairs", type=int, default=6, help="of servers")
    parser.add_argument("--bytes", type=int, default=128, help="of each value")
    parser.add_argument("--archive", help="folder of another disk for the archive (default: that of the data)")
    options = parser.parse_args()
    place = options.archive or os.environ.get("ZK_BENCH_DIR")
    results = []
    with tempfile.TemporaryDirectory(prefix="zkbench-") as programs:
        program = loads.build_zkload(programs)
        for _ in range(options.pairs):
            with tempfile.TemporaryDirectory(prefix="zkbench-", dir=place) as folder:
                results.append(measure_pair(program, folder, options))
    changes = [100 * (archived[0] / without[0] - 1) for without, archived in results]
    without, archived = map(means, zip(*results))
    print("%.0f writes/s without, %.0f with an archive: %+.1f %%, standard error %.1f %%; archiving %.2f us a write" % (
        without[0], archived[0], statistics.mean(changes), statistics.stdev(changes) / len(changes) ** 0.5, archived[1]))


if __name__ == "__main__":
    main()
