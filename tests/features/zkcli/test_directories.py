"""Tests `export` and `import` of zkcli with a directory that has one file for each value."""

import os
from pathlib import Path

import pytest

from zkcli.shell import not_on_java
from zkcli.trees import NAMES, VALUES, values_of
from harness import releases, wire as w
from harness.client import Client
from harness.processes import run
from promises.tables import RELEASE


@pytest.fixture
def client(cli):
    client = Client(cli.server)
    for path, data in {'': None, '/limit': b'100', '/db': b'own', '/db/url': b'x\r\n', '/none': None}.items():
        client.create(cli.root + path, data)
    return client


@pytest.fixture
def folder(cli, client):
    cli.run('export', cli.root, cli.path('config/'))
    return Path(cli.path('config'))


def files_in(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob('*')
            if path.is_file() and path.name not in ('.paddock-export', '.gitignore', '.gitattributes')}


def test_each_value_is_a_private_file(folder):
    assert files_in(folder) == {'limit': b'100', 'db/_value': b'own', 'db/url': b'x\r\n', 'none/.gitkeep': b''}
    assert {path.stat().st_mode & 0o077 for path in (folder, folder / 'db', folder / 'limit')} == {0}


def test_ephemerals_counters_and_acls_do_not_change_the_files(cli, client, folder):
    before = files_in(folder)
    client.create(cli.root + '/limit/live', flags=w.EPHEMERAL_SEQUENTIAL)
    client.do(w.SET_ACL, w.set_acl(cli.root + '/db', [(w.READ, 'world', 'anyone'), (w.ALL, 'digest', 'u:hash')]))
    cli.run('export', cli.root, folder)
    assert files_in(folder) == before


def test_a_second_export_follows_the_tree_and_leaves_hidden_files(cli, client, folder):
    hidden = {'.git/config': b'mine', '.gitmodules': b'mine'}
    (folder / '.git').mkdir()
    for name, content in hidden.items():
        (folder / name).write_bytes(content)
    client.delete(cli.root + '/db/url')
    for path in ('/limit/a', '/none/b', '/.git'):
        client.create(cli.root + path, b'1')
    cli.run('export', cli.root, folder)
    assert files_in(folder) == {**hidden, 'db': b'own', 'limit/_value': b'100', 'limit/a': b'1', 'none/b': b'1', '%2Egit': b'1'}
    assert cli.run('-q', 'import', '--diff', '--prune', folder, cli.root) == (b'', '')
    (folder / '.env').touch()
    assert '.env\' is ignored' in cli.run('-q', 'import', '--diff', folder, cli.root)[1]


def test_every_awkward_name_and_value_returns(cli, client):
    for number, name in enumerate(NAMES):
        client.create(f'{cli.root}/db/{name}', VALUES[number % len(VALUES)])
        client.create(client.create(f'{cli.root}/none/{name}') + '/' + name)
    cli.run('export', cli.root, cli.path('config/'))
    cli.run('import', cli.path('config'), cli.root + '-copy')
    assert values_of(client, cli.root + '-copy') == values_of(client, cli.root)
    assert os.listdir(cli.folder) == ['config']


def test_a_hidden_file_in_an_obsolete_directory_changes_nothing(cli, client, folder):
    (folder / 'none/.swp').touch()
    before = files_in(folder)
    for path in ('/limit', '/none'):
        client.delete(cli.root + path)
    assert "remove '.swp'" in cli.run('export', cli.root, folder, code=1)[1]
    assert files_in(folder) == before


def test_a_missing_value_file_erases_a_value_only_when_pruning(cli, client, folder):
    (folder / 'db/_value').unlink()
    for option, value in (('-o', b'own'), ('--prune', None)):
        cli.run('import', option, folder, cli.root)
        assert client.get(cli.root + '/db') == value


def test_other_files_are_not_replaced(cli, client):
    cli.write('precious', b'mine')
    assert 'no export has written' in cli.run('export', cli.root, cli.folder, code=1)[1]
    assert os.listdir(cli.folder) == ['precious']


def test_a_failed_export_leaves_the_directory_as_it_was(cli, client, folder):
    before = sorted(folder.rglob('*')), files_in(folder)
    client.set(cli.root + '/limit', b'new')
    client.create(cli.root + '/secret', acl=[(w.ALL, 'digest', 'u:hash')])
    for target in (folder, cli.path('new/')):
        cli.run('export', cli.root, target, code=1)
    assert (sorted(folder.rglob('*')), files_in(folder)) == before and os.listdir(cli.folder) == ['config']


@pytest.mark.parametrize('name, target', [('limit', 'outside/url'), ('db', 'outside'), ('db/_value', 'outside/url')])
def test_links_are_not_followed(cli, folder, name, target):
    before, outside = files_in(folder), folder.parent / 'outside'
    outside.mkdir()
    (outside / 'url').write_bytes(b'secret')
    (folder / name).rename(folder.parent / 'moved')
    (folder / name).symlink_to(folder.parent / target)
    assert 'links are not followed' in cli.run('import', '-o', folder, cli.root, code=1)[1]
    cli.run('export', cli.root, folder)
    assert files_in(folder) == before and files_in(outside) == {'url': b'secret'}


@pytest.mark.parametrize('name, sentence', [
    ('%2E%2E', 'relative paths'), ('a%2Fb', 'a slash'), ('a%00', 'a NUL'), ('a%-', 'unfinished'), ('%6Cimit', 'write %25'),
    ('\udcff', 'not that of a znode')], ids=range(6))
def test_a_file_name_that_is_no_znode_name_imports_nothing(cli, client, folder, name, sentence):
    (folder / name).touch()
    err = run(*cli.command('import', folder, cli.root + '-copy'), code=1).stderr
    assert sentence in err and client.exists(cli.root + '-copy') is None


def test_an_unchanged_file_is_not_replaced(cli, client, folder):
    before = {name: (folder / name).stat().st_ino for name in ('limit', 'db/url')}
    client.set(cli.root + '/limit', b'200')
    cli.run('export', cli.root, folder)
    assert [name for name, inode in before.items() if (folder / name).stat().st_ino != inode] == ['limit']


def test_a_hand_made_directory_erases_no_value(cli, client, folder):
    for name in ('.paddock-export', 'db/_value'):
        (folder / name).unlink()
    cli.run('import', '--prune', folder, cli.root)
    assert client.get(cli.root + '/db') == b'own'


@pytest.mark.parametrize('name, sentence', [('limit~', "editor's backup"), ('gone/.DS_Store', 'only hidden files')])
def test_a_left_over_file_creates_no_znode(cli, client, folder, name, sentence):
    before = values_of(client, cli.root)
    (folder / 'none/.DS_Store').touch()
    cli.run('import', '--prune', folder, cli.root)
    (folder / name).parent.mkdir(exist_ok=True)
    (folder / name).touch()
    assert sentence in cli.run('import', '--prune', folder, cli.root, code=1)[1]
    assert values_of(client, cli.root) == before


def test_a_znode_with_a_hidden_file_is_not_pruned(cli, client, folder):
    client.create(cli.root + '/db/.env', b'1')
    (folder / 'db/.env').write_bytes(b'1')
    assert '/db/.env would be deleted' in cli.run('import', '--prune', folder, cli.root, code=1)[1]
    (folder / 'db/.env').unlink()
    assert cli.run('import', '--prune', folder, cli.root)[0].decode() == f'delete {cli.root}/db/.env\n'


@not_on_java
@pytest.mark.needs('git')
@pytest.mark.parametrize('acl, is_committed', [(w.OPEN_ACL, True), ([(w.ALL, 'ip', '127.0.0.1')], False)], ids=['public', 'private'])
def test_the_rules_of_a_repository_are_overridden_only_for_a_public_tree(cli, client, acl, is_committed):
    client.create(cli.root + '/key.pem', b'key', acl)
    run('git', 'init', cli.folder)
    cli.write('.gitignore', b'*.pem')
    cli.run('export', cli.root, cli.path('config/'))
    files = run('git', 'ls-files', '--others', '--exclude-standard', cwd=cli.folder).stdout.split()
    assert 'config/.paddock-export' in files and ('config/key.pem' in files) == is_committed


def test_the_rules_of_a_repository_are_not_overridden_by_an_export_that_authenticates(cli, client):
    """The server may require that, so open ACLs do not prove that the tree is public."""
    client.create(cli.root + '/key.pem', b'key')
    run('git', 'init', cli.folder)
    cli.write('.gitignore', b'*.pem')
    cli.lines('addauth digest app:secret', f'export {cli.root} {cli.path("config/")}')
    files = run('git', 'ls-files', '--others', '--exclude-standard', cwd=cli.folder).stdout.split()
    assert 'config/limit' in files and 'config/key.pem' not in files


def test_a_later_secret_is_not_exported_while_those_rules_are_overridden(cli, client, folder):
    client.create(cli.root + '/key.pem', b'key', [(w.ALL, 'ip', '127.0.0.1')])
    assert f"{cli.root}/key.pem is private, and the .gitignore in '" in cli.run('export', cli.root, folder, code=1)[1]
    assert not (folder / 'key.pem').exists()
    (folder / '.gitignore').write_text((folder / '.gitignore').read_text().replace('![!.]*', ''))
    cli.run('export', cli.root, folder)
    assert (folder / 'key.pem').read_bytes() == b'key'


@pytest.mark.long
@not_on_java
def test_the_last_release_reads_a_new_directory(cli, client, folder):
    client.create(cli.root + '/secret', b's', [(w.ALL, 'ip', '127.0.0.1')])
    (folder / '.gitignore').unlink()
    cli.run('export', cli.root, folder)
    run(Path(releases.paddock_server(RELEASE)).with_name('zkcli'), '-server', cli.server.address, 'import', folder, cli.root + '-copy')
    assert values_of(client, cli.root + '-copy') == values_of(client, cli.root)
