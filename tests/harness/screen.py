"""screen.py -- runs a program at a pty, and computes the text that a terminal would show.

It supports only what line editors write: carriage return, line feed, backspace, and the escape
sequences that move the cursor and erase. The screen never scrolls, so rows keep their numbers.
"""

import codecs
import fcntl
import os
import re
import select
import signal
import struct
import termios
import unicodedata

from harness import cleanup, processes
from harness.waiting import wait_for

COLUMNS = 200
ROWS = 50
ESCAPE = re.compile(r'\x1b\[([?\d;]*)([A-Za-z@])')


class Screen:
    """The rows of a terminal and its cursor; a wide character takes WIDE columns."""

    def __init__(self, wide=2):
        self.wide = wide
        self.rows = [[]]
        self.row = 0
        self.column = 0
        self.pending = ''

    def feed(self, text):
        text = self.pending + text
        self.pending = ''
        at = 0
        while at < len(text):
            if text[at] == '\x1b':
                match = ESCAPE.match(text, at)
                if match:
                    self.escape(match.group(1), match.group(2))
                    at = match.end()
                    continue
                if len(text) - at < 12 and re.fullmatch(r'\x1b(\[[?\d;]*)?', text[at:]):
                    self.pending = text[at:]
                    return
            self.put(text[at])
            at += 1

    def put(self, c):
        if c == '\r':
            self.column = 0
        elif c == '\n':
            self.down(1)
        elif c == '\b':
            self.column = max(0, self.column - 1)
        elif c == '\t':
            for _ in range(8 - self.column % 8):
                self.put(' ')
        elif c >= ' ':
            if self.column >= COLUMNS:
                self.down(1)
                self.column = 0
            row = self.rows[self.row]
            row.extend(' ' * (self.column + 1 - len(row)))
            row[self.column] = c
            self.column += 1
            if self.width(c) == 2:
                row.extend(' ' * (self.column + 1 - len(row)))
                row[self.column] = ''
                self.column += 1

    def width(self, text):
        """The columns of TEXT."""
        return sum(self.wide if unicodedata.east_asian_width(c) in 'WF' else 1 for c in text)

    def down(self, count):
        self.row += count
        while len(self.rows) <= self.row:
            self.rows.append([])

    def escape(self, numbers, letter):
        count = int(numbers) if numbers.isdigit() else 0
        if letter == 'H':  # without scrolling, the terminal's rows are the screen's
            at = [int(n or 1) for n in numbers.split(';')] + [1]
            self.row, self.column = at[0] - 1, at[1] - 1
            self.down(0)
            return
        row = self.rows[self.row]
        if letter == 'G':
            self.column = max(0, count - 1)
        elif letter == 'A':
            self.row = max(0, self.row - max(1, count))
        elif letter == 'B':
            self.down(max(1, count))
        elif letter == 'C':
            self.column += max(1, count)
        elif letter == 'D':
            self.column = max(0, self.column - max(1, count))
        elif letter == 'K':
            del row[self.column:]
        elif letter == 'J':
            del row[self.column:]
            del self.rows[self.row + 1:]
        elif letter == 'P':
            del row[self.column:self.column + max(1, count)]
        elif letter == '@':
            row[self.column:self.column] = ' ' * max(1, count)
            del row[COLUMNS:]

    def line(self, row):
        return ''.join(self.rows[row]).rstrip()

    def lines(self, start=0, end=None):
        return [self.line(i) for i in range(start, len(self.rows) if end is None else end)]


class Terminal:
    """Runs COMMAND at a pty of its own, which is its controlling terminal; it ends with the test. POPEN has `env` and
    the like. `output` has the bytes that were read so far, and `screen` what they show; a failure shows that too.

    IS_WINE is for a program that wine runs: its console has one column for every character. It receives
    Ctrl+C as a signal, but Ctrl+Z must be a key, as on Windows.
    """

    def __init__(self, *command, is_wine=False, **popen):
        self.is_wine = is_wine
        self.screen = Screen(1 if is_wine else 2)
        self.output = b''
        self.ended = False  # no process has the terminal open, and all output is read
        self._seen = 0
        self._decoder = codecs.getincrementaldecoder('utf-8')('replace')
        master, slave = os.openpty()
        self._master = cleanup.enter(open(master, 'r+b', buffering=0))
        with open(slave, 'wb'):
            fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack('4H', ROWS, COLUMNS, 0, 0))
            if is_wine:
                mode = termios.tcgetattr(slave)
                mode[3] &= ~termios.ECHO
                mode[6][termios.VSUSP] = b'\0'
                termios.tcsetattr(slave, termios.TCSANOW, mode)
            self.process = processes.spawn('setsid', '--ctty', *command,
                                           **{'stdin': slave, 'stdout': slave, 'stderr': slave, **popen})
        cleanup.show_on_failure('the screen of process %d' % self.process.pid,
                                lambda: '\n'.join(self.screen.lines()[-ROWS:]))

    def type(self, keys):
        if self.is_wine and keys == '\x03':  # wine 10 stops reading the pty at this byte
            os.killpg(os.tcgetpgrp(self._master.fileno()), signal.SIGINT)
        else:
            self._master.write(keys.encode() if isinstance(keys, str) else keys)

    def read(self):
        """Adds the output that has arrived, and returns all."""
        while not self.ended and select.select([self._master], [], [], 0)[0]:
            try:
                data = self._master.read(65536)
            except OSError:
                data = b''
            self.ended = not data
            self.output += data
            self.screen.feed(self._decoder.decode(data))
        return self.output

    def wait_for(self, condition, what):
        """Reads until CONDITION() is true, and returns its result; fails at once if the program ends before."""
        def look():
            self.read()
            result = condition()
            assert result or not self.ended, 'exit code %s instead of %s' % (self.wait_for_exit(), what)
            return result

        return wait_for(look, what)

    def wait_until_raw(self):
        """Waits until the program reads single keys; wine does not hand on what is typed before."""
        self.wait_for(lambda: not termios.tcgetattr(self._master)[3] & termios.ICANON, 'a terminal that gives keys')

    def wait_for_output(self, text):
        """Waits for TEXT in the output after what the last call has found."""
        data = text.encode() if isinstance(text, str) else text
        self.wait_for(lambda: data in self.output[self._seen:], '%r at the terminal' % text)
        self._seen = self.output.index(data, self._seen) + len(data)

    def wait_for_exit(self):
        """Reads all output of a program that ends by itself, and returns its exit code."""
        # A process of wine's own may keep the terminal open.
        self.wait_for(lambda: self.ended or self.is_wine and self.process.poll() is not None, 'the end of the program')
        self.read()
        return processes.wait_for_exit(self.process)

    def hang_up(self):
        """Closes the terminal, which sends SIGHUP."""
        self._master.close()
        self.ended = True
