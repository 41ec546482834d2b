"""fleet.py -- simulates thousands of idle clients with watches, which ping and reconnect like ZooKeeper's Java client.

A client pings after a third of its session timeout, and gives up on a server after two thirds. After a disconnect it waits
for up to a second, tries the next server for its share of the timeout, and registers its watches again.
"""
import asyncio
import asyncio.sslproto
import gc
import itertools
import multiprocessing
import random
import socket

from harness import cleanup, wire as w

TIMEOUT_SECONDS = 30
ROOT = "/fleet"  # every client watches it
PATHS = ["%s/%d" % (ROOT, number) for number in range(1000)]
WATCHES = 10
OPENING_MAX = 20  # concurrent first connections
COUNTERS = ("connected", "disconnected", "expired", "notified")


async def read_frame(reader):
    """The next frame, without its length."""
    return await reader.readexactly(int.from_bytes(await reader.readexactly(4), "big"))


class Session:
    """One client of FLEET."""

    def __init__(self, fleet):
        self.fleet, self.credentials, self.writer = fleet, {}, None
        self.paths = [ROOT, *random.sample(PATHS, WATCHES - 1)]

    async def connect(self, address):
        """Returns the stream to read from, or None if the session has expired."""
        async with asyncio.timeout(TIMEOUT_SECONDS / len(self.fleet.addresses)):
            reader, self.writer = await asyncio.open_connection(*address, family=socket.AF_INET, ssl=self.fleet.context)
            self.writer.write(w.connect_request(timeout=1000 * TIMEOUT_SECONDS, **self.credentials))
            response = w.decode_connected(await read_frame(reader))
        if response.timeout <= 0:
            return None
        self.credentials = {"session": response.session, "password": response.password}
        self.writer.write(w.request(w.SET_WATCHES_XID, w.SET_WATCHES, w.set_watches(self.fleet.zxid, self.paths, [], [])))
        return reader

    def ping(self, writer):
        """Pings until the connection closes."""
        if not writer.is_closing():
            writer.write(w.request(w.PING_XID, w.PING))
            asyncio.get_running_loop().call_later(TIMEOUT_SECONDS / 3, self.ping, writer)

    async def listen(self, reader):
        """Counts watch events until the connection fails."""
        asyncio.get_running_loop().call_later(random.uniform(0, TIMEOUT_SECONDS / 3), self.ping, self.writer)
        self.fleet.add("connected")
        try:
            while True:
                async with asyncio.timeout(2 * TIMEOUT_SECONDS / 3):
                    if w.decode_header(await read_frame(reader))[0] == w.EVENT_XID:
                        self.fleet.add("notified")
        finally:
            self.fleet.add("connected", -1)
            self.fleet.add("disconnected")

    async def run(self, opening, starting):
        """Stays connected until the session expires."""
        first, *others = self.fleet.addresses
        for address in itertools.cycle([first, *random.sample(others, len(others))]):
            try:
                if self.credentials:
                    async with starting:  # one for each pass of the event loop, so that responses are handled promptly
                        await asyncio.sleep(0)
                    reader = await self.connect(address)
                else:
                    async with opening:
                        reader = await self.connect(first)
                if reader is None:
                    self.fleet.add("expired")
                    return
                await self.listen(reader)
            except (OSError, EOFError):
                pass
            finally:
                if self.writer is not None and not self.writer.is_closing():
                    self.writer.transport.abort()
                self.writer = None
            await asyncio.sleep(random.random())


class Fleet:
    """COUNT clients in a process of their own. They start at the first of ADDRESSES, and have seen the tree up to ZXID.
    CONTEXT is an SSLContext or None."""

    def __init__(self, addresses, count, zxid, context):
        self.addresses, self.zxid, self.context = addresses, zxid, context
        self.counters = {name: multiprocessing.RawValue("l") for name in COUNTERS}
        process = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(self._run(count)), daemon=True)
        process.start()
        cleanup.at_end(process.join)
        cleanup.at_end(process.kill)

    def add(self, name, amount=1):
        """Changes a counter; only the clients' process calls this."""
        self.counters[name].value += amount

    async def _run(self, count):
        asyncio.sslproto.SSLProtocol.max_size = 4096  # the default is 256 KiB for each connection
        gc.set_threshold(100000)
        opening, starting = asyncio.Semaphore(OPENING_MAX), asyncio.Lock()
        await asyncio.gather(*(Session(self).run(opening, starting) for _ in range(count)))
