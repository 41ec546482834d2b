#!/usr/bin/python3
"""smoke.py BUILD_DIR -- the Windows programs under wine, used as an administrator and a client would.

Starts BUILD_DIR/bin/zkserver.exe on a free port with a data directory whose name has blanks and letters
beyond ASCII, talks to it with a real client (kazoo), ends it in good and in bad order, and starts it again.
test.sh calls this with a wine prefix ready; by hand, set WINEPREFIX yourself.  Each check is a sentence; the
last line counts them.
"""
import contextlib
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import sys
import time
import urllib.request

from kazoo.client import KazooClient
from kazoo.exceptions import NoNodeError
from kazoo.security import make_acl

import wine
import browser
import servers
from wine import WINE, client, expect, free_port, leave, windows_path, word

START_SECONDS = 60
STOP_SECONDS = 30


class Server:
    """One zkserver.exe in a console process group of its own."""

    def __init__(self, exe, port, data, log):
        self.port = port
        self.log = open(log, "ab")
        self.process = subprocess.Popen([WINE, str(exe), str(port), windows_path(data)], stdin=subprocess.DEVNULL,
                                        stdout=self.log, stderr=subprocess.STDOUT, start_new_session=True)

    def wait_until_serving(self):
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline and self.process.poll() is None:
            if word(self.port, "ruok") == "imok":
                return
            time.sleep(0.1)
        raise AssertionError(f"the server does not answer; exit code {self.process.poll()}")

    def end(self, how):
        """Ctrl+C for SIGINT, a power cut for SIGKILL; the exit code."""
        if self.process.poll() is None:
            self.process.send_signal(how)
        code = self.process.wait(STOP_SECONDS)
        self.log.close()
        return code


def look_at_console(url):
    """Opens the console at URL in a browser without a window, where there is one."""
    try:
        window = browser.Browser()
    except servers.Skip as reason:
        print(f"        ({reason}: the page is not looked at)")
        return
    try:
        window.open(url + "#/tree/seen")
        window.find(".value", "by everybody")
        window.open(url + "#/")
        window.find(".status", "This server")
        expect(window.errors() == [], f"the browser complains: {window.errors()}")
    finally:
        window.close()


class Smoke(wine.Checks):
    def __init__(self, build, root, native):
        super().__init__(build, root, native)
        self.exe = build / "bin/zkserver.exe"
        self.cli = build / "bin/zkcli.exe"
        self.data = root / "data of Zoë 時"
        self.log = root / "server.log"
        self.port = free_port()
        self.server = None

    def start(self):
        self.server = Server(self.exe, self.port, self.data, self.log)
        self.server.wait_until_serving()

    # Each check leaves a running server behind unless its name says otherwise.

    def check_a_client_creates_reads_and_watches(self):
        self.start()
        zk = client(self.port, 10)
        fired = []
        zk.create("/app", b"one")
        expect(zk.get("/app", watch=fired.append)[0] == b"one", "wrong data")
        zk.set("/app", b"two")
        expect(zk.create("/app/task-", b"", sequence=True) == "/app/task-0000000000", "wrong sequence")
        zk.create("/app/here", b"", ephemeral=True)
        expect(sorted(zk.get_children("/app")) == ["here", "task-0000000000"], "wrong children")
        transaction = zk.transaction()
        transaction.create("/other")
        transaction.delete("/missing")
        expect(isinstance(transaction.commit()[1], NoNodeError), "multi did not fail")
        expect(zk.exists("/other") is None, "multi was not undone")
        deadline = time.monotonic() + 10
        while not fired and time.monotonic() < deadline:
            time.sleep(0.05)
        expect(len(fired) == 1, f"the watch fired {len(fired)} times")
        leave(zk)

    def check_a_second_server_is_refused_the_port_and_the_directory(self):
        for port, data in ((self.port, self.root / "other"), (free_port(), self.data)):
            second = Server(self.exe, port, data, self.root / "second.log")
            code = second.process.wait(START_SECONDS)
            second.log.close()
            expect(code != 0, f"a second server on port {port} and '{data.name}' ended with {code}")
        expect(word(self.port, "ruok") == "imok", "the first server suffered")

    def check_a_killed_server_has_lost_nothing(self):
        zk = client(self.port, 10)
        for i in range(100):
            zk.create(f"/app/n{i}", b"x" * i)
        self.server.end(signal.SIGKILL)
        leave(zk)
        self.start()
        zk = client(self.port, 10)
        names = zk.get_children("/app")
        expect(all(f"n{i}" in names for i in range(100)), "acknowledged znodes are gone")
        expect(zk.get("/app/n99")[0] == b"x" * 99, "wrong data")
        leave(zk)

    def check_ctrl_c_ends_it_in_good_order_and_frees_port_and_directory(self):
        code = self.server.end(signal.SIGINT)
        expect(code == 0, f"exit code {code}")
        expect("Shutting down (Ctrl+C)" in self.log.read_text(errors="replace"), "no farewell in the log")
        names = {path.name for path in (self.data / "version-2").iterdir()}
        expect(any(name.startswith("log.") for name in names), f"no log among {names}")
        expect(all("%" not in name and "(" not in name for name in names), f"odd names: {names}")
        self.start()
        zk = client(self.port, 10)
        expect(zk.get("/app")[0] == b"two", "wrong data")
        leave(zk)

    def check_the_command_line_creates_and_gets(self):
        if not self.cli.exists():
            print("        (no zkcli.exe: not run)")
            return

        def run(*words):
            return subprocess.run([WINE, str(self.cli), "-server", f"127.0.0.1:{self.port}", *words],
                                  stdin=subprocess.DEVNULL, capture_output=True, timeout=60)

        created = run("create", "/typed", "hello")
        expect(created.returncode == 0, created.stderr.decode(errors="replace"))
        got = run("get", "/typed")
        expect(b"hello" in got.stdout, f"get printed {got.stdout!r}")

    @contextlib.contextmanager
    def configured(self, name, port, lines):
        """A server with a data directory of its own and LINES in its configuration."""
        config = self.root / f"{name}.cfg"
        lines = [f"dataDir={windows_path(self.root / name)}", f"clientPort={port}", *lines]
        config.write_text("\n".join(lines).replace("\\", "/"))
        with open(self.root / f"{name}.log", "ab") as log:
            server = subprocess.Popen([WINE, str(self.exe), windows_path(config)], cwd=self.root, stdin=subprocess.DEVNULL,
                                      stdout=log, stderr=log, start_new_session=True)
        try:
            wine.wait_for(lambda: word(port, "ruok") == "imok", lambda: wine.text_of(self.root / f"{name}.log")[-2000:],
                          START_SECONDS)
            yield server
        finally:
            server.send_signal(signal.SIGINT)
            server.wait(STOP_SECONDS)

    def check_tls_serves_clients_of_both_systems(self):
        certificates = self.root / "certificates"
        code, out, err = wine.run(self.root, self.exe.parent / "zktool.exe", "certs", "create",
                                  windows_path(certificates), "--server", "localhost,127.0.0.1", "--client", "alice")
        expect(code == 0, f"zktool certs create ended with {code}: {err}")
        port, secure_port, admin_port = free_port(), free_port(), free_port()
        lines = [f"secureClientPort={secure_port}", f"admin.serverPort={admin_port}", "admin.forceHttps=true"]
        for prefix in ("ssl.", "ssl.quorum."):
            lines += [f"{prefix}keyStore.location={windows_path(certificates / 'localhost.pem')}",
                      f"{prefix}trustStore.location={windows_path(certificates / 'ca.pem')}"]
        with self.configured("encrypted", port, lines):
            context = ssl.create_default_context(cafile=str(certificates / "ca.pem"))
            with urllib.request.urlopen(f"https://localhost:{admin_port}/readyz", timeout=20, context=context) as answer:
                expect(answer.read().startswith(b"ok"), "no administration by HTTPS")
            own = str(certificates / "alice.pem")
            zk = KazooClient(f"127.0.0.1:{secure_port}", use_ssl=True, ca=str(certificates / "ca.pem"), certfile=own,
                             keyfile=own)
            zk.start(20)
            zk.create("/encrypted", b"by kazoo", acl=[make_acl("x509", "CN=alice", all=True)])
            leave(zk)
            code, out, err = wine.run(self.root, self.cli, "-client-configuration",
                                      windows_path(certificates / "alice.properties"), "-server",
                                      f"localhost:{secure_port}", "get", "/encrypted")
            expect("by kazoo" in out, f"zkcli.exe printed {out}{err}")

    def check_openssl_opens_no_file_where_any_user_may_write(self):
        """Its own folders are those of the machine that built it, so they have no drive."""
        certificates = self.root / "unconfigured"
        config = self.root / "unconfigured.cfg"
        old_store = wine.HERE.parents[1] / "tests/golden/tls/old.p12"  # needs the provider "legacy"
        config.write_text(f"dataDir=data\nsecureClientPort={free_port()}\nssl.keyStore.location=Z:{old_store}\n"
                          f"ssl.keyStore.password=changeit\nssl.trustStore.location=Z:{certificates}/ca.pem\n")
        tool = self.exe.parent / "zktool.exe"
        self.expect_no_file_of_openssl(tool, "certs", "create", windows_path(certificates), "--server", "localhost")
        self.expect_no_file_of_openssl(tool, "certs", "check", windows_path(config))
        self.expect_no_file_of_openssl(self.exe, "--check", windows_path(config))
        port, secure_port = free_port(), free_port()
        with self.configured("unconfigured-data", port, [f"secureClientPort={secure_port}", "ssl.clientAuth=none",
                                                         f"ssl.keyStore.location=Z:{certificates}/localhost.pem"]):
            words = self.cli, "--tls", "-server", f"localhost:{secure_port}", "ls", "/"
            expect(self.expect_no_file_of_openssl(*words) != 0, "an unknown authority is trusted")
            expect(self.expect_no_file_of_openssl(*words, SSL_CERT_FILE=windows_path(certificates / "ca.pem")) == 0,
                   "the authority of SSL_CERT_FILE is not trusted")

    def expect_no_file_of_openssl(self, *words, **variables):
        """Runs a program; its exit code."""
        env = {name: value for name, value in os.environ.items() if not name.startswith(("SSL_CERT_", "OPENSSL_"))}
        with open(self.root / "trace", "wb") as trace:
            code = subprocess.run([WINE, *map(str, words)], cwd=self.root, stdin=subprocess.DEVNULL, stdout=trace, stderr=trace,
                                  env=dict(env, WINEDEBUG="+file", **variables), timeout=START_SECONDS).returncode
        traced = wine.text_of(self.root / "trace")
        opened = re.findall(r'L"[^"]*(?:etc[/\\]+ssl|ossl-modules)[^"]*"', traced)
        expect(":file:" in traced and not opened, f"{words} opens {opened}")
        return code

    def check_administration_by_http_and_the_audit_log(self):
        port, admin_port, metrics_port = free_port(), free_port(), free_port()
        audit = self.root / "audit.log"
        lines = [f"admin.serverPort={admin_port}", "metricsProvider.httpHost=127.0.0.1",
                 "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                 f"metricsProvider.httpPort={metrics_port}", "audit.enable=true", f"audit.file={windows_path(audit)}",
                 "admin.snapshot.enabled=true", "admin.restore.enabled=true"]

        def ask(path, body=None, at=admin_port):
            request = urllib.request.Request(f"http://127.0.0.1:{at}{path}", body, {"Authorization": "digest a:b"})
            with urllib.request.urlopen(request, timeout=60) as answer:
                return answer.read()

        def get(path, at=admin_port):
            return ask(path, at=at).decode()

        with self.configured("administered", port, lines):
            zk = client(port, 10)
            zk.create("/seen", b"by everybody")
            leave(zk)
            state = json.loads(get("/commands/monitor"))
            expect(state["server_state"] == "standalone" and state["znode_count"] > 1, f"monitor says {state}")
            expect("\nznode_count " in get("/metrics", metrics_port), "no metrics")
            expect(get("/readyz").startswith("ok"), "not ready")
            expect("<script" in get("/"), "no console")
            found = json.loads(get("/api/v1/children?path=/"))
            expect("seen" in json.dumps(found), f"the console finds {found}")
            look_at_console(f"http://127.0.0.1:{admin_port}/")
            saved = ask("/commands/snapshot")
            zk = client(port, 10)
            zk.create("/late", b"after the snapshot")
            expect(json.loads(ask("/commands/restore", saved))["error"] is None, "restore fails")
            expect(zk.retry(zk.exists, "/late") is None, "restore has kept a znode that the snapshot lacks")
            expect(zk.retry(zk.get, "/seen")[0] == b"by everybody", "restore has lost a znode")
            leave(zk)
        expect("operation=create\tznode=/seen\t" in audit.read_text(), "the audit log lacks the new znode")

    def check_programs_and_libraries_tell_their_version(self):
        for file in [*self.exe.parent.glob("zk*.exe"), *self.exe.parent.glob("*.dll")]:
            image = file.read_bytes()
            for text in ("VS_VERSION_INFO", "FileVersion", "Paddock", file.name):
                expect(text.encode("utf-16-le") in image, f"{file.name} does not say {text}")

    def check_the_scripts_run_the_programs_beside_them(self):
        home = self.root / "installed (x) & Zoë"
        shutil.copytree(self.exe.parent, home / "bin", ignore=shutil.ignore_patterns("test_*"))
        (home / "conf").mkdir()
        data = self.root / "scripted"
        port = free_port()
        (home / "conf/zoo.cfg").write_text(
            f"tickTime=2000\nclientPort={port}\ndataDir={windows_path(data)}\n".replace("\\", "/"))

        def script(*words, **more):
            return subprocess.Popen([WINE, "cmd", "/c", *words], cwd=home / "bin", stdin=subprocess.DEVNULL,
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **more)

        server = script("zkServer.cmd", start_new_session=True)
        try:
            deadline = time.monotonic() + START_SECONDS
            while word(port, "ruok") != "imok":
                expect(time.monotonic() < deadline and server.poll() is None, "zkServer.cmd does not serve")
                time.sleep(0.1)
            output = script("zkCli.cmd", "-server", f"127.0.0.1:{port}", "create", "/a b", "x  y").communicate(timeout=60)
            expect(b"Created /a b" in output[0], f"zkCli.cmd printed {output[0]!r}")
        finally:
            # The interpreter and the server are one process group each for wine, one session for us.
            os.killpg(server.pid, signal.SIGINT)
            server.communicate(timeout=STOP_SECONDS)
        log = next((data / "version-2").glob("log.*"))
        output = script("zkTxnLogToolkit.cmd", windows_path(log)).communicate(timeout=60)
        expect(b"create /a b,x  y" in output[0], f"zkTxnLogToolkit.cmd printed {output[0]!r}")

    def check_a_server_in_the_background_starts_tells_its_state_and_stops(self):
        home = self.root / "background"
        shutil.copytree(self.exe.parent, home / "bin", ignore=shutil.ignore_patterns("test_*"))
        (home / "conf").mkdir()
        port = free_port()
        (home / "conf/zoo.cfg").write_text(
            f"tickTime=2000\nclientPort={port}\ndataDir={windows_path(home / 'data')}\n".replace("\\", "/"))

        def verb(name):
            # Into a file: wine hands its own stderr down, so a pipe would stay open with the server.
            with open(home / f"{name}.txt", "wb") as out:
                done = subprocess.run([WINE, "cmd", "/c", "zkServer.cmd", name], cwd=home / "bin", timeout=30,
                                      stdin=subprocess.DEVNULL, stdout=out, stderr=out)
            return done.returncode, (home / f"{name}.txt").read_text(errors="replace")

        code, text = verb("start")
        expect(code == 0 and "STARTED" in text, f"start ended with {code}: {text}")
        try:
            expect(word(port, "ruok") == "imok", "start returned before the server serves")
            code, text = verb("status")
            expect(code == 0 and "Mode: standalone" in text, f"status ended with {code}: {text}")
        finally:
            code, text = verb("stop")
        expect(code == 0 and "STOPPED" in text, f"stop ended with {code}: {text}")
        expect(word(port, "ruok") == "", "it still serves")
        code, text = verb("status")
        expect(code == 1, f"status of a stopped server ended with {code}: {text}")

    def close(self):
        if self.server is not None:
            self.server.end(signal.SIGINT)

    def explain(self):
        print("---- end of the server's log")
        print("\n".join(self.log.read_text(errors="replace").splitlines()[-15:]))


if __name__ == "__main__":
    sys.exit(wine.main(Smoke))
