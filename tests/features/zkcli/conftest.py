"""conftest.py -- gives each test of zkcli a subtree of a server that its file shares."""

import pytest

from zkcli.shell import Subtree
from harness.server import JAVA, Server


@pytest.fixture(scope='module', params=['ours', pytest.param('java', marks=(pytest.mark.java, pytest.mark.on_zookeeper))])
def kind(request, ours):
    """Each kind in turn, as in the other directories. Here Java only repeats a test, so the extended run can leave it out."""
    return JAVA if request.param == 'java' else ours


@pytest.fixture(scope='module')
def shared_server(kind):
    return Server(kind).start()


@pytest.fixture
def cli(build, shared_server):
    """A Subtree of our server and then of Java's, unless the test is marked not_on_java."""
    return Subtree(build.cli, shared_server)
