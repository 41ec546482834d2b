"""pipelined.py -- compares builds with 1,000 writes in flight per connection, and measures the cost of a learner.

    unix/python.sh -m bench.pipelined [--seconds 1] [--rounds 3] OLDER/bin/zkserver build/bin/zkserver

The builds alternate in each round, and the medians count. The machine should be otherwise idle.
"""
import argparse
import contextlib
import os
import statistics
import tempfile
from pathlib import Path

from bench import builds, ensemble, loads
from bench.place import Place

WARMUP_SECONDS = 1.2  # fair scheduling treats a new session as quiet for one second
CASES = ((1, 1), (1, 2), (3, 1), (3, 2), (5, 2))  # servers, connections


def start(path, count, stack):
    """The leader, and the server that the clients use."""
    if count == 1:
        server = stack.enter_context(contextlib.closing(loads.new_server(path, {}).start()))
        return server, server
    members = stack.enter_context(ensemble.new_ensemble(path, count))
    return members.leader(), members.followers()[0]


def main_thread_and_zxid(server):
    return int(Path("/proc/%d/schedstat" % server.proc.pid).read_text().split()[0]), server.zxid()


def measure(place, leader, target, connections):
    """Writes per second, and microseconds of the leader's main thread per write."""
    before = main_thread_and_zxid(leader)
    result = loads.zkload(place.zkload, target.port, ["--conns", str(connections), "--window", "1000", "--mix", "set=1"],
                          place.seconds, WARMUP_SECONDS)
    after = main_thread_and_zxid(leader)
    return result["ops_per_s"], (after[0] - before[0]) / (after[1] - before[1]) / 1000


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("builds", nargs="+", type=os.path.abspath)
    parser.add_argument("--seconds", type=float, default=1)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    builds.require_same_flags(*options.builds)
    print("servers  connections  for each build: writes/s, ratio to the first, leader's us per write")
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        place = Place(folder, {}, options.seconds, False)
        for count, connections in CASES:
            with contextlib.ExitStack() as stack:
                systems = [start(path, count, stack) for path in options.builds]
                rounds = [[measure(place, *system, connections) for system in systems] for _ in range(options.rounds)]
            medians = [[statistics.median(values) for values in zip(*runs)] for runs in zip(*rounds)]
            print("%7d  %11d" % (count, connections),
                  *("| %7d %4.2f %5.2f" % (rate, rate / medians[0][0], cost) for rate, cost in medians), flush=True)


if __name__ == "__main__":
    main()
