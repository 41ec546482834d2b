#!/usr/bin/python3
"""restoring.py -- tests `zktool restore --path`, which puts a subtree of a running server back to what it was.

    tests/archive/restoring.py --server build/bin/zkserver

 1. A subtree is deleted by mistake while clients write.  It comes back with data, ACLs, containers and the numbers
    of sequential znodes, in one transaction, while the clients go on.  With a Java server as well, if there is one.
 2. What was changed is set back, and what is newer stays.
 3. A subtree too large for one transaction comes back in several, also from an archive whose server has purged its log.
 4. Without rights, for a wrong path or time, and from damaged files nothing is changed, and the message says why.
 5. ACLs that allow nobody the necessary writes come back, and so does the counter of a parent.
"""
import argparse
import base64
import hashlib
import os
import subprocess
import sys
import tempfile
import threading
import time
from datetime import datetime
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "conformance"), str(HERE.parent / "faults")]
import servers  # noqa: E402
import wire  # noqa: E402
from disk_use import Failure, expect, send_many, wait_for  # noqa: E402

CREATE, DELETE, EXISTS, GET_DATA, SET_DATA, GET_ACL, SET_ACL, GET_CHILDREN = 1, 2, 3, 4, 5, 6, 7, 8
CREATE_CONTAINER, SEQUENTIAL, CONTAINER = 19, 2, 4
HASH = base64.b64encode(hashlib.sha1(b"bob:secret").digest()).decode()
OWNED = [(1, "world", "anyone"), (31, "digest", "bob:" + HASH)]


class Client:
    """A session that fails the test where a call does."""

    def __init__(self, server):
        self.conn = wire.Conn(server.port)
        self.session_id = self.conn.handshake(timeout=30000).session

    def call(self, op, body, err=0):
        reply = self.conn.call(1, op, body)
        expect(reply is not None and reply.err == err, "operation %d: %r" % (op, reply))
        return reply.body

    def create(self, path, data=b"", flags=0, acl=wire.OPEN_ACL):
        return self.call(CREATE_CONTAINER if flags == CONTAINER else CREATE, wire.create(path, data, acl, flags))

    def children(self, path):
        return sorted(self.call(GET_CHILDREN, wire.path_watch(path))[0])

    def tree(self, path):
        """{path: (data, ACL)} of all znodes at and below PATH."""
        found = {path: (self.call(GET_DATA, wire.path_watch(path))[0], self.call(GET_ACL, wire.ustr(path))[0])}
        for name in self.children(path):
            found.update(self.tree("%s/%s" % (path, name)))
        return found

    def delete(self, path):
        for name in self.children(path):
            self.delete("%s/%s" % (path, name))
        reply = self.conn.call(1, DELETE, wire.path_version(path))
        expect(reply is not None and reply.err in (0, -101), "%s: %r" % (path, reply))  # the server deletes containers


class Writer(threading.Thread):
    """A client that writes all the time, and counts its answers."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self.client = Client(server)
        self.client.create("/busy")
        self.count = 0
        self.is_stopped = False

    def run(self):
        try:
            while not self.is_stopped:
                self.client.call(SET_DATA, wire.set_data("/busy", b"%d" % self.count))
                self.count += 1
        except Failure:
            pass  # `count` stays

    def stop(self):
        self.is_stopped = True
        self.join(10)


def zxid_of(server):
    return servers.four_letter(server.port, "srvr").split("Zxid: ")[1].split()[0]


def restore(tool, server, at, path, *words, source=None):
    done = subprocess.run([*tool, "restore", "--at", at, "--path", path, "--into", server.address, *words,
                           source or server.cfg["dataDir"]], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=120)
    return done.returncode, done.stdout + done.stderr


def fill(client):
    client.create("/app", b"root")
    client.create("/app/config", b"\0\1\2")
    client.create("/app/config/deep", b"x" * 1000, acl=[(1, "world", "anyone"), (31, "ip", "127.0.0.1")])
    client.create("/app/queue")
    for _ in range(20):
        client.create("/app/queue/job-", b"work", SEQUENTIAL)
    for name in client.children("/app/queue")[:-1]:
        client.call(DELETE, wire.path_version("/app/queue/" + name))
    client.create("/app/box", b"", CONTAINER)
    client.create("/app/box/item")


def first_deletion(tool, server, path):
    """Time, zxid and session of the first deletion at or below PATH, as `zktool history` prints them."""
    done = subprocess.run([*tool, "history", path, server.cfg["dataDir"]], capture_output=True, text=True, timeout=60)
    deletions = [line.split() for line in done.stdout.splitlines() if " delete " in line]
    expect(deletions, done.stdout + done.stderr)
    day, hour, zxid, who = deletions[0][:4]
    return datetime.fromisoformat(day + " " + hour).timestamp(), int(zxid, 16), int(who, 16)


def a_deleted_subtree_comes_back(path, kind=None):
    with servers.Server(kind or path) as server:
        client = Client(server)
        fill(client)
        writer = Writer(server)
        writer.start()
        before, began = client.tree("/app"), time.time()
        client.delete("/app")
        when, zxid, who = first_deletion(servers.tool_beside(path), server, "/app/box")
        expect(began - 1 <= when <= time.time() and who == client.session_id, "at %s by %#x" % (when, who))
        at = hex(zxid - 1)
        code, text = restore(servers.tool_beside(path), server, at, "/app")
        expect(code == 1 and "nothing is written without --yes" in text, text)
        client.call(EXISTS, wire.path_watch("/app"), -101)
        code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes")
        expect(code == 0 and "restored in 1 transaction" in text, text)
        expect(client.tree("/app") == before, "another tree: %s" % client.tree("/app"))
        created = client.create("/app/queue/job-", b"", SEQUENTIAL)
        expect("/app/queue/job-0000000020" in str(created), "another number: %s" % created)
        count = writer.count
        expect(wait_for(lambda: writer.count > count), "the other client does not go on")
        writer.stop()
        code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes")
        expect("is as it was" in text, text)


def java_servers_are_restored_too(path):
    servers.check_available("java")
    a_deleted_subtree_comes_back(path, "java")


def changes_are_set_back(path):
    with servers.Server(path) as server:
        client = Client(server)
        fill(client)
        before, at = client.tree("/app"), zxid_of(server)
        client.call(SET_DATA, wire.set_data("/app/config", b"wrong"))
        client.call(SET_ACL, wire.set_acl("/app/queue", [(31, "world", "anyone"), (1, "ip", "1.2.3.4")]))
        client.create("/app/newer")
        code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes")
        expect(code == 0 and "change /app/config (data)" in text and "change /app/queue (ACL)" in text, text)
        after = client.tree("/app")
        expect(after.pop("/app/newer", None) is not None, "the newer znode is gone")
        expect(after == before, "another tree: %s" % after)


def a_large_subtree_comes_back_from_the_archive(path):
    with tempfile.TemporaryDirectory(prefix="zkarchive-") as archive:
        cfg = {"archive.dir": archive, "snapCount": "1000"}
        with servers.Server(path, cfg=cfg) as server:
            client = Client(server)
            client.create("/app")
            for number in range(40):
                client.create("/app/n%02d" % number, os.urandom(100000))
            before, at = client.tree("/app"), zxid_of(server)
            client.delete("/app")
            for _ in range(10):
                send_many(server, [wire.request(1, SET_DATA, wire.set_data("/", b"x"))] * 2000)
            log = server.cfg["dataDir"] + "/version-2/log.1"
            expect(wait_for(lambda: not os.path.exists(log)), "the log is not purged: " + server.log_tail(500))
            code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes", source=archive + "/standalone")
            expect(code == 0 and "transactions" in text, text[-500:])
            expect(client.tree("/app") == before, "another tree")


def rights_are_needed(path):
    with servers.Server(path) as server:
        client = Client(server)
        client.conn.call(wire.AUTH_XID, wire.AUTH, wire.auth("digest", b"bob:secret"))
        client.create("/own", acl=OWNED)
        client.create("/own/child", acl=OWNED)
        before, at = client.tree("/own"), zxid_of(server)
        client.delete("/own")
        code, text = restore(servers.tool_beside(path), server, at, "/own", "--yes")
        expect(code == 1 and "/own/child': NoAuth" in text and "nothing was changed" in text, text)
        client.call(EXISTS, wire.path_watch("/own"), -101)
        credentials = Path(server.home, "credentials")
        credentials.write_text("digest bob:secret\n")
        code, text = restore(servers.tool_beside(path), server, at, "/own", "--yes", "--auth", str(credentials))
        expect(code == 0 and "secret" not in text, text)
        expect(client.tree("/own") == before, "another tree")


def one_sequential_child_leaves_its_queue_usable(path):
    with servers.Server(path) as server:
        client = Client(server)
        client.create("/queue")
        for _ in range(3):
            client.create("/queue/job-", b"", SEQUENTIAL)
        at = zxid_of(server)
        for is_created_again in (False, True):
            client.delete("/queue")
            if is_created_again:
                client.create("/queue")
            code, text = restore(servers.tool_beside(path), server, at, "/queue/job-0000000001", "--yes")
            expect(code == 0, text)
            client.create("/queue/job-", b"", SEQUENTIAL)
            expect(client.children("/queue") == ["job-0000000001", "job-0000000003"], str(client.children("/queue")))


def acls_that_allow_no_write_come_back(path, kind=None):
    read, write, create, delete, admin = 1, 2, 4, 8, 16
    with servers.Server(kind or path) as server:
        client = Client(server)

        def allow(name, perms):
            client.call(SET_ACL, wire.set_acl(name, [(perms, "world", "anyone")]))

        for name in ("", "/fixed", "/fixed/a", "/counted", "/counted/a", "/narrowed", "/narrowed/a"):
            client.create("/app" + name, b"old")
        client.delete("/app/counted/a")
        allow("/app/fixed", read | delete | admin)
        allow("/app/counted", read | write | create | admin)
        before, at = client.tree("/app"), zxid_of(server)
        for name in ("fixed", "counted", "narrowed/a"):
            client.delete("/app/" + name)
        client.call(SET_DATA, wire.set_data("/app/narrowed", b"new"))
        allow("/app/narrowed", read | admin)
        code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes")
        expect(code == 0, text)
        expect(client.tree("/app") == before, "another tree: %s" % client.tree("/app"))


def such_acls_come_back_on_java_servers_too(path):
    servers.check_available("java")
    acls_that_allow_no_write_come_back(path, "java")


def what_cannot_come_back_is_refused_before_any_write(path):
    with servers.Server(path) as server:
        client = Client(server)
        for name in ("", "/a", "/b"):
            client.create("/app" + name, b"old")
        at = zxid_of(server)
        client.call(SET_DATA, wire.set_data("/app/a", b"new"))
        for options, message in (({"flags": wire.EPHEMERAL}, "'/app/b' is an ephemeral znode now"),
                                 ({"acl": [(1, "world", "anyone")]}, "'/app/b': NoAuth")):
            client.delete("/app/b")
            client.create("/app/b", b"old", **options)
            before = client.tree("/app")
            code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes")
            expect(code == 1 and message in text, text)
            expect(client.tree("/app") == before, "something was changed")


def nothing_is_changed_by_mistake(path):
    with servers.Server(path) as server:
        client = Client(server)
        client.create("/app", b"1")
        at = zxid_of(server)
        client.call(SET_DATA, wire.set_data("/app", b"2"))
        for name, message in (("/none", "no znode '/none'"), ("app", "is no path of a znode")):
            code, text = restore(servers.tool_beside(path), server, at, name, "--yes")
            expect(code == 1 and message in text, text)
        code, text = restore(servers.tool_beside(path), server, "0xfffff", "/app", "--yes")
        expect(code == 1 and "has not happened" in text, text)
        log = min(Path(server.cfg["dataDir"], "version-2").glob("log.*"))
        content = bytearray(log.read_bytes())
        content[100] ^= 1
        damaged = Path(server.home, "damaged")
        damaged.mkdir()
        (damaged / log.name).write_bytes(content)
        code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes", source=str(damaged))
        expect(code == 1 and str(damaged) in text, text)
        expect(client.call(GET_DATA, wire.path_watch("/app"))[0] == b"2", "something was changed")


def a_time_in_a_missing_log_is_refused(path):
    with servers.Server(path) as server:
        Client(server).create("/app", b"1")
        for value in (b"2", b"3"):
            at = datetime.now().isoformat(" ", "milliseconds")  # at last, when the value is 2
            server.stop()  # each start begins a log
            server.start()
            Client(server).call(SET_DATA, wire.set_data("/app", value))
        sorted(Path(server.cfg["dataDir"], "version-2").glob("log.*"))[1].unlink()
        code, text = restore(servers.tool_beside(path), server, at, "/app", "--yes")
        expect(code == 1 and "is not known: no log in" in text, text)
        expect(Client(server).call(GET_DATA, wire.path_watch("/app"))[0] == b"3", "something was changed")


CASES = [a_deleted_subtree_comes_back, java_servers_are_restored_too, changes_are_set_back,
         a_large_subtree_comes_back_from_the_archive, rights_are_needed, nothing_is_changed_by_mistake,
         a_time_in_a_missing_log_is_refused, one_sequential_child_leaves_its_queue_usable,
         acls_that_allow_no_write_come_back, such_acls_come_back_on_java_servers_too,
         what_cannot_come_back_is_refused_before_any_write]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--server", required=True)
    options = parser.parse_args()
    failed = 0
    for case in CASES:
        began = time.monotonic()
        try:
            case(os.path.abspath(options.server))
            result = "ok"
        except servers.Skip as reason:
            result = "skipped: %s" % reason
        except (Failure, servers.StartFailed) as problem:
            result, failed = "FAILED: %s" % problem, failed + 1
        print("%-45s %4.1f s  %s" % (case.__name__.replace("_", " "), time.monotonic() - began, result), flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
