"""Upgrades and scales a release of the Helm chart under a real kubelet, with the commands of the manual."""

import pytest

from harness import releases
from kubernetes.cluster import CHART
from machine.chart_operator import CORE, MANUAL, REPOSITORY, SET, Operator
from machine.node import Node

pytestmark = [pytest.mark.machine, pytest.mark.long, pytest.mark.root]
PREVIOUS = 'c615a96a'


def upgrade(operator, image):
    operator.check_out(CHART, image, 'present')
    operator.type(*MANUAL['Upgrade'])
    operator.settle(3)
    assert {pod['spec']['containers'][0]['image'] for pod in operator.pods().values()} == {REPOSITORY + ':present'}


def scale_up_and_down(operator):
    grow, shrink, rebalance = MANUAL['Scaling and rolling updates']
    operator.type(grow)
    operator.settle(5)
    operator.type(shrink)
    operator.settle(3)
    operator.type(rebalance)


def lose_the_volume_of_pod_0(operator):
    claim = CORE + '/persistentvolumeclaims/data-%s-0' % SET
    before = operator.node.ask('GET', claim)['spec']['volumeName']
    operator.type('kubectl delete pvc data-%s-0 --wait=false && kubectl delete pod %s-0' % (SET, SET))
    operator.settle(3)
    assert operator.node.ask('GET', claim)['spec']['volumeName'] != before


@pytest.mark.timeout(2400)  # the first run also builds the guest and the previous image
def test_an_upgrade_scaling_and_a_lost_volume_lose_no_write_and_no_session(image):
    previous_source, previous_image = releases.paddock_image(PREVIOUS)  # before the guest takes the CPU
    operator = Operator(Node())
    operator.check_out(previous_source / 'installer/helm/paddock', previous_image, 'previous')
    load = operator.install()

    upgrade(operator, image)
    load.wait_for_progress(4)
    for procedure in scale_up_and_down, lose_the_volume_of_pod_0:
        procedure(operator)
        load.wait_for_progress(4)
    operator.check(load.stop())
