"""starting.py -- tests start, stop and restart, pid files, and starts that fail."""
import os
import signal
import socket

from checks import FAILED, NOT_RUNNING, STARTED, STOPPED, check, expect, expect_result, found
from home import word


# ---- start, status, stop

@check()
def start_returns_when_clients_can_connect_and_stop_when_the_port_is_free(home):
    port = home.configure()
    header = f"Using config: {home.config()}\n"
    result = home.server("start")
    expect_result(result, 0, STARTED)
    expect(result.err == header, result)
    expect("Mode: standalone" in word(port, "srvr"), "it does not serve right after start")
    expect(home.alive(home.pid()) and not home.pid_file().read_text().endswith("\n"), "wrong pid file")
    result = home.server("status")
    expect_result(result, 0, found(port) + "Mode: standalone\n")
    expect(result.err == header, result)
    pid = home.pid()
    result = home.server("stop")
    expect_result(result, 0, STOPPED)
    expect(result.err == header, result)
    expect(not home.alive(pid) and not home.pid_file().exists(), "something is left of it")
    with socket.socket() as sock:
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        sock.bind(("127.0.0.1", port))
    expect("Shutting down" in home.log_text(), "no farewell in the log")


@check()
def a_second_start_prints_the_running_process(home):
    home.configure()
    home.server("start")
    pid = home.pid()
    expect_result(home.server("start"), 1, f"Starting zookeeper ... already running as process {pid}.\n")
    expect(home.pid() == pid and home.alive(pid), "the first one suffered")


@check()
def stopping_a_server_that_does_not_run_is_no_failure(home):
    home.configure()
    path = home.written(home.root / "data") + "/zookeeper_server.pid"
    expect_result(home.server("stop"), 0, f"Stopping zookeeper ... no zookeeper to stop (could not find file {path})\n")


@check()
def restart_prints_both_verbs_and_runs_another_process(home):
    port = home.configure()
    home.server("start")
    pid = home.pid()
    result = home.server("restart")
    expect_result(result, 0, STOPPED + STARTED)
    expect(result.err == 3 * f"Using config: {home.config()}\n", result)
    expect(home.pid() != pid and not home.alive(pid), "the old process is still there")
    expect("Mode: standalone" in word(port, "srvr"), "the new one does not serve")


@check()
def restart_starts_a_server_that_does_not_run(home):
    home.configure()
    path = home.written(home.root / "data") + "/zookeeper_server.pid"
    expect_result(home.server("restart"), 0,
                  f"Stopping zookeeper ... no zookeeper to stop (could not find file {path})\n" + STARTED)


@check()
def force_reload_restarts_only_a_running_server(home):
    home.configure()
    path = home.written(home.root / "data") + "/zookeeper_server.pid"
    expect_result(home.server("force-reload"), 0,
                  f"Stopping zookeeper ... no zookeeper to stop (could not find file {path})\n")
    home.server("start")
    pid = home.pid()
    expect_result(home.server("force-reload"), 0, STOPPED + STARTED)
    expect(home.pid() != pid and not home.alive(pid), "the old process is still there")


@check()
def two_instances_of_one_installation_do_not_touch_each_other(home):
    first = home.configure("zoo1.cfg", data="one")
    second = home.configure("zoo2.cfg", data="two")
    expect_result(home.server("start", "zoo1.cfg"), 0, STARTED)
    expect_result(home.server("start", "zoo2.cfg"), 0, STARTED)
    expect_result(home.server("status", "zoo1.cfg"), 0, found(first) + "Mode: standalone\n")
    expect_result(home.server("stop", "zoo1.cfg"), 0, STOPPED)
    result = home.server("status", "zoo1.cfg")
    expect_result(result, 1, found(first) + NOT_RUNNING, f"nothing answers on 127.0.0.1:{first}")
    expect_result(home.server("status", "zoo2.cfg"), 0, found(second) + "Mode: standalone\n")


# ---- pid files

@check()
def a_pid_file_of_a_dead_process_is_stale(home):
    home.configure()
    home.pid_file().parent.mkdir()
    home.pid_file().write_text("4194301")
    expect_result(home.server("start"), 0, STARTED)
    expect(home.pid() != 4194301, "the old number is still there")
    home.server("stop")
    home.pid_file().write_text("4194301")
    expect_result(home.server("stop"), 0, STOPPED, "process 4194301")
    expect(not home.pid_file().exists(), "the stale file is still there")


@check(everywhere=False)
def a_killed_server_can_be_started_although_its_pid_file_exists(home):
    port = home.configure()
    home.server("start")
    os.kill(home.pid(), signal.SIGKILL)
    expect_result(home.server("start"), 0, STARTED)
    expect("Mode: standalone" in word(port, "srvr"), "it does not serve")


@check(everywhere=False)
def a_pid_file_with_the_process_of_another_program_stops_nothing(home):
    home.configure()
    home.pid_file().parent.mkdir()
    home.pid_file().write_text(str(os.getpid()))
    expect_result(home.server("stop"), 0, STOPPED, "is not this server")
    home.pid_file().write_text(str(os.getpid()))
    expect_result(home.server("start"), 0, STARTED)


@check()
def a_pid_file_with_the_process_of_another_instance_does_not_stop_it(home):
    home.configure("zoo1.cfg", data="one")
    second = home.configure("zoo2.cfg", data="two")
    home.server("start", "zoo2.cfg")
    (home.root / "one").mkdir()
    home.pid_file("one").write_text(str(home.pid("two")))
    expect_result(home.server("stop", "zoo1.cfg"), 0, STOPPED, "is not this server")
    expect("Mode: standalone" in word(second, "srvr"), "the other instance was stopped")


@check()
def a_pid_file_that_cannot_be_written_is_reported_before_the_start(home):
    port = home.configure()
    (home.root / "file").write_text("")
    result = home.server("start", ZOOPIDFILE=home.written(home.root / "file/zk.pid"))
    expect_result(result, 1, "Starting zookeeper ... FAILED TO WRITE PID\n", "file")
    expect(word(port, "srvr") == "", "a server runs")


@check()
def the_environment_sets_the_path_of_the_pid_file(home):
    home.configure()
    where = home.root / "run dir" / "zk.pid"
    env = {"ZOOPIDFILE": home.written(where)}
    expect_result(home.server("start", **env), 0, STARTED)
    expect(where.read_text().isdigit() and not home.pid_file().exists(), "it is somewhere else")
    expect_result(home.server("stop", **env), 0, STOPPED)
    expect(not where.exists(), "the file is left")


# ---- starts that fail

@check()
def a_port_in_use_is_reported(home):
    port = home.configure("zoo1.cfg", data="one")
    home.configure("zoo2.cfg", data="two", port=port)
    home.server("start", "zoo1.cfg")
    result = home.server("start", "zoo2.cfg")
    expect_result(result, 1, FAILED, str(port))
    expect("exiting abnormally" in result.err and "(more in " in result.err, result)
    expect(not home.pid_file("two").exists(), "a pid file is left")
    expect_result(home.server("status", "zoo1.cfg"), 0, found(port) + "Mode: standalone\n")


@check()
def a_data_directory_in_use_is_reported(home):
    home.configure("zoo1.cfg")
    home.configure("zoo2.cfg")
    home.server("start", "zoo1.cfg")
    pid = home.pid()
    expect_result(home.server("start", "zoo2.cfg"), 1, f"Starting zookeeper ... already running as process {pid}.\n")
    result = home.server("start", "zoo2.cfg", ZOOPIDFILE=home.written(home.root / "other.pid"))
    expect_result(result, 1, FAILED, "in use by process")


@check()
def a_log_directory_that_cannot_be_created_is_reported(home):
    home.configure()
    (home.root / "logs").write_text("a file")
    expect_result(home.server("start"), 1, FAILED, "set ZOO_LOG_DIR")


@check()
def directories_are_not_created_if_that_is_disabled(home):
    home.configure()
    shown = home.written(home.root / "data")
    missing = f"ZooKeeper data directory is missing at {shown} fix the path or run initialize\n"
    env = {"ZOO_DATADIR_AUTOCREATE_DISABLE": "1"}
    expect_result(home.server("start", **env), 1, missing)
    expect_result(home.server("stop", **env), 1, missing)
    expect(not (home.root / "data").exists(), "it was made")
    (home.root / "data/version-2").mkdir(parents=True)
    home.configure(lines=[f"dataLogDir={home.written(home.root / 'logs of txns')}"])
    expect_result(home.server("start", **env), 1, "ZooKeeper txnlog directory is missing at "
                  f"{home.written(home.root / 'logs of txns')} fix the path or run initialize\n")


@check()
def restart_leaves_a_server_running_that_would_not_start_again(home):
    port = home.configure()
    expect_result(home.server("start"), 0, STARTED)
    pid = home.pid()
    for verb, line, reason in (("restart", "maxClientCnxns=5oo", "5oo"),
                               ("force-reload", f"dataLogDir={home.written(home.conf / 'zoo.cfg')}", "not a directory")):
        home.configure(lines=[line], port=port)
        expect_result(home.server(verb), 1, "Restarting zookeeper ... FAILED TO RESTART\n", reason)
        expect(home.pid() == pid and "Mode: standalone" in word(port, "srvr"), "it was stopped")
