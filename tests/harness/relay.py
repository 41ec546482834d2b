"""relay.py -- passes connections on to a port, and lets a test change what comes back."""

import contextlib
import select
import socket
import socketserver
import threading

from harness import cleanup

_PART_BYTES = 64 * 1024  # a test that acts at a position needs a part to begin soon after it


class _Listener(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def handle_error(self, *unused):
        raise  # so that the test fails; socketserver would only print it


class Relay:
    """Listens until the end of the test, and connects each caller with the port TO. CHANGE(position, bytes) returns what
    the caller gets instead of those bytes; None ends the connection."""

    def __init__(self, to, change=lambda position, data: data):
        self.to, self.change, self.is_used = to, change, False
        listener = cleanup.enter(_Listener(('127.0.0.1', 0), self._pass_on))
        self.port = listener.server_address[1]
        self.address = '127.0.0.1:%d' % self.port
        threading.Thread(target=listener.serve_forever, args=(0.05,), daemon=True).start()
        cleanup.at_end(listener.shutdown)

    def _pass_on(self, near, *unused):
        self.is_used, position = True, 0
        with contextlib.suppress(OSError), socket.create_connection(('127.0.0.1', self.to)) as far:
            while data := (source := select.select([near, far], [], [])[0][0]).recv(_PART_BYTES):
                if source is far:
                    data, position = self.change(position, data), position + len(data)
                if data is None:
                    return
                (near if source is far else far).sendall(data)
