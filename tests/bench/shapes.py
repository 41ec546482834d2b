"""shapes.py -- the loads in the shape that applications give them, as options of zkload.

All have one request under way on each connection.  The head of shape_NAME.c says what a shape does, and that of
canned.c what its ceiling models.
"""
from dataclasses import dataclass

from bench import loads, systems, threads

PREFIX = "shapes: "
# One thread has all sockets, as at the ceiling, in every build and on any machine.
CFG = {"ioThreads": "0"}


@dataclass
class Shape:
    """The load OPTIONS, for which /zkload has CHILDREN; LABEL is its line in a table."""

    word: str
    label: str
    options: list
    children: int = 0

    @property
    def name(self):
        return PREFIX + self.word

    def start(self, place, system):
        if system == "ceiling":
            return place.running(systems.Ceiling(place, self.children))
        return place.start(system, None if system in loads.JVMS else CFG)

    def load(self, server):
        if self.children and not server.has_had(self.options):
            loads.fill(server.place.zkload, server.hosts, self.children, ["--flat"])
        return {"load": server.load(self.options)}


def lists(children):
    count = "{:,}".format(children)
    return Shape("lists of " + count, "lists of %s children, 32 clients" % count,
                 ["--mix", "ls=1", "--keys", "1", "--window", "1"], children)


def crowd(word, sessions, label):
    return Shape(word, label % "{:,}".format(sessions), ["--shape", word, "--conns", str(sessions)])


SHAPES = [
    Shape("reads", "reads, 400 clients", threads.READS_OF_MANY),
    Shape("writes", "synced writes, 400 clients", threads.WRITES_OF_MANY),
    Shape("mix", "45 % reads, 45 % lists of 100, 10 % writes, 400 clients", threads.MIX_OF_MANY, 100),
    *map(lists, (100, 1000, 10000, 100000)),
    crowd("registry", 300, "registry of %s sessions"),
    crowd("herd", 1000, "herd of %s sessions"),
    crowd("storm", 2000, "storm of %s sessions"),
    crowd("lock", 100, "lock of %s sessions"),
    crowd("multi", 32, "multi, %s sessions"),
]
