"""scale.py -- measures large ensembles, distant members, and the reconnection of thousands of clients."""
import contextlib
import resource
import time

from bench import ensemble, fleet, loads, systems
from harness import certificates, cleanup, network, wire as w
from harness.client import Client
from harness.delay import Delay
from harness.waiting import wait_for

# name: voters, observers
SIZES = {"3 voters": (3, 0), "7 voters": (7, 0), "3 voters, 6 observers": (3, 6)}
DISTANT = "3 voters, 20 ms apart"
ROUND_TRIP_SECONDS = 0.02
LOADS = {"set": ["--mix", "set=1"], "get": ["--mix", "get=1"], "one": ["--mix", "set=1", "--conns", "1", "--window", "1"]}
STORM_SESSIONS = 15000
OPENING_SECONDS = 600


def load_all(place, system, members):
    """Runs each of LOADS. The single client connects to a follower."""
    def load(name):
        hosts = members.followers()[0].address if name == "one" else members.hosts()
        place.warm_up(system, hosts, [LOADS[name]], len(members.listed()))
        return systems.figures(loads.zkload(place.zkload, hosts, LOADS[name], 3 * place.seconds))

    return {name: load(name) for name in LOADS}


def sized(voters, observers):
    """The measurement of an ensemble of this size."""
    def measure(place, system):
        with ensemble.new_ensemble(place.kinds[system], voters, observers) as members:
            return load_all(place, system, members)
    return measure


def distant(place, system):
    """Three voters with ROUND_TRIP_SECONDS between them; the clients are next to their servers."""
    if not network.is_isolated():
        network.isolate()
    with cleanup.scope():
        hosts = network.Hosts(3)
        Delay(hosts, ROUND_TRIP_SECONDS / 2, 0)
        with ensemble.Three([place.kinds[system]] * 3, cfg=ensemble.CFG, network=hosts) as members:
            return load_all(place, system, members.start())


def start_fleets(members, sessions, authority):
    """Connects SESSIONS clients, spread over MEMBERS. Returns a function that sums up one of their counters."""
    client = Client(members.leader())
    client.do_all(w.CREATE, map(w.create, [fleet.ROOT, *fleet.PATHS]))
    client.end_session()
    members.wait_for_same_zxid()
    addresses = [(member.host, member.secure_port if authority else member.port) for member in members]
    fleets = [fleet.Fleet(addresses[first:] + addresses[:first], sessions // len(addresses), members.leader().zxid(),
                          authority and authority.context()) for first in range(len(addresses))]

    def total(name):
        return sum(one.counters[name].value for one in fleets)

    wait_for(lambda: total("connected") + total("expired") == sessions,
             lambda: "all sessions, not only %d" % total("connected"), OPENING_SECONDS)
    return total


def storm(kind, sessions, authority=None):
    """Kills a follower of three servers that have SESSIONS clients, which use TLS if there is an AUTHORITY."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with cleanup.scope(), ensemble.Three([kind] * 3, cfg=ensemble.CFG) as members:
        for member in members if authority else ():
            certificates.with_tls(member, authority)
        total = start_fleets(members.start(), sessions, authority)
        epoch, disconnected, victim = members.leader().zxid() >> 32, total("disconnected"), members.followers()[0]
        began = time.monotonic()
        victim.kill()
        with contextlib.suppress(AssertionError):
            wait_for(lambda: total("disconnected") - disconnected >= sessions // 3 and
                     total("connected") + total("expired") == sessions, "all clients", 3 * fleet.TIMEOUT_SECONDS)
        took = time.monotonic() - began
        Client(members.leader()).set(fleet.ROOT, b"changed")
        with contextlib.suppress(AssertionError):
            wait_for(lambda: total("notified") >= total("connected"), "all watch events", fleet.TIMEOUT_SECONDS)
        return {"storm": {"took_ms": 1000 * took, "lost": sessions - total("connected"), "notified": total("notified"),
                          "elections": (members.leader().zxid() >> 32) - epoch,
                          "resident_mb": max(loads.resident_kb(member.proc.pid) for member in members.up()) / 1024}}
