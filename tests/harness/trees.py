"""trees.py -- reads the whole tree of a server, and compares those of several."""

from harness import wire as w
from harness.client import Client

READ_AT_ONCE = 64  # znodes whose requests are sent before their replies are read


def _read_znodes(conn, paths):
    """Yields a path of PATHS with its data and stat, ACL and list of children, in the order of PATHS."""
    conn.send(b''.join(w.request(3, w.GET_DATA, w.path_watch(path)) + w.request(3, w.GET_ACL, w.ustr(path)) +
                       w.request(3, w.GET_CHILDREN, w.path_watch(path)) for path in paths))
    for path in paths:
        yield (path, *(conn.reply(op) for op in (w.GET_DATA, w.GET_ACL, w.GET_CHILDREN)))


def read_tree(server, top='/', with_config=False, **options):
    """Reads all below TOP on one server, after a sync, as super user: {path: ((data, stat), acl)}, without
    /zookeeper/config, which differs from server to server, unless WITH_CONFIG. OPTIONS are those of Client."""
    tree, pending = {}, [top]
    with Client(server, **options) as client:
        client.authenticate().sync()
        while pending:
            paths = [pending.pop() for _ in range(min(len(pending), READ_AT_ONCE))]
            for path, got, acl, children in _read_znodes(client, paths):
                if children is None:
                    raise ConnectionError('%s closed the connection while its tree was read' % server)
                if with_config or path != '/zookeeper/config':
                    tree[path] = (got.body, acl.body[0] if acl.err == 0 else acl.err)
                if children.err == 0:
                    pending.extend(path.rstrip('/') + '/' + name for name in children.body[0])
        client.call(5, w.CLOSE_SESSION)
    return tree


def differences(a, b):
    """Up to ten paths that differ between two trees, with both values."""
    paths = [path for path in sorted(set(a) | set(b)) if a.get(path) != b.get(path)]
    return ['%s: %r / %r' % (path, a.get(path), b.get(path)) for path in paths[:10]]


def same_tree(servers, left_out=None):
    """Asserts that all SERVERS have the same tree, but for znodes with the name LEFT_OUT; returns it."""
    (first, tree), *others = [
        (server, {path: znode for path, znode in read_tree(server).items() if path.rpartition('/')[2] != left_out})
        for server in servers]
    for server, other in others:
        assert differences(tree, other) == [], '%s and %s hold different trees' % (first, server)
    for server in servers:
        if not server.is_java:  # an ensemble of Java servers alone counts mismatches too
            assert server.mntr().get('digest_mismatches_count', '0') == '0', server
    return tree
