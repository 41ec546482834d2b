"""answers.py -- records the names in the answers of running servers, and checks later servers against them.

A table has requests, which are made in its order.  Each begins with the server that is asked: `standalone`, or the
`leader` or `follower` of an ensemble.

    standalone GET /commands/ruok               a method and path of the admin port, and perhaps a body
    standalone prometheus /metrics              a path of the port for Prometheus
    standalone word mntr                        a four-letter word
    standalone run zktool ls --json /app data   a command that prints JSON, in the server's folder

PORT stands for the client port, SESSION for a session that has a watch and an ephemeral.  The indented lines below a
request have the names that its answer must have:

    status=200 type=text/html      of an answer by HTTP
    .stat.czxid:text .names[]:text a member of JSON and its type; `*` for a name that is data, such as a path
    znode_count:gauge sum{key}     a metric for Prometheus: the type of a family, the labels of a sample
    zk_znode_count                 the name at the beginning of a line of text

Leader and follower list only what the standalone server does not answer to the same request.  `same as` and a
request stands for the names of that one.
"""

import contextlib
import http.client
import json
import os
import re
import shlex
import subprocess
import sys
import textwrap
import time
from typing import Iterator

sys.path.append(os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), 'conformance'))
import raw  # noqa: E402
import servers  # noqa: E402
import wire as w  # noqa: E402

JSON_TYPES = {str: 'text', int: 'number', float: 'number', bool: 'truth', list: 'list', dict: 'object'}
SAME = 'same as '
SECONDS = 60


# ---- names ----

def json_names(value: object, path: str = '') -> Iterator[str]:
    """A member that is null has no type, and any other one also counts as being there."""
    if path:
        yield path
    if value is not None:
        yield '%s:%s' % (path, JSON_TYPES[type(value)])
    if isinstance(value, dict):
        for name, member in value.items():
            yield from json_names(member, '%s.%s' % (path, name if re.fullmatch(r'[A-Za-z_][\w.-]*', name) else '*'))
    elif isinstance(value, list):
        for element in value:
            yield from json_names(element, path + '[]')


def documents_names(text: str) -> Iterator[str]:
    """Of the JSON documents in TEXT; each begins a line."""
    for start in re.finditer(r'^[\[{]', text, re.M):
        yield from json_names(json.JSONDecoder().raw_decode(text, start.start())[0])


def metric_names(text: str) -> Iterator[str]:
    yield from map(':'.join, re.findall(r'^# TYPE (\S+) (\S+)$', text, re.M))
    for name, labels in re.findall(r'^(\w+)(\{.*\})? ', text, re.M):
        yield name
        yield from ('%s{%s}' % (name, label) for label in re.findall(r'(\w+)="', labels))


def line_names(text: str) -> Iterator[str]:
    return (name.strip().replace(' ', '_') for name in re.findall(r'^([A-Za-z][\w ./-]*)(?:[\t=:]|$)', text, re.M))


def without_implied(names: set[str]) -> set[str]:
    """NAMES without those that a longer one of them includes."""
    implied = {name[:cut.start()] for name in names for cut in re.finditer(r'[:{]', name)}
    implied |= {name[:cut.start()] + (':list' if cut[0] == '[' else ':object')
                for name in names for cut in re.finditer(r'[.\[]', name)}
    return names - implied


# ---- servers ----

class Asked(servers.Server):
    """A server with all its ports open, and a browser's login to it."""

    def __init__(self, programs: str, cfg: dict[str, str]):
        self.programs, self.admin_port, self.metrics_port = programs, servers.free_port(), servers.free_port()
        self.headers = {'Authorization': 'digest ' + servers.SUPER_AUTH.decode()}
        self.client = None
        super().__init__(programs + '/zkserver', cfg={
            'tickTime': '500', 'admin.enableServer': 'true', 'admin.serverPort': self.admin_port,
            'admin.console.write': 'true', 'admin.snapshot.enabled': 'true', 'admin.rateLimiterIntervalInMS': '0',
            'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
            'metricsProvider.httpHost': '127.0.0.1', 'metricsProvider.httpPort': self.metrics_port,
            'audit.enable': 'true', 'audit.format': 'json', **cfg})
        self.cfg['audit.file'] = self.home + '/audit.log'
        self.port = servers.free_port()

    def fill(self) -> None:
        """Makes changes of each kind, in a session that stays."""
        self.client = raw.session(self, timeout=600000)
        for xid, (op, body) in enumerate((
                (w.CREATE, w.create('/app', b'one')), (w.SET_DATA, w.set_data('/app', b'two')),
                (w.CREATE, w.create('/app/bytes', b'\0\xff')), (w.CREATE, w.create('/app/held', flags=1)),
                (w.CREATE, w.create('/app/gone', b'x')), (w.SET_ACL, w.set_acl('/app/gone', w.OPEN_ACL)),
                (w.DELETE, w.path_version('/app/gone')), (w.GET_DATA, w.path_watch('/app', True))), 1):
            raw.expect(w.NAMES[op], raw.error(self.client, xid, op, body), 0)

    def ask_http(self, port: int, method: str, path: str, body: str | None = None) -> Iterator[str]:
        with contextlib.closing(http.client.HTTPConnection('127.0.0.1', port, timeout=SECONDS)) as connection:
            headers = {name: value for name, value in self.headers.items() if name != 'Authorization' or '/commands/' in path}
            connection.request(method, path, body, headers)
            answer = connection.getresponse()
            kind = answer.getheader('Content-Type', '').split(';')[0]
            text = '' if kind == 'text/event-stream' else answer.read().decode()
        yield from ('status=%d' % answer.status, 'type=' + kind)
        if kind == 'application/json':
            yield from documents_names(text)
        elif path == '/metrics':
            yield from metric_names(text)
        if '/login' in path and answer.status == 200:
            self.headers.update({'Cookie': answer.getheader('Set-Cookie').split(';')[0],
                                 'X-Console-Token': json.loads(text)['token']})

    def ask(self, request: str) -> set[str]:
        request = request.replace('PORT', str(self.port))
        if 'SESSION' in request:
            request = request.replace('SESSION', hex(self.client.connected.session))
        how, *words = shlex.split(request)
        if how == 'word':
            text = servers.four_letter(self.port, words[0], SECONDS)
            return {*line_names(text), 'answered' if text else 'closed'}
        if how == 'run':
            done = subprocess.run(words, cwd=self.home, stdin=subprocess.DEVNULL, capture_output=True, timeout=SECONDS,
                                  env=dict(os.environ, PATH=self.programs + ':' + os.environ['PATH'], HOME=self.home))
            return {*documents_names(done.stdout.decode()), 'exit=%d' % done.returncode}
        if how == 'prometheus':
            return set(self.ask_http(self.metrics_port, 'GET', *words))
        return set(self.ask_http(self.admin_port, how, *words))


def start_ensemble(programs: str, stack: contextlib.ExitStack) -> dict[str, Asked]:
    """{role: server} of an ensemble of two."""
    members = [Asked(programs, {'initLimit': '60', 'syncLimit': '60'}) for _ in range(2)]
    lines = {'server.%d' % sid: '127.0.0.1:%d:%d;%s' % (servers.free_port(), servers.free_port(), member.address)
             for sid, member in enumerate(members, 1)}
    for sid, member in enumerate(members, 1):
        stack.callback(member.close)
        member.cfg.update(lines)
        os.makedirs(member.cfg['dataDir'])
        with open(member.cfg['dataDir'] + '/myid', 'w') as f:
            f.write('%d\n' % sid)
    servers.start_together(members)
    roles = {re.search(r'Mode: (\w+)', servers.four_letter(member.port, 'srvr'))[1]: member for member in members}
    roles['follower'].fill()
    return roles


@contextlib.contextmanager
def running(programs: str) -> Iterator[dict[str, Asked]]:
    with contextlib.ExitStack() as stack:
        standalone = stack.enter_context(Asked(programs, {}))
        standalone.fill()
        yield {'standalone': standalone, **start_ensemble(programs, stack)}


# ---- tables ----

def parse(table: str) -> list[tuple[str, set[str]]]:
    """[(request, names)]"""
    rows = []
    for line in table.splitlines():
        if line.lstrip().startswith(SAME):
            rows[-1][1].update(dict(rows)[line.lstrip()[len(SAME):]])
        elif line.startswith(' '):
            rows[-1][1].update(line.split())
        elif not line.startswith('#'):
            rows.append((line, set()))
    return rows


def record(table: str, programs: str) -> str:
    """TABLE with the names that PROGRAMS answer to its requests."""
    lines = [line for line in table.splitlines() if line.startswith('#')]
    recorded = {}
    with running(programs) as roles:
        for line, _ in parse(table):
            role, request = line.split(None, 1)
            names = without_implied(roles[role].ask(request))
            if role != 'standalone':
                names -= recorded.get('standalone ' + request, set())
            same = [earlier for earlier, has in recorded.items() if has == names and len(names) > 6]
            lines += [line, '    ' + SAME + same[0]] if same else [line, *textwrap.wrap(
                ' '.join(sorted(names)), 120, initial_indent='    ', subsequent_indent='    ', break_on_hyphens=False)]
            recorded[line] = names
    return '\n'.join(lines) + '\n'


def missing_names(server: Asked, request: str, names: set[str], deadline: float) -> set[str]:
    """Asks again, where that changes nothing, for what a server learns in the background."""
    while True:
        missing = names - server.ask(request)
        if not missing or request.startswith(('POST', 'PUT', 'DELETE')) or time.monotonic() > deadline:
            return missing
        time.sleep(0.2)


def check(table: str, programs: str) -> list[str]:
    problems = []
    with running(programs) as roles:
        deadline = time.monotonic() + SECONDS
        for line, names in parse(table):
            role, request = line.split(None, 1)
            missing = missing_names(roles[role], request, names, deadline)
            if missing:
                problems.append('%s: the answer lacks %s' % (line, ' '.join(sorted(missing))))
    return problems
