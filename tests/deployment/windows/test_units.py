"""Runs the unit tests of each module, built for Windows."""

import os
from pathlib import Path

import pytest

from harness import options, wine
from harness.processes import environment

pytestmark = [pytest.mark.builds('windows'), pytest.mark.waits]  # for slow refusals

MODULES = sorted({*os.listdir(options.TESTS + '/unit'), 'checksum_zlib', 'gzip_zlib'} - {'lib', 'unix'})
# The limit of unix/test.sh for a native unit test.  Under wine, a file operation is ten times slower on a busy machine.
MODULE_SECONDS = 1800


@pytest.mark.parametrize('module', MODULES)
@pytest.mark.no_retry('runs unit tests')
@pytest.mark.timeout(MODULE_SECONDS + wine.SLOW)  # the first test also creates the prefix
def test_the_unit_tests_pass(build, own_network, folder, module):
    program = build.program('test_' + module)
    if module == 'http' and not os.path.exists(program):
        pytest.skip('built without ' + module)
    wine.run(program, cwd=folder, merged=True, seconds=MODULE_SECONDS)


@pytest.mark.no_retry('runs unit tests')
def test_digests_read_no_configuration_of_openssl(build, folder):
    """Other users may be able to write it.  This one would leave OpenSSL without any digest."""
    Path(folder, 'fips.cnf').write_text('openssl_conf=a\n[a]\nalg_section=b\n[b]\ndefault_properties=fips=yes\n')
    wine.run(build.program('test_auth'), cwd=folder, env=environment(OPENSSL_CONF='fips.cnf'), merged=True,
             seconds=wine.SLOW)


@pytest.mark.no_retry('runs unit tests')
def test_no_program_of_unit_tests_is_left_out(build):
    assert {path.stem[len('test_'):] for path in Path(build.bin).glob('test_*.exe')} <= set(MODULES)
