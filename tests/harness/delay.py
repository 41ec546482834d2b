"""delay.py -- delays the packets between the hosts of a network.Hosts.

Many kernels have no netem, so each host routes packets for the others into a TUN device, and a thread passes them on
when they are due. TCP sees the delay, in its handshake too. Packets to and from the hub are not delayed.
"""

import fcntl
import heapq
import os
import random
import select
import socket
import struct
import threading
import time

from harness import cleanup
from harness.network import address
from harness.processes import need, run

TUN = '/dev/net/tun'
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454ca, 0x0001, 0x1000
DESTINATION = slice(16, 20)  # in the header of IPv4


class Delay:
    """For the rest of the test each packet takes SECONDS, and by chance up to JITTER more or less, on open connections
    too. As in a router's queue, none overtakes an earlier one between the same hosts."""

    def __init__(self, hosts, seconds, jitter):
        need(TUN)
        self.least, self.most, self.chance = seconds - jitter, seconds + jitter, random.Random(1)
        self.devices = {socket.inet_aton(address(host)): self._device(hosts, host) for host in hosts.numbers}
        self.halt = threading.Event()
        thread = threading.Thread(target=self._pass_on, daemon=True)
        thread.start()
        cleanup.at_end(thread.join)
        cleanup.at_end(self.halt.set)
        for host in hosts.numbers:
            for other in set(hosts.numbers) - {host}:
                run(*hosts.prefix(host), 'ip', 'route', 'add', address(other), 'dev', 'delay', 'src', address(host))

    @staticmethod
    def _device(hosts, host):
        device = os.open(TUN, os.O_RDWR)
        cleanup.at_end(os.close, device)
        fcntl.ioctl(device, TUNSETIFF, struct.pack('16sH22x', b'delay', IFF_TUN | IFF_NO_PI))
        run('ip', 'link', 'set', 'delay', 'netns', hosts.name(host))
        run(*hosts.prefix(host), 'ip', 'link', 'set', 'delay', 'up')
        return device

    def _queue_and_delay(self, packet):
        """A subclass may keep several queues between two hosts."""
        return None, self.chance.uniform(self.least, self.most)

    def _pass_on(self):
        under_way, last_due = [], {}
        while not self.halt.is_set():
            wait = max(0, under_way[0][0] - time.monotonic()) if under_way else 0.1
            for source in select.select(self.devices.values(), [], [], wait)[0]:
                packet = os.read(source, 65536)
                target = self.devices.get(packet[DESTINATION]) if packet[0] >> 4 == 4 else None
                if target is not None:
                    queue, delay = self._queue_and_delay(packet)
                    key = source, target, queue
                    due = last_due[key] = max(time.monotonic() + delay, last_due.get(key, 0) + 1e-6)
                    heapq.heappush(under_way, (due, target, packet))
            while under_way and under_way[0][0] <= time.monotonic():
                os.write(*heapq.heappop(under_way)[1:])
