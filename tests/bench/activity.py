"""activity.py -- measures how long an operation takes, and how busy the processors and the disk are meanwhile."""
import os
import resource
import time
from pathlib import Path

from bench import loads


def idle_seconds():
    """For how long an average processor has been idle, and the part of that time in which a thread waited for a disk.

    The kernel measures these times, whereas it only samples the busy time, and can miss short bursts of work."""
    idle, waiting = (int(ticks) / os.sysconf("SC_CLK_TCK") / os.cpu_count() for ticks in Path("/proc/stat").read_text().split()[4:6])
    return idle + waiting, waiting


def disk_busy_seconds(path):
    """For how long the block device of PATH has had requests in flight; None if PATH has no such device."""
    device = os.stat(path).st_dev
    stat = Path("/sys/dev/block/%d:%d/stat" % (os.major(device), os.minor(device)))
    return int(stat.read_text().split()[9]) / 1000 if stat.exists() else None


def commands_seconds():
    """The CPU time of this process, and of its children that have exited."""
    return sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))


def compiler_seconds(pids):
    return sum(ns for pid in pids for name, ns in loads.thread_times(pid) if "Compiler" in name) / 1e9


def processes_seconds(pids):
    ticks = (Path("/proc/%d/stat" % pid).read_text().rpartition(")")[2].split()[11:13] for pid in pids)
    return sum(int(user) + int(system) for user, system in ticks) / os.sysconf("SC_CLK_TCK")


class Activity:
    """Begins to measure. PIDS are the servers that already run, and PATH is on the disk of their data."""

    def __init__(self, pids, path):
        self.pids, self.path = pids, path
        self.compiler, self.disk = compiler_seconds(pids), disk_busy_seconds(path)
        self.used = processes_seconds(pids) + commands_seconds()
        self.idle, self.began = idle_seconds(), time.monotonic()

    def result(self, started=()):
        """The results until now. STARTED has the pids of the servers that were started meanwhile.

        `idle_percent` is of the whole machine, whereas `cores` counts only the servers and commands. The rest is the
        load generator, or another program."""
        seconds = time.monotonic() - self.began
        idle, waiting = (min(100, max(0, 100 * (now - before) / seconds)) for now, before in zip(idle_seconds(), self.idle))
        result = {"took_ms": 1000 * seconds, "idle_percent": idle, "iowait_percent": waiting,
                  "cores": (processes_seconds([*self.pids, *started]) + commands_seconds() - self.used) / seconds,
                  "compiler_cores": max(0, compiler_seconds(self.pids) - self.compiler) / seconds}
        if self.disk is not None:
            result["disk_percent"] = min(100, 100 * (disk_busy_seconds(self.path) - self.disk) / seconds)
        return result
