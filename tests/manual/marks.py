"""marks.py -- reads marks.txt, the commands of the manual that these tests do not run."""

from dataclasses import dataclass
from pathlib import Path

NOT_HERE = 'not here: '


@dataclass
class Mark:
    page: str
    why: str  # NOT_HERE and a reason, or the test that runs the command
    pattern: str

    def fits(self, page, command):
        text = command.text.splitlines()[0]
        is_start = self.pattern.endswith(' *') and text.startswith(self.pattern[:-1])
        return page.name == self.page and (is_start or text == self.pattern)


def read():
    marks, page, why = [], None, None
    for line in Path(__file__).with_suffix('.txt').read_text('utf-8').splitlines():
        if line.startswith('== '):
            page, why = line[3:], None
        elif line.startswith(' '):
            marks.append(Mark(page, why, line.strip()))
        elif line and not line.startswith('#'):
            why = line
    return marks


MARKS = read()


def unmarked(page, commands):
    return [command for command in commands if not any(mark.fits(page, command) for mark in MARKS)]
