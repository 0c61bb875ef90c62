"""Each write to the log of one node takes 200 ms, while 128 puts are in flight."""
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from archive import report
from ring import await_true, check
from servers import need

WRITERS = 128
SLOW_SECONDS = 15


def write(ring, node, writer, stop, latencies):
    """Returns the first failure. A connection for each request would test TLS rather than the disk."""
    connection = node.connect()
    number = 0
    while not stop.wait(0.5):
        number += 1
        began = time.monotonic()
        connection.request('PUT', f'/v1/kv/slow/{writer}/{number}', 'value', {'Authorization': f'Bearer {ring.token}'})
        response = connection.getresponse()
        text = response.read().decode()
        if response.status >= 300:
            report(f'a put has failed after {time.monotonic() - began:.1f} s')
            return text
        latencies.append(time.monotonic() - began)
    return None


def preload(node, variable):
    """Returns the file that switches a fault of slow_log.c on."""
    shim = node.ring.work / 'slow_log.so'
    switch = node.ring.work / 'switch'
    source = Path(__file__).parent.parent / 'slow_log.c'
    subprocess.run([need('gcc', 'gcc'), '-O2', '-shared', '-fPIC', '-o', shim, source], check=True)
    node.environment = {'LD_PRELOAD': str(shim), variable: str(switch)}
    return switch


def run(ring):
    slow, *fast = ring.nodes
    switch = preload(slow, 'SLOW_LOG_SWITCH')
    ring.start()
    slow_id = ring.send('GET', '/v1/ring', node=slow).json()['id']

    def leads():
        return any(arc.get('leader') == slow_id for arc in ring.send('GET', '/v1/ring/nodes', node=fast[0]).json()['arcs'])

    await_true(leads, 'the node to lead an arc')
    stop = threading.Event()
    latencies = []
    with ThreadPoolExecutor(WRITERS) as pool:
        try:
            writers = [pool.submit(write, ring, fast[each % 2], each, stop, latencies) for each in range(WRITERS)]
            await_true(lambda: len(latencies) > 10 * WRITERS, 'the nodes to warm up')
            latencies.clear()
            switch.touch()
            report('the disk is slow')
            ring.within(10, lambda: not leads(), 'the node has handed over')
            ring.within(10, lambda: ring.findings('disk-slow', fast[0]), 'the status names the disk')
            for _ in range(SLOW_SECONDS):
                check(not stop.wait(1) and not leads(), 'the node leads again although its disk is slow')
        finally:
            stop.set()
    failures = [writer.result() for writer in writers if writer.result()]
    check(not failures, f'{len(failures)} puts failed: {failures[:1]}')
    report(f'{len(latencies)} puts, of which the slowest took {max(latencies):.1f} s')
    switch.unlink()
    ring.within(30, lambda: leads() and not ring.findings('disk-slow', fast[0]), 'the node leads again')
