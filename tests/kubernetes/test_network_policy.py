"""Tests the NetworkPolicy that the Helm chart renders, without a cluster."""

import json
import shutil

import pytest
import yaml

from harness.processes import run
from kubernetes.cluster import CHART, find_helm

BETWEEN_SERVERS = {2888, 3888, 7001}
ALL_PORTS = set(range(1, 65536))


@pytest.fixture
def render(folder):
    """Returns the objects by kind, or the error if CODE is not 0."""
    def template(values, code=0, chart=CHART):
        done = run(find_helm(), 'template', 'zk', chart, '-f', '-', input=json.dumps(values), code=code, env={'HOME': folder})
        return done.stderr if code else {each['kind']: each for each in yaml.safe_load_all(done.stdout) if each}

    return template


def tcp_ports(rule):
    return {port for each in rule['ports'] if each['protocol'] == 'TCP'
            for port in range(each['port'], each.get('endPort', each['port']) + 1)}


@pytest.mark.parametrize('master_port', [None, 2191, '2889', 65535])
def test_only_the_ports_between_servers_are_closed_to_other_pods(render, master_port):
    objects = render({'config': {'observerMasterPort': master_port}} if master_port else {})
    closed = BETWEEN_SERVERS | ({int(master_port)} if master_port else set())
    policy, servers = objects['NetworkPolicy']['spec'], objects['StatefulSet']['spec']['selector']
    private, public = policy['ingress']
    assert policy['podSelector'] == servers and policy['policyTypes'] == ['Ingress']
    assert private['from'] == [{'podSelector': servers}] and tcp_ports(private) == closed
    assert 'from' not in public and ALL_PORTS ^ tcp_ports(public) == closed


def test_a_value_admits_other_peers_and_another_removes_the_policy(render):
    peers = [{'podSelector': {'matchLabels': {'app': 'shadow'}}}, {'ipBlock': {'cidr': '10.20.0.0/24'}}]
    assert render({'networkPolicy': {'extraPeers': peers}})['NetworkPolicy']['spec']['ingress'][0]['from'][1:] == peers
    assert 'NetworkPolicy' not in render({'networkPolicy': {'enabled': False}})
    assert 'no effect' in render({'networkPolicy': {'enabled': False, 'extraPeers': peers}}, code=1)
    assert 'extraPeers' in render({'networkPolicy': {'extraPeers': [{'matchLabels': {'app': 'shadow'}}]}}, code=1)


def test_an_upgrade_that_reuses_older_values_gets_the_policy(render, folder):
    chart = shutil.copytree(CHART, folder + '/chart')
    with open(chart + '/values.yaml') as file:
        values = yaml.safe_load(file)
    del values['networkPolicy']
    with open(chart + '/values.yaml', 'w') as file:
        yaml.safe_dump(values, file)
    assert render({}, chart=chart)['NetworkPolicy'] == render({})['NetworkPolicy']
