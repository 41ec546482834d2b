"""unix_only.py -- tests what the .sh scripts do alone: terminals, signals, links, settings of the shell."""
import os
import pty
import signal
import subprocess
import time
from pathlib import Path

from checks import FAILED, NOT_RUNNING, STARTED, STOPPED, check, expect, expect_result, found
from home import wait_for, word


@check(everywhere=False)
def a_started_server_keeps_neither_pipes_nor_the_terminal_of_its_caller(home):
    """ssh waits for open pipes, and closing a terminal sends SIGHUP."""
    port = home.configure()
    reader, writer = os.pipe()
    os.set_inheritable(writer, True)
    result_code = []

    def run():  # a pipe that the caller has open, besides its outputs
        result_code.append(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
    pid, master = pty.fork()
    if pid == 0:
        os.close(reader)
        os.execve(home.command("zkServer")[0], home.command("zkServer", "start"), home.environment({}))
    os.close(writer)
    printed = b""
    while True:
        try:
            block = os.read(master, 4096)
        except OSError:
            break
        if not block:
            break
        printed += block
    run()
    expect(result_code == [0] and b"STARTED" in printed, printed)
    os.close(master)  # closes the terminal, which sends SIGHUP
    expect(os.read(reader, 1) == b"", "the pipe is still open somewhere")
    os.close(reader)
    server = home.pid()
    expect(os.getsid(server) == server and os.getsid(server) != os.getsid(0), "not in a session of its own")
    held = {os.readlink(f"/proc/{server}/fd/{fd}") for fd in (0, 1, 2)}
    expect("/dev/null" in held and len(held) == 2, held)
    time.sleep(0.3)
    expect("Mode: standalone" in word(port, "srvr"), "it went with the terminal")


@check(everywhere=False)
def print_cmd_masks_secrets_on_a_terminal_and_not_for_a_script(home):
    home.configure()
    words = ["-Dzookeeper.ssl.keyStore.password=hush", "-Dmistyped=hush", "-Dzookeeper.cnxTimeout=7"]
    master, terminal = pty.openpty()
    subprocess.run(home.command("zkServer", "print-cmd", *words), stdout=terminal, stderr=subprocess.DEVNULL,
                   env=home.environment({"TERM": "xterm"}), check=True, timeout=60)
    os.close(terminal)
    with open(master, encoding="utf-8") as screen:
        shown = screen.readline()
    expect(" ".join(f'"{text.replace("hush", "***")}"' for text in words) in shown, shown)
    result = home.server("print-cmd", *words, TERM="xterm")
    expect(" ".join(f'"{text}"' for text in words) in result.out, result)


@check(everywhere=False)
def a_server_in_the_foreground_is_the_script_s_own_process(home):
    port = home.configure()
    process = home.background("zkServer", "start-foreground")
    wait_for("serving", lambda: "Mode: standalone" in word(port, "srvr"))
    expect(os.readlink(f"/proc/{process.pid}/exe") == str(home.bin / "zkserver"), "a shell stands in between")
    expect(not home.pid_file().exists(), "it wrote a pid file")
    result = home.server("stop")
    expect("no zookeeper to stop" in result.out and f"(process {process.pid} uses " in result.err, result)
    process.send_signal(signal.SIGTERM)
    out = process.communicate(timeout=30)[0].decode()
    expect(process.returncode == 0 and f"Using config: {home.config()}\n" in out, process.returncode, out[:300])
    expect("Shutting down (SIGTERM)" in out, "no farewell")


@check(everywhere=False)
def a_server_can_be_stopped_with_a_damaged_configuration(home):
    port = home.configure()
    home.server("start")
    home.configure(lines=["tickTime=abc", "nonsense"], port=port)
    expect_result(home.server("status"), 0, found(port) + "Mode: standalone\n")
    expect_result(home.server("stop"), 0, STOPPED)


@check(everywhere=False)
def settings_of_the_shell_apply_to_the_server(home):
    home.configure()
    (home.conf / "java.env").write_text('JVMFLAGS="-Dzookeeper.cnxTimeout=wrong"\n')
    expect_result(home.server("start"), 1, FAILED, "cnxTimeout")
    (home.conf / "java.env").unlink()
    (home.conf / "zookeeper-env.sh").write_text(f'ZOO_LOG_DIR="{home.root}/from env"\n')
    expect_result(home.server("start"), 0, STARTED)
    expect(any((home.root / "from env").glob("*.out")), "the log is somewhere else")


@check(everywhere=False)
def a_link_to_a_script_finds_the_programs(home):
    port = home.configure()
    link = home.base / "zkServer"
    link.symlink_to(home.bin / "zkServer.sh")
    os.symlink("zkServer", home.base / "zkServer.sh")
    original, home.bin = home.bin, home.base
    result = home.server("status")
    home.bin = original
    expect_result(result, 1, found(port) + NOT_RUNNING)


@check(everywhere=False)
def a_large_output_file_is_renamed(home):
    home.configure()
    logs = home.root / "logs"
    logs.mkdir()
    env = {"ZOO_LOG_FILE": "out"}
    for size, old in ((10, 0), (17 << 20, 1), (17 << 20, 2)):
        with open(logs / "out", "wb") as file:
            file.truncate(size)
        expect_result(home.server("start", **env), 0, STARTED)
        home.server("stop", **env)
        files = sorted(path.name for path in logs.iterdir())
        expect(files == ["out", "out.1", "out.2"][:old + 1], size, files)
    expect((logs / "out").stat().st_size < 1 << 20, "the new file is not new")


@check(everywhere=False)
def a_server_starts_with_an_empty_environment_and_closed_inputs(home):
    port = home.configure()
    pid = os.fork()
    if pid == 0:
        for fd in range(3):
            os.close(fd)
        os.execve(home.command("zkServer")[0], home.command("zkServer", "start"), {"PATH": "/usr/bin:/bin"})
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    expect(code == 0, f"exit code {code}")
    expect("Mode: standalone" in word(port, "srvr"), "it does not serve")


@check(everywhere=False)
def an_installed_tree_works(home):
    build = Path(home.programs_dir).resolve().parent
    if not (build / "cmake_install.cmake").exists():
        return
    prefix = home.base / "prefix"
    done = subprocess.run(["cmake", "--install", str(build), "--prefix", str(prefix), "--component", "programs"],
                          capture_output=True, timeout=120)
    expect(done.returncode == 0, done.stderr.decode())
    home.bin, home.conf = prefix / "bin", prefix / "etc/zookeeper"
    expect((home.conf / "zoo_sample.cfg").is_file(), "no sample configuration")
    port = home.configure()
    expect_result(home.server("start"), 0, STARTED)
    expect_result(home.server("status"), 0, found(port) + "Mode: standalone\n")
    expect_result(home.server("stop"), 0, STOPPED)


@check(everywhere=False)
def settings_of_the_shell_may_use_all_of_bash(home):
    port = home.configure()
    (home.conf / "zookeeper-env.sh").write_text('declare -a flags=(-Dzookeeper.enforce.auth.enabled=true)\numask 077\n')
    (home.conf / "java.env").write_text('read -r scheme < <(echo digest)\nJVMFLAGS=("${flags[@]}")\n'
                                        '[[ $scheme == d* ]] && JVMFLAGS+=" -Dzookeeper.enforce.auth.schemes=$scheme"\n')
    result = home.server("--config", str(home.conf), "start")
    expect(result.code == 0 and result.err == f"Using config: {home.conf}/zoo.cfg\n", result)
    expect(home.call("zkCli", "-server", f"127.0.0.1:{port}", "ls", "/").code == 1, "it serves everybody")
    expect(home.pid_file().stat().st_mode & 0o077 == 0 and "java.env" not in home.log_text(), "a setting is lost")
    done = subprocess.run([home.bin / "zkserver", "restart"], env=home.environment({}), capture_output=True, timeout=90)
    expect(done.returncode == 1 and b"no script has read this file" in done.stderr, done)


@check(everywhere=False)
def settings_that_the_shell_cannot_read_end_the_start(home):
    home.configure()
    (home.conf / "java.env").write_text("if true; then\nJVMFLAGS=-Dzookeeper.enforce.auth.enabled=true\n")
    expect_result(home.server("start"), 1, "", "cannot be read without errors")
    (home.conf / "java.env").write_text("JVMFLAGS+=-Dzookeeper.enforce.auth.enabled=true\n")
    done = subprocess.run(["sh", "-c", '. "$ZOOBINDIR/zkEnv.sh"; echo "$JVMFLAGS"'], capture_output=True, timeout=90,
                          env=home.environment({"ZOOBINDIR": str(home.bin)}))
    expect(b"enabled=true" in done.stdout or (done.returncode == 1 and b"install bash" in done.stderr), done)


@check(everywhere=False)
def an_old_pid_file_with_the_process_of_another_user_prevents_no_start(home):
    home.configure()
    (home.root / "data").mkdir()
    home.pid_file().write_text("1")
    nobody = ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"] if os.getuid() == 0 else []
    if nobody:
        subprocess.run(["chown", "-R", "65534", home.base], check=True, timeout=90)
    done = subprocess.run(nobody + home.command("zkServer", "start"), env=home.environment({}), cwd=home.base,
                          capture_output=True, timeout=90)
    expect(done.returncode == 0 and home.pid() != 1, done)
