"""place.py -- what all measurements of a run share: programs, durations, and how to start systems and loads."""
import contextlib
import functools
import json
import os
import re
import subprocess

from bench import loads, systems, tls, warmup


class Place:
    """KINDS is {"paddock": path of the server, "java": "java"}; FOLDER is for programs, not for data.

    ZNODES and JAVA_ZNODES replace the sizes of recovery.py."""

    def __init__(self, folder, kinds, seconds, is_quick, znodes=None, java_znodes=None):
        self.znodes, self.java_znodes = znodes, java_znodes
        self.kinds, self.seconds, self.is_quick = kinds, seconds, is_quick
        self.folder = folder
        self.library = None  # the directory of libpaddock
        self.zkload = loads.build_zkload(folder)
        self.data = os.environ.get("ZK_BENCH_DIR")

    def command(self, name):
        """The path of zkcli or zktool, which is beside the server."""
        path = os.path.join(os.path.dirname(self.kinds["paddock"]), name)
        if not os.path.exists(path):
            raise RuntimeError("there is no %s beside the server" % name)
        return path

    def warm_up(self, system, hosts, workloads, servers=1):
        """Warms up the SERVERS at HOSTS with WORKLOADS, each a list of options, and returns the seconds that it took."""
        if self.is_quick or system == "ceiling":
            seconds = 1.5 if system in loads.JVMS else 0.3
            for options in workloads:
                loads.zkload(self.zkload, hosts, options, seconds, 0)
            return seconds * len(workloads)
        return warmup.run(self.zkload, hosts, workloads, servers if system in loads.JVMS else 0)

    @functools.cached_property
    def tls(self):
        return tls.Place(self.folder, self.zkload)

    def start(self, system, cfg=None, heap=None):
        return self.running(systems.start(self, system, cfg, heap))

    @contextlib.contextmanager
    def running(self, server):
        try:
            yield server
        finally:
            server.close()
            os.sync()  # else the disk frees the blocks of the removed files while the next server syncs its log

    @contextlib.contextmanager
    def beside(self, port, options, seconds=None, lead_in=0.3, prefix=()):
        """Loads the servers at PORT; begins with the measured time, and afterwards `result` is what zkload printed."""
        hosts = loads.hosts_of(port)
        seconds = seconds or self.seconds
        process = subprocess.Popen([*prefix, self.zkload, "--servers", hosts, "--seconds", str(seconds), "--warmup",
                                    str(lead_in), "--json", "--announce", *options],
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        load = Beside()
        try:
            if not process.stdout.readline():
                raise RuntimeError("zkload ended before it measured")
            yield load
            load.result = json.loads(process.communicate(timeout=seconds + 60)[0])
        finally:
            process.kill()
            process.wait()

    def during(self, port, options, seconds):
        """The same, but the load ends with the context, or after SECONDS."""
        return self.beside(port, [*options, "--until-eof"], seconds, 0.1)

    def disk(self):
        """Appends of 2 MiB to a file, each synced."""
        done = subprocess.run([self.zkload, "--fsync", self.data or "/var/tmp", "--seconds", str(self.seconds / 3)],
                              capture_output=True, text=True, timeout=600, check=True)
        found = re.search(r"2097152 bytes: +(\S+) /s +(\S+) MB/s", done.stdout)
        return {"rate": float(found[1]), "mb_per_s": float(found[2])}


class Beside:
    """A load that runs beside another one."""

    result = None
