"""Runs Pravega's zookeeper-operator against a real kubelet, with Paddock's image in `spec.image`."""

import pytest

from applications.fetching import FOLDER
from harness import cleanup, kazoo_client, network, once
from harness.load import Load
from harness.processes import environment, run, spawn
from harness.server import role_at
from machine.node import Node
from packages import pravega
from packages.containers import Image

pytestmark = [pytest.mark.machine, pytest.mark.long, pytest.mark.root]
REPOSITORY = 'registry.example.org/paddock'
CORE = '/api/v1/namespaces/default'
GROUP = '/apis/zookeeper.pravega.io/v1beta1'
CLUSTERS = GROUP + '/namespaces/default/zookeeperclusters'
CLUSTER = CLUSTERS + '/' + pravega.NAME
# The operator takes its namespace from the files of its service account, and its lock belongs to its pod.
AS_POD = '''account=/var/run/secrets/kubernetes.io/serviceaccount
    mount -t tmpfs none /var/run && mkdir -p $account && echo operator >$account/namespace && exec "$0"'''
# Under emulation, each probe takes seconds of CPU time.  With the default period and timeout of 10 s, the probes of five
# pods saturate the guest and time out.  The test with three pods keeps the defaults.
SLOW_PROBE = {'initialDelaySeconds': 10, 'timeoutSeconds': 60, 'failureThreshold': 3, 'successThreshold': 1}
SLOW_PROBES = {'readinessProbe': {**SLOW_PROBE, 'periodSeconds': 30}, 'livenessProbe': {**SLOW_PROBE, 'periodSeconds': 120}}


def build_operator(source):
    program = FOLDER / source.name / 'operator'
    FOLDER.mkdir(parents=True, exist_ok=True)
    with once.is_missing(program.parent) as is_missing, network.of_the_machine():
        if is_missing:
            run('go', 'build', '-o', program, '.', cwd=source, env=environment(CGO_ENABLED=0), seconds=600)
    return program


@pytest.fixture(scope='module')
def zookeeper_volumes(image, java):
    """A tar file of each volume of three ZooKeeper pods that were killed. They run natively, because Java is slow in the guest."""
    with cleanup.scope():
        own_image, cluster = pravega.OwnImage(), pravega.Cluster(Image(image.parent / 'oci'), 3)
        cluster.own_image = own_image
        for ordinal in range(3):
            cluster.start(ordinal).write('java-%d' % ordinal)
        cluster.check('java-0', 'java-1', 'java-2')
        cluster.crash()
        return [run('tar', '-Scz', '-C', volume, '.', text=False).stdout for volume in cluster.volumes]


@pytest.fixture(scope='module')
def node(image, zookeeper_volumes):
    """A cluster with the operator, which runs natively."""
    source = pravega.module()
    program, node = build_operator(source), Node()
    for tag in '1', '2':
        node.add_image(image, '%s:%s' % (REPOSITORY, tag))
    node.kubectl('create', '-f', source / 'config/crd/bases')
    node.until(lambda: node.ask('GET', GROUP)['resources'] and node.ask('GET', CLUSTERS), 'the custom resource')
    node.kubectl('create', 'namespace', 'operator')
    node.until(lambda: node.ask('GET', '/api/v1/namespaces/operator/serviceaccounts/default'), 'the service account')
    node.ask('POST', '/api/v1/namespaces/operator/pods', {'metadata': {'name': 'operator'}, 'spec': {
        'schedulerName': 'none', 'containers': [{'name': 'operator', 'image': 'none'}]}})
    spawn(*node.with_cluster_dns(), 'sh', '-c', AS_POD, program,
          env={**node.env, 'POD_NAME': 'operator', 'WATCH_NAMESPACE': 'default'})
    return node


def image_with(tag):
    return {'repository': REPOSITORY, 'tag': tag, 'pullPolicy': 'IfNotPresent'}


def address_of(pod):
    return pod['status']['podIP'] + ':2181'


def read(pod, question):
    client = kazoo_client.connect(address_of(pod))
    client.sync('/')
    result = question(client)
    kazoo_client.disconnect(client)
    return result


def settle(node, size, tag='1'):
    """Waits until SIZE pods with the image TAG serve, and they are the voters."""
    def serves(pod):
        return ('deletionTimestamp' not in pod['metadata'] and pod['status']['containerStatuses'][0]['ready'] and
                pod['spec']['containers'][0]['image'].endswith(':' + tag) and bool(role_at(2181, pod['status']['podIP'])))

    node.until(lambda: list(map(serves, node.pods('default').values())) == [True] * size, '%d pods to serve' % size)
    for pod in node.pods('default').values():
        assert pod['status']['containerStatuses'][0]['restartCount'] == 0
        text = read(pod, lambda client: client.get('/zookeeper/config')[0].decode())
        assert pravega.voters_in(text) == list(range(1, size + 1))


def create(node, **spec):
    """Creates three servers, with the further fields SPEC; returns a Load on their Service."""
    node.ask('POST', CLUSTERS, {'apiVersion': 'zookeeper.pravega.io/v1beta1', 'kind': 'ZookeeperCluster',
                                'metadata': {'name': pravega.NAME}, 'spec': {'replicas': 3, 'image': image_with('1'), **spec}})
    settle(node, 3)
    node.until(lambda: node.ask('GET', CLUSTER)['status']['metaRootCreated'], "the operator's znode")
    service = node.ask('GET', CORE + '/services/zk-client')['spec']['clusterIP']
    return Load([service + ':2181'], count=1, pause=0.5, timeout=40)


def check(node, load):
    load.wait_for_progress(4)
    load.rest()
    for pod in node.pods('default').values():
        load.check_server(address_of(pod))
    print(load.describe(), flush=True)
    load.resume()


def delete(node, load):
    load.stop().disconnect()
    node.ask('DELETE', CLUSTER)
    node.until(lambda: not node.pods('default'), 'the end of all pods')
    assert node.guest.run('pgrep zkserver', code=None) == ''
    node.kubectl('delete', 'pvc', '--all')


def test_it_takes_over_the_volumes_of_zookeeper(node, zookeeper_volumes):
    for ordinal, content in enumerate(zookeeper_volumes):
        device = node.guest.devices[2 * ordinal]  # with ext4
        node.guest.run('mkfs.ext4 -q /dev/{0} && mount /dev/{0} /mnt && tar -xz -C /mnt && umount /mnt'.format(device),
                       input=content)
        node.ask('POST', CORE + '/persistentvolumeclaims', {'metadata': {'name': 'data-zk-%d' % ordinal}, 'spec': {
            'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '20Gi'}}, 'volumeName': device}})
    load = create(node)
    for pod in node.pods('default').values():
        assert {'java-0', 'java-1', 'java-2'} <= set(read(pod, lambda client: client.get_children('/')))
    check(node, load)
    delete(node, load)


def test_it_creates_scales_restarts_and_deletes_a_cluster(node):
    load = create(node, probes=SLOW_PROBES)
    files = node.ask('GET', CORE + '/configmaps/zk-configmap')['data']
    assert files['zoo.cfg'] == pravega.text_of(pravega.SETTINGS)
    assert files['env.sh'].endswith(pravega.text_of({**pravega.VARIABLES, 'CLUSTER_SIZE': 3}))

    for size, tag in (5, '1'), (3, '1'), (3, '2'):  # the last is a rolling restart
        node.ask('PATCH', CLUSTER, {'spec': {'replicas': size, 'image': image_with(tag)}})
        settle(node, size, tag)
        check(node, load)
    node.kubectl('delete', 'pods', '--all', '--wait=false')
    settle(node, 3, '2')
    check(node, load)
    delete(node, load)
