"""The procedures of docs/guides/install.md and kubernetes.md, under load."""
import json
import os
import shlex
import threading
import time
from pathlib import Path

import containers
from archive import report
from compose import Compose
from guide import Guide
from kubelet import Kubelet
from ledger import Ledger
from network import Network
from ring import Failure, Unavailable, check, check_equal

# Only ends a wait that would never end. Seconds, before the slowdown.
TIMEOUT = 300
# The time in which a revocation must end all calls, which the guide states. Seconds, before the slowdown.
REVOCATION_TIME = 10


class Lab:
    """The parts that all scenarios use."""

    def __init__(self, cluster, home, work, slowdown):
        self.cluster, self.home, self.work, self.slowdown = cluster, home, work, slowdown
        self.server = containers.server_image(home)
        self.application = containers.application_image(self.server)
        self.network = Network()
        cluster.start()
        cluster.start_controllers()
        for namespace in ('default', 'shop', 'cart'):
            cluster.restrict(namespace)
        images = {'kringle': self.server, 'shop': self.application, 'cart': self.application}
        self.kubelet = Kubelet(cluster, self.network, images, work, slowdown, outsiders={'shop'})
        # The pods that may exit, and be restarted.
        self.may_exit = []

    def wait(self, condition, what):
        """Polls until a condition returns a true value, and returns that value. Fails if a container crashes."""
        deadline = time.monotonic() + TIMEOUT * self.slowdown
        cause = ''
        while time.monotonic() < deadline:
            for error in self.kubelet.errors:
                raise Failure(error)
            for pod, incident in self.kubelet.incidents:
                check(pod in self.may_exit, f'{pod.name} {incident}; see {pod.log.name}')
            try:
                if result := condition():
                    return result
            except Unavailable as problem:
                cause = f' ({problem})'
            time.sleep(1)
        raise Failure(f'waited {TIMEOUT * self.slowdown:.0f} s for {what}{cause}')

    def guide(self, name):
        path = f'{Path(__file__).resolve().parent}/bin:{self.home}/bin:{os.environ["PATH"]}'
        environment = {**self.cluster.environment, 'PATH': path, 'SANDBOXES': str(self.work / 'sandboxes')}
        return Guide(self.home, self.work / f'commands-{name}.log', environment, self.wait)

    def pods(self, namespace):
        return [pod for pod in self.kubelet.pods.values() if pod.namespace == namespace]

    def await_pods(self, namespace, count, replacing=()):
        """Waits until a namespace has this many pods, all ready and none of them among the given ones."""
        def settled():
            pods = self.pods(namespace)
            return len(pods) == count and all(
                pod.is_ready and not pod.deleted.is_set() and pod not in replacing for pod in pods) and pods

        return self.wait(settled, f'{count} ready pods in the namespace {namespace}')

    def verify(self, namespace, count, replacing=()):
        pods = self.await_pods(namespace, count, replacing)
        ledger = Ledger(self.work, f'{namespace}.*.log', self.wait)
        report(f'  {ledger.verify([pod.log for pod in pods], pods[0].address)}')

    def remove(self, namespace):
        self.may_exit += self.pods(namespace)
        self.cluster.run('kubectl', 'delete', 'deployment,statefulset', '--all', '--namespace', namespace)
        self.wait(lambda: not self.pods(namespace), f'the pods in the namespace {namespace} to stop')


class Fleet:
    """Three servers, and five copies of an application that reach them only through the Service."""

    def __init__(self, lab):
        self.lab = lab
        self.guide = lab.guide('clients')

    def members(self):
        """Returns the ids of the members by name. The request goes through the Service, as from any HTTPS client."""
        self.guide.run('kubectl exec kringle-0 -c kringle -- kringle ring --json --token "$KRINGLE_TOKEN" '
                       '--node https://kringle.default.svc:7070 --ca /var/lib/kringle/data/node.crt > ring.json')
        return {node['name']: node['id'] for node in json.loads((self.lab.home / 'ring.json').read_text())['nodes']}

    def verify(self, servers, replacing=()):
        self.lab.await_pods('default', servers, replacing)
        self.guide.run('on kringle-0 status --wait 10m')
        members = self.members()
        check_equal(sorted(members), [f'kringle-{number}' for number in range(servers)], 'the members')
        self.lab.verify('shop', 5, replacing)
        return members

    def run(self):
        lab, guide = self.lab, self.guide
        report('installing three servers, and five clients with one Secret')
        for number in (1, 2):
            guide.follow('Install', number)
        guide.follow('An application as a client')
        self.verify(3)
        self.update()
        report('giving all pods new addresses at once')
        old = lab.pods('default') + lab.pods('shop')
        guide.run('kubectl delete pods --all --wait=false; kubectl delete pods --all --wait=false --namespace shop')
        self.verify(3, replacing=old)
        report('scaling up to five servers')
        guide.follow('Scale up')
        self.rebalance(self.verify(5))
        self.scale_down()
        self.revoke()
        lab.remove('shop')
        lab.remove('default')

    def update(self):
        report('updating the servers, of which the first is not ready')
        old = self.lab.pods('default')
        [first] = [pod for pod in old if pod.name == 'kringle-0']
        first.stays_unready = True
        first.set_ready(False)
        counts = []
        is_over = threading.Event()

        def count_ready():
            while not is_over.wait(0.1):
                counts.append(sum(pod.is_ready and not pod.deleted.is_set() for pod in self.lab.pods('default')))

        threading.Thread(target=count_ready, daemon=True).start()
        self.guide.follow('Update')
        is_over.set()
        check_equal(min(counts), 2, 'the lowest number of ready servers during the update')
        self.verify(3, replacing=old)
        report('updating the clients')
        old = self.lab.pods('shop')
        self.guide.run('kubectl rollout restart deployment shop --namespace shop')
        self.verify(3, replacing=old)

    def rebalance(self, before):
        report('rebalancing')
        self.guide.follow('Rebalance')
        after = self.verify(5)
        moved = [name for name in after if after[name] != before[name]]
        check(moved, 'the rebalance moved no node, so it was not tested')
        report(f'renewing the certificates, which recreates all servers; {", ".join(sorted(moved))} had moved')
        old = self.lab.pods('default')
        self.guide.follow('Renew certificates')
        check_equal(self.verify(5, replacing=old), after, 'the ids of the recreated pods')

    def scale_down(self):
        report('scaling down to three servers; a container restarts after its node has left')
        self.guide.follow('Scale down', 1)
        left = sorted(self.lab.pods('default'), key=lambda pod: pod.name)[3:]
        # Until its probe has failed often enough, the Service still sends requests to a node that has left.
        self.lab.wait(lambda: not any(pod.is_ready for pod in left), 'the nodes that have left to be unready')
        last = left[-1]
        self.lab.may_exit.append(last)
        last.process.kill()
        self.lab.wait(lambda: last.restarts and last.probe(last.container['livenessProbe']), 'kringle-4 to restart')
        self.lab.verify('shop', 5)
        check('kringle-4' not in self.members() and not last.is_ready, 'kringle-4 has joined again')
        self.guide.follow('Scale down', 2)
        self.verify(3)

    def revoke(self):
        report('revoking the token of the clients')
        lab, pods = self.lab, self.lab.pods('shop')
        ledger = Ledger(lab.work, 'shop.*.log', lab.wait)
        lab.may_exit += pods
        self.guide.follow('An application as a client', 2)
        began = time.monotonic()
        lab.wait(lambda: all(ledger.events(pod.log)['ended'] for pod in pods), 'all clients to end')
        took = time.monotonic() - began
        check(took <= REVOCATION_TIME * lab.slowdown, f'the clients ended only after {took:.0f} s')
        report(f'  all five ended within {took:.0f} s: {ledger.events()["ended"][0]}')
        pods[0].process.kill()
        refusals = lab.wait(lambda: ledger.events(pods[0].log)['cannot-start'], 'a restarted client to be refused')
        for reason in ledger.events()['ended'] + refusals:
            check('token' in reason, f'an error does not name the token as its cause: {reason}')
        report(f'  a restarted client is refused: {refusals[0]}')


def clients(lab):
    Fleet(lab).run()


def embedded(lab):
    guide = lab.guide('embedded')
    report('starting three embedded members with one credential')
    guide.follow('An application as a member', 1)
    lab.verify('cart', 3)
    report('updating the embedded members')
    old = lab.pods('cart')
    guide.follow('An application as a member', 2)
    lab.verify('cart', 3, replacing=old)
    lab.remove('cart')


def compose(lab):
    guide = lab.guide('compose')
    report('starting the Compose file, and a client on the host')
    with Compose(lab) as project:
        project.up()
        for number in (1, 2):
            guide.follow('Containers', number)
        log = lab.work / 'host.shop.log'
        command = shlex.join(lab.application.entrypoint).replace('/opt/kringle', str(lab.home))
        project.processes['host'] = guide.start(f'exec {containers.JAVA_HOME}/bin/{command}', log)
        report(f'  {Ledger(lab.work, log.name, lab.wait).verify([log], "127.0.0.1")}')


SCENARIOS = {scenario.__name__: scenario for scenario in (clients, embedded, compose)}
