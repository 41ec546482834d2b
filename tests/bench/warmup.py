"""warmup.py -- runs a load until the server's rate has stopped rising, so that no result comes from a cold JVM."""
import statistics

from bench import loads

JVM_SECONDS = 60  # at least, for one JVM
FURTHER_JVM_SECONDS = 30  # JVMs on one machine compile on the same cores
JVM_STEP_SECONDS = 5
NATIVE_STEP_SECONDS = 1
WINDOW_STEPS = 3
RISE_MAX = 1.05
EXTRA_STEPS_MAX = 36


def is_stable(rates):
    """True if the last WINDOW_STEPS rates are on average at most 5 % above the ones before them."""
    earlier, last = rates[-2 * WINDOW_STEPS:-WINDOW_STEPS], rates[-WINDOW_STEPS:]
    return len(earlier) == WINDOW_STEPS and statistics.mean(last) <= RISE_MAX * statistics.mean(earlier)


def until_stable(rate_during, jvms):
    """Calls RATE_DURING(seconds) until the rate is stable, on JVMS Java servers or, with 0, on native ones.
    Returns the seconds that it took."""
    step = JVM_STEP_SECONDS if jvms else NATIVE_STEP_SECONDS
    steps_min = (JVM_SECONDS + FURTHER_JVM_SECONDS * (jvms - 1)) // step if jvms else 0
    rates = []
    while len(rates) < steps_min or not is_stable(rates):
        if len(rates) == steps_min + EXTRA_STEPS_MAX:
            raise RuntimeError("the rate still rises after a warm-up of %d s" % (len(rates) * step))
        rates.append(rate_during(step))
    return len(rates) * step


def run(program, hosts, options, jvms):
    """Warms up the servers HOSTS with the load OPTIONS of zkload, which is PROGRAM."""
    return until_stable(lambda seconds: loads.zkload(program, hosts, options, seconds, 0)["ops_per_s"], jvms)
