"""Tests that Kafka keeps its records, topics and ACLs while the ensemble is disrupted."""

import json

import pytest

from applications.deployment import MARKS, Deployment
from harness.ensemble import PATIENT_TIMES
from harness.waiting import PATIENCE

pytestmark = MARKS
BROKERS = (1, 2, 3)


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
