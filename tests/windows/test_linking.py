"""Tests the order of the static libraries of the Windows build."""

import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.builds('windows')


def test_bcrypt_follows_libcrypto(build):
    """The libcrypto of OpenSSL 4.1, which MSYS2 has, calls BCryptGenRandom. That of the cross build does not."""
    commands = re.findall(r'LINK_LIBRARIES = .*libcrypto\.a(.*)', Path(build.folder, 'build.ninja').read_text())
    assert commands and all('-lbcrypt' in rest.split() for rest in commands)
