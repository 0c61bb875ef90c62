"""A public network and two private networks behind NAT routers, built from network namespaces.

    p1 p2 p3 (203.0.113.1 to .3)
         |
    -----+------------+------------------------------+-----
                router a (203.0.113.10)        router b (203.0.113.20)
                 |             |                     |
           a1 (10.1.0.2)  a2 (10.1.0.3)        b1 (10.2.0.2)

No interface, route or rule is created in the machine's own namespace, so no packet can leave the laboratory.
"""
import contextlib
import os
import re
import secrets
import shutil
import signal
import subprocess

PREFIX = 'kringle-nat-'
PUBLIC_HOSTS = {f'p{number}': f'203.0.113.{number}' for number in (1, 2, 3)}
ROUTERS = {'a': '203.0.113.10', 'b': '203.0.113.20'}
GATEWAYS = {'a': '10.1.0.1', 'b': '10.2.0.1'}
PRIVATE_HOSTS = {'a1': '10.1.0.2', 'a2': '10.1.0.3', 'b1': '10.2.0.2'}
ADDRESSES = {**PUBLIC_HOSTS, **ROUTERS, **PRIVATE_HOSTS}
SWITCH = 'switch'

# A cone NAT keeps the source port of a connection. A symmetric NAT draws a new port for each destination.
NAT_TYPES = {'cone': '', 'symmetric': '--random-fully'}

# A router that answered an early SYN with a reset, or tracked it as a connection to itself, would spoil every punch.
ROUTER_RULES = """*filter
:INPUT DROP
:FORWARD DROP
-A INPUT -i lan -j ACCEPT
-A FORWARD -i lan -m conntrack --ctstate NEW,ESTABLISHED,RELATED -j ACCEPT
-A FORWARD -i wan -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
COMMIT
*nat
-A POSTROUTING -o wan -j MASQUERADE {}
COMMIT
"""


class NetworkError(Exception):
    """The network cannot be built or changed."""


def run(*command, script=None):
    result = subprocess.run(command, input=script, capture_output=True, text=True)
    if result.returncode != 0:
        raise NetworkError(f'{" ".join(command)} failed: {result.stderr.strip()}')
    return result.stdout


def require_tools():
    if os.geteuid() != 0:
        raise NetworkError('only root can create network namespaces')
    for tool, package in (('ip', 'iproute2'), ('iptables-restore', 'iptables'), ('conntrack', 'conntrack')):
        if not shutil.which(tool):
            raise NetworkError(f'{tool} is not on the PATH; install the package {package}')


def namespaces():
    return [line.split()[0] for line in run('ip', 'netns', 'list').splitlines()]


class Network:
    """The namespaces of one laboratory. Leaving the with block removes them."""

    def __init__(self, name):
        if not re.fullmatch('[0-9a-f]{8}', name):
            raise NetworkError(f'{name} is not the name of a laboratory; use the name that "up" printed')
        self.name = name

    @staticmethod
    def create(type_a='cone', type_b='cone'):
        network = Network(secrets.token_hex(4))
        with contextlib.ExitStack() as on_failure:
            on_failure.enter_context(network)
            network.connect_hosts()
            network.set_nat('a', type_a)
            network.set_nat('b', type_b)
            on_failure.pop_all()
        return network

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.remove()

    def namespace(self, host):
        return f'{PREFIX}{self.name}-{host}'

    def command(self, host, *arguments):
        """Returns a command line that runs the arguments on a host or router."""
        return ['ip', 'netns', 'exec', self.namespace(host), *map(str, arguments)]

    def configure(self, host, *lines):
        run('ip', '-netns', self.namespace(host), '-batch', '-', script='\n'.join(lines) + '\n')

    def plug(self, host, interface, owner, bridge):
        self.configure(owner, f'link add to-{host} type veth peer name {interface} netns {self.namespace(host)}',
                       f'link set to-{host} master {bridge} up')
        self.configure(host, 'link set lo up', f'address add {ADDRESSES[host]}/24 dev {interface}',
                       f'link set {interface} up')

    def connect_hosts(self):
        for host in (SWITCH, *ADDRESSES):
            run('ip', 'netns', 'add', self.namespace(host))
        self.configure(SWITCH, 'link add public type bridge', 'link set public up')
        for host in (*PUBLIC_HOSTS, *ROUTERS):
            self.plug(host, 'wan', SWITCH, 'public')
            # Packets for private addresses vanish, as on the Internet. Without a route they would fail at once.
            self.configure(host, 'neighbour add 203.0.113.254 lladdr 02:00:00:00:00:fe dev wan',
                           'route add default via 203.0.113.254')
        for router, gateway in GATEWAYS.items():
            self.configure(router, 'link add lan type bridge', f'address add {gateway}/24 dev lan', 'link set lan up')
            run(*self.command(router, 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward'))
        for host in PRIVATE_HOSTS:
            router = host[0]
            self.plug(host, 'eth0', router, 'lan')
            self.configure(host, f'route add default via {GATEWAYS[router]}')

    def set_nat(self, router, nat_type):
        """Sets how a router translates new connections."""
        run(*self.command(router, 'iptables-restore'), script=ROUTER_RULES.format(NAT_TYPES[nat_type]))

    def flush(self, router):
        """Makes a router forget its connections, and drop their further packets without telling either end."""
        # By default Linux adopts a connection in mid-stream under its old port, and nobody would notice the flush.
        run(*self.command(router, 'sh', '-c', 'echo 0 > /proc/sys/net/netfilter/nf_conntrack_tcp_loose'))
        run(*self.command(router, 'conntrack', '--flush'))

    @contextlib.contextmanager
    def disguised(self, host):
        """Makes a host see a false source address on the connections that the routers open meanwhile."""
        for address in ROUTERS.values():
            run(*self.command(host, 'iptables', '-t', 'nat', '-A', 'INPUT', '-s', address, '-j', 'SNAT',
                              '--to-source', address.replace('203.0.113', '198.51.100')))
        yield
        run(*self.command(host, 'iptables', '-t', 'nat', '-F', 'INPUT'))

    def connections(self, router):
        """Returns a router's NAT table as text."""
        return run(*self.command(router, 'conntrack', '--dump'))

    def remove(self):
        """Kills the processes in the laboratory, and deletes its namespaces."""
        for namespace in namespaces():
            if namespace.startswith(self.namespace('')):
                for pid in run('ip', 'netns', 'pids', namespace).split():
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(int(pid), signal.SIGKILL)
                run('ip', 'netns', 'delete', namespace)
