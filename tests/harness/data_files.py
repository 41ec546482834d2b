"""data_files.py -- finds the logs and snapshots of a server, and makes it write more of them."""

from pathlib import Path

from harness import wire as w
from harness.client import Client
from harness.waiting import wait_for


def zxid_of(file):
    """The zxid in the name of a log or snapshot."""
    return int(file.name.split('.')[1], 16)


def files_in(folder, kind):
    """The Paths in FOLDER of KIND, 'log' or 'snapshot', the oldest first."""
    return sorted(Path(folder).glob(kind + '.*'), key=zxid_of)


def logs(server):
    return files_in(Path(server.cfg['dataLogDir'] or server.data_dir, 'version-2'), 'log')


def snapshots(server):
    return files_in(Path(server.data_dir, 'version-2'), 'snapshot')


def write_many(client, count, path='/', data=b'x'):
    """Sets PATH to DATA, COUNT times. Decodes one reply of a thousand, as that takes longer than the writes."""
    request = w.request(1, w.SET_DATA, w.set_data(path, data))
    for left in range(count, 0, -1000):
        client.send(request * min(left, 1000))
        for _ in range(min(left, 1000) - 1):
            client.frame()
        assert client.reply(w.SET_DATA).err == w.OK


def write_until(client, condition, what, count=1):
    """Sets the root, COUNT times between two looks, until CONDITION() holds. No number of writes is sure to bring a
    snapshot: a server leaves one out while it writes another."""
    __tracebackhide__ = True
    return wait_for(lambda: condition() or write_many(client, count), what)


def wait_until_logged(ensemble):
    """Waits until every member has finished storing the earlier writes, which a record in a later group proves."""
    for _ in range(2):
        session = Client(ensemble.leader()).connected.session.to_bytes(8, 'big', signed=True)
        for member in ensemble:
            wait_for(lambda: any(session in log.read_bytes() for log in logs(member)), 'a record in each log')
