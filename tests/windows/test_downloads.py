"""Tests the downloads of a first build on Windows, with this system's CMake and bash."""

import hashlib
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from harness import options
from harness.processes import environment, run

pytestmark = [pytest.mark.builds('windows'), pytest.mark.usefixtures('build')]
CONTENT = b'archive'


class Mirror(BaseHTTPRequestHandler):
    """Also responds as a proxy."""

    def do_GET(self):  # noqa: N802
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'<html>' if 'portal' in self.path else CONTENT)


@pytest.fixture
def mirror():
    with ThreadingHTTPServer(('127.0.0.1', 0), Mirror) as server:
        threading.Thread(target=server.serve_forever).start()
        yield f'http://127.0.0.1:{server.server_port}'
        server.shutdown()


def download(directory, code=0, **variables):
    """The origin refuses connections."""
    script = directory / 'test.cmake'
    script.write_text(f'include({options.ROOT}/win/download.cmake)\n'
                      f'download({directory}/a.tar.gz {hashlib.sha512(CONTENT).hexdigest()} http://127.0.0.1:1/a)\n')
    direct = {'http_proxy': '', 'no_proxy': '', 'NO_PROXY': ''}
    return run('cmake', '-P', script, code=code, env=environment(**direct | variables)).stderr


@pytest.mark.parametrize('variable', ['PADDOCK_MIRROR', 'http_proxy'])
def test_an_archive_comes_from_a_mirror_or_a_proxy_and_then_from_the_disk(tmp_path, mirror, variable):
    download(tmp_path, **{variable: mirror})
    assert (tmp_path / 'a.tar.gz').read_bytes() == CONTENT
    download(tmp_path)


def test_other_content_is_not_kept(tmp_path, mirror):
    assert 'wrong SHA-512 hash' in download(tmp_path, 1, PADDOCK_MIRROR=mirror + '/portal')
    assert list(tmp_path.glob('a.*')) == []


def test_a_silent_mirror_ends_with_the_file_and_the_options(tmp_path):
    with socket.create_server(('127.0.0.1', 0)) as silent:
        output = download(tmp_path, 1, PADDOCK_MIRROR=f'http://127.0.0.1:{silent.getsockname()[1]}')
    assert 'a.tar.gz' in output and 'PADDOCK_MIRROR' in output and 'Timeout' in output


def test_pacman_uses_only_the_mirror_and_still_checks_signatures(tmp_path):
    (tmp_path / 'pacman').write_text('#!/bin/sh\ncat "$2"; echo "$3"\n')
    (tmp_path / 'pacman').chmod(0o755)
    (tmp_path / 'conf').write_text('SigLevel = Required\n[ucrt64]\nInclude = /etc/pacman.d/mirrorlist.mingw\n'
                                   '[msys]\nInclude = /etc/pacman.d/mirrorlist.msys\n')
    done = run(options.ROOT + '/win/pacman.sh', '-Syu', env=environment(
        PATH=f'{tmp_path}:/usr/bin:/bin', PACMAN_CONF=f'{tmp_path}/conf', MSYS2_MIRROR='file:///m/'))
    assert done.stdout.splitlines() == ['SigLevel = Required', '[ucrt64]', 'Server = file:///m/mingw/$repo/', '[msys]',
                                        'Server = file:///m/msys/$arch/', '-Syu']


@pytest.mark.long
def test_pacman_does_not_wait_for_every_mirror(tmp_path):
    (tmp_path / 'pacman').write_text('#!/bin/sh\nexec sleep 80\n')
    (tmp_path / 'pacman').chmod(0o755)
    assert run(options.ROOT + '/win/pacman.sh', '-Sy', env=environment(PATH=f'{tmp_path}:/usr/bin:/bin'), code=None,
               seconds=200).returncode != 0
