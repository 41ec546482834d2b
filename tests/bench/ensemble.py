"""ensemble.py -- measures an ensemble of Paddock and one of Java servers on one machine, in one run.

    PYTHONPATH=tests /usr/bin/python3 -m bench.ensemble --server build/bin/zkserver [--seconds 5] [--rounds 3]

It is not part of the tests. It loads all three servers in rounds that alternate between the two ensembles, and prints
the medians. pauses.py measures what the loss of a leader costs.
"""
import argparse
import os
import shutil
import statistics
import sys
import tempfile

from bench.loads import build_zkload, zkload
from harness.ensemble import Ensemble
from harness.options import ROOT
from harness.releases import use_reference
from harness.server import need_java

LOADS = [
    ("writes", ["--mix", "set=1"]),
    ("mix 90/10", ["--mix", "get=9,set=1"]),
    ("reads", ["--mix", "get=1"]),
    ("writes, one by one", ["--mix", "set=1", "--conns", "1", "--window", "1"]),
]
CFG = {"preAllocSize": None, "tickTime": "2000", "initLimit": "30", "syncLimit": "5", "snapCount": None,
       "minSessionTimeout": None, "leaderTimeoutMs": None, "leaderDiskTimeoutMs": None}


class Three(Ensemble):
    """An ensemble whose data goes before the next one is measured."""

    def close(self):
        self.kill_all()
        shutil.rmtree(self.home, ignore_errors=True)

    def __enter__(self):
        return self

    def __exit__(self, *unused):
        self.close()


def new_ensemble(kind, voters=3, observers=0, **cfg):
    ensemble = Three([kind] * (voters + observers), range(voters + 1, voters + observers + 1), {**CFG, **cfg})
    try:
        return ensemble.start()
    except AssertionError:
        ensemble.close()
        raise


def measure_load(program, kinds, rounds, seconds):
    results = {}
    for _ in range(rounds):
        for name, kind in kinds:
            ensemble = new_ensemble(kind)
            try:
                for load, options in LOADS:
                    got = zkload(program, ensemble.hosts(), options, seconds)["ops_per_s"]
                    results.setdefault((load, name), []).append(got)
            finally:
                ensemble.close()
    print("%-22s %12s %12s %8s" % ("three servers", "ours/s", "Java/s", "ratio"))
    for load, _ in LOADS:
        mine = statistics.median(results[(load, "ours")])
        java = statistics.median(results.get((load, "java"), [0]))
        print("%-22s %12.0f %12.0f %8s" % (load, mine, java, "%.1fx" % (mine / java) if java else "-"))
    sys.stdout.flush()


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--server", default=os.environ.get("ZKSERVER", ROOT + "/build/bin/zkserver"))
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--no-java", action="store_true")
    args = parser.parse_args()
    kinds = [("ours", os.path.abspath(args.server))] + ([] if args.no_java else [("java", "java")])
    if not args.no_java:
        need_java()
        use_reference()
    with tempfile.TemporaryDirectory() as folder:
        measure_load(build_zkload(folder), kinds, args.rounds, args.seconds)
    return 0


if __name__ == "__main__":
    sys.exit(main())
