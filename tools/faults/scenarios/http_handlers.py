"""Programs handle work behind a balancer without affinity, and lose it when they freeze or their machine vanishes."""
import contextlib
import ctypes
import json
import re
import socket
import struct
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from proxy import Proxy
from ring import Failure, Node, Unavailable, await_true, check_equal

SO_ATTACH_FILTER = 26
BPF_RETURN = 6
JOBS = 12
JOB = re.compile(r'job-\d+')


class Kind(NamedTuple):
    """The paths have a place for the name of a queue, topic, service or entity type."""
    stream: str
    submit: str
    result: str = ''


KINDS = {
    'task': Kind('/v1/queues/{name}/work?concurrency=4', '/v1/queues/{name}/tasks'),
    'message': Kind('/v1/topics/{name}?group=g', '/v1/topics/{name}'),
    'call': Kind('/v1/services/{name}?concurrency=4', '/v1/services/{name}/{job}?timeout=25s'),
    'command': Kind('/v1/entity-types/{name}/commands?concurrency=4', '/v1/entities/{name}/{job}?timeout=25s',
                    '{"reply": {"value": "done"}}'),
}


class Cable(Node):
    """A direct connection to a server."""

    def __init__(self, server):
        self.server = server
        self.connection = None

    def connect(self):
        self.connection = self.server.connect()
        return self.connection

    def cut(self):
        """Drops every packet before TCP sees it, so the server gets neither acknowledgements nor a reset."""
        program = ctypes.create_string_buffer(struct.pack('HBBI', BPF_RETURN, 0, 0, 0))
        self.connection.sock.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER,
                                        struct.pack('HP', 1, ctypes.addressof(program)))


class Program:
    """Takes work from a stream. Sends its results, if any, and its heartbeats through the proxy."""

    def __init__(self, ring, proxy, kind, name, node=None, answers=True, beats=False):
        self.ring, self.proxy, self.kind = ring, proxy, kind
        self.jobs = set()
        self.is_frozen = False
        events = ring.events(node or proxy, kind.stream.format(name=name) + ('&heartbeats' if beats else ''))
        self.answers = json.loads(next(filter(None, events))['data'])['answers']
        threading.Thread(target=self.work, args=[events, answers], daemon=True).start()
        if beats:
            threading.Thread(target=self.beat, daemon=True).start()

    def work(self, events, answers):
        with contextlib.suppress(Unavailable, Failure):
            for event in events:
                if job := next(iter(JOB.findall(event.get('data', ''))), None):
                    if answers:
                        self.ring.send('POST', f'{self.answers}/{event["id"]}', self.kind.result, node=self.proxy)
                    self.jobs.add(job)

    def beat(self):
        while not self.is_frozen:
            self.ring.send('PUT', self.answers, node=self.proxy)
            time.sleep(1)


def submit(ring, proxy, kind, name, job):
    ring.send('POST', kind.submit.format(name=name, job=job), f'"{job}"', node=proxy)


def balance(ring, proxy, title, kind):
    name = f'balanced-{title}'
    program = Program(ring, proxy, kind, name)
    jobs = {f'job-{i}' for i in range(JOBS)}
    for job in jobs:
        submit(ring, proxy, kind, name, job)
    ring.within(10, lambda: program.jobs == jobs, f'each {title} is finished')


def lose(ring, proxy, title, kind, cable=None):
    """Cuts the cable of a program that holds work. Without a cable, the program freezes behind the proxy."""
    name = f'{"cut" if cable else "frozen"}-{title}'
    lost = Program(ring, proxy, kind, name, node=cable, answers=False, beats=not cable)
    with ThreadPoolExecutor(1) as caller:
        submitted = caller.submit(submit, ring, proxy, kind, name, 'job-1')
        await_true(lambda: lost.jobs, f'the {title} to begin')
        healthy = Program(ring, proxy, kind, name)
        check_equal(healthy.jobs, set(), 'the work of the second program')
        lost.is_frozen = True
        if cable:
            cable.cut()
        ring.within(10, lambda: healthy.jobs, f'another program has the work of {name}')
        submitted.result()


def run(ring):
    ring.start()
    proxy = Proxy(ring, ring.nodes)
    ring.call('GET', '/v1/gateways', node=proxy)
    for title, kind in KINDS.items():
        balance(ring, proxy, title, kind)
        lose(ring, proxy, title, kind)
        lose(ring, proxy, title, kind, Cable(ring.nodes[0]))
