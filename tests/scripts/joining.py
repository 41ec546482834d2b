"""joining.py -- tests `join`, `leave` and `zkcli members`: what they refuse, why, and the way out.

tests/ensemble/growing.py tests them under load.
"""
import base64
import hashlib
import json
import shutil
import socket
import subprocess

from checks import check, expect, expect_result
from clusters import Cluster
from home import free_port, hand_over, rights_of, wait_for, word

PASSWORD = {"ZKSERVER_AUTH": "super:secret"}


class Member:
    """A server in the folder NAME of HOME."""

    def __init__(self, home, name):
        self.home, self.name = home, name
        self.port, self.quorum, self.election = free_port(), free_port(), free_port()
        self.dir = home.root / name
        self.config = self.dir / "zoo.cfg"
        self.address = f"127.0.0.1:{self.port}"
        home.data_dirs.append(self.dir / "data")

    def join(self, *words, **env):
        return self.home.server("join", *words, "--address", "127.0.0.1", "--port", str(self.port), "--quorum-port",
                                str(self.quorum), "--election-port", str(self.election), str(self.config),
                                **{**PASSWORD, **env})

    def leave(self, *words):
        return self.home.server("leave", *words, str(self.config), **PASSWORD)

    def mode(self):
        return next((line[6:] for line in word(self.port, "srvr").splitlines() if line.startswith("Mode: ")), None)


def first(home):
    member = Member(home, "one")
    expect(member.join("--first").code == 0 and member.mode() == "leader", "no first server")
    return member


def refused(result, *sentences):
    expect(result.code == 1 and all(sentence in result.err for sentence in sentences), sentences, result)


@check(everywhere=False)
def a_new_server_joins_and_leaves_and_says_each_step(home):
    one, two = first(home), Member(home, "two")
    result = two.join(one.address)
    expect(result.code == 0 and result.err == "", result)
    lines = result.out.splitlines()
    expect(lines == [f"{one.address} has 1 server",
                     f"this is server 2 at 127.0.0.1 (ports {two.quorum} and {two.election}, clients {two.port})",
                     f"wrote {two.config} and {two.dir}/data/myid", "Starting zookeeper ... STARTED",
                     "it has the ensemble's data", "server 2 is a voter now",
                     "there are two voters, and each is needed: add a third"], lines)
    expect(two.mode() == "follower" and not (two.dir / "data/joining").exists(), "not a member")
    result = two.join(one.address)
    expect(result.code == 0 and "this is server 2 of the ensemble already" in result.out, result)
    result = two.leave()
    expect_result(result, 0, "server 2 is out of the list\nthere is one voter: without it nothing is served\n"
                  f"Stopping zookeeper ... STOPPED\nits data stays in {two.dir}/data\n")
    expect((two.dir / "data/version-2").exists() and one.mode() == "leader", "it took more than itself away")
    refused(two.join(one.address), "holds data", "--set-aside")
    refused(two.join(one.address, "--set-aside", ZKSERVER_AUTH="wrong"), "this credential may not")
    expect((two.dir / "data/version-2").exists(), "a refusal set data aside")
    result = two.join(one.address, "--set-aside")
    expect(result.code == 0 and "version-2.old-1" in result.out, result)
    expect(two.leave().code == 0, "no second leave")
    result = two.join(one.address, "--data", str(two.dir / "other"))
    home.data_dirs.append(two.dir / "other")
    expect(result.code == 0 and (two.dir / "other/version-2").exists(), "it is not in the directory that was asked for")
    expect(two.leave().code == 0 and not (two.dir / "other/zookeeper_server.pid").exists(), "it was not stopped")


@check(everywhere=False)
def a_standalone_server_becomes_the_first_of_an_ensemble_with_its_data(home):
    one, two = Member(home, "one"), Member(home, "two")
    one.dir.mkdir()
    one.config.write_text(f"# mine\ndataDir={one.dir}/data\nclientPort={one.port}\ntickTime=1500\n",
                          encoding="latin-1")
    home.server("start", str(one.config))
    home.call("zkCli", "-server", one.address, "create", "/old", "data")
    refused(two.join(one.address), "runs alone", "zkserver join --first")
    refused(one.join("--first", ZKSERVER_AUTH=None), "an ensemble needs a superuser", "--auth FILE")
    expect(one.mode() == "standalone", "a refusal stopped it")
    expect(one.join("--first").code == 0 and one.mode() == "leader", "it is no ensemble")
    expect(one.config.read_text(encoding="latin-1").startswith("# mine\n"), "what the user wrote is gone")
    expect("tickTime=1500" in word(one.port, "conf"), "it has another tickTime")
    expect(two.join(one.address).code == 0, "it takes nobody in")
    expect("data" in home.call("zkCli", "-server", two.address, "get", "/old").out, "the data is lost")
    refused(one.join("--first"), "a member of an ensemble already")


@check(everywhere=False)
def an_interrupted_join_goes_on(home):
    one, two = first(home), Member(home, "two")
    two.config = two.config.relative_to(home.folder())
    result = two.join(one.address, "--no-start", "--observer")
    expect("\ndataDir=/" in (home.folder() / two.config).read_text(), "the data moves with the current directory")
    expect(result.code == 0 and "run this command again" in result.out and two.mode() is None, result)
    home.server("start", str(two.config))
    result = two.join(one.address)
    expect(result.code == 0 and "going on where an earlier call ended" in result.out and
           "server 2 is an observer now" in result.out and two.mode() == "observer", result)
    result = two.join(one.address)
    expect(result.code == 0 and "server 2 is a voter now" in result.out and two.mode() == "follower", result)


@check(everywhere=False)
def a_server_that_lost_its_disk_gets_its_place_again(home):
    one, two, three = first(home), Member(home, "two"), Member(home, "three")
    expect(two.join(one.address).code == 0 and three.join(one.address).code == 0, "no join")
    home.server("stop", str(two.config))
    shutil.rmtree(two.dir)
    refused(two.join(one.address), "belongs to server 2 of the list", "its data is lost, add --replace")
    result = two.join(one.address, "--replace")
    expect(result.code == 0 and "this is server 2 at" in result.out and two.mode() == "follower", result)
    refused(Member(home, "four").join(one.address, "--replace"), "no server of the list has the address")


@check(everywhere=False)
def a_place_with_several_addresses_is_not_given_back(home):
    one, two = Member(home, "one"), Member(home, "two")
    (one.dir / "data").mkdir(parents=True)
    (one.dir / "data/myid").write_text("1")
    digest = base64.b64encode(hashlib.sha1(PASSWORD["ZKSERVER_AUTH"].encode()).digest()).decode()
    one.config.write_text(f"dataDir={one.dir}/data\ninitLimit=10\nsyncLimit=5\nmultiAddress.enabled=true\n"
                          f"reconfigEnabled=true\nstandaloneEnabled=false\n"
                          f"DigestAuthenticationProvider.superDigest=super:{digest}\n"
                          f"server.1=127.0.0.1:{one.quorum}:{one.election};{one.port}\n"
                          f"server.2=127.0.0.1:{two.quorum}:{two.election}|127.0.0.2:{two.quorum}:{two.election}"
                          f":observer;{two.port}\n", encoding="latin-1")
    result = home.server("start", str(one.config))
    expect(result.code == 0, result)
    wait_for("a leader", lambda: one.mode() == "leader")
    refused(two.join(one.address, "--replace"), "server 2 has several addresses", "reconfig -remove 2")
    expect(not two.dir.exists(), "something was written")


@check(everywhere=False)
def what_a_join_needs_is_named_before_anything_is_written(home):
    one, two = first(home), Member(home, "two")
    nowhere = f"127.0.0.1:{free_port()}"
    refused(two.join(nowhere), f"{nowhere}: nothing answers", "its port for clients?")
    refused(two.join(one.address, ZKSERVER_AUTH=None), "a client without a credential", "--auth FILE")
    refused(two.join(one.address, ZKSERVER_AUTH="wrong"), "this credential may not change")
    two.port, own = one.port, two.port
    refused(two.join(one.address), f"port {one.port} of this machine is taken", "--port")
    two.port, two.quorum = own, one.quorum
    refused(two.join(one.address), "belongs to server 1 of the list; choose another port with --quorum-port")
    two.quorum = free_port()
    refused(home.server("join", one.address, "--address", "192.0.2.1", str(two.config), **PASSWORD),
            "server.1 is in the list as 127.0.0.1", "reconfig -add server.1=HOST")
    expect(not two.dir.exists(), "something was written")
    two.dir.mkdir()
    two.config.write_text(f"dataDir={two.dir}/data\nserver.7=a:1:2\n", encoding="latin-1")
    refused(two.join(one.address), "lists servers of its own")


@check(everywhere=False)
def an_ensemble_that_keeps_the_list_of_its_files_says_what_to_change(home):
    cluster, new = Cluster(home), Member(home, "new")
    expect(cluster.make().code == 0, "no start")
    refused(new.join(f"localhost:{cluster.port}"), "reconfigEnabled=true", "restart them one after the other")
    expect(not new.dir.exists(), "something was written")


@check(everywhere=False)
def a_server_does_not_leave_where_the_quorum_would_be_lost(home):
    one, two, three = first(home), Member(home, "two"), Member(home, "three")
    refused(one.leave(), "the only server of its ensemble")
    expect(two.join(one.address).code == 0 and three.join(one.address).code == 0, "no join")
    home.server("stop", str(two.config))
    refused(three.leave(), "would have no quorum", "zkcli members", "zkcli reconfig -remove ID")
    expect(three.mode() == "follower", "it has gone all the same")
    expect(two.leave().code == 0, "a server that is down can be removed")
    expect(one.leave().code == 0 and three.mode() == "leader", "the leader cannot leave")


@check(everywhere=False)
def an_ensemble_whose_clients_use_tls_takes_a_new_server(home):
    stores = home.root / "certificates"
    subprocess.run([f"{home.programs_dir}/zktool", "certs", "create", stores, "--server", "localhost,127.0.0.1"],
                   stdout=subprocess.DEVNULL, check=True, timeout=60)
    one, two = Member(home, "one"), Member(home, "two")
    for member in (one, two):
        member.secure = free_port()
        member.dir.mkdir()
        member.config.write_text(f"secureClientPort={member.secure}\nssl.keyStore.location={stores}/localhost.pem\n"
                                 f"ssl.trustStore.location={stores}/ca.pem\n", encoding="latin-1")
    result = one.join("--first")
    expect(result.code == 0 and f"others join it with `zkserver join 127.0.0.1:{one.secure}`" in result.out, result)
    refused(Member(home, "three").join(f"127.0.0.1:{one.secure}"), "ssl.keyStore.location and ssl.trustStore.location")
    result = two.join(f"127.0.0.1:{one.secure}")
    expect(result.code == 0 and "server 2 is a voter now" in result.out, result)
    expect(f"clients connect with TLS to port {two.secure}" in result.out, result)
    for port in (one.port, two.port):  # only this machine may go without TLS
        expect("Mode: " in word(port, "srvr"), "no port for this machine")
        with socket.socket() as client:
            expect(client.connect_ex(("127.0.0.2", port)) != 0, f"port {port} takes everybody")
    result = two.leave(f"127.0.0.1:{one.secure}")
    expect(result.code == 0 and "server 2 is out of the list" in result.out, result)


@check(everywhere=False)
def a_join_says_that_it_waits_for_a_leader(home):
    one, two = first(home), Member(home, "two")
    expect(two.join(one.address).code == 0, "no join")
    home.server("stop", str(one.config))
    wait_for("the loss of the leader", lambda: two.mode() is None)
    result = Member(home, "three").join(two.address)
    refused(result, "its ensemble has no leader")
    expect(result.out == f"{two.address} has no leader at present; waiting for one\n", result)
    result = two.leave(two.address)
    refused(result, "its ensemble has no leader")
    expect(result.out == f"{two.address} has no leader at present; waiting for one\n", result)


@check(everywhere=False)
def members_shows_who_is_there_and_who_is_not(home):
    one, two = first(home), Member(home, "two")
    expect(two.join(one.address, "--observer").code == 0, "no join")
    result = home.call("zkCli", "-server", one.address, "members")
    rows = [line.split() for line in result.out.splitlines()]
    expect(result.code == 0 and [row[:3] for row in rows] == [
        ["id", "address", "role"], ["1", one.address, "leader"], ["2", two.address, "observer"]], result)
    expect(result.err == "warning: there is only one voter; without it nothing is served\n", result)
    home.server("stop", str(two.config))
    found = json.loads(home.call("zkCli", "-server", one.address, "members", "--json").out)
    expect(found[0]["mode"] == "leader" and found[1]["mode"] is None and "unreachable" in found[1]["reason"], found)


def with_lines(home, name, lines):
    member = Member(home, name)
    member.dir.mkdir()
    member.config.write_text(lines, encoding="latin-1")
    return member


@check(everywhere=False)
def what_the_user_wrote_stays_through_join_and_leave(home):
    one, two = first(home), with_lines(home, "two", "")
    two.config.write_text(f"clientPort={two.port}\nclientPortAddress=127.0.0.1\n")
    expect(two.join(one.address, CLIENT_JVMFLAGS="-Dpassword=secret").code == 0, "no join")
    with open(f"/proc/{home.pid('two/data')}/environ", "rb") as environment:
        expect(b"secret" not in environment.read(), "the server has a password in its environment")
    with open(two.config, "a") as file:
        file.write("# closed\nenforce.auth.enabled=true\nenforce.auth.schemes=digest\n")
    expect(two.leave().code == 0, "no leave")
    result = two.join(one.address, "--set-aside")
    expect(result.code == 0, result)
    text = two.config.read_text()
    expect("clientPortAddress=127.0.0.1\n" in text and "# closed\nenforce.auth.enabled=true\n" in text, text)
    expect(home.call("zkCli", "-server", two.address, "ls", "/").code == 1, "it serves everybody")


@check(everywhere=False)
def join_names_the_values_that_it_overrides(home):
    one = first(home)
    two = with_lines(home, "two", "tickTime=2000\ninitLimit=30\nsyncLimit=9\n"
                     "DigestAuthenticationProvider.superDigest=super:mine\n")

    def overridden():
        result = two.join(one.address, "--no-start")
        expect(result.code == 0, result)
        return [line.partition(";")[0] for line in result.out.splitlines() if "overrides" in line]
    said = overridden()
    expect(said == ["the ensemble's initLimit=10 overrides this server's 30",
                    "the ensemble's syncLimit=5 overrides this server's 9",
                    "the ensemble's DigestAuthenticationProvider.superDigest=*** overrides this server's own"], said)
    two.config.write_text(two.config.read_text().replace("syncLimit=9\n", "") + "syncLimit=9\n")
    expect(overridden() == [] and two.join(one.address).code == 0, "a line after the block is overridden")
    expect("initLimit=10\nsyncLimit=9\n" in word(two.port, "conf"), word(two.port, "conf"))


@check(everywhere=False)
def join_gives_new_data_the_rights_of_what_it_sets_aside(home):
    one, two = first(home), Member(home, "two")
    data = two.dir / "data/version-2"
    data.mkdir(parents=True)
    (data / "snapshot.0").write_text("old")
    two.config.write_text(f"dataDir={two.dir}/data\ndataLogDir={two.dir}/data\n", encoding="latin-1")
    rights = hand_over(data, 0o770)
    result = two.join(one.address, "--set-aside", "--no-start")
    expect(result.code == 0 and result.out.count("version-2.old") == 1, result)
    expect(data.is_dir() and rights_of(data) == rights and not any(data.iterdir()), "other rights, or not empty")


@check(everywhere=False)
def join_and_leave_log_in_by_sasl(home):
    module = "org.apache.zookeeper.server.auth.DigestLoginModule required"
    server = f'Server {{ {module} user_super="secret" user_bob="word"; }};\n'
    files = {"server": server, "both": server + f'Client {{ {module} username="bob" password="word"; }};\n',
             "wrong": f'Client {{ {module} username="bob" password="other"; }};\n'}
    for name, text in files.items():
        (home.base / name).write_text(text)
    lines = f"sessionRequireClientSASLAuth=true\njava.security.auth.login.config={home.base}/"
    flag = f"-Djava.security.auth.login.config={home.base}/"
    one, two = with_lines(home, "one", lines + "server\n"), with_lines(home, "two", lines + "both\n")
    three = with_lines(home, "three", lines + "server\n")
    expect(one.join("--first").code == 0, "no first server")
    refused(three.join(one.address, ZKSERVER_AUTH=None), "serves only clients that log in", "CLIENT_JVMFLAGS")
    refused(three.join(one.address, CLIENT_JVMFLAGS=flag + "wrong"), "refuses the login")
    refused(three.join(one.address, CLIENT_JVMFLAGS=flag + "missing", ZKSERVER_AUTH=None), "without a SASL login")
    refused(three.join(one.address, CLIENT_JVMFLAGS=flag + "both", ZKSERVER_AUTH=None),
            "the SASL user 'bob' may not change the server list, which", "`superUser`", "setAcl", "--auth FILE")
    refused(two.join(one.address, ZKSERVER_AUTH="wrong"), "the SASL user 'bob'", "nor with this credential")
    for result in (two.join(one.address), three.join(one.address, CLIENT_JVMFLAGS=flag + "both"), three.leave(),
                   two.leave()):  # by the server's file, as zkcli does, with the superuser's password, by the file
        expect(result.code == 0 and "warning" not in result.err, result)


@check(everywhere=False)
def join_gives_its_credential_where_one_is_required(home):
    one, two = with_lines(home, "one", "enforce.auth.enabled=true\nenforce.auth.schemes=digest\n"), Member(home, "two")
    expect(one.join("--first").code == 0, "no first server")
    result = two.join(one.address)
    expect(result.code == 0 and "this server will serve everybody" in result.err, result)
    expect(two.leave().code == 0, "no leave")
