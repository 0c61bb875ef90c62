"""Plays the kubelet, kube-proxy and the cluster's DNS for the pods and Services of a real API server."""
import base64
import contextlib
import http.client
import os
import re
import ssl
import subprocess
import threading
import time
import traceback

import containers
from network import DOMAIN, LoadBalancer, in_background, ip
from ring import Failure, Unavailable, check

MACHINES = 5
# The delays before a container is restarted. Seconds.
FIRST_BACKOFF = 10
MAX_BACKOFF = 300


def timestamp():
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())


def expand(text, variables):
    return re.sub(r'\$\$|\$\((\w+)\)', lambda found: variables.get(found[1], found[0]) if found[1] else '$', text)


class Pod:
    """Runs a pod, which has one container besides its init containers, on a thread of its own."""

    def __init__(self, kubelet, document):
        self.kubelet = kubelet
        self.metadata, self.spec = document['metadata'], document['spec']
        self.name, self.namespace = self.metadata['name'], self.metadata['namespace']
        self.path = f'/api/v1/namespaces/{self.namespace}/pods/{self.name}'
        [self.container] = self.spec['containers']
        self.address = kubelet.network.connect()
        self.machine = f'192.0.2.{kubelet.machine_for(self)}'
        search = [f'{self.namespace}.svc.{DOMAIN}', f'svc.{DOMAIN}', DOMAIN]
        self.sandbox = containers.Sandbox(kubelet.work / 'sandboxes' / self.address, self.address, self.name, search)
        self.log = kubelet.work / f'{self.namespace}.{self.name}.log'
        self.is_ready = False
        self.stays_unready = False
        self.deleted = threading.Event()
        self.process = None
        self.restarts = 0

    def run(self):
        self.sandbox.directory.mkdir(parents=True)
        self.call('POST', f'{self.path}/binding', {'metadata': {'name': self.name}, 'target': {'name': self.machine}})
        self.set_ready(False)
        for container in self.spec.get('initContainers', []):
            self.supervise(container, is_init=True)
        self.supervise(self.container, is_init=False)
        self.kubelet.network.disconnect(self.address)
        self.call('DELETE', self.path, {'gracePeriodSeconds': 0, 'preconditions': {'uid': self.metadata['uid']}})

    def call(self, *request):
        while True:
            with contextlib.suppress(Unavailable):
                return self.kubelet.cluster.request(*request)
            time.sleep(1)

    def set_ready(self, is_ready):
        self.is_ready = is_ready
        condition = {'type': 'Ready', 'status': str(is_ready), 'lastTransitionTime': timestamp()}
        self.call('PATCH', f'{self.path}/status', {
            'metadata': {'uid': self.metadata['uid']},
            'status': {'phase': 'Running', 'podIP': self.address, 'conditions': [condition]}})

    def secret(self, name):
        document = self.call('GET', f'/api/v1/namespaces/{self.namespace}/secrets/{name}')
        check(document, f'{self.name} needs the Secret {name}, which does not exist')
        return {key: base64.b64decode(value) for key, value in document['data'].items()}

    def variables(self, container):
        fields = {'metadata.name': self.name, 'metadata.namespace': self.namespace, 'status.podIP': self.address,
                  'status.hostIP': self.machine, 'spec.nodeName': self.machine}
        result = {}
        for variable in container.get('env', []):
            source = variable.get('valueFrom', {})
            if reference := source.get('secretKeyRef'):
                result[variable['name']] = self.secret(reference['name'])[reference['key']].decode()
            elif source:
                result[variable['name']] = fields[source['fieldRef']['fieldPath']]
            else:
                result[variable['name']] = expand(variable.get('value', ''), result)
        return result

    def volume(self, name):
        """Returns the directory of a volume. As in Kubernetes, it belongs to root and to the pod's fsGroup."""
        volume = next(volume for volume in self.spec['volumes'] if volume['name'] == name)
        group = self.spec['securityContext'].get('fsGroup', 0)
        directory = self.sandbox.directory / 'volumes' / name
        if claim := volume.get('persistentVolumeClaim'):
            path = f'/api/v1/namespaces/{self.namespace}/persistentvolumeclaims/{claim["claimName"]}'
            directory = self.kubelet.work / 'claims' / self.call('GET', path)['metadata']['uid']
        directory.mkdir(parents=True, exist_ok=True)
        os.chown(directory, 0, group)
        directory.chmod(0o2777 if 'emptyDir' in volume else 0o2775)
        if secret := volume.get('secret'):
            files = self.secret(secret['secretName'])
            if 'items' in secret:
                files = {item['path']: files[item['key']] for item in secret['items']}
            for file, content in files.items():
                (directory / file).write_bytes(content)
                (directory / file).chmod(secret['defaultMode'] | (0o440 if group else 0))
        return directory

    def start(self, container):
        image = self.kubelet.images[container['image'].rpartition('/')[2].partition(':')[0]]
        security = self.spec['securityContext']
        user = security['runAsUser'], security['runAsGroup'], [security.get('fsGroup', security['runAsGroup'])]
        mounts = [(self.volume(mount['name']), mount['mountPath'], 'ro' if mount.get('readOnly') else 'rw')
                  for mount in container.get('volumeMounts', [])]
        variables = self.variables(container)
        launcher = containers.write_launcher(self.sandbox, container['name'], image, variables, mounts, user)
        default_arguments = [] if 'command' in container else image.command
        command = container.get('command', image.entrypoint) + container.get('args', default_arguments)
        return containers.start(launcher, [expand(word, variables) for word in command], self.log)

    def supervise(self, container, is_init):
        """Restarts a container until the pod is deleted, or until an init container succeeds."""
        backoff = 0
        while not self.deleted.wait(backoff):
            process = self.process = self.start(container)
            self.watch(container, process)
            if process.poll() is None:
                self.stop(container, process)
            elif is_init and process.returncode == 0:
                return
            else:
                self.kubelet.note_incident(self, f'exited with code {process.returncode}')
            self.set_ready(False)
            backoff = min(max(2 * backoff, FIRST_BACKOFF), MAX_BACKOFF) if self.restarts else 0
            self.restarts += 1

    def watch(self, container, process):
        """Probes a container. Returns when it exits, fails a probe that restarts it, or is to be deleted."""
        has_started = 'startupProbe' not in container
        due, failures = {}, {}
        began = time.monotonic()
        while process.poll() is None and not self.deleted.wait(0.2):
            for kind in ('livenessProbe', 'readinessProbe') if has_started else ('startupProbe',):
                probe = container.get(kind)
                if not probe or time.monotonic() < due.get(kind, began + probe.get('initialDelaySeconds', 0)):
                    continue
                due[kind] = time.monotonic() + probe['periodSeconds']
                failures[kind] = 0 if self.probe(probe) else failures.get(kind, 0) + 1
                has_failed = failures[kind] >= probe['failureThreshold'] * self.kubelet.slowdown
                if kind == 'readinessProbe':
                    if has_failed if self.is_ready else not (failures[kind] or self.stays_unready):
                        self.set_ready(not self.is_ready)
                elif has_failed:
                    self.kubelet.note_incident(self, f'failed its {kind}')
                    return
                elif not failures[kind]:
                    has_started = True

    def port(self, name):
        return next((port['containerPort'] for port in self.container['ports'] if port['name'] == name), name)

    def probe(self, probe):
        request = probe['httpGet']
        options = {'timeout': probe['timeoutSeconds'] * self.kubelet.slowdown}
        if request['scheme'] == 'HTTPS':
            connection = http.client.HTTPSConnection(self.address, self.port(request['port']), **options,
                                                     context=self.kubelet.unverified)
        else:
            connection = http.client.HTTPConnection(self.address, self.port(request['port']), **options)
        try:
            connection.request('GET', request['path'])
            return 200 <= connection.getresponse().status < 400
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def stop(self, container, process):
        check('lifecycle' not in container, 'lifecycle hooks are not implemented')
        process.terminate()
        try:
            # A JVM that has no handler of its own for SIGTERM exits with 143.
            if process.wait(self.spec['terminationGracePeriodSeconds'] * self.kubelet.slowdown) not in (0, 143):
                self.kubelet.note_incident(self, f'stopped with exit code {process.returncode}')
        except subprocess.TimeoutExpired:
            self.kubelet.note_incident(self, 'was killed at the end of its grace period')
            process.kill()
            process.wait()


class Kubelet:
    """Follows the API server. The pods of the namespaces in outsiders cannot resolve the names of other pods."""

    def __init__(self, cluster, network, images, work, slowdown, outsiders):
        self.cluster, self.network, self.images = cluster, network, images
        self.work, self.slowdown, self.outsiders = work, slowdown, outsiders
        self.pods = {}
        self.services = {}
        self.balancers = {}
        # Exits and kills that nobody has asked for, as pairs of a pod and a text.
        self.incidents = []
        # Faults of this class, which end the test.
        self.errors = []
        self.unverified = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.unverified.check_hostname = False
        self.unverified.verify_mode = ssl.CERT_NONE
        network.zones.append(self.resolve)
        in_background(self.guarded, self.follow)

    def guarded(self, task):
        try:
            task()
        except Exception as problem:  # Reported by the main thread.
            self.errors.append(str(problem) if isinstance(problem, Failure) else traceback.format_exc())

    def note_incident(self, pod, text):
        self.incidents.append((pod, text))
        with pod.log.open('a') as log:
            print(f'== {pod.name} {text}', file=log)

    def machine_for(self, pod):
        """Spreads the pods of a workload over the machines, as their preferred anti-affinity asks."""
        taken = [other.machine for other in self.pods.values()
                 if other.namespace == pod.namespace and other.container['name'] == pod.container['name']]
        return min(range(1, MACHINES + 1), key=lambda number: taken.count(f'192.0.2.{number}'))

    def follow(self):
        while True:
            with contextlib.suppress(Unavailable):
                self.follow_services(self.cluster.request('GET', '/api/v1/services')['items'])
                self.follow_pods(self.cluster.request('GET', '/api/v1/pods')['items'])
            time.sleep(1)

    def follow_pods(self, documents):
        current = {document['metadata']['uid']: document for document in documents}
        for uid, pod in self.pods.items():
            if uid not in current or 'deletionTimestamp' in current[uid]['metadata']:
                pod.deleted.set()
        self.pods = {uid: pod for uid, pod in self.pods.items() if uid in current}
        for uid, document in current.items():
            if uid not in self.pods:
                pod = Pod(self, document)
                self.pods = {**self.pods, uid: pod}
                # For the commands that the stand-in for kubectl handles.
                link = self.work / 'sandboxes' / f'{pod.namespace}.{pod.name}'
                link.parent.mkdir(exist_ok=True)
                link.unlink(missing_ok=True)
                link.symlink_to(pod.address)
                in_background(self.guarded, pod.run)

    def follow_services(self, documents):
        self.services = {(service['metadata']['name'], service['metadata']['namespace']): service['spec']
                         for service in documents if 'selector' in service['spec']}
        for key, service in self.services.items():
            for port in service['ports']:
                address = service['clusterIP'], port['port']
                if service['clusterIP'] != 'None' and address not in self.balancers:
                    ip(f'address replace {service["clusterIP"]}/32 dev pods')
                    self.balancers[address] = LoadBalancer(address, lambda key=key, port=port: [
                        (pod.address, pod.port(port['targetPort'])) for pod in self.endpoints(*key)])

    def endpoints(self, name, namespace):
        service = self.services.get((name, namespace))
        return [pod for pod in self.pods.values()
                if service and pod.namespace == namespace and service['selector'].items() <= pod.metadata['labels'].items()
                and (service.get('publishNotReadyAddresses') or pod.is_ready and not pod.deleted.is_set())]

    def resolve(self, name, asker):
        found = re.fullmatch(rf'(?:([^.]+)\.)?([^.]+)\.([^.]+)\.svc\.{DOMAIN}', name)
        if not found or found.group(2, 3) not in self.services:
            return []
        host, service, namespace = found.groups()
        if (address := self.services[service, namespace]['clusterIP']) != 'None':
            return [] if host else [address]
        if any(pod.address == asker and pod.namespace in self.outsiders for pod in self.pods.values()):
            return []
        return [pod.address for pod in self.endpoints(service, namespace)
                if not host or (pod.spec.get('hostname'), pod.spec.get('subdomain')) == (host, service)]
