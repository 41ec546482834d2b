"""configurations.py -- tests that the check of a configuration and a start agree, which files and addresses are
accepted, and how mistakes are reported."""
import os
import re
import signal
import socket
import subprocess

from checks import FAILED, check, expect, expect_result
from home import ROOT, free_port, wait_for, word

AUTH = "org.apache.zookeeper.server.auth."
MEMBER = ["initLimit=5", "syncLimit=2", "server.1=127.0.0.1:{}:{}", "server.2=127.0.0.1:{}:{}", "server.3=127.0.0.1:{}:{}"]
# (lines of zoo.cfg, myid or None, words of the refusal or None if a server starts)
VERDICTS = [
    ([], None, None),
    (MEMBER, "1", None),
    (MEMBER, "4", "My id 4 not in the peer list (server.1, server.2, server.3)"),
    (MEMBER, None, "myid file is missing"),
    (MEMBER + ["clientPort=", "clientPortAddress="], "1", "no client port"),
    (MEMBER + ["quorum.auth.enableSasl=true"], "1", "servers cannot log in without a JAAS file"),
    (MEMBER + ["sslQuorum=true"], "1", "sslQuorum needs a certificate"),
    (["sslQuorum=true"], None, None),
    (["secureClientPort=1"], None, None),
    (["secureClientPort=1", "clientPort=", "clientPortAddress="], None, "ssl.keyStore.location"),
    ([f"authProvider.1={AUTH}SASLAuthenticationProvider"], None, None),
    ([f"authProvider.1={AUTH}EnsembleAuthenticationProvider"], None, None),
    (["DigestAuthenticationProvider.digestAlg=SHA-7"], None, "no digest algorithm 'SHA-7'"),
    (["DigestAuthenticationProvider.digestAlg=SHA-512"], None, None),
    (["sessionRequireClientSASLAuth=true"], None, "no client could authenticate"),
    (["reconfigEnabled=true", "audit.enable=true", "oraclePath=./oracle"], None, None),
    (["clientPortAddress=[::1]"], None, None),
    (["clientPortAddress=::1%lo"], None, None),
    (["datadir=x", "dataDir="], None, "did you mean 'dataDir'?"),
]


def start(home, *words):
    """Starts a server in the foreground, and waits until it serves or has ended. Returns the process."""
    server = subprocess.Popen([str(home.bin / "zkserver"), *words], cwd=home.conf, env=home.environment({}),
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    home.started.append(server)
    return server


@check(everywhere=False)
def the_check_and_a_start_agree_about_every_configuration(home):
    for number, (lines, my_id, refusal) in enumerate(VERDICTS):
        data, pid_file = home.root / f"data{number}", home.root / f"{number}.pid"
        data.mkdir()
        if my_id is not None:
            (data / "myid").write_text(my_id)
        lines = [line.format(free_port(), free_port()) if line.startswith("server.") else line for line in lines]
        home.configure("one.cfg", lines, data=data.name)
        path = str(home.conf / "one.cfg")
        checked = home.server("--check", path)
        server = start(home, "--pidfile", str(pid_file), path)
        wait_for("a verdict", lambda: server.poll() is not None or pid_file.exists())
        started = server.poll() is None
        if started:
            server.send_signal(signal.SIGTERM)
        err = server.communicate(timeout=60)[1].decode()
        expect(started == (refusal is None) and (started or server.returncode == 2), lines, server.returncode, err)
        expect(checked.code == (0 if started else 2), lines, checked)
        expect(started or (refusal in err and refusal in checked.err), lines, err, checked)


@check(everywhere=False)
def the_check_reads_the_data_directories_and_creates_none(home):
    (home.root / "file").write_text("")
    for lines, reason in ((["dataDir=../file/data"], "ot a directory"),
                          (["dataDir=../none", "datadir.autocreate=false"], "is missing"),
                          (["dataLogDir=../file"], "ot a directory")):
        home.configure("one.cfg", lines)
        checked = subprocess.run([str(home.bin / "zkserver"), "--check", "one.cfg"], cwd=home.conf,
                                 env=home.environment({}), capture_output=True, timeout=60)
        expect(not (home.root / "none").exists() and not (home.root / "data").exists(), "the check made something")
        server = start(home, "one.cfg")
        err = server.communicate(timeout=60)[1].decode()
        expect(checked.returncode == server.returncode == 3, lines, checked, server.returncode, err)
        expect(reason in checked.stderr.decode() and reason in err, lines, checked.stderr, err)


@check(everywhere=False)
def the_check_reports_keys_without_effect_too(home):
    home.configure(lines=["jvm.pause.monitor=true", "initlimit=5"])
    result = home.server("--check", str(home.conf / "zoo.cfg"))
    expect(result.code == 0 and "warning: jvm.pause.monitor is set and has no effect" in result.err, result)
    expect("warning: unknown key 'initlimit'" in result.err and "did you mean 'initLimit'?" in result.err, result)


@check(everywhere=False)
def files_are_read_as_editors_save_them(home):
    port = home.configure(lines=["tickTime=", "dataDir=../data"])
    text = "tickTime=1234\n" + (home.conf / "zoo.cfg").read_text()
    for name, data in (("mark", b"\xef\xbb\xbf" + text.encode()), ("utf16", text.encode("utf-16")),
                       ("big", b"\xfe\xff" + text.encode("utf-16-be")), ("bare", text.encode("utf-16-le")),
                       ("crlf", text.replace("\n", "\r\n").encode()), ("cr", text.replace("\n", "\r").encode())):
        path = home.conf / f"{name}.cfg"
        path.write_bytes(data)
        result = home.server("--check", str(path))
        expect(result.code == 0 and f"client port {port}" in result.out, name, result)
        server = start(home, "--pidfile", str(home.root / name), str(path))
        wait_for("a server", lambda: server.poll() is not None or (home.root / name).exists())
        expect("tickTime=1234" in word(port, "conf"), name, word(port, "conf"))
        server.send_signal(signal.SIGTERM)
        server.communicate(timeout=60)


@check(everywhere=False)
def a_missing_configuration_is_reported_and_no_other_data_served(home):
    home.configure("zoo.cfg.txt")
    environment = {"HOME": str(home.base), "XDG_STATE_HOME": str(home.base / "state")}
    for words in ([], ["--check"]):
        server = subprocess.run([str(home.bin / "zkserver"), *words], env=home.environment(environment),
                                stdin=subprocess.DEVNULL, capture_output=True, timeout=60)
        expect(server.returncode == 2 and b"'zoo.cfg.txt' is there: rename it" in server.stderr, server)
    expect_result(home.server("start"), 1, FAILED, "'zoo.cfg.txt' is there")
    expect(not (home.base / "state").exists(), "something was started")


@check(everywhere=False)
def clients_connect_to_an_ipv6_address_in_every_form(home):
    port = home.configure(lines=["clientPortAddress=[::1]"])
    server = start(home, "--pidfile", str(home.root / "pid"), str(home.conf / "zoo.cfg"))
    wait_for("a server", lambda: server.poll() is not None or (home.root / "pid").exists())
    expect("Mode: standalone" in home.server("status").out, "status does not find it")
    for address in (f"[::1]:{port}", f"::1:{port}", f"[::1%lo]:{port}"):
        result = home.call("zkCli", "-server", address, "ls", "/")
        expect(result.code == 0 and "zookeeper" in result.out, address, result)


@check(everywhere=False)
def a_start_whose_log_is_on_a_full_disk_reports_it(home):
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        home.configure(port=taken.getsockname()[1])
        result = home.server("start", ZOO_LOG_FILE="/dev/full")
    expect_result(result, 1, FAILED, f"cannot write '/dev/full': {os.strerror(28)}")


@check()
def mistakes_in_a_configuration_are_reported_with_their_line(home):
    result = home.server("start", "none.cfg")
    expect_result(result, 1, FAILED, "none.cfg file is missing")
    for line, reason in (("tickTime=abc", "tickTime"), ("dataDir=", "dataDir is not set"), ("initLimit=-5", "initLimit")):
        home.configure("bad.cfg", [line])
        result = home.server("start", "bad.cfg")
        expect_result(result, 1, FAILED, reason)
        expect("bad.cfg" in result.err, line, result)
    expect(not (home.root / "logs").exists(), "something was started")


@check()
def the_check_before_a_start_reports_and_starts_nothing(home):
    port = home.configure()
    result = home.call("zkServer", "--check", home.shown(home.conf / "zoo.cfg"))
    expect_result(result, 0, f"{home.shown(home.conf / 'zoo.cfg')}: ok (client port {port})\n")
    home.configure("bad.cfg", ["tickTime=abc"])
    result = home.call("zkServer", "--check", home.shown(home.conf / "bad.cfg"))
    expect_result(result, 2, "", "tickTime")
    expect(not (home.root / "data").exists(), "something was made")


@check()
def every_sample_configuration_would_start_a_server(home):
    samples = sorted((ROOT / "conf").glob("*.cfg"))
    expect(len(samples) >= 6, "samples are missing", samples)
    for sample in samples:
        number = re.search(r"--myid=(\d+)", sample.read_text())
        data = home.root / "data of" / sample.stem
        data.mkdir(parents=True)
        if number:
            (data / "myid").write_text(number.group(1) + "\n")
        text = re.sub(r"(?m)^dataDir=.*", "dataDir=" + home.written(data), sample.read_text())
        (home.conf / sample.name).write_text(text, encoding="latin-1")
        result = home.call("zkServer", "--check", home.shown(home.conf / sample.name))
        expect(result.code == 0 and ": ok (" in result.out, sample.name, result)
        expect(bool(number) == (": ok (server " in result.out), "not the server that the sample says", result)
