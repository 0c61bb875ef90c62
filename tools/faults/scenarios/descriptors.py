"""A node may open only 1 024 files, and silent connections flood each of its ports."""
import os
import resource
import socket
import threading

from archive import report
from load import Load
from ring import check, reserve_port
from servers import need

LIMIT = 1024
CONNECTIONS = 1200
# With memtables of 1 MiB, the storage needs new files for these.
VALUES = 60


def flood(ring, port, round_number):
    """Several addresses, because the limits of a node favour the addresses that have few connections."""
    for number in range(CONNECTIONS):
        silent = ring.resources.enter_context(socket.socket())
        silent.setblocking(False)
        silent.bind((f'127.0.{round_number}.{2 + number % 50}', 0))
        silent.connect_ex(('127.0.0.1', port))


def run(ring):
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    node = ring.nodes[0]
    grpc_port = reserve_port(ring.resources)
    node.prefix = [need('prlimit', 'util-linux'), f'--nofile={LIMIT}']
    node.environment = {'KRINGLE_GRPC_LISTEN': f'127.0.0.1:{grpc_port}', 'KRINGLE_GRPC_MAX_NEIGHBOURS': '8',
                        'KRINGLE_STORE_ROCKSDB_MEMTABLE': '1MiB'}
    ring.start()
    counts = []
    over = threading.Event()
    ring.resources.callback(over.set)

    def count(directory):
        while not over.wait(0.01) and os.path.exists(directory):
            counts.append(len(os.listdir(directory)))

    threading.Thread(target=count, args=(f'/proc/{node.process.pid}/fd',), daemon=True).start()
    with Load(ring) as load:
        load.await_progress()
        for round_number, port in enumerate((node.http_port, node.listen_port, grpc_port, node.http_port)):
            flood(ring, port, round_number)
            for number in range(VALUES):
                ring.call('PUT', f'/v1/kv/large/{number}', os.urandom(50_000).hex(), node=ring.nodes[1])
            check('Too many open files' not in node.log.read_text(), 'the node has run out of descriptors')
        report(f'the node had {min(counts)} to {max(counts)} descriptors')
        check(max(counts) < LIMIT - 128, 'the connections have left too little for the files of the storage')
        ring.within(10, lambda: ring.send('GET', '/readyz', node=node), 'the flooded node answers a probe')
        load.await_progress()
        load.finish()
    load.verify()
    check('raise the limit to at least' in node.log.read_text(), 'the log does not name the limit')
