"""counting.py -- measures what the counting for `top` costs: instructions of the main thread, and memory.

    unix/python.sh -m bench.counting build/bin [--before OTHER/zkserver]

The build must be optimised and have debugging information (RelWithDebInfo). Its server runs under callgrind, which
says how many instructions each line has taken. The counting is the lines of replica/traffic.* and replica/samples.*,
also where they are inlined, with all that they call. That misses the few instructions that pass arguments to them;
--before shows the whole difference to a server that does not count. Callgrind slows the server, so more of the
requests are samples than would be otherwise. It also makes each turn of a connection short, which nearly doubles the
instructions of a read: the real share is up to twice the one that is printed.

It fails if a share reaches SHARE_MAX, or the memory BYTES_MAX.
"""
import argparse
import itertools
import re
import subprocess
import sys
import time
from pathlib import Path

from harness import cleanup, wire as w
from harness.client import Client
from harness.server import Server
from harness.waiting import wait_for

SHARE_MAX = 0.03
BYTES_MAX = 4_000_000
COUNTING = re.compile(r'/replica/(traffic|samples)\.[ch]$')
PATHS = ['/bench/znode-%d' % number for number in range(100)]
WARMUP_REQUESTS = 3000
RINGS_FULL_SECONDS = 17

# name: operation, body for a path, requests
LOADS = {
    'exists': (w.EXISTS, w.path_watch, 100_000),
    'getData': (w.GET_DATA, w.path_watch, 100_000),
    'setData': (w.SET_DATA, lambda path: w.set_data(path, b'x' * 128), 20_000),
}


def read_profile(path):
    """(all instructions, those of the counting) in a file of callgrind."""
    total = counting = 0
    function_file = line_file = ''
    is_call, callee_file = False, None
    for line in path.read_text().splitlines():
        key, _, value = line.partition('=')
        if key == 'fl':
            function_file = line_file = value
        elif key in ('fi', 'fe'):
            line_file = value
        elif key == 'fn':
            line_file = function_file
        elif key in ('cfi', 'cfl'):
            callee_file = value
        elif key == 'calls':
            is_call = True
        elif line[:1].isdigit():
            cost = int((line.split() + ['0'])[1])
            total += 0 if is_call else cost
            if not COUNTING.search(function_file):  # else it is part of a call from outside
                counting += cost if COUNTING.search(line_file) or is_call and COUNTING.search(callee_file or '') else 0
            is_call, callee_file = False, None
    return total, counting


def send(client, operation, body, count):
    client.do_all(operation, itertools.islice(itertools.cycle([body(path) for path in PATHS]), count))


def instructions(program):
    """{load: (instructions of the main thread for a request, those of the counting)}"""
    out = Path(cleanup.folder(), 'callgrind')
    server = Server(program, {'forceSync': 'no', 'snapCount': '10000000'}, prefix=[
        'valgrind', '--tool=callgrind', '--separate-threads=yes', '--compress-strings=no', '--compress-pos=no',
        '--callgrind-out-file=%s' % out]).start()
    client = Client(server)
    for path in ['/bench', *PATHS]:
        client.create(path, b'x' * 128)
    found = {}
    for number, (name, (operation, body, count)) in enumerate(LOADS.items(), 1):
        send(client, operation, body, WARMUP_REQUESTS)
        subprocess.run(['callgrind_control', '--zero', str(server.proc.pid)], check=True, capture_output=True)
        send(client, operation, body, count)
        subprocess.run(['callgrind_control', '--dump', str(server.proc.pid)], check=True, capture_output=True)
        profile = Path('%s.%d-01' % (out, number))
        wait_for(lambda profile=profile: profile.exists() and '\ntotals:' in profile.read_text(), 'the profile')
        found[name] = [part / count for part in read_profile(profile)]
    server.kill()
    return found


def resident_bytes(server):
    return 1024 * int(re.search(r'RssAnon:\s+(\d+)', Path('/proc/%d/status' % server.proc.pid).read_text())[1])


def memory(folder):
    """The most by which a server grows while it is asked `top` and gets requests with ever new long paths."""
    server = Server(str(folder / 'zkserver')).start()
    client = Client(server)
    client.do_all(w.EXISTS, (w.path_watch('/') for _ in range(200)))
    before = most = resident_bytes(server)
    end = time.monotonic() + RINGS_FULL_SECONDS
    names = ('/%0150d' % number for number in itertools.count())
    while time.monotonic() < end:
        for name in itertools.islice(names, 500):
            client.exists(name)
            client.error(w.GET_DATA, w.path_watch(name))
        subprocess.run([folder / 'zkcli', '-server', server.address, 'top', '-n', '100'], check=True,
                       capture_output=True)
        most = max(most, resident_bytes(server))
        time.sleep(0.5)
    return most - before


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('folder', type=Path, help='with zkserver and zkcli')
    parser.add_argument('--before', help='a zkserver that does not count, measured beside')
    arguments = parser.parse_args()
    folder = arguments.folder.resolve()
    with cleanup.scope():
        found = instructions(str(folder / 'zkserver'))
        before = instructions(str(Path(arguments.before).resolve())) if arguments.before else {}
        grown = memory(folder)
    shares = []
    for name, (total, counting) in found.items():
        if counting == 0:
            sys.exit('no line of the counting is in the profile: the server needs debugging information')
        shares.append(counting / total)
        print('%-8s %6.0f instructions a request, %5.1f for counting: %.1f %%' % (name, total, counting,
                                                                                100 * shares[-1]))
        if name in before:
            shares.append(1 - before[name][0] / total)
            print('%-8s %6.0f before: %.1f %% less' % ('', before[name][0], 100 * shares[-1]))
    print('memory   %.1f MB' % (grown / 1e6))
    return 0 if max(shares) < SHARE_MAX and grown < BYTES_MAX else 1


if __name__ == '__main__':
    sys.exit(main())
