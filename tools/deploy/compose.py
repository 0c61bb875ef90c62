"""Plays Docker for the Compose file."""
import json
import os
import subprocess

import containers
from network import LoadBalancer
from ring import check


class Compose:
    """Leaving the with block kills the containers. Only they can resolve the names of the services."""

    def __init__(self, lab):
        self.lab = lab
        model = lab.cluster.run('docker-compose', '--file', lab.home / 'deploy/compose.yaml', 'config', '--format=json')
        self.services = json.loads(model.replace('$$', '$'))['services']
        self.addresses = {name: lab.network.connect() for name in self.services}
        self.launchers = {}
        self.processes = {}
        lab.network.zones.append(self.resolve)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.kill()
            process.wait()

    def resolve(self, name, asker):
        return [self.addresses[name]] if name in self.addresses and asker in self.addresses.values() else []

    def directory(self, *names):
        directory = self.lab.work.joinpath(*names)
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        os.chown(directory, self.lab.server.user, self.lab.server.user)
        return directory

    def start(self, name):
        service, image, address = self.services[name], self.lab.server, self.addresses[name]
        sandbox = containers.Sandbox(self.directory('sandboxes', f'compose.{name}'), address, name, ['.'])
        mounts = [(self.directory('volumes', volume['source']), volume['target'], 'rw') for volume in service['volumes']]
        mounts += [(self.directory('tmpfs', name), mount.partition(':')[0], 'rw') for mount in service['tmpfs']]
        self.launchers[name] = containers.write_launcher(sandbox, name, image, service.get('environment', {}), mounts,
                                                         (image.user, image.user, [image.user]),
                                                         service.get('working_dir', '/'))
        command = (service.get('entrypoint') or image.entrypoint) + service['command']
        self.processes[name] = containers.start(self.launchers[name], command, self.lab.work / f'compose.{name}.log')
        for port in service.get('ports', []):
            LoadBalancer((port['host_ip'], int(port['published'])), lambda port=port: [(address, port['target'])])

    def is_healthy(self, name):
        check(self.processes[name].poll() is None, f'{name} exited with code {self.processes[name].returncode}')
        _, *command = self.services[name]['healthcheck']['test']
        return subprocess.run([self.launchers[name], *command], capture_output=True).returncode == 0

    def up(self):
        nodes = [name for name, service in self.services.items() if 'depends_on' in service]
        for name in self.services.keys() - nodes:
            self.start(name)
            self.lab.wait(lambda: self.processes[name].poll() is not None, f'the service {name} to complete')
            check(self.processes[name].returncode == 0, f'the service {name} failed')
        for name in nodes:
            self.start(name)
        for name in nodes:
            self.lab.wait(lambda: self.is_healthy(name), f'{name} to be healthy')
