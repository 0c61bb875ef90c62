"""Three node processes on loopback, and an HTTP client for them."""
import contextlib
import http.client
import json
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

    def __init__(self, name, work, listen_port, http_port, seeds):
        self.name = name
        self.data = work / name
        self.log = work / f'{name}.log'
        self.http_port = http_port
        self.options = [f'--name={name}', f'--data={self.data}', f'--listen=127.0.0.1:{listen_port}',
                        f'--http=127.0.0.1:{http_port}', f'--seeds={seeds}', '--expect=3',
                        f'--config={work}/kringle.conf']
        self.process = None

    def launch(self, home):
        with self.log.open('a') as log:
            print(f'== starting {home}', file=log, flush=True)
            self.process = subprocess.Popen([home / 'bin/kringle', 'node', *self.options], stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log)

    def stop(self):
        self.process.terminate()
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

    def __init__(self, work):
        self.work = work
        self.reservations = contextlib.ExitStack()
        ports = [reserve_port(self.reservations) for _ in range(6)]
        self.seeds = ','.join(f'127.0.0.1:{port}' for port in ports[:3])
        self.nodes = [Node(f'node-{i + 1}', work, ports[i], ports[i + 3], self.seeds) for i in range(3)]
        self.token = None
        (work / 'kringle.conf').write_text(f'kringle {{ http-gateway.access = tokens, start-timeout = {TIMEOUT}s }}\n'
                                           'kringle.http-gateway.heartbeat = 1s\n')

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            if node.process:
                node.process.kill()
                node.process.wait()
        self.reservations.close()

    def start(self, home):
        for node in self.nodes:
            node.launch(home)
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
            return len(ring['nodes']) == 3 and ring['arcs'] and all(
                arc['health'] == 'ok' and len(arc['members']) == 3 for arc in ring['arcs'])

        self.await_ready()
        await_true(is_whole, 'three healthy replicas of every arc')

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
