"""warmup.py -- runs a load until the server's rate has stopped rising, so that no result comes from a cold JVM."""
import statistics

from bench import loads

JVM_SECONDS = 60  # at least, for one JVM
FURTHER_JVM_SECONDS = 30  # JVMs on one machine compile on the same cores
FURTHER_WORKLOAD_SECONDS = 10  # workloads share most of their code
JVM_STEP_SECONDS = 5
NATIVE_STEP_SECONDS = 1
WINDOW_STEPS = 3
RISE_MAX = 1.05
EXTRA_STEPS_MAX = 36
COMPILER_PERCENT_MAX = 2


def is_stable(rates):
    """True if the last WINDOW_STEPS rates are on average at most 5 % above the ones before them."""
    earlier, last = rates[-2 * WINDOW_STEPS:-WINDOW_STEPS], rates[-WINDOW_STEPS:]
    return len(earlier) == WINDOW_STEPS and statistics.mean(last) <= RISE_MAX * statistics.mean(earlier)


def until_stable(workloads, jvms):
    """Calls each of WORKLOADS, a function from seconds to a rate, in turn until the rate of each has become stable, on JVMS
    Java servers or, with 0, on native ones. Returns the seconds that it took."""
    seconds = (JVM_STEP_SECONDS if jvms else NATIVE_STEP_SECONDS) / min(len(workloads), 2)
    step = seconds * len(workloads)
    steps_min = (JVM_SECONDS + FURTHER_JVM_SECONDS * (jvms - 1) + FURTHER_WORKLOAD_SECONDS * (len(workloads) - 1)) / step if jvms else 0
    rising, steps, took = {workload: [] for workload in workloads}, 0, 0
    while rising:
        if steps >= steps_min + EXTRA_STEPS_MAX:
            raise RuntimeError("the rate still rises after a warm-up of %d s" % took)
        for workload, rates in rising.items():
            rates.append(workload(seconds))
        steps, took = steps + 1, took + seconds * len(rising)
        rising = {workload: rates for workload, rates in rising.items() if steps < steps_min or not is_stable(rates)}
    return took


def compiler_percent(load):
    """The JIT compiler's share of the servers' CPU time in the result LOAD."""
    return 100 * sum(us for thread, us in load["cpu_us"].items() if "Compiler" in thread) / (load["servers_us"] or 1)


def without_compilation(measure):
    """Repeats the round MEASURE while a JVM compiles, as it does again after a pause or a change of the workload."""
    for _ in range(EXTRA_STEPS_MAX):
        load = measure()
        if compiler_percent(load) <= COMPILER_PERCENT_MAX:
            return load
    raise RuntimeError("the JVM still compiles after %d rounds" % EXTRA_STEPS_MAX)


def run(program, hosts, workloads, jvms):
    """Warms up the servers HOSTS with WORKLOADS, each a list of options of zkload, which is PROGRAM."""
    def rate_of(options):
        return lambda seconds: loads.zkload(program, hosts, options, seconds, 0)["ops_per_s"]

    return until_stable(list(map(rate_of, workloads)), jvms)
