"""turns.py -- compares servers under load that take short turns: one runs while the others are suspended.

The speed of a shared machine changes within seconds, by more than many differences that are to be measured.  In turns
a slow moment affects all servers alike.
"""
import contextlib
import signal
import subprocess
import time

from bench import loads

TURN_SECONDS = 0.3
LOAD_SECONDS_MAX = 3600


@contextlib.contextmanager
def loaded(program, server, options):
    """Keeps SERVER under the load of zkload, which is PROGRAM, with OPTIONS."""
    command = [program, "--servers", "127.0.0.1:%d" % server.port, "--seconds", str(LOAD_SECONDS_MAX), "--warmup", "0",
               "--announce", *options]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as load:
        try:
            load.stdout.readline()  # all connections are open
            yield server
            if load.poll() is not None:
                raise RuntimeError("the load ended early")
        finally:
            load.kill()


def take(servers, seconds):
    """Lets one of SERVERS run at a time, for SECONDS in all; returns for how many seconds each ran."""
    ran = [0.0] * len(servers)
    try:
        for server in servers:
            server.proc.send_signal(signal.SIGSTOP)
        while sum(ran) < seconds:
            for which, server in enumerate(servers):
                began = time.monotonic()
                server.proc.send_signal(signal.SIGCONT)
                time.sleep(TURN_SECONDS)
                server.proc.send_signal(signal.SIGSTOP)
                ran[which] += time.monotonic() - began
    finally:
        for server in servers:
            server.proc.send_signal(signal.SIGCONT)
    return ran


def send_signal(server, number):
    for proc in server.suspendable:
        proc.send_signal(number)


def alternate(servers, load, count):
    """Gives each of SERVERS {system: a server of systems.py} COUNT turns of LOAD(server), and returns {system: what it
    returned in each}.  Every other time the order is reversed, so that a machine which slows down favours none."""
    samples = {system: [] for system in servers}
    try:
        for server in servers.values():
            send_signal(server, signal.SIGSTOP)
        for number in range(count):
            for system in reversed(servers) if number % 2 else servers:
                send_signal(servers[system], signal.SIGCONT)
                samples[system].append(load(servers[system]))
                send_signal(servers[system], signal.SIGSTOP)
    finally:
        for server in servers.values():
            send_signal(server, signal.SIGCONT)
    return samples


def rates(servers, seconds):
    """Requests a second that each of SERVERS takes in its turns."""
    before = [loads.answered(server.port) for server in servers]
    ran = take(servers, seconds)
    return [(loads.answered(server.port) - then) / took for server, then, took in zip(servers, before, ran)]
