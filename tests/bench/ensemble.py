"""ensemble.py -- starts an ensemble with default timeouts for a benchmark."""
import shutil

from bench import loads
from harness.ensemble import Ensemble, Member

CFG = {"preAllocSize": None, "tickTime": "2000", "initLimit": "30", "syncLimit": "5", "snapCount": None,
       "minSessionTimeout": None, "leaderTimeoutMs": None, "leaderDiskTimeoutMs": None}


class MeasuredMember(Member):
    """Java runs with all of its compilers, unlike in tests."""

    java_options = ()


class Three(Ensemble):
    """An ensemble whose data goes before the next one is measured."""

    member_class = MeasuredMember

    def add(self, sid, kind, observer=False):
        return loads.with_factory(super().add(sid, kind, observer))

    def start(self, leader=None):
        try:
            return super().start(leader)
        except AssertionError:
            self.close()
            raise

    def close(self):
        self.kill_all()
        shutil.rmtree(self.home, ignore_errors=True)

    def __enter__(self):
        return self

    def __exit__(self, *unused):
        self.close()


def new_ensemble(kind, voters=3, observers=0, **cfg):
    return Three([kind] * (voters + observers), range(voters + 1, voters + observers + 1), {**CFG, **cfg}).start()
