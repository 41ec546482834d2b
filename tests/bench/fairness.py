"""fairness.py -- measures a quiet client's latency beside a client that has 10,000 requests under way.

    unix/python.sh -m bench.fairness --server build/bin/zkserver [--before OLDER/zkserver]
        [--threads 0,1] [--only WORD]... [--seconds 2] [--rounds 3]

The quiet client makes 200 requests a second.  Each round measures it on idle servers and then beside the busy client;
the medians of the rounds count.  A line has the quiet client's median latency, idle and beside the other, their ratio,
the rate of the busy client, and how many of its requests are served in that latency.  The exit code is 1 if a ratio of
--server is above 3 where both clients have values of 128 bytes.  The machine should do nothing else meanwhile.
"""
import argparse
import contextlib
import os
import statistics
import sys
import tempfile

from bench import ensemble, loads
from bench.place import Place

RATIO_MAX = 3
WARMUP_SECONDS = 0.3
QUIET = ["--root", "/quiet", "--keys", "10", "--conns", "1", "--window", "64", "--rate", "200"]
BUSY = ["--keys", "100", "--conns", "1", "--window", "10000"]
# Clients are usually on other machines.  Here the busy one must not keep the quiet one, or a server, from a processor.
GIVES_WAY = ["chrt", "--idle", "0"]
OPERATIONS = {"reads": ["--mix", "get=1"], "writes": ["--mix", "set=1"]}
LOADS = {**OPERATIONS, "reads of 64 KB": ["--mix", "get=1", "--size", "65536", "--root", "/large"],
         "writes of 4 KB": ["--mix", "set=1", "--size", "4096", "--root", "/medium"]}
# Where the quiet and the busy client are connected.
PLACES = [("standalone", "standalone"), ("leader", "leader"), ("follower", "follower"), ("follower", "leader"),
          ("leader", "follower")]


@contextlib.contextmanager
def servers(path, threads, is_alone):
    """The ports by role."""
    cfg = {"ioThreads": threads}
    if is_alone:
        with contextlib.closing(loads.new_server(path, cfg).start()) as server:
            yield {"standalone": server.port}
    else:
        with ensemble.new_ensemble(path, **cfg) as three:
            yield {"leader": three.leader().port, "follower": three.followers()[0].port}


def quiet_us(place, port, operation):
    return loads.zkload(place.zkload, port, QUIET + OPERATIONS[operation], place.seconds, WARMUP_SECONDS)["p50_us"]


def measure(place, ports, case):
    """The quiet client's median latency on idle servers and beside the busy client, and the rate of that."""
    quiet_at, busy_at, operation, load = case
    idle = quiet_us(place, ports[quiet_at], operation)
    with place.beside(ports[busy_at], BUSY + LOADS[load], place.seconds + 2 * WARMUP_SECONDS,
                      prefix=GIVES_WAY) as busy:
        beside = quiet_us(place, ports[quiet_at], operation)
    return idle, beside, busy.result["ops_per_s"]


def name_of(case):
    quiet_at, busy_at, operation, load = case
    return "%s at %s, %s at %s" % (operation, quiet_at, load, busy_at)


def cases(only):
    """Reads at one server do not meet the clients of another one, so these are left out."""
    found = [(quiet_at, busy_at, operation, load) for quiet_at, busy_at in PLACES for load in LOADS
             for operation in OPERATIONS
             if (load in OPERATIONS or quiet_at == "standalone") and (quiet_at == busy_at or load == "writes")]
    return [case for case in found if not only or any(word in name_of(case) for word in only)]


def show(place, path, threads, options):
    """Prints a line for each case, and returns whether all are within the ratio."""
    is_fair = True
    print("%s, ioThreads=%s\n  %-52s %8s %9s %6s %9s %7s" % (
        path, threads, "quiet client, busy client", "idle us", "beside us", "ratio", "busy/s", "served"))
    for case in cases(options.only):
        with servers(path, threads, case[0] == "standalone") as ports:
            rounds = [measure(place, ports, case) for _ in range(options.rounds)]
        os.sync()
        idle, beside, rate = (statistics.median(figures) for figures in zip(*rounds))
        print("  %-52s %8d %9d %6.1f %9d %7d" % (name_of(case), idle, beside, beside / idle, rate, rate * beside / 1e6),
              flush=True)
        is_fair = is_fair and (beside <= RATIO_MAX * idle or case[3] not in OPERATIONS)
    return is_fair


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--before", help="another build to compare with")
    parser.add_argument("--threads", default="0,1", help="values of ioThreads, with commas (default 0,1)")
    parser.add_argument("--only", action="append", help="only lines that contain this")
    parser.add_argument("--seconds", type=float, default=2)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    results = []
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        place = Place(folder, {}, options.seconds, False)
        for threads in options.threads.split(","):
            if options.before:
                show(place, os.path.abspath(options.before), threads, options)
            results.append(show(place, os.path.abspath(options.server), threads, options))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
