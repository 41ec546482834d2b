"""pages.py -- finds the commands that README.md and docs/ show."""

import re
import textwrap
from dataclasses import dataclass, field
from pathlib import Path

from harness import options

ROOT = Path(options.ROOT)
NAMES = ['README.md', 'README.zh-CN.md', *sorted(str(path.relative_to(ROOT)) for path in ROOT.glob('docs/**/*.md'))]

SCRIPTS = ('sh', 'bat', 'powershell')  # every line is a command
OTHER_LANGUAGES = ('text', 'properties', 'ini', 'yaml', 'json', 'c', 'cmake', 'python', 'go', 'java', 'dockerfile')
BLOCK = re.compile(r'^( *)```(\w*)\n(.*?)^\1```$', re.S | re.M)
PROMPT = re.compile(r'\$ |(?=\w+\$ |\[zk: |[A-Z]:\\\S*> )')  # the prompt of another shell or host stays in the command
PROGRAM = re.compile(r'(zk(server|cli|tool|load)|zk\w+(-initialize)?\.(sh|cmd)|pseudo-cluster|[\w/.-]+/[\w-]+\.(sh|py)|sudo|'
                     r'systemctl|journalctl|systemd-analyze|man|curl|echo|printf|openssl|cmake|python3|klist|kill|chmod|'
                     r'chown|umount|ulimit|promtool|rclone|sshfs|msiexec|certutil|setspn|sc|net|Get-WinEvent) +[^ =]')
PLACEHOLDER = re.compile(r'\.\.\.|[A-Z][A-Z0-9:]*(\.\.\.)?')


@dataclass
class Command:
    line: int
    text: str
    output: list = field(default_factory=list)  # the lines that the page shows after it


def is_incomplete(text):
    here = re.search(r"<<'(\w+)'", text)
    if here:
        return not text.endswith('\n' + here[1])
    return text.endswith(' \\') or re.match(r'(\w+\$ )?for ', text) and not text.endswith('done')


def commands_of(language, lines, first_line):
    commands = []
    for number, line in enumerate(lines, first_line):
        prompt = PROMPT.match(line)
        if commands and is_incomplete(commands[-1].text):
            commands[-1].text += '\n' + line
        elif language == 'console' and not prompt:
            if commands and line:
                commands[-1].output.append(line)
        elif line:
            text = line[prompt.end():] if language == 'console' else line
            commands.append(Command(number, re.sub(r' {2,}# .*', '', text)))
    return commands


class Page:
    """`commands` are in its code blocks, `mentions` in its sentences and tables. `faults` are (line, what) for each place
    in which a command would not be found."""

    def __init__(self, name, text=None):
        self.name = name
        self.text = text = (ROOT / name).read_text('utf-8') if text is None else text
        self.commands, self.blocks, self.faults = [], [], []
        for match in BLOCK.finditer(text):
            self._add_block(match[2], textwrap.dedent(match[3]), text.count('\n', 0, match.start()) + 2)
        prose = BLOCK.sub(lambda match: '\n' * match[0].count('\n'), text)
        self.faults += [(prose.count('\n', 0, match.end()) + 1, 'an indented block: fence it, with a language')
                        for match in re.finditer(r'\n\n {4,}(?=\S)', prose)]
        spans = (Command(prose.count('\n', 0, match.start()) + 1, ' '.join(match[1].replace('\\|', '|').split()))
                 for match in re.finditer(r'`([^`]+)`', prose))
        self.mentions = [span for span in spans if PROGRAM.match(span.text)]

    def _add_block(self, language, text, line):
        self.blocks.append(text)
        if language in ('console', *SCRIPTS):
            self.commands += commands_of(language, text.splitlines(), line)
        elif language not in OTHER_LANGUAGES:
            self.faults.append((line, 'a block without a known language'))
        elif language == 'text':  # a synopsis, which has options in brackets, is no command
            self.faults += [(number, 'a command in a block of text') for number, words in enumerate(text.splitlines(), line)
                            if PROMPT.match(words) or PROGRAM.match(words) and '[' not in words]

    def block(self, start):
        """The text of the first block that begins with START."""
        return next(text for text in self.blocks if text.startswith(start))


def words_of(text):
    text = re.sub(r'\bzkServer\.sh\b|(?<!\S)build/bin/zkserver\b', 'zkserver', text)
    return [word.strip('$();') for word in text.split()]


def is_instance(command, mention):
    """Whether one line of COMMAND has every word of MENTION, but for PLACEHOLDERS and [optional parts]."""
    wanted = {word for word in words_of(re.sub(r'\[.*\]', '', mention)) if not PLACEHOLDER.fullmatch(word)}
    parts = [command] if '|' in mention else re.split(r'&&|\|', command)
    return any(wanted <= set(words_of(part)) for part in parts)


def sections_of(page):
    """The commands of PAGE by heading, for the sections that have any."""
    parts = (part.partition('\n') for part in page.text.split('\n## '))
    sections = {heading: Page(page.name, text).commands for heading, _, text in parts}
    return {heading: commands for heading, commands in sections.items() if commands}
