"""A pytest plugin that removes a race from kazoo's two tests of a wrong SASL password.

They expect the error from the first request of start(). If the server rejects the password before that request is
queued, start() reports a timeout instead."""

import time

import pytest
from kazoo.protocol.connection import ConnectionHandler


@pytest.fixture(autouse=True)
def authenticate_after_the_first_request(request, monkeypatch):
    authenticate = ConnectionHandler._authenticate_with_sasl

    def wait_and_authenticate(connection, *arguments):
        deadline = time.monotonic() + 5
        while not connection.client._queue and time.monotonic() < deadline:
            time.sleep(0.01)
        authenticate(connection, *arguments)

    if request.node.name == 'test_invalid_sasl_auth':
        monkeypatch.setattr(ConnectionHandler, '_authenticate_with_sasl', wait_and_authenticate)
