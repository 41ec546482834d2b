"""watched.py -- measures what monitoring costs a loaded server: a scrape of its metrics each second, and an open console.

    unix/python.sh -m bench.watched --server build/bin/zkserver [--seconds 2] [--rounds 12]

First without a load, where nothing else blurs it: the processor time that the observers cost a server with 100,000
znodes and 1,000 sessions, as a share of one core.  Then under loads: in half of the rounds the same observers look at
another, idle server, so that the time that they need themselves is the same in all.  Medians are printed, and their
ratios.
"""
import argparse
import contextlib
import http.client
import os
import statistics
import sys
import tempfile
import threading
import time

from bench import loads
from harness.network import free_port

LOADS = [("reads", ["--mix", "get=1"]), ("writes", ["--mix", "set=1"]),
         ("reads at half load", ["--mix", "get=1", "--conns", "8", "--window", "4"])]


def observe(port, path, pause, end, problems):
    """Asks for PATH again PAUSE seconds after each answer."""
    while not end.wait(pause):
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
        connection.request("GET", path)
        answer = connection.getresponse()
        answer.read()
        if answer.status != 200:
            problems.append("%s: %d" % (path, answer.status))
        connection.close()


def new_server(path):
    """A server with administration by HTTP."""
    return loads.new_server(os.path.abspath(path), {"admin.enableServer": "true",
                                                    "admin.serverPort": str(free_port())})


@contextlib.contextmanager
def observers(admin_port):
    """Scrapes the metrics each second, and asks for what an open console shows as often as it does."""
    end = threading.Event()
    problems = []
    threads = [threading.Thread(target=observe, args=(admin_port, path, pause, end, problems))
               for path, pause in (("/metrics", 1), ("/api/v1/overview?history=1", 2))]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        end.set()
        for thread in threads:
            thread.join()
    if problems:
        sys.exit("not answered: " + ", ".join(problems))


def measure(program, server, admin_port, options, seconds):
    """Returns operations per second, p50 and p99."""
    with observers(admin_port):
        result = loads.zkload(program, server.port, options, seconds, warmup=0.3)
    return result["ops_per_s"], result["p50_us"], result["p99_us"]


def processor_time(server, seconds):
    """Seconds of processor time of the main thread, and of all threads, during SECONDS."""
    before = loads.thread_times(server.proc.pid)
    time.sleep(seconds)
    used = [sum(ns for name, ns in times if not only or name == "zkserver") / 1e9
            for times in (before, loads.thread_times(server.proc.pid)) for only in (True, False)]
    return used[2] - used[0], used[3] - used[1]


def print_processor_time(program, server, seconds):
    """What observers cost SERVER, which has no load, in percent of a core."""
    loads.fill(program, server.port, 100000)
    with loads.idle_sessions(program, server.port, 1000):
        alone = processor_time(server, seconds)
        with observers(server.cfg["admin.serverPort"]):
            watched = processor_time(server, seconds)
    print("processor time       main thread %.2f%%, all threads %.2f%% of one core" % tuple(
        100 * (with_them - without) / seconds for without, with_them in zip(alone, watched)), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--seconds", type=int, default=2)
    parser.add_argument("--rounds", type=int, default=12)
    options = parser.parse_args()
    loaded, idle = (new_server(options.server) for _ in range(2))
    with tempfile.TemporaryDirectory(prefix="zkbench-") as folder:
        program = loads.build_zkload(folder)
        try:
            loaded.start()
            idle.start()
            print_processor_time(program, loaded, 5 * options.seconds)
            for name, load in LOADS:
                samples = {loaded: [], idle: []}
                for number in range(2 * options.rounds):
                    watched = loaded if number % 4 in (1, 2) else idle
                    samples[watched].append(measure(program, loaded, watched.cfg["admin.serverPort"], load,
                                                    options.seconds))
                alone, watched = ([statistics.median(sample[i] for sample in samples[server]) for i in range(3)]
                                  for server in (idle, loaded))
                print("%-20s alone %8.0f/s p50 %5d p99 %5d us | watched %8.0f/s p50 %5d p99 %5d us | %5.1f%% %5.1f%%" % (
                    name, *alone, *watched, 100 * watched[0] / alone[0], 100 * watched[2] / alone[2]), flush=True)
        finally:
            idle.close()
            loaded.close()
    return 0


if __name__ == "__main__":
    sys.exit(main())
