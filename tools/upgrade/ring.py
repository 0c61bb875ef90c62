"""Node processes on loopback, and an HTTP client for them."""
import contextlib
import http.client
import json
import os
import random
import socket
import subprocess
import time
from typing import NamedTuple

# Only ends a wait that would never end. Seconds.
TIMEOUT = 180


class Failure(Exception):
    """The ring broke a promise."""


class Unavailable(Exception):
    """A request got no definite response, and may or may not have taken effect."""


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    text: str

    def json(self):
        return json.loads(self.text)


def check(condition, fault):
    if not condition:
        raise Failure(fault)


def check_equal(actual, expected, what):
    check(actual == expected, f'{what}: expected {expected!r}, but found {actual!r}')


def await_true(condition, what):
    """Polls until a condition returns a true value, and returns that value."""
    deadline = time.monotonic() + TIMEOUT
    cause = ''
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except Unavailable as problem:
            cause = f' ({problem})'
        time.sleep(0.2)
    raise Failure(f'waited {TIMEOUT} s for {what}{cause}')


def reserve_port(reservations):
    """Returns a port that a node can listen on, but that the system does not assign while its connection is open."""
    with socket.create_server(('127.0.0.1', 0)) as server:
        reservations.enter_context(socket.create_connection(server.getsockname()))
        reservations.enter_context(server.accept()[0])
        return server.getsockname()[1]


class Node:
    """A node that keeps its addresses and its data directory across versions."""

    def __init__(self, name, work, listen_port, http_port):
        self.name = name
        self.data = work / name
        self.log = work / f'{name}.log'
        self.address = f'127.0.0.1:{listen_port}'
        self.http_port = http_port
        self.options = [f'--name={name}', f'--data={self.data}', f'--listen={self.address}',
                        f'--http=127.0.0.1:{http_port}', f'--config={work}/kringle.conf']
        self.environment = dict(os.environ)
        self.process = None

    def launch(self, build):
        with self.log.open('a') as log:
            print(f'== starting {build.command}', file=log, flush=True)
            self.process = subprocess.Popen([build.command, 'node', *self.options], stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, env=self.environment)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def stop(self):
        self.process.terminate()
        self.await_stopped()

    def await_stopped(self):
        await_true(lambda: self.process.poll() is not None, f'{self.name} to stop')
        check_equal(self.process.returncode, 0, f'the exit code of {self.name}')

    def connect(self):
        return http.client.HTTPConnection('127.0.0.1', self.http_port, timeout=30)

    def acquire(self):
        return self.connect()

    def release(self, connection, is_reusable):
        connection.close()

    @contextlib.contextmanager
    def open(self, method, path, token, body=None, headers=None):
        connection = self.acquire()
        is_reusable = False
        try:
            authorization = {'Authorization': f'Bearer {token}'} if token else {}
            connection.request(method, path, body, {**authorization, **(headers or {})})
            with connection.getresponse() as response:
                if response.status in (429, 503, 504):
                    raise Unavailable(f'{method} {path}: {response.status} {response.read().decode()}')
                yield response
                is_reusable = response.isclosed()
        except (OSError, http.client.HTTPException) as problem:
            raise Unavailable(f'{method} {path}: {problem!r}') from problem
        finally:
            self.release(connection, is_reusable)


class Ring:
    """Sends each request to a random node. Leaving the with block kills the processes."""

    def __init__(self, work, size=3):
        work.mkdir(parents=True, exist_ok=True)
        self.work = work
        self.reservations = contextlib.ExitStack()
        self.nodes = []
        for _ in range(size):
            self.add_node()
        self.seeds = ','.join(node.address for node in self.nodes)
        if size > 1:
            for node in self.nodes:
                node.options += [f'--seeds={self.seeds}', f'--expect={size}']
        self.token = None
        (work / 'kringle.conf').write_text(f'kringle {{ http-gateway.access = tokens, start-timeout = {TIMEOUT}s }}\n'
                                           'kringle { http-gateway.heartbeat = 1s, leases.recovery-delay = 1s }\n')

    def add_node(self):
        node = Node(f'node-{len(self.nodes) + 1}', self.work, reserve_port(self.reservations),
                    reserve_port(self.reservations))
        self.nodes.append(node)
        return node

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()
        self.reservations.close()

    def start(self, build):
        for node in self.nodes:
            node.launch(build)
        self.await_ready()
        first = self.nodes[0]
        bootstrap = (first.data / 'admin-token').read_text().strip()
        self.token = self.call('POST', '/v1/tokens', json.dumps({'name': 'admin', 'roles': ['admin']}), node=first,
                               token=bootstrap).json()['token']
        self.await_whole()

    def await_ready(self):
        def is_ready(node):
            check(node.process.poll() is None, f'{node.name} exited with code {node.process.returncode}')
            return self.send('GET', '/readyz', node=node)

        await_true(lambda: all(is_ready(node) for node in self.nodes), 'all nodes to be ready')

    def await_whole(self):
        def is_whole():
            ring = self.send('GET', '/v1/ring/nodes').json()
            return len(ring['nodes']) == len(self.nodes) and ring['arcs'] and all(
                arc['health'] == 'ok' and len(arc['members']) == min(3, len(self.nodes)) for arc in ring['arcs'])

        self.await_ready()
        await_true(is_whole, 'all replicas of every arc to be healthy')

    def send(self, method, path, body=None, headers=None, node=None, token=None, expect=(200, 201, 202, 204)):
        """Sends a request once."""
        with (node or random.choice(self.nodes)).open(method, path, token or self.token, body, headers) as response:
            result = Response(response.status, response.headers, response.read().decode())
        check(result.status in expect, f'{method} {path} returned {result.status}, not one of {expect}: {result.text}')
        return result

    def call(self, method, path, *arguments, **options):
        """Repeats a request until its response is definite."""
        return await_true(lambda: self.send(method, path, *arguments, **options), f'{method} {path}')

    def events(self, node, path):
        """Yields the server-sent events of a stream as dictionaries, and an empty one for each heartbeat."""
        with node.open('GET', path, self.token) as response:
            check_equal(response.status, 200, f'the status of GET {path}')
            event = {}
            for line in response:
                name, _, value = line.decode().rstrip('\n').partition(': ')
                if name:
                    event[name] = value
                elif not value:
                    yield event
                    event = {}
