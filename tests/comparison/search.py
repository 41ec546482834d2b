"""search.py -- searches for situations in which Paddock serves its clients worse than ZooKeeper does.

Each seed gives a plan, which runs on an ensemble of each system at the same time: a pair. Real processes are noisy, so a
pair in which Paddock looks worse is repeated, and only a measure that is worse every time is a finding. Needs root.
"""

import argparse
import itertools
import multiprocessing
import shutil
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from threading import BrokenBarrierError

from comparison import plans, verdict
from comparison.injector import OBSERVER_MASTER_PORT, Injector
from comparison.probes import LOCK, PROBES, ZNODES, Reader
from harness import cleanup, disk, network, options, releases, wire as w
from harness.client import Client
from harness.disruptions import Disruptable
from harness.processes import run
from harness.server import JAVA, Server
from harness.waiting import PATIENCE, let_pass, wait_for

ATTEMPTS = 3
STEP, WARM_UP, FIRST_FAULT, RECOVERY, RECOVERY_MAX = 0.02, 2, 0.5, 6, 90
CHEAP_JVM = ('-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote', '-XX:-UsePerfData')
_both_ready = None  # a barrier of the two processes of a pair


def start(plan, kind):
    """Returns the members by role. The last voter leads, so that both systems have the same sids in the same roles."""
    ensemble = Disruptable([kind] * (plan.voters + plan.observers),
                           {'maxSessionTimeout': None, 'fastleader.maxNotificationInterval': None,
                            'observerMasterPort': OBSERVER_MASTER_PORT if plan.observer_master else None})
    voters, observers = ensemble.listed()[plan.voters - 1::-1], ensemble.listed()[plan.voters:]
    for member in ensemble:
        member.observer = member in observers
        member.java_options += CHEAP_JVM
    quorum = plan.voters // 2 + 1
    for group in (voters[:quorum], voters[quorum:plan.voters - plan.member_down] + observers):
        for member in group:
            member.launch()
        ensemble.settle(seconds=PATIENCE / 2)
    leader = ensemble.leader()
    followed = run(*observers[0].prefix, 'ss', '-Htn', f'dport = :{OBSERVER_MASTER_PORT}').stdout if plan.observer_master else ''
    return sorted(voters, key=lambda member: (member is not leader, f'{member.host}:' not in followed)) + observers


def start_probes(plan, roles):
    """Returns (kind, role, probe) for each client, when all have their sessions."""
    with Client(roles[0], timeout=40000) as client:
        for path, data in ZNODES.items():
            client.create(path, data)
        client.do(w.CLOSE_SESSION)
    roles[0].ensemble.wait_for_same_zxid()
    clients = [(kind, role, PROBES[kind](roles[role:] + roles[:role], plan.timeout))
               for kind, role in (*itertools.product(('reader', 'writer'), plan.running_roles()), *plan.extra_clients)]
    for _, _, probe in clients:
        probe.start()
    wait_for(lambda: all(probe.is_connected for _, _, probe in clients), 'the sessions')
    let_pass(WARM_UP)
    return clients


def measure(plan, roles, folder):
    injector, clients = Injector(plan, roles), start_probes(plan, roles)
    probes = [probe for _, _, probe in clients]
    _both_ready.wait()
    with Client(roles[plan.dying_role], timeout=plan.timeout * 1000) as dying:
        epoch = dying.do(w.CREATE, w.create(LOCK, flags=w.EPHEMERAL)).zxid >> 32
    for probe in probes:
        probe.reset()
    died = time.monotonic()
    began, wall = died + FIRST_FAULT, time.time() + FIRST_FAULT
    while True:
        now = time.monotonic() - began
        injector.step(now)
        freed = [probe.freed for probe in probes if isinstance(probe, Reader) and probe.freed]
        has_recovered = freed and all(probe.is_connected and probe.waiting() < 0.8 for probe in probes)
        if now > injector.end + (RECOVERY if has_recovered else RECOVERY_MAX):
            break
        let_pass(STEP)
    events = injector.events + [(at - began, f'{kind} of role {role}: {text}') for kind, role, probe in clients for at, text in probe.events]
    (folder / 'clients.log').write_text(f'0 s is {time.strftime("%T", time.localtime(wall))}.{int(wall % 1 * 1000):03}\n' +
                                        ''.join('%6.2f %s\n' % event for event in sorted(events)))
    assert all(probe.is_alive() for probe in probes)
    for member in injector.members:
        member.assert_alive()
    measures = {name: sum(getattr(probe, name) for probe in probes) for name in ('expired', 'disconnects', 'errors')}
    measures['lock'] = round(min(freed, default=time.monotonic()) - died, 1)
    for kind, _, probe in clients:
        if kind in verdict.WAITS:
            measures[kind] = max(measures.get(kind, 0), round(max(probe.longest, probe.waiting()), 1))
    return verdict.Result(measures, sum(probe.near_timeouts for probe in probes),
                          (max(probe.zxid for probe in probes) >> 32) - epoch, injector.isolated)


def play(plan, kind, folder):
    """Runs PLAN on servers of KIND, in a process of its own, and leaves all logs in FOLDER."""
    folder.mkdir(parents=True)
    try:
        network.isolate()
        with cleanup.scope():
            try:
                return measure(plan, start(plan, kind), folder)
            finally:
                for log in map(Path, cleanup.scopes[-1].logs):
                    if log.exists():
                        shutil.copy(log, folder / f'server-{log.parent.name}.log')
    finally:
        _both_ready.abort()


def run_pair(plan, server, folder):
    """Returns the results of Paddock and of ZooKeeper."""
    global _both_ready
    shutil.rmtree(folder, ignore_errors=True)
    context = multiprocessing.get_context('fork')
    _both_ready = context.Barrier(2)
    with ProcessPoolExecutor(2, context) as pool:
        runs = [pool.submit(play, plan, kind, folder / name) for name, kind in (('Paddock', server), ('ZooKeeper', JAVA))]
    for each in sorted(runs, key=lambda each: isinstance(each.exception(), BrokenBarrierError)):
        each.result()  # raises the cause of a broken barrier first
    return [each.result() for each in runs]


def examine(plan, attempt, has_time):
    """Returns the outcome for PLAN. ATTEMPT(number) runs a pair and returns its results."""
    always = None
    for number in range(1, ATTEMPTS + 1):
        if number > 1 and not has_time():
            return 'undecided'
        try:
            ours, theirs = attempt(number)
        except (AssertionError, OSError) as error:
            print(f'  pair {number} failed: {error}')
            return 'failed'
        print(f'  pair {number}: ' + ', '.join(f'{name} {value:g}/{theirs.measures[name]:g}' for name, value in ours.measures.items()) +
              f', elections {ours.elections}/{theirs.elections}')
        found = verdict.worse(plan, ours, theirs)
        for description in found.values():
            print(f'    looks worse: {description}')
        always = set(found) if always is None else always & set(found)
        if not always:
            return 'not worse' if number == 1 else 'not reproduced'
    return 'WORSE'


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('seeds', nargs='+', type=int, metavar='SEED')
    parser.add_argument('--minutes', type=float, help='continue with the seeds after the last SEED; start no pair after this time')
    parser.add_argument('--server', type=Path, default=Path(options.ROOT, 'build-test/native/bin/zkserver'))
    parser.add_argument('--logs', type=Path, default=Path(options.ROOT, 'build-test/comparison/search'))
    arguments = parser.parse_args()
    sys.stdout.reconfigure(line_buffering=True)
    began, outcomes, pairs = time.monotonic(), {}, []
    Server.java_classpath = releases.classpath(releases.REFERENCE)
    disk.library()  # once, for all processes

    def has_time():
        return arguments.minutes is None or time.monotonic() - began < 60 * arguments.minutes

    def attempt(number):
        pairs.append(arguments.logs / f'{seed}-{number}')
        return run_pair(plan, str(arguments.server.resolve()), pairs[-1])

    print(f'Results are Paddock/ZooKeeper, times are in seconds, and logs are in {arguments.logs}.')
    for seed in itertools.chain(arguments.seeds, itertools.count(arguments.seeds[-1] + 1) if arguments.minutes else ()):
        if not has_time():
            break
        plan = plans.draw(seed)
        print(f'seed {seed}: {plan}')
        outcome = examine(plan, attempt, has_time)
        outcomes.setdefault(outcome, []).append(seed)
        print(f'  {outcome}')
    print(f'{len(pairs)} pairs')
    for outcome, seeds in outcomes.items():
        print(f'{outcome}: {len(seeds)} seeds:', *seeds)
    return int(not set(outcomes) <= {'not worse', 'not reproduced'})


if __name__ == '__main__':
    sys.exit(main())
