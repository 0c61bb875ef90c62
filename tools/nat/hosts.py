"""One JVM for each host of the laboratory, and handles for the nodes in it."""
import collections
import concurrent.futures
import itertools
import json
import os
import subprocess
import threading
import time
from pathlib import Path

from network import ADDRESSES

HERE = Path(__file__).resolve().parent
MEMBER_HOSTS = ('p1', 'p2', 'p3')
PORT = 7400
# Only ends a wait that would never end. Seconds.
TIMEOUT = 60
# The JVMs run too briefly for the optimizing compiler.
JVM_OPTIONS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-Xmx512m',
               '-Djava.util.concurrent.ForkJoinPool.common.parallelism=2']


class Failure(Exception):
    """The nodes broke a promise."""


class OperationError(Failure):
    """A call of the Java API failed."""


def check(condition, fault):
    if not condition:
        raise Failure(fault)


def await_true(condition, what):
    """Polls until a condition returns a true value, and returns that value."""
    deadline = time.monotonic() + TIMEOUT
    while not (result := condition()):
        check(time.monotonic() < deadline, f'waited {TIMEOUT} s for {what}')
        time.sleep(0.05)
    return result


def jdk_tool(name):
    return str(Path(os.environ['JAVA_HOME'], 'bin', name)) if os.environ.get('JAVA_HOME') else name


class Call(concurrent.futures.Future):
    """An operation in a JVM. Times are those of time.monotonic."""

    def __init__(self, description):
        super().__init__()
        self.description = description
        self.began = time.monotonic()
        self.ended = None

    def wait(self):
        try:
            return self.result(TIMEOUT)
        except concurrent.futures.TimeoutError:
            raise Failure(f'waited {TIMEOUT} s for {self.description}') from None


class Host:
    """A process of LabHost.java."""

    def __init__(self, command, log):
        self.log = log
        self.calls = {}
        self.numbers = itertools.count()
        self.writing = threading.Lock()
        # The times and texts of the messages of each topic and each pair of peers, in the order of arrival.
        self.received = collections.defaultdict(list)
        with log.open('a') as errors:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors,
                                            text=True)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            kind, key, value = json.loads(line)
            if kind == 'received':
                self.received[key].append((time.monotonic(), value))
                continue
            call = self.calls.pop(key)
            call.ended = time.monotonic()
            if kind == 'result':
                call.set_result(value)
            else:
                call.set_exception(OperationError(f'{call.description}: {value}'))

    def begin(self, node, operation, *arguments):
        call = Call(f'{operation} on {node}')
        with self.writing:
            number = next(self.numbers)
            self.calls[number] = call
            try:
                print(json.dumps([number, node, operation, *arguments]), file=self.process.stdin, flush=True)
            except BrokenPipeError:
                raise Failure(f'the JVM of {node} has exited; see {self.log}') from None
        return call

    def kill(self):
        self.process.kill()
        self.process.wait()


class Node:
    """A node with a data directory, and a certificate or the lab's token. It can restart on any host."""

    def __init__(self, lab, name, node_id):
        self.lab = lab
        self.name = name
        self.id = node_id
        self.data = str(lab.work / name)
        self.host = None
        self.credential = {}

    def start(self, host, settings):
        self.host = self.lab.host(host)
        seeds = [f'{ADDRESSES[seed]}:{PORT}' for seed in MEMBER_HOSTS]
        return self.begin('start', {'data': self.data, 'seeds': seeds, 'start-timeout': f'{TIMEOUT}s', **settings})

    def start_member(self, host, settings=None):
        return self.start(host, {'listen': f'{ADDRESSES[host]}:{PORT}', **(settings or {})})

    def start_client(self, host, settings=None):
        return self.start(host, {'client': True, **self.credential, **(settings or {})})

    def begin(self, operation, *arguments):
        return self.host.begin(self.name, operation, *arguments)

    def call(self, operation, *arguments):
        return self.begin(operation, *arguments).wait()

    def path_to(self, peer):
        return self.call('paths').get(peer.id, 'NONE').lower()

    def metric(self, name):
        """Returns the sum of a metric over its labels."""
        values = [float(line.split()[-1]) for line in self.call('metrics').splitlines()
                  if line.startswith((name + ' ', name + '{'))]
        check(values, f'{self.name} has no metric {name}')
        return sum(values)


class Lab:
    """The JVMs in a network. They end when the network is removed."""

    def __init__(self, network, work, class_path):
        self.network = network
        self.work = work
        self.class_path = f'{class_path}:{work}/classes'
        self.hosts = {}
        self.token = None
        compiler = subprocess.run([jdk_tool('javac'), *(f'-J{option}' for option in JVM_OPTIONS), '-proc:none', '-cp',
                                   class_path, '-d', work / 'classes', HERE / 'LabHost.java'])
        check(compiler.returncode == 0, 'LabHost.java does not compile')

    def java(self, host, *arguments):
        return self.network.command(host, jdk_tool('java'), *JVM_OPTIONS, '-cp', self.class_path, *arguments)

    def host(self, name):
        """Returns the JVM of a host, and starts it unless it runs."""
        if name not in self.hosts or self.hosts[name].process.poll() is not None:
            command = self.java(name, f'-Dlogback.configurationFile={HERE}/logback.xml', 'LabHost')
            self.hosts[name] = Host(command, self.work / f'{name}.log')
        return self.hosts[name]

    def admit(self, name, id_prefix, client=True):
        """Issues a certificate, or prepares a client. Id prefixes make the same members relay in every run."""
        node = Node(self, name, id_prefix.ljust(40, '0'))
        # The ring key exists only in the memory of this host, which is never killed.
        options = {'data': node.data, 'id': node.id, 'client': client}
        node.id = self.host('a1').begin(name, 'admit', options).wait()
        if client:
            node.credential = {'token': self.token, 'security.issuers': f'{node.data}/ring.crt'}
        return node
