"""The network of the pods: a namespace for each on one bridge, a name server, and load balancers.

The caller must be in a network namespace and a mount namespace of its own, so that nothing outlives it.
"""
import contextlib
import ipaddress
import random
import socket
import struct
import subprocess
import threading
import time

from ring import check

GATEWAY = '10.244.0.1'
DOMAIN = 'cluster.local'
# The default of CoreDNS. Seconds.
TIME_TO_LIVE = 30
# An answer is repeated for this long, so that names are late and stale. Seconds.
CACHE_TIME = 10


def ip(*lines, namespace=None):
    options = ['-netns', namespace] if namespace else []
    result = subprocess.run(['ip', *options, '-batch', '-'], input='\n'.join(lines) + '\n', capture_output=True,
                            text=True)
    check(result.returncode == 0, f'ip {"; ".join(lines)} failed: {result.stderr}')


def in_background(task, *arguments):
    threading.Thread(target=task, args=arguments, daemon=True).start()


class Network:
    """No address is used twice, so every new pod has a new one."""

    def __init__(self):
        self.unused = iter(range(int(ipaddress.ip_address(GATEWAY)) + 1, 1 << 32))
        # Functions from a name and the asking address to the addresses of that name.
        self.zones = []
        self.cache = {}
        ip('link set lo up', 'link add pods address 02:00:00:00:00:01 type bridge',
           f'address add {GATEWAY}/16 dev pods', 'link set pods up')
        self.name_server = socket.socket(type=socket.SOCK_DGRAM)
        self.name_server.bind((GATEWAY, 53))
        in_background(self.serve_names)

    def connect(self):
        """Creates a network namespace, and returns its address, which is also its name."""
        address = str(ipaddress.ip_address(next(self.unused)))
        ip(f'netns add {address}', f'link add to{address} type veth peer name eth0 netns {address}',
           f'link set to{address} master pods up')
        ip('link set lo up', f'address add {address}/16 dev eth0', 'link set eth0 up',
           f'route add default via {GATEWAY}', namespace=address)
        return address

    @staticmethod
    def disconnect(address):
        ip(f'link delete to{address}', f'netns delete {address}')

    def look_up(self, name, asker):
        expiry, addresses = self.cache.get((name, asker), (0, []))
        if time.monotonic() >= expiry:
            addresses = [address for zone in self.zones for address in zone(name, asker)]
            self.cache[name, asker] = time.monotonic() + CACHE_TIME, addresses
        return addresses

    def serve_names(self):
        while True:
            query, asker = self.name_server.recvfrom(512)
            labels, end = [], 12
            while length := query[end]:
                labels.append(query[end + 1:end + 1 + length].decode().lower())
                end += 1 + length
            addresses = self.look_up('.'.join(labels), asker[0])
            random.shuffle(addresses)
            asks_for_ipv4 = query[end + 1:end + 3] == b'\0\1'
            answers = [struct.pack('!HHHIH', 0xc00c, 1, 1, TIME_TO_LIVE, 4) + socket.inet_aton(address)
                       for address in addresses if asks_for_ipv4]
            no_such_name = 0 if addresses else 3
            header = query[:2] + struct.pack('!5H', 0x8580 | no_such_name, 1, len(answers), 0, 0)
            with contextlib.suppress(OSError):
                self.name_server.sendto(header + query[12:end + 5] + b''.join(answers), asker)


class LoadBalancer:
    """Passes each connection to a random target. As with kube-proxy, it stays there when the targets change."""

    def __init__(self, address, targets):
        self.targets = targets
        self.server = socket.create_server(address)
        in_background(self.accept)

    def accept(self):
        while True:
            in_background(self.serve, self.server.accept()[0])

    def serve(self, client):
        with client, contextlib.suppress(OSError):
            if targets := self.targets():
                with socket.create_connection(random.choice(targets)) as target:
                    responses = threading.Thread(target=self.copy, args=(target, client), daemon=True)
                    responses.start()
                    self.copy(client, target)
                    responses.join()

    @staticmethod
    def copy(source, sink):
        try:
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)
        except OSError:
            for end in (source, sink):
                with contextlib.suppress(OSError):
                    end.shutdown(socket.SHUT_RDWR)
