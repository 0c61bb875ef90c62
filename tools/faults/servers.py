"""Three servers from 'kringle init' on loopback. A scenario is a module in scenarios/ with a function run(ring)."""
import contextlib
import http.client
import os
import shutil
import signal
import ssl
import subprocess
import time

from archive import CannotStart, report
from ring import TIMEOUT, Node, Ring, await_true, check, reserve_port


def need(program, package):
    """Returns the path of a program that a scenario requires."""
    path = shutil.which(program, path=f'{os.environ["PATH"]}:/usr/sbin')
    if not path:
        raise CannotStart(f'{program} is missing: install the package {package}')
    return path


class Server(Node):
    """A scenario may change the command's prefix, the environment and the data directory before a launch."""

    def __init__(self, name, ring, listen_port, http_port):
        self.name = name
        self.ring = ring
        self.data = ring.directory / name
        self.log = ring.work / f'{name}.log'
        self.listen_port = listen_port
        self.http_port = http_port
        self.prefix = []
        self.environment = {}
        self.process = None
        # A TLS handshake costs more than a request. But a request may fail on a connection that the node has closed.
        self.reuses_connections = False
        self.idle = []

    def launch(self, output=None):
        """Starts the process, which writes to its log unless it is given another file descriptor."""
        with self.log.open('a') as log:
            self.process = subprocess.Popen(
                [*self.prefix, *self.ring.command, 'node', '--config', self.data / 'kringle.conf'],
                env={**os.environ, **self.environment}, stdin=subprocess.DEVNULL, stdout=output or log,
                stderr=output or log, start_new_session=True)

    def kill(self):
        """Also ends the children of a prefix."""
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
            self.process = None
            self.idle = []

    def acquire(self):
        try:
            return self.idle.pop()
        except IndexError:
            return self.connect()

    def release(self, connection, is_reusable):
        if is_reusable and self.reuses_connections:
            self.idle.append(connection)
        else:
            connection.close()

    def connect(self):
        trust = ssl.create_default_context(cafile=self.ring.directory / 'ring.crt')
        return http.client.HTTPSConnection('127.0.0.1', self.http_port, timeout=30, context=trust)


class Servers(Ring):
    """Creates the directories of a ring, but starts nothing. What enters self.resources ends after the processes."""

    def __init__(self, work, command, options):
        self.work = work
        self.command = command
        self.options = options
        self.slowdown = options.slowdown
        self.directory = work / 'ring'
        self.resources = contextlib.ExitStack()
        self.nodes = [Server(name, self, reserve_port(self.resources), reserve_port(self.resources))
                      for name in ('a', 'b', 'c')]
        self.kringle('init', '--local', '--nodes=a,b,c', self.directory,
                     '--port=' + ','.join(str(node.listen_port) for node in self.nodes),
                     '--http-port=' + ','.join(str(node.http_port) for node in self.nodes))
        self.initial = shutil.copytree(self.directory, work / 'initial')
        self.token = (self.directory / 'admin.token').read_text().strip()

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()
        self.resources.close()

    def start(self):
        """Launches the nodes that do not run, and waits until the ring is healthy."""
        for node in self.nodes:
            if not node.process:
                node.launch()
        self.await_ready()
        await_true(self.is_ok, 'the status ok')
        report('the ring is ok')

    def erase(self, node):
        """Kills a node, and leaves it only the files from init, as on a new disk."""
        node.kill()
        shutil.rmtree(node.data)
        shutil.copytree(self.initial / node.name, node.data)

    def kringle(self, *arguments, expect=(0,), timeout=TIMEOUT):
        """Runs a command with the profile from init, and returns its output and its errors."""
        profile = self.directory / 'admin.profile'
        result = subprocess.run([*self.command, *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, timeout=timeout * self.slowdown,
                                env={**os.environ, **({'KRINGLE_PROFILE': profile} if profile.exists() else {})})
        check(result.returncode in expect, f'kringle {arguments[0]} exited with {result.returncode}: {result.stdout}')
        return result.stdout

    def health(self, node=None, token=None):
        """Returns the verdict that 'kringle status' prints."""
        return self.send('GET', '/v1/ring/nodes', node=node, token=token).json()['health']

    def is_ok(self):
        return self.health()['status'] == 'ok'

    def findings(self, code, node=None, token=None):
        """Returns the lines of the status that have a code, as seen from a node."""
        health = self.health(node, token)
        return [line for kind in ('problems', 'risks', 'actions', 'warnings') for line in health[kind]
                if f'[{code}]' in line]

    def within(self, seconds, condition, what):
        """Waits until a condition returns a true value, and fails if that took too long."""
        began = time.monotonic()
        result = await_true(condition, what)
        waited = time.monotonic() - began
        report(f'{waited:.1f} s until {what}')
        check(waited <= seconds * self.slowdown, f'waited {waited:.0f} s instead of {seconds} s for {what}')
        return result
