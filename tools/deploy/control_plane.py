"""A real Kubernetes API server with etcd on loopback, and optionally the controllers of workloads."""
import contextlib
import http.client
import json
import os
import secrets
import shutil
import ssl
import subprocess
from pathlib import Path

from archive import CannotStart
from ring import Unavailable, await_true, check, reserve_port

PACKAGES = 'kubernetes-helm kubernetes-server kubernetes-client etcd docker-compose'
PROGRAMS = ('helm', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'etcd', 'docker-compose')
CONTROLLERS = 'statefulset,deployment,replicaset,disruption,garbagecollector,pvc-protection'


def require_programs():
    if missing := [program for program in PROGRAMS if not shutil.which(program)]:
        raise CannotStart(f'not on the PATH: {", ".join(missing)}. Install them with\n'
                          f'  micromamba create -p DIRECTORY -c conda-forge {PACKAGES}\n'
                          'and add DIRECTORY/bin to the PATH')
    if not shutil.which('openssl'):
        raise CannotStart('openssl is not on the PATH; install the package openssl')


class ControlPlane:
    """Leaving the with block kills the processes."""

    def __init__(self, work):
        self.work = work
        self.home = work / 'control-plane'
        self.token = secrets.token_hex(16)
        self.processes = {}
        self.reservations = contextlib.ExitStack()
        self.port = reserve_port(self.reservations)
        self.tls = None
        # Keeps the programs away from the user's own clusters and caches.
        self.environment = {**os.environ, 'HOME': str(self.home), 'KUBECONFIG': str(self.home / 'kubeconfig')}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.kill()
            process.wait()
        self.reservations.close()

    def run(self, *command, script=None):
        """Returns the output of a program such as helm or kubectl, which must succeed."""
        result = self.attempt(*command, script=script)
        check(result.returncode == 0, f'{" ".join(map(str, command))} failed:\n{result.stdout}{result.stderr}')
        return result.stdout

    def attempt(self, *command, script=None):
        return subprocess.run(command, input=script or '', env=self.environment, capture_output=True, text=True)

    def launch(self, program, *options):
        with (self.work / f'{program}.log').open('w') as log:
            # Go would spend a fifth of the start on collecting garbage.
            self.processes[program] = subprocess.Popen([program, *options], env={**self.environment, 'GOGC': '400'},
                                                       stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def write_credentials(self):
        self.home.mkdir(mode=0o700)
        self.run('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj',
                 '/CN=kubernetes', '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', self.home / 'key.pem', '-out',
                 self.home / 'certificate.pem')
        self.tls = ssl.create_default_context(cafile=self.home / 'certificate.pem')
        (self.home / 'tokens.csv').write_text(f'{self.token},admin,admin,system:masters\n')
        server = {'server': f'https://127.0.0.1:{self.port}', 'certificate-authority': 'certificate.pem'}
        Path(self.environment['KUBECONFIG']).write_text(json.dumps({
            'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'local',
            'clusters': [{'name': 'local', 'cluster': server}],
            'users': [{'name': 'admin', 'user': {'token': self.token}}],
            'contexts': [{'name': 'local', 'context': {'cluster': 'local', 'user': 'admin'}}]}))

    def start(self):
        self.write_credentials()
        etcd, peer = (f'http://127.0.0.1:{reserve_port(self.reservations)}' for _ in range(2))
        self.launch('etcd', f'--data-dir={self.home}/etcd', f'--listen-client-urls={etcd}',
                    f'--advertise-client-urls={etcd}', f'--listen-peer-urls={peer}')
        key, certificate = self.home / 'key.pem', self.home / 'certificate.pem'
        self.launch('kube-apiserver', f'--etcd-servers={etcd}', '--bind-address=127.0.0.1',
                    f'--secure-port={self.port}', '--advertise-address=127.0.0.1', '--endpoint-reconciler-type=none',
                    f'--tls-cert-file={certificate}', f'--tls-private-key-file={key}',
                    f'--token-auth-file={self.home}/tokens.csv', '--service-account-issuer=https://kubernetes',
                    f'--service-account-key-file={certificate}', f'--service-account-signing-key-file={key}',
                    '--service-cluster-ip-range=10.96.0.0/24', '--disable-admission-plugins=ServiceAccount',
                    # Both use features that an old etcd lacks, or that only a large cluster needs.
                    '--watch-cache=false', '--enable-priority-and-fairness=false')
        await_true(self.is_ready, 'the API server')

    def is_ready(self):
        for program, process in self.processes.items():
            check(process.poll() is None, f'{program} exited:\n{(self.work / f"{program}.log").read_text()[-2000:]}')
        return self.request('GET', '/api/v1/namespaces/default')

    def start_controllers(self):
        self.launch('kube-controller-manager', f'--kubeconfig={self.environment["KUBECONFIG"]}', '--secure-port=0',
                    '--leader-elect=false', f'--controllers={CONTROLLERS}')

    def restrict(self, namespace):
        """Creates a namespace, or changes it, so that it admits only pods of the Pod Security level 'restricted'."""
        labels = {f'pod-security.kubernetes.io/{mode}': 'restricted' for mode in ('enforce', 'warn')}
        document = {'apiVersion': 'v1', 'kind': 'Namespace', 'metadata': {'name': namespace, 'labels': labels}}
        self.run('kubectl', 'apply', '--server-side', '-f', '-', script=json.dumps(document))

    def request(self, method, path, body=None):
        """Returns the response, or None if the object does not exist or has been replaced."""
        connection = http.client.HTTPSConnection('127.0.0.1', self.port, context=self.tls, timeout=60)
        kind = 'merge-patch+json' if method == 'PATCH' else 'json'
        try:
            connection.request(method, path, body and json.dumps(body),
                               {'Authorization': f'Bearer {self.token}', 'Content-Type': f'application/{kind}'})
            response = connection.getresponse()
            text = response.read().decode()
        except (OSError, http.client.HTTPException) as problem:
            raise Unavailable(f'{method} {path}: {problem!r}') from problem
        finally:
            connection.close()
        if response.status in (404, 409):
            return None
        if response.status >= 500:
            raise Unavailable(f'{method} {path}: {text}')
        check(response.status < 300, f'{method} {path} returned {response.status}: {text}')
        return json.loads(text)
