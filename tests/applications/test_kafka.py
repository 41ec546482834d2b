"""Tests that Kafka keeps its records, topics and ACLs while the ensemble is disrupted."""

import json

import pytest

from applications.deployment import MARKS, Deployment
from harness import jaas, wire
from harness.ensemble import PATIENT_TIMES
from harness.waiting import PATIENCE

pytestmark = MARKS
BROKERS = (1, 2, 3)
KRAFT_QUORUM = {'controller.quorum.voters': '9@127.0.0.1:9099', 'controller.listener.names': 'CONTROLLER',
                'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
                'inter.broker.listener.name': 'PLAINTEXT'}
KRAFT = {**KRAFT_QUORUM, 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'}
# Until its ACLs are loaded, the controller serves only superusers.
KRAFT_CONTROLLER = {**KRAFT, 'process.roles': 'controller', 'listeners': 'CONTROLLER://127.0.0.1:9099',
                    'super.users': 'User:ANONYMOUS'}


def on_zookeeper(kafka):
    return {'zookeeper.connect': kafka.hosts + '/kafka', 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer'}


def configure(kafka, n, settings):
    return kafka.write_properties('kafka%d.properties' % n, {
        'broker.id': n, 'listeners': 'PLAINTEXT://127.0.0.1:909%d' % n, 'log.dirs': 'kafka%d' % n,
        'allow.everyone.if.no.acl.found': 'true', **settings})


def start_brokers(kafka, ids, settings):
    offsets = {}
    for n in ids:
        name = 'kafka%d' % n
        offsets[name] = len(kafka.log(name))
        kafka.java(name, 'kafka.Kafka', configure(kafka, n, settings))
    for name, offset in offsets.items():
        kafka.wait_for_log(name, 'Kafka startTimeMs', offset)


def controller(kafka):
    return json.loads(kafka.get('/kafka/controller') or '{}').get('brokerid')


def test_one_broker(ours):
    """All timeouts are long, so that a busy machine causes no election and expires no session."""
    timeout_ms = 1000 * PATIENCE
    kafka = Deployment(ours, 'kafka', cfg={
        **PATIENT_TIMES, 'initLimit': 30, 'syncLimit': 30, 'maxSessionTimeout': timeout_ms}).start()
    start_brokers(kafka, [1], {**on_zookeeper(kafka), 'zookeeper.session.timeout.ms': timeout_ms})
    kafka.start_workload('-Dbrokers=1')
    kafka.kill_leader()
    kafka.rolling_restart()
    kafka.verify('short')


@pytest.mark.long
def test_three_brokers(ours):
    kafka = Deployment(ours, 'kafka').start()
    start_brokers(kafka, BROKERS, on_zookeeper(kafka))
    kafka.start_workload()
    kafka.command('reassign 2')
    kafka.command('reassign 3')
    kafka.disrupt()
    former = controller(kafka)
    with kafka.recording('controller killed'):
        kafka.kill('kafka%d' % former)
        kafka.until(lambda: controller(kafka) not in (None, former), 'another controller')
        start_brokers(kafka, [former], on_zookeeper(kafka))
        kafka.command('in-sync 3')
    kafka.verify()


def restart_brokers(kafka, ids, settings):
    for n in ids:
        kafka.processes['kafka%d' % n].terminate()
        kafka.wait_for_exit('kafka%d' % n)
        start_brokers(kafka, [n], settings)
        kafka.command('in-sync 3')


def assert_protected(kafka):
    with kafka.client() as anonymous:
        for path in '/kafka/controller', '/kafka/brokers/topics/records', '/kafka/kafka-acl/Topic/gate':
            assert anonymous.get(path)
            assert anonymous.error(wire.SET_DATA, wire.set_data(path, b'', -1)) == wire.NO_AUTH
        assert anonymous.error(wire.GET_DATA, wire.path_watch('/kafka/config/users', False)) == wire.NO_AUTH


@pytest.mark.long
def test_sasl_and_migration_to_kraft(ours):
    kafka = Deployment(ours, 'kafka')
    for member in kafka.ensemble:
        jaas.with_sasl(member)
    kafka.java_options.append('-Djava.security.auth.login.config=' + kafka.ensemble[1].jaas_path)
    secured = {**on_zookeeper(kafka), 'zookeeper.set.acl': 'true'}
    migrating = {**secured, **KRAFT_QUORUM, 'zookeeper.metadata.migration.enable': 'true'}
    start_brokers(kafka.start(), BROKERS, secured)
    kafka.start_workload()
    kafka.command('reassign 3')
    assert_protected(kafka)

    kafka.run_java('format', 'kafka.tools.StorageTool', 'format', '--cluster-id=' + json.loads(kafka.get('/kafka/cluster/id'))['id'],
                   '--config', configure(kafka, 9, {**migrating, **KRAFT_CONTROLLER}))
    start_brokers(kafka, [9], {**migrating, **KRAFT_CONTROLLER})
    restart_brokers(kafka, BROKERS, {**migrating, 'inter.broker.protocol.version': '3.9'})
    kafka.wait_for_log('kafka9', 'to DUAL_WRITE')
    kafka.kill_leader()
    kafka.rolling_restart()
    kafka.command('create both')
    kafka.until(lambda: 'partitions' in kafka.get('/kafka/brokers/topics/both'), 'the znode of a new topic')

    restart_brokers(kafka, BROKERS, {**KRAFT, 'process.roles': 'broker'})
    restart_brokers(kafka, [9], KRAFT_CONTROLLER)
    with kafka.recording('ensemble killed after the migration'):
        kafka.ensemble.kill_all()
    kafka.verify('kraft')
