"""Tests that the default four-letter words and the console show no more than ZooKeeper does with the same zoo.cfg."""

import pytest

from harness.server import Server, four_letter

WHITELIST = '4lw.commands.whitelist'
ENFORCED = {'enforce.auth.enabled': 'true', 'enforce.auth.schemes': 'digest'}
WORDS = set('conf dirs envi gtmk hash isro mntr ruok srvr stat wchs'.split())


@pytest.mark.parametrize('cfg, props, expected', [
    ({}, {}, WORDS), (ENFORCED, {}, {'isro', 'ruok', 'srvr'}),
    ({}, {'zookeeper.' + key: value for key, value in ENFORCED.items()}, {'isro', 'ruok', 'srvr'}),
    ({**ENFORCED, WHITELIST: 'mntr'}, {}, {'mntr', 'srvr'}),
    (ENFORCED, {'zookeeper.' + WHITELIST: 'mntr'}, {'mntr', 'srvr'})],
    ids=['open', 'enforced', 'enforced by a flag', 'own list', 'own list in a flag'])
def test_required_authentication_narrows_the_default_four_letter_words(ours, cfg, props, expected):
    server = Server(ours, {WHITELIST: None, **cfg}, props).start()
    assert {word for word in WORDS if 'not in the whitelist' not in four_letter(server.port, word)} == expected
