"""Tests that a Dubbo consumer follows its providers, and that no call fails, while the ensemble is disrupted."""

from applications.deployment import LONG_MARKS, Deployment

pytestmark = LONG_MARKS
FIRST, SECOND = 8881, 8882


def test_a_consumer_and_two_providers(ours):
    def is_listed(port):
        return any(name.endswith(':%d' % port) for name in dubbo.children('/services/provider'))

    dubbo = Deployment(ours, 'dubbo').start()
    dubbo.java_options.append('-Ddubbo.application.logger=slf4j')
    dubbo.write_properties('conf/dubbo.properties', {
        'dubbo.registry.address': 'zookeeper://' + dubbo.hosts.replace(',', '?backup=', 1),
        'dubbo.application.qos-enable': 'false'})
    dubbo.java('first', 'Provider', FIRST)
    dubbo.until(lambda: is_listed(FIRST), 'the first provider')
    dubbo.start_workload()
    dubbo.disrupt()
    dubbo.java('second', 'Provider', SECOND)
    dubbo.command('served-by %d' % SECOND)  # needs a watch that was set before the disruptions
    with dubbo.recording('provider killed'):
        offset = len(dubbo.log('workload'))
        dubbo.kill('first')
        dubbo.until(lambda: not is_listed(FIRST), 'the session of the first provider to expire')
        dubbo.wait_for_log('workload', 'serviceName: provider, instances: 1', offset)
    dubbo.verify()
