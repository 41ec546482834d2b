"""initialize.py -- tests zkServer-initialize.sh: the directories that it creates and deletes."""
from checks import check, expect, expect_result
from home import hand_over, rights_of


@check()
def initialize_creates_the_directories_once(home):
    home.configure(lines=[f"dataLogDir={home.written(home.root / 'txns')}"])
    shown = home.written(home.root / "data")
    config = home.shown(home.conf / "zoo.cfg")
    result = home.call("zkServer-initialize")
    expect_result(result, 0, f"No myid provided, be sure to specify it in {shown}/myid if using non-standalone\n")
    expect((home.root / "data/version-2").is_dir() and (home.root / "txns/version-2").is_dir(), "no version-2")
    expect((home.root / "data/initialize").stat().st_size == 0, "no marker")
    again = f"ZooKeeper data directory already exists at {shown} (or use --force to force re-initialization)\n"
    expect_result(home.call("zkServer-initialize", "--configfile", config, "--myid", "7"), 1, again)
    (home.root / "data/version-2").rmdir()
    expect_result(home.call("zkServer-initialize", f"--configfile={config}"), 1,
                  again.replace("data directory", "txnlog directory").replace(shown, home.written(home.root / "txns")))
    (home.root / "txns/version-2").rmdir()
    expect_result(home.call("zkServer-initialize", "--myid=7"), 0, "Using myid of 7\n")
    expect((home.root / "data/myid").read_text() == "7\n", "wrong myid")


@check()
def initialize_with_force_deletes_data_except_that_of_a_running_server(home):
    home.configure()
    home.server("start")
    forced = "Force enabled, data/txnlog directories will be re-initialized\n"
    result = home.call("zkServer-initialize", "--force", "--yes")
    expect_result(result, 1, forced, "a server is using")
    home.server("stop")
    (home.root / "data/myid").write_text("5\n")
    expect(any((home.root / "data/version-2").glob("log.*")) or any((home.root / "data/version-2").iterdir()), "no data")
    shown = home.written(home.root / "data")
    expect_result(home.call("zkServer-initialize", "--force"), 0,
                  forced + f"No myid provided, be sure to specify it in {shown}/myid if using non-standalone\n")
    expect(list((home.root / "data/version-2").iterdir()) == [] and not (home.root / "data/myid").exists(), "data is left")


@check(everywhere=False)
def initialize_with_force_keeps_the_rights_of_the_directories(home):
    home.configure(lines=[f"dataLogDir={home.root / 'txns'}"])
    expect(home.call("zkServer-initialize").code == 0, "not initialized")
    data, logs = home.root / "data/version-2", home.root / "txns/version-2"
    rights = [hand_over(data, 0o700), hand_over(logs, 0o770)]
    result = home.call("zkServer-initialize", "--force")
    expect(result.code == 0 and [rights_of(data), rights_of(logs)] == rights, rights_of(data), rights_of(logs), result)
    expect(list(logs.parent.iterdir()) == [logs], "something else is left")


@check()
def initialize_explains_wrong_arguments(home):
    missing = home.shown(home.conf / "none.cfg")
    expect_result(home.call("zkServer-initialize", "--configfile", missing), 1, f"Unable to find config file at {missing}\n")
    home.configure(lines=["dataDir="])
    config = home.shown(home.conf / "zoo.cfg")
    expect_result(home.call("zkServer-initialize", "--configfile", config), 1, f"Unable to determine dataDir from {config}\n")
    result = home.call("zkServer-initialize", "--x")
    expect(result.code == 1 and result.out.startswith("Unknown option: --x\nusage: "), result)
    result = home.call("zkServer-initialize", "--help")
    expect(result.code == 0 and result.out.startswith("usage: ") and "--myid=#" in result.out, result)
    home.configure()
    expect(home.call("zkServer-initialize", "--myid", "one").code == 1, "a word is taken for an id")
    expect(not (home.root / "data").exists(), "something was made")
