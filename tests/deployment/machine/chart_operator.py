"""chart_operator.py -- types the manual's commands for the Helm chart, and checks the pods under a real kubelet."""

import base64
import re
import shutil
from pathlib import Path

from harness import certificates, cleanup
from harness.load import Load
from harness.processes import run
from machine.guest import SECONDS
from manual.pages import Page, sections_of

NAMESPACE, SET, REPOSITORY = 'coordination', 'zk-paddock', 'registry.example.org/paddock'
CORE = '/api/v1/namespaces/' + NAMESPACE
TLS = ' --set tls.secret=zk-tls'
MANUAL = {heading: [command.text for command in commands]
          for heading, commands in sections_of(Page('docs/kubernetes.md')).items()}


class Operator:
    """Someone who types commands in a source directory, in a namespace that admits only `restricted` pods."""

    def __init__(self, node):
        self.node, self.home = node, Path(cleanup.folder())
        self.env = {**node.env, 'KUBECONFIG': shutil.copy(node.env['KUBECONFIG'], self.home)}
        node.ask('POST', '/api/v1/namespaces', {'metadata': {
            'name': NAMESPACE, 'labels': {'pod-security.kubernetes.io/enforce': 'restricted'}}})
        self.type('kubectl config set-context --current --namespace ' + NAMESPACE)
        self.tls = self._create_certificates()

    def type(self, command, **arguments):
        __tracebackhide__ = True
        print('$', command)
        return run('sh', '-c', command, cwd=self.home, env=self.env, seconds=SECONDS, **arguments).stdout

    def _create_certificates(self):
        """Creates the secret, and returns kazoo's options."""
        authority = certificates.Authority(self.home)
        authority.issue('client', '/CN=client')
        authority.issue('tls', '/CN=zk', 'DNS:{0}.{1}.svc,DNS:*.{0}-headless.{1}.svc.cluster.local'.format(SET, NAMESPACE))
        self.type('kubectl create secret generic zk-tls --from-file=tls.key,tls.crt --from-file=ca.crt=ca.pem')
        return {'use_ssl': True, 'verify_certs': False, 'ca': authority.path('ca.pem'),
                'certfile': authority.path('client.pem'), 'keyfile': authority.path('client.pem')}

    def check_out(self, chart, image, version):
        """Pushes IMAGE and takes CHART. VERSION tells two commits apart that have the same version number."""
        self.node.add_image(image, '%s:%s' % (REPOSITORY, version))
        copy = self.home / 'installer/helm/paddock'
        shutil.rmtree(copy, ignore_errors=True)
        shutil.copytree(chart, copy)
        (copy / 'Chart.yaml').write_text(re.sub('appVersion:.*', 'appVersion: ' + version, (copy / 'Chart.yaml').read_text()))

    def install(self):
        """Installs three servers from the chart that is checked out; returns a Load on their Service."""
        install, health = MANUAL['Install']
        self.type(install + TLS)
        self.settle(3)
        assert 'healthy' in self.type(health)
        service = self.node.ask('GET', CORE + '/services/' + SET)['spec']['clusterIP']
        return Load([service + ':2281'], count=1, pause=0.5, timeout=40, **self.tls)

    def pods(self):
        return self.node.pods(NAMESPACE, 'app.kubernetes.io/name=paddock')

    def voters(self):
        secret = base64.b64decode(self.node.ask('GET', CORE + '/secrets/%s-superuser' % SET)['data']['auth'])
        text = self.type('kubectl exec -i %s-0 -- zkcli --auth - config' % SET, input=secret + b'\n', code=None)
        return sorted(map(int, re.findall(r'^server\.(\d+)=.*:participant', text, re.M)))

    def settle(self, replicas):
        """Waits until so many pods are ready, and they are the voters."""
        def is_ready(pod):
            states = pod['status'].get('containerStatuses')
            return 'deletionTimestamp' not in pod['metadata'] and states and all(state['ready'] for state in states)

        self.node.until(lambda: [True] * replicas == list(map(is_ready, self.pods().values())), '%d ready pods' % replicas)
        self.node.until(lambda: self.voters() == list(range(1, replicas + 1)), '%d voters' % replicas)

    def check(self, load, sessions_kept=True):
        """Every pod has all that LOAD has written, and no container has had to be restarted."""
        for pod in self.pods().values():
            load.check_server(pod['status']['podIP'] + ':2281', sessions_kept, **self.tls)
            assert [state['restartCount'] for state in pod['status']['containerStatuses']] == [0, 0]
        print(load.describe())
