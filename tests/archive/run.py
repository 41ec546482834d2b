#!/usr/bin/python3
"""run.py -- tests the archive of running servers: what is copied, what a purge spares, and an archive that fails.

    tests/archive/run.py --server build/bin/zkserver

 1. Under writes and purging the archive has everything: a data directory made of its files alone, up to the last
    finished log, and the newest log beside it loads and has the last value.
 2. A server that is killed while it archives goes on after its restart, and no incomplete file stays.
 3. An archive that is full, missing or read-only stops nothing; the log says so once, `mntr` shows it, no log is
    purged, and all of it is archived when the archive is back.  These cases mount small file systems in a namespace
    of their own, and are skipped without the right to do so.
 4. Two servers never write into one folder: not one on a copy of the other's data, nor through two mounts of rclone.
    A mount that uploads later gets a warning, and one that hangs blocks no restart.  Skipped without rclone and FUSE.
"""
import argparse
import contextlib
import gzip
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "conformance"))
sys.path.insert(0, str(HERE.parent / "faults"))
import disk_use  # noqa: E402
import servers  # noqa: E402
import wire  # noqa: E402
from disk_use import Failure, expect, log_of, wait_for  # noqa: E402

CREATE, GET_DATA, SET_DATA = 1, 4, 5
WRITES = 60000
MOUNTED = "ZK_TEST_ARCHIVE_MOUNTS"  # set where mounts are this process's own


def new_server(path, archive):
    """A server that begins a new log, and purges, each few thousand transactions."""
    return servers.Server(path, cfg={"archive.dir": str(archive), "archive.keep": "1h", "snapCount": "5000"})


def write(server, count, value=b"x" * 100):
    disk_use.send_many(server, [wire.request(1, CREATE, wire.create("/n", b""))] +
                       [wire.request(1, SET_DATA, wire.set_data("/n", value))] * count)


def value_of(server):
    return disk_use.session(server).call(1, GET_DATA, wire.path_watch("/n")).body[0]


def metric(server, name):
    for line in servers.four_letter(server.port, "mntr").splitlines():
        if line.startswith("zk_" + name):
            return int(line.split()[1])
    raise Failure("mntr has no zk_" + name)


def data_files(server, kind):
    folder = Path(server.cfg["dataDir"]) / "version-2"
    return sorted(folder.glob(kind + ".*"), key=lambda path: int(path.name.split(".")[1], 16))


def is_done(server):
    """Whether all logs but the open one are archived."""
    figures = servers.four_letter(server.port, "mntr")  # both of one moment
    return "zk_archive_waiting_logs\t0\n" in figures and "zk_archive_failing_seconds\t0\n" in figures


def the_archive_has_everything(path, home):
    archive = home / "archive"
    archive.mkdir()
    with new_server(path, archive) as server:
        write(server, WRITES)
        expect(wait_for(lambda: "Removing file" in log_of(server)), "nothing was purged under writes")
        write(server, 10, b"last")
        time.sleep(1.5)
        expect(wait_for(lambda: is_done(server)), "logs wait: " + server.log_tail(500))
        server.stop()
        folder = archive / "standalone"
        rebuilt = home / "rebuilt/version-2"
        rebuilt.mkdir(parents=True)
        newest = data_files(server, "log")[-1]
        shutil.copy(newest, rebuilt)
        first = min(folder.glob("snapshot.*"), key=lambda file: int(file.name.split(".")[1], 16))
        for file in [first, *folder.glob("log.*")]:
            (rebuilt / file.name[:-3]).write_bytes(gzip.decompress(file.read_bytes()))
        with servers.Server(path, cfg={"dataDir": str(rebuilt.parent)}) as again:
            expect(value_of(again) == b"last", "the rebuilt data has another value")


def a_killed_server_goes_on(path, home):
    archive = home / "archive"
    archive.mkdir()
    with new_server(path, archive) as server:
        for _ in range(3):
            write(server, WRITES // 3)
            server.kill()
            server.start()
        write(server, 10)
        expect(wait_for(lambda: is_done(server)), "logs wait: " + server.log_tail(500))
        server.stop()
    names = [file.name for file in archive.rglob("*") if file.is_file()]
    expect(not [name for name in names if name.startswith("tmp-")], "incomplete files: %s" % names)
    expect(os.listdir(archive) == ["standalone"], "several folders: %s" % os.listdir(archive))


def mount(*words):
    subprocess.run(["mount", *map(str, words)], check=True)


def fails_and_comes_back(server, archive, message, repair):
    """Write while the archive fails, then REPAIR it."""
    write(server, WRITES // 2)
    expect(wait_for(lambda: metric(server, "archive_failing_seconds") > 0), "no failure: " + server.log_tail(500))
    logs = [log for log in data_files(server, "log") if not list(archive.rglob(log.name + ".gz"))]
    write(server, WRITES // 2)
    expect(message in log_of(server), "the log does not say '%s': %s" % (message, server.log_tail(500)))
    expect(log_of(server).count("Cannot archive") == 1, "the log repeats it")
    expect(all(log.exists() for log in logs), "logs were purged that are not archived")
    repair()
    expect(wait_for(lambda: is_done(server), 60), "it does not go on: " + server.log_tail(500))
    expect("The archive works again" in log_of(server), "the log does not say that it works again")
    write(server, 10, b"last")
    expect(value_of(server) == b"last", "the server does not answer")
    expect(wait_for(lambda: not logs[0].exists()), "archived logs are not purged")
    expect(not [file for file in archive.rglob("tmp-*")], "incomplete files")


def a_full_archive_stops_nothing(path, home):
    archive = home / "archive"
    archive.mkdir()
    mount("-t", "tmpfs", "-o", "size=256k", "none", archive)
    with new_server(path, archive) as server:
        fails_and_comes_back(server, archive, "No space left", lambda: mount("-o", "remount,size=64m", archive))


def a_missing_archive_stops_nothing(path, home):
    archive = home / "archive"
    with new_server(path, archive) as server:
        fails_and_comes_back(server, archive, "archive' is missing", archive.mkdir)


def a_read_only_archive_stops_nothing(path, home):
    archive = home / "archive"
    archive.mkdir()
    mount("-t", "tmpfs", "none", archive)
    with new_server(path, archive) as server:
        expect(wait_for((archive / "standalone").exists), "no folder in the archive")
        expect(wait_for(lambda: is_done(server)), "not ready")
        mount("-o", "remount,ro", archive)
        fails_and_comes_back(server, archive, "Read-only", lambda: mount("-o", "remount,rw", archive))


# ---- one folder for each server ----

def finish_log(path, port, name, home):
    """Create the znode NAME in a log that is finished: after a backup the next write begins a new one."""
    for words in (["create", name], ["backup", "-o", home / "backup"], ["set", name, "x"]):
        subprocess.run([Path(path).with_name("zkcli"), "-server", "127.0.0.1:%d" % port, *words], capture_output=True,
                       check=True)


def folders_with(archive, name):
    """The folders of ARCHIVE with a log that has the znode NAME."""
    return {log.parent.name for log in archive.glob("*/log.*.gz") if name.encode() in gzip.decompress(log.read_bytes())}


def a_copy_of_the_data_gets_another_folder(path, home):
    archive = home / "archive"
    archive.mkdir()
    with new_server(path, archive) as first:
        finish_log(path, first.port, "/of-both", home)
        expect(wait_for(lambda: folders_with(archive, "/of-both")), "nothing is archived")
        first.stop()
        shutil.copytree(first.cfg["dataDir"], home / "copy")
        first.start()
        with servers.Server(path, cfg={"archive.dir": str(archive), "dataDir": str(home / "copy")}) as second:
            for server, name in ((first, "/of-first"), (second, "/of-second")):
                finish_log(path, server.port, name, home)
                expect(wait_for(lambda name=name: folders_with(archive, name)), name + " is not archived")
    found = [folders_with(archive, name) for name in ("/of-first", "/of-second")]
    expect(sorted(map(sorted, found)) == [["standalone"], ["standalone-2"]], "they are in %s" % found)


@contextlib.contextmanager
def rclone(home, *words):
    process = subprocess.Popen(["rclone", "--config", home / "rclone.conf", *words], stderr=subprocess.DEVNULL)
    try:
        yield process
    finally:
        process.kill()  # which also frees the threads that wait for its mount
        process.wait()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def object_store(home, *mounts):
    """Serves HOME/store, and mounts it once for each of MOUNTS: a name in HOME, and options.  Yields its process."""
    port = servers.free_port()
    (home / "store").mkdir()
    with contextlib.ExitStack() as stack:
        store = stack.enter_context(rclone(home, "serve", "webdav", "--addr", "127.0.0.1:%d" % port, home / "store"))
        expect(wait_for(lambda: listens(port)), "rclone does not serve")
        for name, *options in mounts:
            (home / name).mkdir()
            stack.callback(subprocess.run, ["umount", "-l", home / name], capture_output=True, check=False)
            stack.enter_context(rclone(home, "mount", "--webdav-url", "http://127.0.0.1:%d" % port, ":webdav:",
                                       home / name, *options))
            expect(wait_for((home / name).is_mount), "rclone does not mount")
            os.listdir(home / name)  # it remembers that for minutes
        yield store


def two_mounts_of_a_store_give_two_folders(path, home):
    with object_store(home, ["one"], ["two"]), new_server(path, home / "one") as one, \
            new_server(path, home / "two") as two:
        for server, name in ((one, "/of-one"), (two, "/of-two")):
            finish_log(path, server.port, name, home)
            expect(wait_for(lambda server=server: "Archived log.1:" in log_of(server)), server.log_tail(500))
            expect("WARN  [Archive" not in log_of(server), server.log_tail(1000))
    found = [folders_with(home / "store", name) for name in ("/of-one", "/of-two")]
    expect(all(found) and found[0] != found[1], "they are in %s" % found)


def a_mount_that_uploads_later_gets_a_warning(path, home):
    with object_store(home, ["one", "--vfs-cache-mode", "writes", "--cache-dir", home / "cache"]), \
            new_server(path, home / "one") as server:
        expect(wait_for(lambda: "--vfs-cache-mode off" in log_of(server)), "no warning: " + server.log_tail(500))


def an_archive_that_hangs_blocks_no_restart(path, home):
    port = servers.free_port()
    (home / "zoo.cfg").write_text("dataDir=%s/data\narchive.dir=%s/one\nclientPort=%d\nclientPortAddress=127.0.0.1\n"
                                  "admin.enableServer=false\n" % (home, home, port))

    def verb(name):
        done = subprocess.run([path, name, home / "zoo.cfg"], env={**os.environ, "ZOO_LOG_DIR": str(home)},
                              capture_output=True, text=True, check=False)
        expect(done.returncode == 0, "%s: %s%s" % (name, done.stdout, done.stderr))
        return done.stderr

    with object_store(home, ["one"]) as store, contextlib.ExitStack() as stack:
        store.send_signal(signal.SIGSTOP)
        verb("start")
        stack.callback(verb, "stop")
        stack.callback(store.send_signal, signal.SIGCONT)
        finish_log(path, port, "/before", home)
        expect("mount that hangs" in verb("restart"), "the archive did not hang")
        finish_log(path, port, "/after", home)


CASES = [the_archive_has_everything, a_killed_server_goes_on, a_missing_archive_stops_nothing,
         a_copy_of_the_data_gets_another_folder]
MOUNTING = [a_full_archive_stops_nothing, a_read_only_archive_stops_nothing]
WITH_RCLONE = [two_mounts_of_a_store_give_two_folders, a_mount_that_uploads_later_gets_a_warning,
               an_archive_that_hangs_blocks_no_restart]


def run(case, path):
    began = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="zkarchive-") as home:
        try:
            case(path, Path(home))
            result = "ok"
        except (Failure, servers.StartFailed) as problem:
            result = "FAILED: %s" % problem
        if MOUNTED in os.environ:
            subprocess.run(["umount", home + "/archive"], capture_output=True, check=False)
    print("%-45s %4.1f s  %s" % (case.__name__.replace("_", " "), time.monotonic() - began, result), flush=True)
    return result == "ok"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    parser.add_argument("--only", default="", metavar="WORD")
    options = parser.parse_args()
    path = os.path.abspath(options.server)
    is_own = MOUNTED in os.environ
    if not is_own and subprocess.run(["unshare", "-m", "true"], capture_output=True, check=False).returncode == 0:
        os.execvpe("unshare", ["unshare", "-m", sys.executable, *sys.argv], {**os.environ, MOUNTED: "1"})
    cases = CASES + (MOUNTING if is_own else [])
    if is_own and shutil.which("rclone") and os.access("/dev/fuse", os.W_OK):
        cases += WITH_RCLONE
    skipped = [case.__name__ for case in MOUNTING + WITH_RCLONE if case not in cases]
    if skipped:
        print("skipped, without the right to mount, rclone or FUSE: " + ", ".join(skipped))
    return 0 if all([run(case, path) for case in cases if options.only in case.__name__]) else 1


if __name__ == "__main__":
    sys.exit(main())
