#!/usr/bin/python3
"""breaks.py -- tests that readers of the past get every change of the history that holds, or an error.

    breaks.py [--server PATH] [--only WORD]

The feed, `zkcli history` and `zktool history`, `get` and `diff` meet each kind of restore, a leader's snapshot, a
truncation and a log with repeated records, with and without an archive.
"""
import argparse
import http.client
import os
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / folder) for folder in ("conformance", "ensemble", "faults")]
import members  # noqa: E402
import servers  # noqa: E402
import wire as w  # noqa: E402
from disk_use import Failure, expect, send_many, session, wait_for  # noqa: E402

CHANGES = 7001
GONE = "gone"


def run(server, program, *words):
    """The exit code of PROGRAM, and all that it prints."""
    first = ["-log", "error", "-server", server.address] if program == "zkcli" else []
    done = subprocess.run([os.path.join(os.path.dirname(server.kind), program), *first, *map(str, words)],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60, check=False)
    return done.returncode, done.stdout


def tool(server, *words):
    return run(server, "zktool", *words, server.home + "/zoo.cfg")


def must(result):
    expect(result[0] == 0, "exit code %d: %s" % result)
    return result[1]


def write(server, *values):
    """Sets /a to each of VALUES; returns the last zxid."""
    send_many(server, [w.request(1, w.CREATE, w.create("/a", b""))] +
              [w.request(1, w.SET_DATA, w.set_data("/a", value)) for value in values])
    return session(server).call(1, w.EXISTS, w.path_watch("/a")).body[0].mzxid


def ask(conn, zxid, bytes_max=0):
    """The zxid to go on after, whether that is the end, and the number of changes of /a."""
    conn.send(w.request(1, CHANGES, w.ustr("/a") + struct.pack(">?qi", True, zxid, bytes_max)))
    zxid, _, is_end, count = struct.unpack_from(">qq?i", conn.frame(), 16)
    return zxid, is_end, count


def follow(server, zxid):
    """The number of changes after ZXID, or GONE."""
    conn, total, is_end = session(server), 0, False
    while not is_end:
        zxid, is_end, count = ask(conn, zxid)
        if zxid < 0:
            return GONE
        total += count
    return total


def with_archive(home, wanted=True):
    (home / "archive").mkdir(exist_ok=True)
    return {"archive.dir": str(home / "archive")} if wanted else {}


def archived(home, pattern):
    return list((home / "archive").glob(pattern))


def data(server):
    return Path(server.cfg["dataDir"]) / "version-2"


def expect_restored(server, undone):
    """SERVER was set back from "undone", of zxid UNDONE, to "good"."""
    expect(follow(server, undone) == GONE, "the feed goes on before the first write")
    write(server, b"later")
    for zxid in (0, undone):
        expect(follow(server, zxid) == GONE, "the feed goes on after 0x%x" % zxid)
    said = must(run(server, "zkcli", "history", "/a"))
    expect("later" in said and "undone" not in said and "not in the server's log" in said, "zkcli history: " + said)
    expect(must(tool(server, "get", "/a")) == "later\n", "zktool has another present")


def restore_offline(path, home, has_archive, restore):
    with servers.Server(path, cfg=with_archive(home, has_archive), split=True) as server:
        good = write(server, b"good")
        must(tool(server, "backup", home / "backup"))
        undone = write(server, b"undone")
        server.stop()
        old = server.cfg["dataDir"]
        must(restore(server, hex(good), home / "new"))
        server.cfg["dataDir"] = str(home / "new")
        server.start()
        expect_restored(server, undone)
        said = must(tool(server, "history", "/a"))
        expect("later" in said and '"undone"' not in said, "zktool history: " + said)
        moved, = Path(server.cfg["dataLogDir"]).glob("before-restore-*")
        expect(must(run(server, "zktool", "get", "/a", old, moved)) == "undone\n", "the old logs are not kept")
        server.stop()
    for file in (home / "backup", *(home / "new/version-2").iterdir(), home / "new/version-2"):
        (file.rmdir if file.is_dir() else file.unlink)()


def a_moment_is_restored(path, home):
    for has_archive in (False, True):
        restore_offline(path, home, has_archive, lambda server, at, to: tool(server, "restore", "--at", at, "--to", to))


def a_backup_is_restored(path, home):
    for has_archive in (False, True):
        restore_offline(path, home, has_archive,
                        lambda server, _, to: run(server, "zktool", "restore", home / "backup", to))


def restore_over_http(path, home, cfg, check):
    port = servers.free_port()
    cfg = {**cfg, "admin.enableServer": "true", "admin.serverPort": str(port), "admin.serverAddress": "127.0.0.1",
           "admin.restore.enabled": "true"}
    with servers.Server(path, cfg=cfg) as server:
        write(server, b"good")
        must(run(server, "zkcli", "backup", "-o", home / "backup"))
        undone = write(server, b"undone")
        admin = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
        admin.request("POST", "/commands/restore", (home / "backup").read_bytes(), {"Authorization": "ip"})
        expect(admin.getresponse().status == 200, "no restore: " + server.log_tail(500))
        check(server, undone)
        expect_restored(server, undone)
        server.restart()
        expect(follow(server, undone) == GONE, "the feed goes on after a restart")


def expect_archived(server, home, undone):
    def value():
        return run(server, "zktool", "get", "--at", hex(undone), "/a", home / "archive")
    expect(wait_for(lambda: value() == (0, "undone\n"), 60), "the archive has: %s" % value()[1])
    code, said = tool(server, "history", "/a")
    expect(code == 1 and '"undone"' in said and "a restore has undone" in said, "zktool history: " + said)


def an_upload_is_restored(path, home):
    restore_over_http(path, home, {}, lambda *_: None)
    restore_over_http(path, home, with_archive(home), lambda server, undone: expect_archived(server, home, undone))


def an_upload_is_restored_while_the_archive_is_away(path, home):
    def comes_back(server, undone):
        with_archive(home)
        expect_archived(server, home, undone)
    restore_over_http(path, home, {"archive.dir": str(home / "archive")}, comes_back)


def damaged_files_are_restored(path, home):
    with members.Ensemble({1: path}, cfg={**with_archive(home), "standaloneEnabled": "false"}) as ensemble:
        server = ensemble.start()[1]
        good = write(server, b"good")
        server.stop()
        for file in [*data(server).glob("log.*"), *data(server).glob("snapshot.*")]:
            (file.parent / (file.name.replace(".", "-", 1) + ".damaged")).write_bytes(file.read_bytes())
        ensemble.start()
        undone = write(server, b"undone")
        server.stop()
        must(run(server, "zktool", "restore", server.cfg["dataDir"]))
        ensemble.start()
        write(server, b"later")
        expect(follow(server, undone) == GONE, "the feed goes on from what is undone")
        expect(follow(server, good) == 1, "the feed does not go on from what holds")
        expect('"undone"' not in must(tool(server, "history", "/a")), "zktool shows what is undone")


def a_leader_sends_a_snapshot(path, home):
    with members.Ensemble({1: path, 2: path, 3: path}, cfg=with_archive(home)) as ensemble:
        leader = ensemble.start().leader()
        away, stays = ensemble.followers()
        write(away, b"first")
        away.stop()
        away.launch()
        ensemble.settle()
        write(away, b"second")  # begins a log, so that the first one is archived
        expect(wait_for(lambda: archived(home, "server.%d/log.*" % away.sid), 60), "nothing is archived")
        away.stop()
        missed = write(stays, *[b"x" * 1000] * 2000, b"missed")
        leader.stop()
        away.launch()
        ensemble.settle([away.sid, stays.sid])
        expect(list(data(away).glob("snapshot.*00000000")), "no snapshot at the beginning of an epoch")
        write(away, b"later")
        expect((follow(away, 0), follow(stays, 0)) == (GONE, 2005), "the feed is wrong")
        for code, said in (run(away, "zkcli", "history", "/a"), tool(away, "history", "/a"),
                           tool(away, "history", "--from", hex(missed), "/a"),
                           tool(away, "get", "--at", hex(missed), "/a"), tool(away, "diff", hex(missed), "now", "/a")):
            expect(code != 0 and "lead" in said, "exit code %d: %s" % (code, said))
        both = (away.home + "/zoo.cfg", stays.home + "/zoo.cfg")
        said = must(run(away, "zktool", "history", "/a", *both))
        expect(said.count("\n") == 2005, "two servers together have %d changes" % said.count("\n"))


def a_leader_has_a_log_truncated(path, home):
    with members.Ensemble({1: path, 2: path, 3: path}, cfg=with_archive(home)) as ensemble:
        old = ensemble.start().leader()
        others = ensemble.followers()
        write(old, b"good")
        conn = session(old)
        for member in others:
            member.pause()
        conn.send(w.request(1, w.SET_DATA, w.set_data("/a", b"undone")))
        expect(wait_for(lambda: any(b"undone" in log.read_bytes() for log in data(old).glob("log.*"))), "not logged")
        ensemble.kill_all()
        for member in others:
            member.launch()
        ensemble.settle([member.sid for member in others])
        old.launch()
        ensemble.settle()
        write(old, b"later")
        expect(follow(old, 0) in (3, GONE), "the feed has %s changes" % follow(old, 0))
        for _, said in (run(old, "zkcli", "history", "/a"), tool(old, "history", "/a")):
            expect("later" in said and '"undone"' not in said, "history: " + said)


def a_log_repeats_records(path, home):
    with servers.Server(path, cfg=with_archive(home)) as server:
        write(server, *[b"%d" % number for number in range(10)])
        server.stop()
        raw, records, at = (data(server) / "log.1").read_bytes() + bytes(12), [], 16
        while size := struct.unpack_from(">i", raw, at + 8)[0]:
            records.append(raw[at:at + 13 + size])
            at += 13 + size
        (data(server) / "log.1").write_bytes(raw[:16] + b"".join(records[:2] + records[:6] + records + records[3:5]))
        expect("repeat" in must(tool(server, "check")), "zktool check does not mention them")
        must(tool(server, "check", "--for", "java"))
        server.start()
        write(server, b"later")
        expect(wait_for(lambda: archived(home, "*/log.1.gz"), 60), "the log is not archived")
        expect(follow(server, 0) == 12, "the feed has %s changes" % follow(server, 0))
        (data(server) / "log.1").unlink()
        expect(follow(server, 0) == 12, "the archive has %s changes" % follow(server, 0))
        expect(must(tool(server, "history", "/a")).count("\n") == 12, "zktool history has other changes")
        must(run(server, "zktool", "check", home / "archive"))


def consumers_take_turns_in_the_archive(path, home):
    with servers.Server(path, cfg=with_archive(home)) as server:
        last = write(server, *[os.urandom(1000) for _ in range(8000)])
        server.restart()
        write(server, b"later")
        expect(wait_for(lambda: archived(home, "*/log.1.gz"), 60), "the log is not archived")
        (data(server) / "log.1").unlink()

        def bytes_read():
            return int(Path("/proc/%d/io" % server.proc.pid).read_text().split()[1])
        before, total = bytes_read(), 0
        consumers = {session(server): zxid for zxid in (2, 1002, 3002)}
        while min(consumers.values()) < last:
            for conn, zxid in consumers.items():
                consumers[conn], _, count = ask(conn, zxid)
                expect(consumers[conn] > 0, "the feed does not go on after 0x%x" % zxid)
                total += count
        expect(total == 8001 + 7001 + 5001, "%d changes were delivered" % total)
        expect(bytes_read() - before < 7 * 1000 * total, "%d bytes were read" % (bytes_read() - before))


CASES = (a_moment_is_restored, a_backup_is_restored, an_upload_is_restored,
         an_upload_is_restored_while_the_archive_is_away, damaged_files_are_restored, a_leader_sends_a_snapshot,
         a_leader_has_a_log_truncated, a_log_repeats_records, consumers_take_turns_in_the_archive)


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("--server", default=servers.default_server())
    parser.add_argument("--only", default="", metavar="WORD")
    options = parser.parse_args()
    failed = 0
    for case in CASES:
        if options.only not in case.__name__:
            continue
        with tempfile.TemporaryDirectory(prefix="zkbreaks-") as home:
            try:
                case(os.path.abspath(options.server), Path(home))
                print("ok      " + case.__name__.replace("_", " "), flush=True)
            except (Failure, members.Failed, servers.StartFailed, OSError, subprocess.TimeoutExpired) as fault:
                failed += 1
                print("FAILED  %s: %s" % (case.__name__.replace("_", " "), fault), flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    servers.skip_main(main)
