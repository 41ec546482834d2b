"""status.py -- tests `zkServer.sh status` and the probes: what they print about a server, and how they find it."""
import socket
import threading
import time

from checks import NOT_RUNNING, STARTED, STOPPED, check, expect, expect_result, found
from home import free_port


@check()
def status_finds_the_port_as_upstream_does(home):
    closed = "127.0.0.1"
    server = f"server.3={closed}:1:2;{closed}:4444"
    data = home.root / "data"
    data.mkdir()
    home.configure(lines=["clientPort=", "clientPortAddress=", server])
    no_id = "myid could not be determined, will not able to locate clientPort in the server configs.\n"
    no_port = ("Client port not found. Looking for secureClientPort in the static config.\n"
               "Unable to find either secure or unsecure client port in any configs. Terminating.\n")
    expect_result(home.server("status"), 1, no_id + no_port)
    (data / "myid").write_text("3\n")
    expect_result(home.server("status"), 1, found(4444, closed) + NOT_RUNNING)
    home.configure(lines=["clientPort=", "clientPortAddress=", "server.3=127.0.0.1:1:2;[::1]:4445"])
    expect_result(home.server("status"), 1, found(4445, "::1") + NOT_RUNNING)
    home.configure(lines=["clientPort=", "clientPortAddress=", f"dynamicConfigFile={home.written(home.conf / 'zoo.dynamic')}"])
    (home.conf / "zoo.dynamic").write_text("server.3=127.0.0.1:1:2;4446\n")
    dynamic = "Client port not found in static config file. Looking in dynamic config file.\n"
    expect_result(home.server("status"), 1, dynamic + found(4446, "localhost") + NOT_RUNNING)
    (home.conf / "zoo.dynamic").write_text("server.3=127.0.0.1:1:2\n")
    expect_result(home.server("status"), 1, dynamic + "Client port not found in the server configs\n" + no_port)
    home.configure(lines=["clientPort=", "clientPortAddress=", "secureClientPort=4447"])
    result = home.server("status")
    secure = "Client port not found. Looking for secureClientPort in the static config.\n"
    expect(result.out.endswith(secure + found(4447, "localhost", "true") + NOT_RUNNING) and result.code == 1, result)


class Answerer:
    """Answers every connection with one text, after listen() was called."""

    def __init__(self, text):
        self.text = text.encode()
        self.sock = socket.socket()
        self.sock.bind(("127.0.0.1", 0))
        self.port = self.sock.getsockname()[1]

    def listen(self):
        self.sock.listen()
        self.sock.settimeout(0.2)
        self.ended = False
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        while not self.ended:
            try:
                peer, _ = self.sock.accept()
            except OSError:
                continue
            with peer:
                peer.settimeout(5)
                if self.text and peer.recv(4) == b"srvr":
                    peer.sendall(self.text)

    def close(self):
        self.ended = True
        self.thread.join()
        self.sock.close()


@check()
def status_distinguishes_a_server_without_quorum_from_none(home):
    for text, reason in (("This ZooKeeper instance is not currently serving requests\n", "no quorum"),
                         ("HTTP/1.1 400 Bad Request\r\n\r\n", "HTTP/1.1 400 Bad Request"), ("", "no answer")):
        answerer = Answerer(text)
        answerer.listen()
        try:
            home.configure(port=answerer.port)
            expect_result(home.server("status"), 1, found(answerer.port) + NOT_RUNNING, reason)
        finally:
            answerer.close()


@check()
def a_server_without_quorum_starts_waits_and_stops_normally(home):
    ports = [free_port() for _ in range(4)]
    port = home.configure(lines=["initLimit=5", "syncLimit=2",
                                 f"server.1=127.0.0.1:{ports[0]}:{ports[1]}",
                                 f"server.2=127.0.0.1:{ports[2]}:{ports[3]}"])
    (home.root / "data").mkdir(exist_ok=True)
    (home.root / "data" / "myid").write_text("1\n")
    expect_result(home.server("start"), 0, STARTED)
    expect_result(home.server("status"), 1, found(port) + NOT_RUNNING, "no quorum")
    expect_result(home.server("stop"), 0, STOPPED)
    text = home.log_text()
    expect(f"Cannot open channel to 2 at election address /127.0.0.1:{ports[3]}" in text, "nobody says what is missing")
    expect("Exiting normally" in text and "abnormally" not in text, "it ended with an error:", text[-1000:])


@check()
def status_can_wait_for_a_server(home):
    answerer = Answerer("Zookeeper version: 3.9.5\nMode: follower\nNode count: 5\n")
    home.configure(port=answerer.port)
    timer = threading.Timer(1.5, answerer.listen)
    began = time.monotonic()
    timer.start()
    try:
        expect_result(home.server("status", "--wait", "60"), 0, found(answerer.port) + "Mode: follower\n")
        expect(time.monotonic() - began > 1, "it did not wait")
    finally:
        timer.join()
        answerer.close()
    expect(home.server("status", "--wait", "soon").code == 2, "a wrong number of seconds is taken")


@check()
def probes_print_one_line_about_whether_a_server_runs_and_serves(home):
    port = home.configure()
    config = home.shown(home.conf / "zoo.cfg")
    for verb in ("live", "ready"):
        result = home.call("zkServer", verb, config)
        expect(result.code == 1 and result.out.startswith(f"not {verb}: nothing answers on 127.0.0.1:{port}"), result)
        result = home.call("zkServer", verb, home.shown(home.conf / "none.cfg"))
        expect(result.code == 1 and "none.cfg file is missing" in result.out, result)
    home.server("start")
    for verb in ("live", "ready"):
        expect_result(home.call("zkServer", verb, config), 0, f"{verb}: standalone on 127.0.0.1:{port}\n")
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        silent.listen(1)
        home.configure("other.cfg", port=silent.getsockname()[1])
        threading.Thread(target=lambda: silent.accept()[0].sendall(
            b"This ZooKeeper instance is not currently serving requests\n"), daemon=True).start()
        result = home.call("zkServer", "live", home.shown(home.conf / "other.cfg"))
        expect(result.code == 0 and "no quorum, but answering" in result.out, result)
        threading.Thread(target=lambda: silent.accept()[0].sendall(
            b"This ZooKeeper instance is not currently serving requests\n"), daemon=True).start()
        result = home.call("zkServer", "ready", home.shown(home.conf / "other.cfg"))
        expect(result.code == 1 and result.out == "not ready: not serving yet: no quorum\n", result)


@check()
def a_server_with_port_0_is_found(home):
    home.configure(port=0)
    expect(home.server("start").code == 0, "no start")
    result = home.server("status")
    port = int(result.out.split()[3].rstrip("."))
    expect_result(result, 0, found(port) + "Mode: standalone\n")
    expect_result(home.server("ready"), 0, f"ready: standalone on 127.0.0.1:{port}\n")
    home.server("stop")
    expect_result(home.server("status"), 1, found(0) + NOT_RUNNING, "no server of this file has taken one")
