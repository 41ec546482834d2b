"""Tests the chart's backup CronJob under a real API server, with S3 and with a volume."""

import json
import shutil

import pytest

from archive.s3 import S3, SECRET
from harness import certificates, cleanup, kazoo_client
from harness.network import HUB, address
from harness.processes import run
from harness.server import Server
from kubernetes.cluster import Cluster
from kubernetes.release import SET, Release, Secret

pytestmark = [pytest.mark.long, pytest.mark.root, pytest.mark.timeout(3600)]
CRON_JOB = SET + '-backup'
REMOTE = 'store:backups/zk'
NEVER = '0 0 31 2 *'
PASSWORD = 'app:secret'
TREE = {'/app': b'public', '/app/protected': b'private'}
JAAS = '''Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="secret"; };
Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="secret"; };'''
JAAS_VALUES = {
    'env': [{'name': name, 'value': '-Djava.security.auth.login.config=/jaas/jaas.conf'}
            for name in ('SERVER_JVMFLAGS', 'CLIENT_JVMFLAGS')],
    'volumes': [{'name': 'jaas', 'secret': {'secretName': 'jaas'}}], 'volumeMounts': [{'name': 'jaas', 'mountPath': '/jaas'}]}


@pytest.fixture(scope='module')
def cluster():
    return Cluster(pods=5)


@pytest.fixture
def release(cluster, build, monkeypatch):
    return Release(cluster, build, monkeypatch)


class Store:
    """S3 with HTTPS in the test's network, because a pod has its own loopback. `directory` has the files of REMOTE."""

    def __init__(self, release):
        self.release, authority = release, certificates.Authority(cleanup.folder())
        self.s3 = S3(address(HUB), authority.issue('store', '/CN=store', 'IP:' + address(HUB)))
        self.ca, self.directory = authority.path('ca.pem'), self.s3.bucket / 'zk'

    def put_secret(self, password=SECRET, has_ca=True):
        files = {'rclone.conf': self.s3.config(password), **({'ca.crt': self.ca} if has_ca else {})}
        self.release.kubectl('delete', 'secret', 'zk-rclone', '--ignore-not-found')
        self.release.kubectl('create', 'secret', 'generic', 'zk-rclone', *('--from-file=%s=%s' % item for item in files.items()))


def write_tree(release):
    """Only the superuser lets the job read all of TREE."""
    release[0].execute('zkcli', 'create', '/app', 'public')
    release[0].execute('zkcli', '--auth', '-', 'create', '/app/protected', 'private', 'auth::cdrwa', input=PASSWORD + '\n')


def read_tree(address, **options):
    client = kazoo_client.connect(address, **options)
    client.add_auth('digest', PASSWORD)
    return {path: client.get(path)[0] for path in ('/app', *('/app/' + name for name in client.get_children('/app')))}


def tree_in(build, backup):
    data = cleanup.folder() + '/data'
    run(build.tool, 'recover', '--to', data, backup)
    return read_tree(Server(build.server, {'dataDir': data}).start().address)


def backups(directory):
    return sorted(directory.glob('paddock-*Z.gz'))


def jobs(release):
    return release.cluster.ask('GET', '/apis/batch/v1/namespaces/%s/jobs' % release.namespace)['items']


def result(release, name):
    """Waits for a Job, and returns Complete or Failed, and the logs of its pods."""
    def final_conditions():
        job, = (each for each in jobs(release) if each['metadata']['name'] == name)
        return {each['type'] for each in job['status'].get('conditions', ())} & {'Complete', 'Failed'}

    state, = release.until(final_conditions, 'the result of ' + name)
    return state, ''.join(path.read_text() for path in sorted(release.kubelet.home.glob(name + '-*.log')))


def back_up_now(release, name, expected='Complete'):
    release.kubectl('create', 'job', name, '--from=cronjob/' + CRON_JOB)
    state, log = result(release, name)
    assert state == expected, log
    return log


def back_up_on_schedule(release):
    """Lets the CronJob run, and returns when no Job is running or will start."""
    release.helm('upgrade', '--reset-then-reuse-values', '--set', 'backup.schedule=* * * * *')
    release.until(lambda: jobs(release), 'a scheduled Job')
    release.helm('upgrade', '--reuse-values', '--set', 'backup.schedule=' + NEVER)
    for job in jobs(release):
        state, log = result(release, job['metadata']['name'])
        assert state == 'Complete', log
    release.until(lambda: release.kubectl('get', 'cronjob', CRON_JOB, '-o', 'jsonpath={.status.lastSuccessfulTime}'),
                  'the time of the last success')


def install(release, values, *words):
    release.helm('install', '--set', 'backup.enabled=true,backup.backoffLimit=0,backup.schedule=' + NEVER,
                 '--set', values, *words)
    release.settle(3)


def test_a_scheduled_backup_with_tls_is_in_s3_after_the_release_is_deleted(build, release):
    Secret(release)
    store = Store(release)
    store.put_secret()
    install(release, 'tls.secret=zk-tls,rclone.secret=zk-rclone,backup.remote=' + REMOTE)
    write_tree(release)
    servers = dict(release.kubelet.pods)
    back_up_on_schedule(release)
    assert release.kubelet.pods == servers, 'a change of backup values restarts no server'
    release.uninstall()
    assert tree_in(build, backups(store.directory)[-1]) == TREE


def test_a_job_fails_and_deletes_nothing_until_the_secret_is_correct(release):
    store = Store(release)
    store.put_secret(has_ca=False)
    once = [{'name': name, 'value': '1'} for name in ('RCLONE_RETRIES', 'RCLONE_LOW_LEVEL_RETRIES')]
    install(release, 'backup.keep=1,rclone.secret=zk-rclone,backup.remote=' + REMOTE,
            '--set-json', 'backup.env=' + json.dumps(once))
    write_tree(release)
    store.directory.mkdir()
    old = store.directory / 'paddock-20200101T000000.000Z.gz'
    old.write_text('old')
    assert 'unknown authority' in back_up_now(release, 'untrusted', 'Failed')
    shutil.copy(store.ca, release.kubelet.bundle)
    store.put_secret('hunter2', has_ca=False)
    log = back_up_now(release, 'denied', 'Failed')
    assert 'StatusCode: 403' in log and 'hunter2' not in log
    assert list(store.directory.iterdir()) == [old]
    store.put_secret(has_ca=False)
    assert 'deleted %s/%s' % (REMOTE, old.name) in back_up_now(release, 'correct')
    assert len(backups(store.directory)) == 1


def test_a_job_writes_to_a_volume_while_a_server_is_down_and_sasl_is_required(build, release):
    release.kubectl('create', '-f', '-', input=json.dumps({
        'apiVersion': 'v1', 'kind': 'PersistentVolumeClaim', 'metadata': {'name': 'zk-backups'},
        'spec': {'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '1Gi'}}}}))
    release.kubectl('create', 'secret', 'generic', 'jaas', '--from-literal=jaas.conf=' + JAAS)
    install(release, 'backup.existingClaim=zk-backups,backup.keep=2,config.sessionRequireClientSASLAuth=true',
            *('--set-json=%s%s=%s' % (prefix, key, json.dumps(value))
              for prefix in ('', 'backup.') for key, value in JAAS_VALUES.items()))
    write_tree(release)
    back_up_on_schedule(release)
    directory = release.kubelet.volume_of('zk-backups')
    first = backups(directory)[-1]
    release.hold(0)
    release.lose(0)
    release.kubelet.unpublish(SET + '-0')
    for name in ('second', 'third'):
        back_up_now(release, name)
    assert len(list(directory.iterdir())) == 2 and not first.exists()
    assert tree_in(build, backups(directory)[-1]) == TREE
