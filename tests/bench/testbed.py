"""testbed.py -- measures how long `zkserver test` takes to serve, to obey its commands, and to vanish."""
import json
import statistics
import subprocess
import time

from harness import wire as w

RUNS = 21


def write_once(port):
    """Makes a session and a znode at PORT, and ends the session."""
    conn = w.Conn(port)
    try:
        conn.handshake()
        if conn.call(1, w.CREATE, w.create("/n", b"", w.OPEN_ACL, w.SEQUENTIAL)).err != w.OK:
            raise RuntimeError("the server does not serve")
        conn.call(2, w.CLOSE_SESSION)
    finally:
        conn.close()


def one_run(program, count):
    """{figure: ms}. A start lasts from before the process exists until a client has written a znode."""
    took, began = {}, time.monotonic()

    def note(name):
        nonlocal began
        took[name], began = 1000 * (time.monotonic() - began), time.monotonic()

    with subprocess.Popen([program, "test", str(count)], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        write_once(json.loads(process.stdout.readline())["servers"][0]["port"])
        note("start_ms")
        for name, line in (("elect_ms", b"elect\n"), ("kill_ms", b"kill leader\n"))[:2 * (count > 1)]:
            process.stdin.write(line)
            process.stdin.flush()
            if "error" in json.loads(process.stdout.readline()):
                raise RuntimeError("%r has failed" % line)
            note(name)
        process.stdin.close()
        process.wait()
        note("end_ms")
    return took


def measure(place, system):
    result = {}
    for part, count in (("one", 1), ("three", 3)):
        runs = [one_run(place.kinds[system], count) for _ in range(RUNS)]
        result[part] = {**{figure: statistics.median(run[figure] for run in runs) for figure in runs[0]},
                        "slowest_start_ms": max(run["start_ms"] for run in runs)}
    return result
