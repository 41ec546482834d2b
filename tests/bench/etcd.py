"""etcd.py -- runs three servers of etcd with default settings as harness/disruptions.py needs them, and writes to them.

Requests go to the JSON gateway of a server, which passes them on to its gRPC port.
"""
import base64
import contextlib
import http.client
import json
import select
import threading

from harness import cleanup, processes
from harness.disruptions import Disruptable, DisruptableMember
from harness.server import FOLLOWER, LEADER
from harness.waiting import PATIENCE

PUT = json.dumps({"key": base64.b64encode(b"/pause").decode(), "value": base64.b64encode(b"x").decode()})
ANSWER_MS = 10


class Disk:
    """Go calls the kernel without the C library, so strace holds its syncs instead of a preloaded library."""

    def __init__(self, server):
        self.server = server

    @contextlib.contextmanager
    def hangs(self):
        tracer = processes.spawn("strace", "-f", "-p", self.server.proc.pid, "-e", "trace=fdatasync",
                                 "-e", "inject=fdatasync:delay_enter=%ds" % PATIENCE)
        try:
            yield
        finally:
            was_tracing = tracer.poll() is None
            processes.kill(tracer)
        assert was_tracing, cleanup.tail(tracer.log_path)


class Member(DisruptableMember):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.env, self.disk = {}, Disk(self)
        self.peer_url = "http://%s:%d" % (self.host, self.quorum_port)

    def __str__(self):
        return "server %d (etcd)" % self.sid

    def _command(self):
        url = "http://" + self.address
        return ["etcd", "--name", str(self.sid), "--data-dir", self.home + "/etcd", "--log-level", "error",
                "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", self.peer_url,
                "--initial-advertise-peer-urls", self.peer_url,
                "--initial-cluster", ",".join("%d=%s" % (member.sid, member.peer_url) for member in self.ensemble)], {}

    def ask(self, call, **fields):
        with contextlib.closing(http.client.HTTPConnection(self.host, self.port, timeout=3)) as connection:
            connection.request("POST", "/v3/maintenance/" + call, json.dumps(fields))
            answer = connection.getresponse()
            if answer.status != 200:
                raise ConnectionError("%s: %s" % (call, answer.read()))
            return json.load(answer)

    def role(self):
        try:
            status = self.ask("status")
        except (OSError, http.client.HTTPException):
            return None
        if "leader" not in status:
            return None
        return LEADER if status["leader"] == status["header"]["member_id"] else FOLLOWER

    def hand_over(self):
        self.ask("transfer-leadership", targetID=self.others()[0].ask("status")["header"]["member_id"])


class Cluster(Disruptable):
    member_class = Member

    def __init__(self):
        processes.need("etcd", "strace")
        super().__init__(["etcd"] * 3)


class Connection:
    """Writes to one server. etcd drops a write that is on its way to a failed leader, and says so after 7 s; so that
    this does not count as its pause, the next write takes a new connection if one has no answer in ANSWER_MS."""

    def __init__(self, server, acknowledged):
        self.server, self.acknowledged, self.idle = server, acknowledged, None

    def write(self):
        connection = self.idle or http.client.HTTPConnection(self.server.host, self.server.port, timeout=PATIENCE)
        self.idle = None
        connection.request("POST", "/v3/kv/put", PUT)
        poll = select.poll()
        poll.register(connection.sock, select.POLLIN)
        if poll.poll(ANSWER_MS):
            self.read_answer(connection)
            self.idle = connection
        else:
            threading.Thread(target=self.read_late_answer, args=(connection,), daemon=True).start()

    def read_answer(self, connection):
        answer = connection.getresponse()
        answer.read()
        if answer.status == 200:
            self.acknowledged()

    def read_late_answer(self, connection):
        with contextlib.closing(connection), contextlib.suppress(OSError):
            self.read_answer(connection)

    def close(self):
        if self.idle:
            self.idle.close()
