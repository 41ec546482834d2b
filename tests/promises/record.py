"""record.py -- writes the tables of a release from its programs and its source tree; see README.md.

    PYTHONPATH=tests /usr/bin/python3 -m promises.record BUILD RELEASE [--source FOLDER]
"""

import argparse

from harness import options
from promises import answers, commands, configuration, library
from promises.tables import RELEASES, table


def write_additions(release: str, name: str, text: str) -> None:
    """Writes the lines of TEXT that the table NAME of no earlier release has."""
    known = {line for earlier in RELEASES[:RELEASES.index(release)]
             for line in table(earlier, name).read_text().splitlines()}
    table(release, name).write_text(''.join(line + '\n' for line in text.splitlines() if line not in known))


def main() -> None:
    parser = argparse.ArgumentParser(description='writes the tables of a release')
    parser.add_argument('build', type=options.Build, help='folder of a finished build')
    parser.add_argument('release', choices=RELEASES[1:])
    parser.add_argument('--source', default=options.ROOT, help='source tree that it was built from')
    args = parser.parse_args()
    write_additions(args.release, 'library', library.record(args.source + library.INCLUDE, args.build.lib))
    write_additions(args.release, 'configuration', configuration.record(args.source))
    for name, module in (('commands', commands), ('answers', answers)):
        path = table(args.release, name)
        path.write_text(module.record(path.read_text(), args.build))


if __name__ == '__main__':
    main()
