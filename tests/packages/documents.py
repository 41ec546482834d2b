"""documents.py -- checks the manual, the licence and the notices in a package."""

import re
from pathlib import Path

from harness import options

# What the terms of a source package demand, beyond its heading.
DEMANDED = {'apr': 'This product includes software developed at', 'openssl': 'TERMS AND CONDITIONS FOR USE',
            'libdeflate': 'Eric Biggers', 'glibc': 'GNU LESSER GENERAL PUBLIC LICENSE'}


def assert_manual(folder):
    """Each page and picture of docs is there."""
    source = Path(options.ROOT)
    names = [path.relative_to(source) for path in source.glob('docs/**/*.*') if path.suffix not in ('.py', '.pyc')]
    assert Path('docs/windows.md') in names
    assert [name for name in ['README.md', *names] if not (folder / 'manual' / name).is_file()] == []


def assert_notices(folder, *sources):
    """The terms of the source packages SOURCES are there, and those of llhttp where it is compiled in."""
    text = (folder / 'NOTICES.txt').read_text(errors='replace')
    assert set(sources) <= set(re.findall(r'^={80}\n(\S+) \S+\n={80}$', text, re.M))
    assert [name for name in sources if DEMANDED.get(name, '') not in text] == []
    assert ('Fedor Indutny' in text) == Path('/usr/share/llhttp/llhttp.c').exists()


def assert_complete(folder, *sources):
    assert_manual(folder)
    assert_notices(folder, *sources)
    assert 'Apache License' in (folder / 'LICENSE.txt').read_text()
