"""tables.py -- finds the tables of each release."""

from pathlib import Path

FOLDER = Path(__file__).parent
# The folders of the tables, oldest first.
RELEASES = ('1e6f275', '35c3186', '70266398', '9ea4cd8c', '00c5c0fa', '56e45c89', '941283b9', 'b7125968')


def table(release: str, name: str) -> Path:
    return FOLDER / release / (name + '.txt')
