#!/usr/bin/python3
"""backup.py -- tests `zkcli backup`, which writes what a running server holds to one file.

    tests/archive/backup.py --server build/bin/zkserver

 1. A backup under load has every write that was acknowledged before it, and `zktool restore` makes a data directory
    of it, from which a server starts.  Every member of an ensemble has what any other has acknowledged.
 2. The file has the compression of its name, whatever the server uses.
 3. A connection that breaks, or delivers a damaged byte, and a server that is killed leave no file.
 4. An existing file stays unless -o is given; who may not read everything gets nothing; a Java server cannot.
 5. Backups do not count for purging, and regular snapshots come as without them, also across restarts.
 6. Backups, exports, the archive, restored data and the audit log are closed to those who cannot read the data.
"""
import argparse
import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / folder) for folder in ("conformance", "ensemble", "faults")]
import members  # noqa: E402
import servers  # noqa: E402
import wire  # noqa: E402
from disk_use import Failure, expect, send_many, session, wait_for  # noqa: E402

CREATE, GET_DATA, SET_DATA = 1, 4, 5
ZNODES, ZNODE_BYTES = 3000, 1000  # a file of several parts
SECONDS = 60


class Backup:
    """zkcli with a folder for its files."""

    def __init__(self, server_path, home):
        self.cli = os.path.join(os.path.dirname(server_path), "zkcli")
        self.tool = servers.tool_beside(server_path)
        self.home = Path(home)

    def command(self, port, *words):
        return [self.cli, "-log", "error", "-server", "127.0.0.1:%d" % port] + [str(word) for word in words]

    def run(self, port, *words, code=0):
        done = subprocess.run(self.command(port, "backup", *words), capture_output=True, text=True, timeout=SECONDS)
        expect(done.returncode == code, "backup %s ends with %d: %s%s" % (
            words, done.returncode, done.stdout, done.stderr))
        return done.stdout if code == 0 else done.stderr

    def names(self):
        return sorted(path.name for path in self.home.iterdir() if path.is_file())

    def restore(self, file):
        """Starts a server from FILE; to be used with `with`."""
        data = "%s-data" % file
        done = subprocess.run([*self.tool, "restore", str(file), data], capture_output=True, text=True, check=False)
        expect(done.returncode == 0, "restore: " + done.stderr)
        return data


def fill(server):
    chance = random.Random(1)
    send_many(server, [wire.request(1, CREATE, wire.create("/n%d" % i, chance.randbytes(ZNODE_BYTES)))
                       for i in range(ZNODES)])


# ---- what is in it ----

def write_on(server, counts, halt):
    """Sets /count to 1, 2, 3 ... and notes in COUNTS what is acknowledged."""
    conn = session(server)
    conn.call(1, CREATE, wire.create("/count", b"0"))
    while not halt.is_set():
        value = counts[-1] + 1
        if conn.call(1, SET_DATA, wire.set_data("/count", b"%d" % value)).err == 0:
            counts.append(value)
    conn.close()


def it_has_all_that_was_acknowledged(backup, path):
    counts, halt = [0], threading.Event()
    with servers.Server(path) as server:
        fill(server)
        writer = threading.Thread(target=write_on, args=(server, counts, halt))
        writer.start()
        try:
            wait_for(lambda: counts[-1] > 100)
            before = counts[-1]
            said = backup.run(server.port, backup.home / "all.gz")
            after = counts[-1]
        finally:
            halt.set()
            writer.join()
        expect(" %d znodes at zxid 0x" % (ZNODES + 4) in said, "it says: " + said)
        wanted = session(server).call(1, GET_DATA, wire.path_watch("/n7")).body[0]
    with servers.Server(path, cfg={"dataDir": backup.restore(backup.home / "all.gz")}) as server:
        conn = session(server)
        expect(conn.call(1, GET_DATA, wire.path_watch("/n7")).body[0] == wanted, "other data")
        count = int(conn.call(1, GET_DATA, wire.path_watch("/count")).body[0])
        expect(before <= count <= after, "count %d, not from %d to %d" % (count, before, after))


def every_member_has_what_another_acknowledged(backup, path):
    with members.Ensemble({sid: path for sid in (1, 2, 3)}) as ensemble:
        ensemble.start()
        conn = session(ensemble.leader())
        for number, member in enumerate(ensemble.followers() * 5):
            written = conn.call(1, CREATE, wire.create("/n%d" % number, b"")).zxid
            said = backup.run(member.port, "-o", backup.home / "member")
            expect(int(re.search("zxid 0x([0-9a-f]+)", said).group(1), 16) >= written,
                   "0x%x was acknowledged: %s" % (written, said))


def backups_and_restarts_do_not_shorten_the_past(backup, path):
    with servers.Server(path, cfg={"snapCount": "60"}) as server:
        folder = Path(server.cfg["dataDir"]) / "version-2"

        def write_back_up_and_restart(count):
            send_many(server, [wire.request(1, CREATE, wire.create("/n", b"", flags=wire.SEQUENTIAL))] * count)
            backup.run(server.port, "-o", backup.home / "file")
            server.restart()

        for _ in range(6):
            write_back_up_and_restart(1)
        expect(wait_for(lambda: len(list(folder.glob("snapshot.*"))) == 4), "not purged: %s" % os.listdir(folder))
        expect((folder / "log.1").exists(), "the first log is gone")
        expect(wait_for(lambda: (folder / "log.1").stat().st_size < 4096), "it keeps its padding")
        for _ in range(10):  # each time too few for a regular snapshot
            write_back_up_and_restart(24)
        expect(wait_for(lambda: not (folder / "log.1").exists()), "no regular snapshots: %s" % os.listdir(folder))


def its_name_says_the_compression(backup, path):
    magic = {"": b"ZKSN", ".gz": b"\x1f\x8b", ".snappy": b"\x82SNAPPY\0"}
    for method in ("", "gz", "snappy"):
        with servers.Server(path, cfg={"snapshot.compression.method": method or None}) as server:
            fill(server)
            for extension, first in magic.items():
                file = backup.home / ("from-%s%s" % (method or "plain", extension))
                backup.run(server.port, file)
                expect(file.read_bytes().startswith(first), "%s is of another form" % file.name)
                done = subprocess.run([*backup.tool, "restore", "--dry-run", str(file), "%s-dry" % file],
                                      capture_output=True, text=True, check=False)
                expect("is whole" in done.stdout, "%s: %s" % (file.name, done.stderr))


# ---- what goes wrong ----

class Wire(threading.Thread):
    """Passes one connection on to PORT, and what comes back through CHANGE(position, bytes); None ends it."""

    def __init__(self, port, change):
        super().__init__(daemon=True)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.target, self.change = port, change

    def run(self):
        client, _ = self.listener.accept()
        self.listener.close()
        with client, socket.create_connection(("127.0.0.1", self.target)) as server:
            threading.Thread(target=self.pass_on, args=(client, server), daemon=True).start()
            position = 0
            while data := server.recv(65536):
                changed = self.change(position, data)
                if changed is None:
                    return
                client.sendall(changed)
                position += len(data)

    @staticmethod
    def pass_on(source, sink):
        try:
            while data := source.recv(65536):
                sink.sendall(data)
        except OSError:
            pass


def damaged(position, data):
    """One bit in the middle of the file is another one."""
    at = 1500000 - position
    return data if not 0 <= at < len(data) else data[:at] + bytes([data[at] ^ 1]) + data[at + 1:]


def a_broken_transfer_leaves_no_file(backup, path):
    with servers.Server(path) as server:
        fill(server)
        before = backup.names()
        for change, why in ((lambda position, data: data if position < 1000000 else None, "connection to the server was lost"),
                            (damaged, "is damaged")):
            cut = Wire(server.port, change)
            cut.start()
            said = backup.run(cut.port, backup.home / "broken", code=1)
            expect(why in said, "it says: " + said)
            expect(backup.names() == before, "left behind: %s" % backup.names())

        def kill(position, data):
            if position < 1000000:
                return data
            server.kill()
            return None

        killer = Wire(server.port, kill)
        killer.start()
        backup.run(killer.port, backup.home / "broken.gz", code=1)
        expect(backup.names() == before, "left behind: %s" % backup.names())


def files_and_secrets_are_kept(backup, path):
    with servers.Server(path) as server:
        file = backup.home / "mine"
        file.write_text("mine")
        expect("-o overwrites it" in backup.run(server.port, file, code=1), "no word of -o")
        expect(file.read_text() == "mine", "overwritten")
        backup.run(server.port, "-o", file)
        expect(file.read_bytes().startswith(b"ZKSN"), "not overwritten")
        expect("no regular file" in backup.run(server.port, "-o", backup.home, code=1), "a folder is no file")
        expect("cannot create" in backup.run(server.port, backup.home / "none/file", code=1), "no such folder")
        conn = session(server)
        conn.call(wire.AUTH_XID, wire.AUTH, wire.auth("digest", b"bob:secret"))
        conn.call(1, CREATE, wire.create("/secret", b"", [(31, "auth", "")]))
        expect("permission denied" in backup.run(server.port, backup.home / "secret", code=1), "no refusal")
        lines = "addauth digest %s\nbackup %s\n" % (servers.SUPER_AUTH.decode(), backup.home / "secret")
        done = subprocess.run(backup.command(server.port), input=lines, capture_output=True, text=True, timeout=SECONDS)
        expect(done.returncode == 0 and (backup.home / "secret").exists(), "the superuser gets: " + done.stderr)


def open_files(path):
    """The files at or below PATH that its group or others can get to and read."""
    if path.is_dir():
        return [file for below in path.iterdir() for file in open_files(below)] if path.stat().st_mode & 0o011 else []
    return [path] if path.stat().st_mode & 0o044 else []


def copies_are_as_private_as_the_data(backup, path):
    data, out = backup.home / "data", backup.home / "out"
    data.mkdir(0o700)
    (out / "archive").mkdir(parents=True)
    for stale in ("by-zkcli.part", "export.part"):
        (out / stale).write_text("of a command that was killed")
    cfg = {"dataDir": data, "dataLogDir": out / "logs", "archive.dir": out / "archive", "audit.enable": "true",
           "audit.file": out / "audit.log"}
    with servers.Server(path, cfg={key: str(value) for key, value in cfg.items()}) as server:
        session(server).call(1, CREATE, wire.create("/a", b"secret"))
        backup.run(server.port, out / "by-zkcli")
        subprocess.run(backup.command(server.port, "export", "/a", out / "export"), capture_output=True, check=True)
        expect(wait_for(lambda: list(out.glob("archive/*/log.1.gz"))), "nothing is archived")
    log = data / "log.1"
    log.write_bytes((out / "logs/version-2/log.1").read_bytes())
    log.chmod(0o600)
    for words in (["backup", out / "by-zktool", data, out / "logs"], ["restore", out / "by-zktool", out / "restored"],
                  ["restore", "--at", "0x2", "--to", out / "at", data, out / "logs"], ["txnlog", "-r", "-y", log]):
        done = subprocess.run([*backup.tool, *map(str, words)], capture_output=True, text=True, check=False)
        expect(done.returncode == 0, "%s: %s" % (words, done.stderr))
    found = open_files(out) + open_files(data / "log.1.fixed") + open_files(next(out.glob("archive/*/log.1.gz")))
    expect(not found, "others can read %s" % [str(file.relative_to(backup.home)) for file in found])


def a_java_server_cannot(backup, _):
    try:
        servers.check_available("java")
    except servers.Skip as reason:
        print("  left out: %s" % reason)
        return
    with servers.Server("java") as server:
        expect("zktool backup" in backup.run(server.port, backup.home / "java", code=1), "no word of what works")
        expect(not (backup.home / "java").exists(), "a file was left")


CASES = (it_has_all_that_was_acknowledged, every_member_has_what_another_acknowledged, its_name_says_the_compression,
         backups_and_restarts_do_not_shorten_the_past,
         a_broken_transfer_leaves_no_file, files_and_secrets_are_kept, copies_are_as_private_as_the_data,
         a_java_server_cannot)


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("--server", default=servers.default_server())
    parser.add_argument("--only", default="", metavar="WORD")
    options = parser.parse_args()
    path = os.path.abspath(options.server)
    os.umask(0o022)
    failed = 0
    for case in CASES:
        if options.only not in case.__name__:
            continue
        with tempfile.TemporaryDirectory(prefix="zkbackup-") as home:
            try:
                case(Backup(path, home), path)
                print("ok      " + case.__name__.replace("_", " "), flush=True)
            except (Failure, members.Failed, servers.StartFailed, OSError, subprocess.TimeoutExpired) as fault:
                failed += 1
                print("FAILED  %s: %s" % (case.__name__.replace("_", " "), fault), flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    servers.skip_main(main)
