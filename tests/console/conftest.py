"""conftest.py -- gives the tests of the console an ensemble with something in it."""

import pytest

from console import content
from harness import wire as w
from harness.client import Client


@pytest.fixture(scope='module')
def ensemble(ours):
    ensemble = content.consoles([ours] * 3, {'feed.enabled': 'true'})
    content.fill(ensemble[1])
    with Client(ensemble[1]) as client:
        content.create_all(client, [('/numbers', b''), ('/names', b''), ('/names/<b>bold<%2fb>&amp;', b'')])
        content.create_all(client, [('/numbers/n%04d' % i, b'') for i in range(1000)])
        client.create('/names/secret', b'x', [(w.READ, 'ip', '192.0.2.1')])
        client.authenticate(b'keeper:of-secrets').create('/guarded', b'for the keeper', w.CREATOR_ACL)
    return ensemble


@pytest.fixture
def server(ensemble):
    return ensemble[1]
