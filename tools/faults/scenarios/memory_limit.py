"""Servers with the chart's memory limit, on what looks like a large host, get more large values than they can take.

The kernel must kill none of them, the excess must be refused as an overload, and no small call may fail.
"""
import collections
import json
import os
import re
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path

from archive import CannotStart, report
from ring import Unavailable, check
from servers import Server, Servers

LIMIT_MIB = 1024
VALUE_BYTES = 900_000
UPLOADS = 150
SECONDS = 20
# What glibc, Java and the launcher choose on 64 cores.
LARGE_HOST = {'MALLOC_ARENA_MAX': '512', 'KRINGLE_JAVA_OPTS': '-XX:ActiveProcessorCount=64 -XX:CICompilerCount=4'}


def limit_memory(ring: Servers, node: Server) -> None:
    """Puts a node into a new cgroup below that of this process, so the limits of that one still apply."""
    own = dict(line.split(':', 2)[1:] for line in Path('/proc/self/cgroup').read_text().splitlines())
    if 'memory' in own:
        parent, file = f'memory{own["memory"]}', 'memory.limit_in_bytes'
    else:
        parent, file = f'.{own[""]}', 'memory.max'
    group = Path('/sys/fs/cgroup', parent, f'kringle-{os.getpid()}-{node.name}')
    try:
        group.mkdir()
        ring.resources.callback(group.rmdir)
        (group / file).write_text(str(LIMIT_MIB << 20))
    except OSError as error:
        raise CannotStart(f'cannot limit the memory of {group}: {error}') from error
    node.prefix = ['sh', '-c', 'echo $$ >"$0" && exec "$@"', group / 'cgroup.procs']


class Client:
    """Runs Overload.java."""

    def __init__(self, ring: Servers, name: str) -> None:
        libraries = Path(ring.command[0]).resolve().parent / 'cli/target/lib/*'
        with (ring.work / f'{name}.log').open('w') as log:
            self.process = ring.resources.enter_context(subprocess.Popen(
                ['java', '-Xmx512m', '-XX:+UseSerialGC', '-cp', libraries,
                 Path(__file__).parent.with_name('Overload.java'), ring.directory / 'client/kringle.conf'],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True))
        ring.resources.callback(self.process.kill)

    def begin(self, command: str) -> None:
        print(command, SECONDS, file=self.process.stdin, flush=True)

    def outcomes(self) -> collections.Counter[str]:
        line = self.process.stdout.readline() if self.process.stdout else ''
        check(line, 'a client has ended')
        return collections.Counter(json.loads(line))


def upload(ring: Servers) -> collections.Counter[str]:
    value = os.urandom(VALUE_BYTES)
    end = time.monotonic() + SECONDS
    outcomes = []

    def repeat(node: Server, key: str) -> None:
        while time.monotonic() < end:
            try:
                ring.send('PUT', key, value, node=node)
                outcomes.append('ok')
            except Unavailable as error:
                outcomes.append('OVERLOADED' if f'{key}: 503 ' in str(error) else str(error).partition(': ')[2][:80])
            if outcomes[-1] != 'ok':
                time.sleep(1)

    threads = [threading.Thread(target=repeat, args=(node, f'/v1/kv/upload/{number}'))
               for node in ring.nodes for number in range(UPLOADS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return collections.Counter(outcomes)


def peak_mib(node: Server) -> int:
    status = Path(f'/proc/{node.process.pid}/status').read_text() if node.process else ''
    return int(re.findall(r'VmHWM:\s*(\d+)', status)[0]) >> 10


def run(ring: Servers) -> None:
    for node in ring.nodes:
        limit_memory(ring, node)
        node.environment = LARGE_HOST
    ring.start()
    bystander, *heavy = clients = [Client(ring, name) for name in ('bystander', 'one', 'two', 'three')]
    for client in clients:
        client.outcomes()
    # Not earlier: the clients may take longer to start than a server keeps an idle connection.
    for node in ring.nodes:
        node.reuses_connections = True

    def from_java(command: str) -> collections.Counter[str]:
        for client in heavy:
            client.begin(command)
        return sum((client.outcomes() for client in heavy), collections.Counter())

    loads: dict[str, Callable[[], collections.Counter[str]]] = {
        'uploads': lambda: upload(ring), 'puts': lambda: from_java('put'), 'scans': lambda: from_java('scan')}
    faults = []
    for name, load in loads.items():
        bystander.begin('stand-by')
        large, small = load(), bystander.outcomes()
        check(all(node.process and node.process.poll() is None for node in ring.nodes),
              f'a server was killed during the {name}')
        report(f'{name}: {dict(large)}; small calls: {dict(small)}; up to {max(map(peak_mib, ring.nodes))} MiB')
        if not large['ok'] or set(large) - {'ok', 'OVERLOADED'} or set(small) != {'ok'}:
            faults.append(name)
    check(not faults, f'calls failed during the {" and the ".join(faults)}')
