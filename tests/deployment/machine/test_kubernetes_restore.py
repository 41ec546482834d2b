"""Backs up, restores and deletes a release of the Helm chart under a real kubelet, with the commands of the manual."""

import re

import pytest

from kubernetes.cluster import CHART
from machine.chart_operator import CORE, MANUAL, NAMESPACE, SET, TLS, Operator
from machine.guest import SECONDS
from machine.node import Node

pytestmark = [pytest.mark.machine, pytest.mark.long, pytest.mark.root]


def back_up(operator):
    """To a volume, because the guest has no rclone image."""
    operator.node.ask('POST', CORE + '/persistentvolumeclaims', {'metadata': {'name': 'zk-backups'}, 'spec': {
        'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '1Gi'}}}})
    _, enable, first_backup = MANUAL['Scheduled backups']
    operator.type(re.sub('backup.remote=.*', 'backup.existingClaim=zk-backups', enable))
    operator.type(first_backup)
    operator.type('kubectl wait --for=condition=Complete job/first-backup --timeout=%ds' % SECONDS)
    operator.type('kubectl delete job first-backup')


def restore(operator):
    operator.type('helm uninstall zk --wait --timeout 10m && kubectl delete pvc -l app.kubernetes.io/instance=zk')
    install, show_log, unset = MANUAL['Restore from a backup']
    operator.type(re.sub(r'restore.from=\S*', 'restore.from=zk-backups', install) + TLS)
    assert 'fetched ' in operator.type(show_log)
    operator.type(unset)
    operator.settle(3)


def override_the_wait_of_a_pod(operator):
    """Pod 0 cannot be scheduled, so pod 2 waits."""
    show_log, override = MANUAL['A pod is stuck in Terminating']
    operator.type('kubectl cordon node && kubectl delete pod {0}-0 && kubectl delete pod {0}-2 --wait=false'.format(SET))
    operator.node.until(lambda: 'not ok to stop server 3' in operator.type(show_log), 'the reason for the wait')
    operator.type(override, code=None)  # the container may exit before the command does
    operator.node.until(lambda: operator.pods()[SET + '-2']['status']['phase'] == 'Pending', 'the successor of pod 2')
    operator.type('kubectl uncordon node')
    operator.settle(3)


@pytest.mark.timeout(2400)  # the first run also builds the guest
def test_a_restored_release_has_the_backup_and_can_be_deleted(image):
    operator = Operator(Node())
    operator.check_out(CHART, image, 'present')
    load = operator.install()
    load.wait_for_progress(4)
    writer, = load.writers
    saved, counter = set(writer.certain), writer.counter
    back_up(operator)
    load.wait_for_progress(4)
    operator.check(load.stop())

    load.disconnect()  # a restore expires all sessions, and undoes the writes after the backup
    writer.possible, writer.certain, writer.counter = writer.possible | writer.certain, saved, counter
    restore(operator)
    operator.check(load, sessions_kept=False)
    override_the_wait_of_a_pod(operator)
    operator.type('kubectl delete namespace %s --wait=false' % NAMESPACE)
    operator.node.until(lambda: not operator.pods(), 'the end of all pods')
    assert operator.node.guest.run('pgrep zkserver', code=None) == ''
