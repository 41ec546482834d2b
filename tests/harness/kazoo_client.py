"""kazoo_client.py -- connects kazoo clients, which end with the test."""

import contextlib
import logging

from kazoo.client import KazooClient
from kazoo.retry import KazooRetry

from harness import cleanup, options, together
from harness.waiting import PATIENCE

logging.getLogger('kazoo').setLevel(logging.CRITICAL)


def connect(hosts, listener=None, **arguments):
    """A started KazooClient with these ARGUMENTS. It tries HOSTS in their order, and again without long pauses."""
    client = KazooClient(**{
        'hosts': hosts, 'timeout': 60, 'randomize_hosts': False,
        'connection_retry': KazooRetry(max_tries=-1, delay=0.05, backoff=1, max_delay=0.2),
        **(together.kazoo_options() if options.together else {}), **arguments})
    if listener is not None:
        client.add_listener(listener)
    cleanup.at_end(disconnect, client)
    client.start(timeout=PATIENCE)
    return client


def disconnect(client):
    with contextlib.suppress(Exception):  # kazoo raises all kinds if its server is gone
        client.stop()
        client.close()
