"""library.py -- compares the speed of libpaddock with that of Debian's ZooKeeper C library.

    unix/python.sh -m bench.library --build build-test/native [--rounds 31]

One program, clib/calls.c, is linked with each library, and calls the same server.  In each round the two libraries run
one after the other, in alternating order.  The table has the medians of the times, and the medians of the rounds' ratios.
"""
import argparse
import statistics
import sys
import tempfile
from pathlib import Path

from bench import builds, loads
from harness import options, programs
from harness.processes import run

SOURCE = Path(__file__).resolve().parent / "clib/calls.c"
VARIANTS = (("threaded", "-DTHREADED", "libzookeeper_mt.so.2", "paddock"), ("event loop", "-UTHREADED", "libzookeeper_st.so.2", "paddock_st"))
LOADS = (("sequential", 1, 500), ("pipelined", 500, 2500))  # calls in flight, calls in a round


def compare(theirs, ours, arguments, rounds):
    """Returns the cells for the elapsed time and for the CPU time."""
    samples = {theirs: [], ours: []}
    for number in range(rounds):
        for program in (theirs, ours)[::1 if number % 2 else -1]:
            samples[program].append([float(word) for word in run(program, *arguments).stdout.split()])
    cells = []
    for their_us, our_us in zip(zip(*samples[theirs]), zip(*samples[ours])):
        cells += ["%.1f µs" % statistics.median(times) for times in (their_us, our_us)]
        cells.append("%.2f" % statistics.median(our / their for our, their in zip(our_us, their_us)))
    return cells


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", required=True, type=options.Build, help="a build directory with -O2, like Debian's library")
    parser.add_argument("--rounds", type=int, default=31)
    arguments = parser.parse_args()
    build = arguments.build
    if "-O2" not in builds.flags_of(build.server):
        sys.exit("%s is not compiled with -O2, as Debian's library is" % build.folder)
    print("| calls | time: ZooKeeper | Paddock | ratio | CPU time: ZooKeeper | Paddock | ratio |\n" + "|---" * 7 + "|")
    with tempfile.TemporaryDirectory() as folder:
        server = loads.new_server(build.server, {"forceSync": "no"}).start()
        try:
            for variant, flag, their_library, our_library in VARIANTS:
                theirs, ours = folder + "/theirs", folder + "/ours"
                run("cc", "-O2", "-pthread", flag, "-o", theirs, SOURCE, "-l:" + their_library)
                run("cc", "-O2", "-pthread", flag, "-o", ours, SOURCE, *programs.our_library(build, our_library))
                for load, in_flight, count in LOADS:
                    for call in ("get", "set"):
                        cells = compare(theirs, ours, (server.address, call, in_flight, count), arguments.rounds)
                        print("| %s, %s `%s` | %s |" % (variant, load, call, " | ".join(cells)), flush=True)
        finally:
            server.close()


if __name__ == "__main__":
    main()
