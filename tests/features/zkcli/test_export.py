"""Tests `export` and `import` of zkcli."""

import base64
import json
import os
import stat
from pathlib import Path

import pytest

from zkcli.shell import OPEN
from harness.processes import spawn, wait_for_exit
from harness.waiting import wait_for_value

CHILD = {'path': 'ROOT/a', 'data': 'x', 'acl': OPEN}
FIRST = {'format': 'paddock-export', 'version': 1, 'root': 'ROOT'}


def make_sample(cli):
    cli.lines(*(line.replace('ROOT', cli.root) for line in (
        'create ROOT "the root"', 'create ROOT/text "a b"', 'create ROOT/null', 'create ROOT/empty ""',
        'create ROOT/bytes x', 'set -b ROOT/bytes ' + base64.b64encode(bytes(range(256))).decode(),
        'create ROOT/acl x world:anyone:r,ip:127.0.0.1:cdrwa,digest:u:+owfoSBn/am19roBPzR1/MfCblE=:rw',
        'create ROOT/queue', 'create -s ROOT/queue/q- 0', 'create -s ROOT/queue/q- 1', 'create -s ROOT/queue/q- 2',
        'delete ROOT/queue/q-0000000002', 'delete ROOT/queue/q-0000000000', 'create ROOT/中文 "数据"')))


def tree_of(cli, root):
    """{path below ROOT: (data, acl)}"""
    found = {}
    for path in cli.json('ls', '-R', '--json', root)['paths']:
        found[path[len(root):]] = (cli.data(path), cli.json('getAcl', '--json', path)['acl'])
    return found


def test_an_export_can_be_imported_elsewhere(cli):
    make_sample(cli)
    _, err = cli.run('export', cli.root, cli.path('e'))
    assert err == 'Exported 9 znodes to %s\n' % cli.path('e')
    assert os.stat(cli.path('e')).st_mode & 0o777 == 0o600
    assert not os.path.exists(cli.path('e.part'))
    lines = cli.read('e')
    assert lines[0] == {'format': 'paddock-export', 'version': 1, 'root': cli.root}
    assert lines[-1] == {'end': True, 'znodes': 9}
    assert [line['path'] for line in lines[1:-1]] == sorted(line['path'] for line in lines[1:-1])
    cli.run('create', cli.root + '-copy', '')
    cli.run('import', cli.path('e'), cli.root + '-copy/x')
    assert tree_of(cli, cli.root + '-copy/x') == tree_of(cli, cli.root)
    piped, _ = cli.run('export', cli.root + '-copy/x')
    assert [dict(json.loads(line), path='') for line in piped.splitlines()[1:]] == [
        dict(line, path='') for line in lines[1:]]
    cli.run('import', '-', cli.root + '-copy/y', input=piped)
    assert tree_of(cli, cli.root + '-copy/y') == tree_of(cli, cli.root)


def test_counters_of_sequential_names_are_kept(cli):
    make_sample(cli)
    cli.run('export', cli.root, cli.path('e'))
    queue = [line for line in cli.read('e') if line.get('path') == cli.root + '/queue'][0]
    assert queue['nextSequence'] == 3
    cli.run('deleteall', cli.root)
    cli.run('import', cli.path('e'))
    assert cli.run('create', '-s', cli.root + '/queue/q-', 'x')[1] == 'Created %s/queue/q-0000000003\n' % cli.root
    znodes = [{'path': cli.root, 'data': None, 'acl': OPEN, 'nextSequence': 2345}]
    cli.run('deleteall', cli.root)
    cli.run('import', cli.write('one', *znodes))
    assert cli.run('create', '-s', cli.root + '/q-', 'x')[1] == 'Created %s/q-0000002345\n' % cli.root
    cli.run('import', '-s', cli.path('one'))
    assert cli.run('create', '-s', cli.root + '/q-', 'x')[1] == 'Created %s/q-0000002346\n' % cli.root
    znodes[0]['nextSequence'] = 5000000
    _, err = cli.run('import', '-s', cli.write('far', *znodes), code=1)
    assert '-g 4997653 would be needed' in err
    cli.run('import', '-s', '-g', '0', cli.path('far'))
    assert cli.run('create', '-s', cli.root + '/q-', 'x')[1] == 'Created %s/q-0000002347\n' % cli.root


def test_existing_znodes_are_refused_skipped_or_overwritten(cli):
    make_sample(cli)
    cli.run('export', cli.root, cli.path('e'))
    before = tree_of(cli, cli.root)
    _, err = cli.run('import', cli.path('e'), code=1)
    assert 'line 2: Node already exists: %s\nhint: -s ' % cli.root in err
    cli.lines('set %s/text changed' % cli.root, 'setAcl %s/text world:anyone:rwa' % cli.root, 'delete %s/null' % cli.root)
    _, err = cli.run('import', '-s', cli.path('e'))
    assert '1 znodes created, 8 left as they were' in err
    assert cli.data(cli.root + '/text') == 'changed'
    cli.run('import', '--set-acls', cli.path('e'))
    assert tree_of(cli, cli.root) == before
    _, err = cli.run('import', '-o', '-s', cli.path('e'), code=1)
    assert err == 'import: -s and -o exclude each other\n'


def test_ephemerals_are_left_out_or_made_persistent(cli):
    cli.lines('create %s x' % cli.root, 'create -e %s/e "who"' % cli.root, 'export %s %s' % (cli.root, cli.path('e')))
    line = cli.read('e')[2]
    assert (line['kind'], line['data']) == ('ephemeral', 'who')
    cli.run('deleteall', cli.root)
    _, err = cli.run('import', cli.path('e'))
    assert 'line 3: %s/e is ephemeral and left out' % cli.root in err and '1 ephemeral left out' in err
    assert cli.json('ls', '--json', cli.root)['children'] == []
    cli.run('import', '-s', '-e', cli.path('e'))
    assert cli.json('stat', '--json', cli.root + '/e')['stat']['ephemeralOwner'] == '0x0'


def test_containers_and_times_to_live_are_imported(cli):
    _, err = cli.run('import', cli.write('k', {'path': cli.root, 'data': None, 'acl': OPEN}, *(
        {'path': cli.root + name, 'data': 'x', 'acl': OPEN, **more} for name, more in (
            ('/t', {'kind': 'ttl', 'ttlMs': 600}), ('/u', {'kind': 'ttl', 'ttlMs': 3600000}),
            ('/c', {'kind': 'container'}), ('/c/k', {}), ('/p', {})))))
    assert '6 znodes created' in err
    assert set(cli.json('ls', '--json', cli.root)['children']) - {'t'} == {'c', 'p', 'u'}
    cli.run('delete', cli.root + '/c/k')
    wait_for_value(lambda: cli.json('ls', '--json', cli.root)['children'], ['p', 'u'], 'the children')


def with_root(cli, line):
    return (line if isinstance(line, bytes) else json.dumps(line).encode()).replace(b'ROOT', cli.root.encode())


DAMAGES = {
    'cut-line': (b'{"path":"ROOT/a","data":"x","acl":', 'near end of file'),
    'not-utf-8': (b'{"path":"ROOT/a","data":"x\xff","acl":[]}', 'not UTF-8'),
    'unknown-member': (dict(CHILD, colour='red'), '"colour" is not known here'),
    'unknown-kind': (dict(CHILD, kind='odd'), 'kind is one of'),
    'ttl-without-time': (dict(CHILD, kind='ttl'), 'ttlMs belongs'),
    'time-without-ttl': (dict(CHILD, ttlMs=5), 'ttlMs belongs'),
    'data-twice': (dict(CHILD, dataBase64='eA=='), 'either data or dataBase64'),
    'no-data': ({'path': 'ROOT/a', 'acl': OPEN}, 'either data or dataBase64'),
    'not-base64': ({'path': 'ROOT/a', 'dataBase64': '!', 'acl': OPEN}, 'not base64'),
    'repeated-path': (dict(CHILD, path='ROOT'), 'occurs twice'),
    'missing-parent': (dict(CHILD, path='ROOT/a/b'), 'Node does not exist'),
    'empty-acl': (dict(CHILD, acl=[]), 'acl has no entry'),
    'unknown-permission': (dict(CHILD, acl=[dict(OPEN[0], perms='z')]), 'letters cdrwa'),
    'no-slash': (dict(CHILD, path='a'), 'Path must start with /'),
    'relative-path': (dict(CHILD, path='ROOT/../x'), 'relative paths not allowed'),
    'path-elsewhere': (dict(CHILD, path='/elsewhere'), 'is not below'),
    'negative-counter': (dict(CHILD, nextSequence=-1), 'a number from 0'),
    'list': (b'[1]', 'a JSON object is expected'),
    'two-values': (b'{} {}', 'end of file expected'),
    'wrong-count': ({'end': True, 'znodes': 7}, 'counts 7 znodes, but 1'),
    'second-head': (FIRST, 'first line in the middle'),
}


@pytest.mark.parametrize('bad, sentence', DAMAGES.values(), ids=DAMAGES)
def test_a_damaged_file_imports_nothing(cli, bad, sentence):
    _, err = cli.run('import', cli.write('bad', dict(CHILD, path=cli.root), with_root(cli, bad)), code=1)
    assert sentence in cli.run('import', '-n', cli.path('bad'), code=1)[1]
    assert sentence in err and 'bad line 2' in err and 'nothing was imported' in err
    cli.run('stat', cli.root, code=1)


def test_a_file_without_its_end_imports_nothing(cli):
    file = cli.write('cut', with_root(cli, FIRST), dict(CHILD, path=cli.root))
    assert 'it was cut off' in cli.run('import', file, code=1)[1]
    assert 'the input has no znodes' in cli.run('import', cli.write('none'), code=1)[1]
    cli.run('stat', cli.root, code=1)


def test_a_file_from_an_editor_of_windows_is_checked_without_importing(cli):
    first = b'\xef\xbb\xbf' + with_root(cli, dict(CHILD, path='ROOT')) + b'\r'
    _, err = cli.run('import', '-n', cli.write('fine', first, b'', with_root(cli, CHILD)))
    assert '2 znodes below %s, all well' % cli.root in err
    cli.run('stat', cli.root, code=1)


def test_a_bad_line_of_standard_input_imports_nothing(cli):
    good = {'path': cli.root, 'data': 'x', 'acl': OPEN}
    data = json.dumps(good).encode() + b'\n{"path":"%s/a"}\n' % cli.root.encode()
    _, err = cli.run('import', '-', input=data, code=1)
    assert 'standard input line 2: ' in err and 'nothing was imported' in err
    cli.run('stat', cli.root, code=1)


def test_unreadable_znodes_are_not_exported(cli):
    cli.lines('create %s x' % cli.root, 'create %s/a x' % cli.root, 'create %s/secret x digest:u:h:cdrwa' % cli.root,
              'create %s/z x' % cli.root)
    _, err = cli.run('export', cli.root, cli.path('e'), code=1)
    assert 'export: %s/secret: reading it is not permitted\nhint: ' % cli.root in err and 'use -k' in err
    _, err = cli.run('export', cli.root, cli.path('directory/'), code=1)
    assert 'hint: pass --auth FILE, or enter addauth first\n' in err
    assert os.listdir(cli.folder) == []
    _, err = cli.run('export', '-k', cli.root, cli.path('e'), code=1)
    assert '%s/secret is left out' % cli.root in err
    assert [line.get('path') for line in cli.read('e')] == [None, cli.root, cli.root + '/a', cli.root + '/z', None]
    cli.lines('addauth digest u:p', 'create %s/mine x auth::cdrwa,world:anyone:r' % cli.root)
    _, err = cli.run('export', cli.root + '/mine', code=1)
    assert 'its ACL is not shown in full' in err


def test_missing_parents_are_created_on_request(cli):
    line = {'path': '/a', 'data': 'x', 'acl': OPEN}
    _, err = cli.run('import', cli.write('e', line), cli.root + '/b/c', code=1)
    assert 'Node does not exist' in err and 'hint: -p' in err
    cli.run('import', '-p', cli.path('e'), cli.root + '/b/c')
    assert cli.data(cli.root + '/b/c') == 'x'


def test_an_export_does_not_replace_a_pipe(cli):
    make_sample(cli)
    os.mkfifo(cli.path('pipe'))
    reader = spawn('cat', cli.path('pipe'))
    cli.run('export', cli.root, cli.path('pipe'))
    assert stat.S_ISFIFO(os.stat(cli.path('pipe')).st_mode)
    wait_for_exit(reader)
    assert Path(reader.log_path).read_bytes() == cli.run('export', cli.root)[0]


@pytest.mark.root
def test_an_export_does_not_replace_a_device(cli):
    make_sample(cli)
    os.mknod(cli.path('full'), 0o600 | stat.S_IFCHR, os.makedev(1, 7))
    assert 'No space left' in cli.run('export', cli.root, cli.path('full'), code=1)[1]
    assert stat.S_ISCHR(os.stat(cli.path('full')).st_mode)


@pytest.mark.needs('/dev/full')
def test_a_full_disk_is_an_error(cli):
    cli.run('create', cli.root, 'x')
    with open('/dev/full', 'wb') as full:
        assert cli.run('export', cli.root, stdout=full, code=1)[1] == 'not all of the result could be written\n'


@pytest.mark.parametrize('line, sentence', [
    pytest.param('import /none/x', "cannot read '/none/x': No such file", id='unreadable'),
    pytest.param('export / /none/x', "cannot write '/none/x': No such file", id='unwritable'),
    pytest.param('export /none', 'Node does not exist', id='no-znode'),
    pytest.param('import -g x /none/x', '-g argument must be an int value', id='no-number')])
def test_files_that_cannot_be_used_are_reported(cli, line, sentence):
    assert sentence in cli.run(*line.split(), code=1)[1]
