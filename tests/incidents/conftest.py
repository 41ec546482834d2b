"""conftest.py -- gives the tests of incidents their stage."""

import pytest

from incidents.stage import Stage


@pytest.fixture(scope='module')
def stage(build):
    """Three servers with 200 quiet clients."""
    return Stage(build)
