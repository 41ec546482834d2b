"""s3.py -- starts an S3 server on loopback. Debian's rclone is too old for that, so the server is conda-forge's."""

import os
from pathlib import Path

from harness import cleanup
from harness.network import free_port, is_listening
from harness.processes import environment, need, spawn
from harness.waiting import wait_for

NEW_RCLONE = (os.environ.get('XDG_CACHE_HOME') or os.path.expanduser('~/.cache')) + '/paddock/rclone/bin/rclone'
KEY, SECRET = 'ACCESS_KEY', 'SECRET_KEY'


class S3:
    """A `process` at `port` that serves the directory `bucket` as the bucket "backups".

    HOST is another address in the test's own network. CERTIFICATE, a file that also has the key, enables HTTPS."""

    def __init__(self, host='127.0.0.1', certificate=None):
        need('rclone', NEW_RCLONE)
        self.url = '%s://%s' % ('https' if certificate else 'http', host)
        tls = ('--cert', certificate, '--key', certificate) if certificate else ()
        env = environment(**{name: None for name in os.environ if name.startswith(('AWS_', 'RCLONE_'))})
        self.bucket, self.port = Path(cleanup.folder(), 'backups'), free_port()
        self.bucket.mkdir()
        self.process = spawn(NEW_RCLONE, 'serve', 's3', '--config', cleanup.folder() + '/rclone.conf', '--cache-dir',
                             cleanup.folder(), '--addr', '%s:%d' % (host, self.port), '--auth-key', KEY + ',' + SECRET,
                             '--dir-cache-time', '0', *tls, self.bucket.parent, env=env)
        wait_for(lambda: is_listening(self.port, host), 'the S3 server')

    def config(self, secret=SECRET, port=None):
        """The Path of a new rclone configuration file, in which this server is the remote "store"."""
        file = Path(cleanup.folder(), 'rclone.conf')
        file.write_text(f'[store]\ntype = s3\nprovider = Other\nendpoint = {self.url}:{port or self.port}\n'
                        f'access_key_id = {KEY}\nsecret_access_key = {secret}\nno_check_bucket = true\n')
        return file
