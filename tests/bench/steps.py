"""steps.py -- lists every operation of a server, and measures the longest step that each causes on the leader of a large tree.

A step is the CPU time of the main thread between two polls of its sockets (preload/pass_times.c). test_steps.py checks the results.

TABLE has a list of rows for each shape of the tree. Each list runs in order on a new ensemble. The name of a row, up to its first
comma, is the operation that it covers. An announcement lasts for up to 20 s, so it would hide a missing one in a later row: a list
has only one row that is marked as announced.
"""
import itertools
import mmap
import shutil
import struct
from pathlib import Path
from typing import Callable, NamedTuple

from console.content import Visitor
from harness import cleanup, jaas, processes, programs, web, wire as w
from harness.client import Client
from harness.ensemble import Ensemble
from harness.network import free_ports
from harness.server import SUPER_AUTH
from harness.waiting import PATIENCE, let_pass, wait_for, wait_for_value

CHANGES, BACKUP, MAINTENANCE, SURVEY = 7001, 7002, 7003, 7005
BIG = '/big'  # has COUNT descendants
REQUEST_BYTES = 1000000
PIPELINED = 2000
WATCHERS = 120
SETTINGS = {
    'admin.console.write': 'true', 'admin.snapshot.enabled': 'true', 'admin.restore.enabled': 'true', 'admin.rateLimiterIntervalInMS': 0,
    'keeper.extensions': 'true', 'reconfigEnabled': 'true', 'standaloneEnabled': 'false', 'initLimit': 240, 'syncLimit': 240,
    'znode.container.checkIntervalMs': 100, 'znode.container.maxPerMinute': 60000000}


class Row(NamedTuple):
    name: str
    run: Callable  # of a Stage
    is_announced: bool = False


class Times(NamedTuple):
    """pass_times_t, in milliseconds."""
    longest: float
    unannounced: float
    announced: float


def compile_preload():
    return programs.compile_c(str(Path(__file__).parent / 'preload/pass_times.c'), '-O2', '-shared', '-fPIC', '-ldl')[0]


class Stage:
    """Three measured servers, and the super user's session on their leader."""

    def __init__(self, build, preload, count):
        self.build, self.count, self.times = build, count, {}
        self.ensemble = Ensemble([build.server] * 3, cfg=SETTINGS)
        for member in self.ensemble:
            jaas.with_sasl(web.with_admin(member))
            member.cfg.update({'server.%d' % one.sid: '%s;%s' % (one.server_line(), one.address) for one in self.ensemble})
            with open(member.home + '/pass_times', 'w+b') as file:
                file.truncate(24)
                self.times[member] = cleanup.enter(mmap.mmap(file.fileno(), 24))
            member.env.update(LD_PRELOAD=preload, ZK_PASS_TIMES=file.name)
        self.leader = self.ensemble.start().leader()
        self.client, self.watcher = self.connect(), self.connect()
        self.visitor = Visitor(self.leader, SUPER_AUTH)
        self.client.create(BIG)

    def connect(self):
        return Client(self.leader, timeout=7200000).authenticate()

    def measure(self, row):
        """The Times of ROW; after a handover, the maximum of both leaders."""
        leaders = [self.leader]
        for times in self.times.values():
            times[:] = bytes(len(times))
        row.run(self)
        leaders.append(self.leader)
        for member in leaders:
            member.word('ruok')  # the previous pass is complete when this is answered
        return Times(*(max(values) / 1e6 for values in zip(*(struct.unpack('3q', self.times[member]) for member in leaders))))

    def znodes(self):
        return int(self.leader.mntr()['znode_count'])


# ---- requests. Responses are not decoded, which would take long for a million names.

def response(client):
    while True:
        frame = client.frame()
        assert frame is not None, 'the server closed the connection'
        if w.decode_header(frame)[0] != w.EVENT_XID:
            return frame


def call(client, op, body=b'', error=w.OK, xid=7):
    """Returns the body of the response."""
    client.send(w.request(xid, op, body))
    frame = response(client)
    assert w.decode_header(frame)[2] == error
    assert op not in (w.MULTI, w.MULTI_READ) or frame[16:20] != w.i32(w.ERROR), 'an operation failed: %r' % frame[16:60]
    return frame[16:]


def batches(items, size):
    items = iter(items)
    return iter(lambda: list(itertools.islice(items, size)), [])


def pipeline(client, op, bodies):
    for batch in batches(bodies, PIPELINED):
        client.send(b''.join(w.request(7, op, body) for body in batch))
        assert {w.decode_header(response(client))[2] for _ in batch} == {w.OK}


def in_multis(client, op, bodies, size=PIPELINED):
    for batch in batches(bodies, size):
        call(client, w.MULTI, w.multi([(op, body) for body in batch]))


def request(op, body=b'', **expected):
    return lambda stage: call(stage.client, op, body, **expected)


def full_request(op, inner, body):
    """A multi or multiRead that has as many operations BODY(number) as fit, but no more than a tenth of the tree."""
    def run(stage):
        count = min(stage.count // 10, REQUEST_BYTES // (9 + len(body(0))))
        call(stage.client, op, w.multi([(inner, body(i)) for i in range(count)]))
    return run


# ---- shapes of the tree

def child(number):
    return '%s/%07d' % (BIG, number)


def children(stage):
    return map(child, range(stage.count))


def parents(stage):
    return ['%s/replica-of-a-clickhouse-table-%04d' % (BIG, i) for i in range(stage.count // 200)]


def in_turn(stage):
    """Siblings are far apart in memory if they are created in this order, so that a walk misses the CPU caches."""
    return ('%s/block-%010d' % (parent, i) for i in range(200) for parent in parents(stage))


def create(paths, **fields):
    rest = w.create('', **fields)[4:]
    return lambda stage: in_multis(stage.client, w.CREATE, (w.ustr(path) + rest for path in paths(stage)))


def delete(paths):
    return lambda stage: in_multis(stage.client, w.DELETE, map(w.path_version, paths(stage)))


def create_with_distinct_acls(stage):
    in_multis(stage.client, w.CREATE, (w.create(path, acl=[(w.ALL, 'digest', path + ':hash')]) for path in children(stage)))


def create_expiring(stage):
    """Containers that never had a child, and znodes with a TTL of a day."""
    in_multis(stage.client, w.CREATE_CONTAINER, (w.create(child(i), flags=w.CONTAINER) for i in range(0, stage.count, 2)))
    in_multis(stage.client, w.CREATE_TTL, (w.create_ttl(child(i), ttl=86400000) for i in range(1, stage.count, 2)))


def expire(stage):
    """A tenth of the containers lose their last child, and as many znodes reach their TTL."""
    containers = [child(i) for i in range(0, stage.count, 20)]
    left = stage.znodes() - len(containers)
    for batch in batches(containers, PIPELINED // 2):
        call(stage.client, w.MULTI, w.multi([op for path in batch for op in (
            (w.CREATE, w.create(path + '/c')), (w.DELETE, w.path_version(path + '/c')), (w.CREATE_TTL, w.create_ttl(path + 't', ttl=1)))]))
    wait_for_value(stage.znodes, left, 'the number of znodes')


def create_large_values(stage):
    """Values that malloc holds, each larger than a page: 500 MB for a COUNT of a million."""
    in_multis(stage.client, w.CREATE, (w.create(child(i), bytes(8000)) for i in range(stage.count // 16)), 100)


def every_other_value(first):
    return lambda stage: map(child, range(first, stage.count // 16, 2))


# ---- watches, sessions and quotas

def watch(paths):
    return lambda stage: pipeline(stage.watcher, w.EXISTS, (w.path_watch(path, True) for path in paths(stage)))


def set_watches(op, lists):
    def run(stage):
        paths = list(itertools.islice(children(stage), min(stage.count // 10, 60000)))
        call(stage.watcher, op, w.set_watches(1 << 60, *[[]] * (lists - 1), paths), xid=w.SET_WATCHES_XID)
    return run


def drop_watcher(stage):
    stage.watcher.close()
    wait_for_value(lambda: stage.leader.mntr()['watch_count'], '0', 'the number of watches')


def add_recursive_watchers(stage):
    for _ in range(WATCHERS):
        call(Client(stage.leader), w.ADD_WATCH, w.path_int(BIG, 1))


def session_of(client):
    return '0x%x' % client.connected.session


def set_quota(stage):
    for name in ('', '/zookeeper_limits', '/zookeeper_stats'):
        stage.client.create('/zookeeper/quota' + BIG + name, b'count=100000000,bytes=-1')


def remove_recursively(stage):
    """As many subtrees in each request as its transaction can hold."""
    in_multis(stage.client, w.REMOVE_RECURSIVE, (w.path_int(path, 1000) for path in parents(stage)), min(60, stage.count // 2000))


# ---- Paddock's own operations

def read_changes(stage):
    zxid, is_end = 0, False
    while not is_end:
        zxid, _, is_end = struct.unpack_from('>qq?', call(stage.client, CHANGES, w.ustr(BIG) + w.boolean(True) + w.i64(zxid) + w.i32(0)))
        assert zxid > 0


def back_up(stage):
    received, size = 0, 1
    while received < size:
        reply = w.Decoder(call(stage.client, BACKUP, w.i64(received or -1)))
        _, error, size, _, data = reply.i64(), reply.ustr(), reply.i64(), reply.ustr(), reply.buf()
        assert error is None
        received += len(data)


def operator(stage):
    conn = w.Conn(stage.leader.port, PATIENCE)
    cleanup.at_end(conn.close)
    conn.handshake(password=b'paddock-operator')
    call(conn, w.AUTH, w.auth('digest', SUPER_AUTH), xid=w.AUTH_XID)
    return conn


def survey(kind, question, who=lambda stage: stage.client, **expected):
    return lambda stage: call(who(stage), SURVEY, w.i32(kind) + w.boolean(False) + w.buf(question), **expected)


def kick(stage):
    survey(2, w.i64(stage.client.connected.session) + w.boolean(True), Stage.connect)(stage)
    wait_for_value(lambda: stage.leader.mntr()['ephemerals_count'], '0', 'the number of ephemerals')


def order(number, argument=0):
    def run(stage):
        status = call(operator(stage), MAINTENANCE, w.i32(number) + w.i64(-1) + w.i64(-1) + w.i64(argument))
        assert w.i32(-1) in status[-9:], 'the command was rejected: %r' % status  # a null refusal, and perhaps a log level
    return run


def hand_over(stage):
    order(1, -1)(stage)
    wait_for(lambda: stage.leader.role() == 'follower', 'the handover')
    stage.leader = stage.ensemble.settle().leader()


def join_empty_member(stage):
    member = stage.ensemble.followers()[0]
    member.kill()
    shutil.rmtree(member.data_dir + '/version-2')
    member.start()


def reconfigure(stage):
    call(stage.client, w.RECONFIG, w.reconfig(joining='server.4=127.0.0.1:%d:%d:observer;127.0.0.1:%d' % tuple(free_ports(3))))


def reload(stage):
    with open(stage.leader.config_path, 'a') as file:
        file.write('rateLimit.everyone=1000000/s ip:*\n')
    processes.run(stage.build.server, 'reload', stage.leader.config_path)


# ---- four-letter words and HTTP

def word(name):
    def run(stage):
        assert stage.leader.word(name + '\0' * 8 * (name == 'stmk'))
    return Row('word ' + name, run)


def get(path, method='GET', body=None, status=200):
    def run(stage):
        answer = web.ask(stage.leader, path, method, body, {'Authorization': 'digest ' + SUPER_AUTH.decode()})
        assert answer.status == status, answer.body[:300]
    return run


def command(name, query='', **how):
    return Row('command ' + name, get('/commands/' + name + query, **how))


def console(method, name, body=None, detail='', **query):
    """A value of QUERY may be a function of the Stage."""
    def run(stage):
        answer = stage.visitor.ask(method, name, body, **{key: value(stage) if callable(value) else value for key, value in query.items()})
        assert answer.status in (200, 204), answer.body[:300]
    return Row('console %s %s%s' % (method, name, detail), run)


def follow_live(stage):
    with web.begin(stage.leader, '/api/v1/live?path=' + BIG, headers=stage.visitor.headers) as stream:
        assert stream.status == 200 and stream.readline()
        full_request(w.MULTI, w.SET_DATA, lambda i: w.set_data(child(i), b'live'))(stage)


def restore_subtree(stage):
    path, zxid = parents(stage)[0], stage.leader.zxid()
    call(stage.client, w.REMOVE_RECURSIVE, w.path_int(path, 1000))
    preview = stage.visitor.ask('POST', 'restore', path=path, at=hex(zxid))
    assert preview.status == 200, preview.text
    assert stage.visitor.ask('POST', 'restore', path=path, at=preview.json['at'], confirm=preview.json['preview']).status == 200


# ---- the table

DU = Row('survey DU', survey(3, w.ustr(BIG) + w.i32(0) + w.i32(10000)))
LOCKS = Row('survey LOCKS', survey(4, w.ustr('/')))
SESSIONS = Row('survey SESSIONS', survey(1, w.i32(0) + w.i32(10000) + w.ustr(None) + w.i32(0)))
COUNT_DESCENDANTS = Row('op GET_ALL_CHILDREN_NUMBER', request(w.ALL_CHILDREN, w.ustr(BIG)))
COPY_TREE = [Row('op BACKUP', back_up), command('snapshot'), Row('an empty member joins', join_empty_member)]
HANDOVER = Row('order HANDOVER', hand_over)

TABLE = {
    'one parent': [
        Row('op MULTI, growth of the tree and its index', create(children)),
        Row('op CHANGES', read_changes),
        Row('op EXISTS, with a watch on each znode', watch(children)),
        Row('op CREATE_SESSION', Stage.connect),
        Row('op AUTH', request(w.AUTH, w.auth('digest', b'user:password'), xid=w.AUTH_XID)),
        Row('op SASL', lambda stage: Client(stage.leader, login=jaas.BOB)),
        Row('op WHO_AM_I', request(w.WHO_AM_I)),
        Row('op PING', request(w.PING, xid=w.PING_XID)),
        Row('op SYNC', request(w.SYNC, w.ustr(BIG))),
        Row('op GET_DATA', request(w.GET_DATA, w.path_watch(BIG))),
        Row('op GET_ACL', request(w.GET_ACL, w.ustr(BIG))),
        Row('op GET_CHILDREN', request(w.GET_CHILDREN, w.path_watch(BIG))),
        Row('op GET_CHILDREN2', request(w.GET_CHILDREN2, w.path_watch(BIG))),
        Row('op CHILDREN_PAGE', request(w.CHILDREN_PAGE, w.children_page(BIG, '0005000'))),
        Row('op FILTERED_LIST', request(w.FILTERED_LIST, w.filtered_list(BIG, 1))),
        Row('op DETAILED_LIST', request(w.DETAILED_LIST, w.detailed_list(BIG))),
        COUNT_DESCENDANTS,
        Row('op MULTI_READ, three lists', request(w.MULTI_READ, w.multi([(w.GET_CHILDREN, w.path_watch(BIG))] * 3))),
        Row('op MULTI_READ, values', full_request(w.MULTI_READ, w.GET_DATA, lambda i: w.path_watch(child(i)))),
        Row('op CREATE', lambda stage: pipeline(stage.client, w.CREATE, [w.create(BIG + '/s', flags=w.SEQUENTIAL)] * (stage.count // 50))),
        Row('op CREATE2', request(w.CREATE2, w.create(BIG + '/a'))),
        Row('op CREATE_CONTAINER', request(w.CREATE_CONTAINER, w.create(BIG + '/b', flags=w.CONTAINER))),
        Row('op CREATE_IF_NOT_EXISTS', request(w.CREATE_IF_NOT_EXISTS, w.create(BIG + '/c'))),
        Row('op SET_DATA', request(w.SET_DATA, w.set_data(BIG, bytes(REQUEST_BYTES)))),
        Row('op SET_ACL', request(w.SET_ACL, w.set_acl(BIG, w.OPEN_ACL + w.READ_ACL))),
        Row('op DELETE', request(w.DELETE, w.path_version(BIG + '/a'))),
        Row('op ERROR', request(w.DELETE, w.path_version(BIG), error=w.NOT_EMPTY)),
        Row('op REMOVE_RECURSIVE, too large', request(w.REMOVE_RECURSIVE, w.path_int(BIG, 10000), error=w.NOT_EMPTY)),
        Row('op CHECK', full_request(w.MULTI, w.CHECK, lambda i: w.path_version(child(i)))),
        Row('op CHECK_NOT_EXISTS', full_request(w.MULTI, w.CHECK_NOT_EXISTS, lambda i: w.path_version(child(i) + 'x'))),
        Row('op CHECK_STAT', full_request(w.MULTI, w.CHECK_STAT, lambda i: w.check_stat(child(i)))),
        Row('op MULTI, creates', full_request(w.MULTI, w.CREATE, lambda i: w.create(child(i) + 'm'))),
        Row('op SET_WATCHES', set_watches(w.SET_WATCHES, 3)),
        Row('op SET_WATCHES2', set_watches(w.SET_WATCHES2, 5)),
        Row('op ADD_WATCH', request(w.ADD_WATCH, w.path_int(BIG, 1))),
        Row('op CHECK_WATCHES', request(w.CHECK_WATCHES, w.path_int(BIG, 3))),
        Row('op REMOVE_WATCHES', request(w.REMOVE_WATCHES, w.path_int(BIG, 3))),
        *map(word, 'conf cons crst dirs envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs'.split()),
        *map(command, '''configuration connection_stat_reset connections dirs environment get_trace_mask hash initial_configuration is_read_only
             last_snapshot leader monitor observer_connection_stat_reset observers ruok server_stats stat_reset stats system_properties
             voting_view watch_summary watches watches_by_path zabstate'''.split()),
        command('set_trace_mask', '?traceMask=0'),
        command('restore', method='POST', body=b'ZKSN', status=409),  # only a standalone server accepts it
        *(Row('route ' + path, get(path)) for path in ('/', '/livez', '/readyz', '/metrics')),
        DU, LOCKS, SESSIONS,
        Row('survey TOP', survey(5, w.i32(0) + w.i32(100))),
        Row('survey WRITERS', lambda stage: survey(6, w.vector([stage.client.connected.session] * 1000, lambda id: w.i64(id) * 2))(stage)),
        Row('survey STATE', survey(7, w.i32(0))),
        Row('survey HEALTH', survey(8, w.vector([1, 2, 3], w.i64), operator)),
        Row('op SURVEY, of an unknown kind', survey(99, b'', error=w.UNIMPLEMENTED)),
        *(console('GET', name) for name in ('me', 'overview', 'settings', 'sessions', 'all_sessions', 'top')),
        *(console('GET', name, path=BIG) for name in ('znode', 'children', 'watchers', 'du', 'locks')),
        console('GET', 'children', detail=', search', path=BIG, search='99'),
        console('GET', 'history', path=BIG, subtree=1),
        console('GET', 'writers', changes=lambda stage: session_of(stage.client) + '@0x100000005'),
        console('GET', 'session', id=lambda stage: session_of(stage.watcher)),
        console('POST', 'znode', b'a', path=BIG + '/console'),
        console('PUT', 'znode', b'b', path=BIG + '/console', version=0),
        console('PUT', 'acl', b'world:anyone:cdrwa', path=BIG + '/console', version=0),
        console('DELETE', 'znode', path=BIG + '/console', version=1),
        console('POST', 'kick', id=lambda stage: session_of(stage.connect())),
        Row('console GET live', follow_live),
        console('POST', 'logout'),
        Row('console POST login', lambda stage: Visitor(stage.leader, SUPER_AUTH)),
        *COPY_TREE,
        Row('a client with a watch on each znode disconnects', drop_watcher),
        Row('reload', reload),
        Row('op RECONFIG', reconfigure),
        Row('op MAINTENANCE', operator),
        Row('order STATUS', order(0)),
        Row('order PROBE', lambda stage: call(operator(stage), MAINTENANCE, w.i32(-1) + w.i64(-1) * 3)),
        Row('order GET_LOG_LEVEL', order(8)),
        Row('order SET_LOG_LEVEL', order(9, 2)),
        Row('order LIMIT', order(4, 1)),
        Row('order KEEP_LIMIT', order(6)),
        Row('order SHED', order(5)),
        Row('order END_LIMIT', order(7)),
        command('shed_connections', method='POST', body=b'{"percentage": 100}'),
        HANDOVER,
        Row('order DRAIN', order(2)),
        Row('order UNDRAIN', order(3)),
    ],
    'many parents': [
        Row('op MULTI, parents', create(parents)),
        Row('op MULTI, children in turn', create(in_turn)),
        COUNT_DESCENDANTS, DU, LOCKS, *COPY_TREE,
        Row('console POST restore', restore_subtree),
        Row('setquota', set_quota, is_announced=True),
        Row('delquota', request(w.REMOVE_RECURSIVE, w.path_int('/zookeeper/quota' + BIG, 3))),
        Row('op REMOVE_RECURSIVE', remove_recursively),
    ],
    'ephemerals': [
        Row('setquota, on an empty subtree', set_quota),
        Row('op MULTI, parents', create(parents)),
        Row('op MULTI, ephemerals in turn', create(in_turn, flags=w.EPHEMERAL)),
        Row('op EXISTS, with a watch on each znode', watch(in_turn)),
        Row('op GET_EPHEMERALS', request(w.GET_EPHEMERALS, w.ustr('/'))),
        word('dump'), command('dump'), SESSIONS, LOCKS,
        console('GET', 'session', id=lambda stage: session_of(stage.client)),
        Row('op CLOSE_SESSION', request(w.CLOSE_SESSION), is_announced=True),
    ],
    'ephemerals of one parent': [
        Row('op MULTI, ephemerals', create(children, flags=w.EPHEMERAL)),
        HANDOVER,
        Row('survey KICK', kick, is_announced=True),
    ],
    'watched ephemerals': [
        Row('op MULTI, a fifth as many ephemerals', create(lambda stage: map(child, range(stage.count // 5)), flags=w.EPHEMERAL)),
        Row('op ADD_WATCH, recursive', add_recursive_watchers),
        Row('op CLOSE_SESSION, with recursive watchers', request(w.CLOSE_SESSION), is_announced=True),
    ],
    'watched multi': [
        Row('op ADD_WATCH, recursive', add_recursive_watchers),
        Row('op NOTIFICATION', full_request(w.MULTI, w.CREATE, lambda i: w.create(child(i))), is_announced=True),
    ],
    'containers and TTLs': [
        Row('op CREATE_TTL', create_expiring),
        Row('a check for expired znodes', lambda stage: let_pass(0.2 + stage.count / 1e6)),
        Row('op DELETE_CONTAINER', expire),
    ],
    'distinct ACLs': [
        Row('op MULTI, growth of the ACL table', create_with_distinct_acls),
        DU, *COPY_TREE,
        Row('op MULTI, deleting all', delete(children)),
    ],
    'large values': [
        Row('op MULTI, large values', create_large_values),
        Row('op MULTI, deleting every other value', delete(every_other_value(0))),
        Row('op MULTI, deleting the rest', delete(every_other_value(1))),
    ],
}
