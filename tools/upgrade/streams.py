"""Subscribers, workers and handlers on the event streams of every format's HTTP API."""
import contextlib
import json
import random
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from ring import TIMEOUT, Failure, Ring, Unavailable, check

Json = dict[str, Any]


def acknowledgement(subscribed: Json, sequence: str) -> str:
    """Returns the path that acknowledges a message, given the first event of its stream."""
    if 'acknowledge' in subscribed:  # Format 1
        return f'{subscribed["acknowledge"]}?message={sequence}'
    return f'{subscribed["answers"]}/{sequence}'


class Stream:
    """An event stream from a random node, which must also get the answers. Leaving the with block disconnects."""

    def __init__(self, ring: Ring, path: str) -> None:
        self.ring = ring
        self.path = path
        self.node = random.choice(ring.nodes)
        self.events = ring.events(self.node, path)
        self.first: Json = {}

    def __enter__(self) -> 'Stream':
        return self

    def __exit__(self, *_: object) -> None:
        self.events.close()

    def __iter__(self) -> Iterator[dict[str, str]]:
        """Yields events until a deadline, which the stream's heartbeats let this loop notice."""
        deadline = time.monotonic() + TIMEOUT
        for event in self.events:
            check(time.monotonic() < deadline, f'waited {TIMEOUT} s for the events of {self.path}')
            check(event.get('event') != 'missed', f'{self.path} has missed messages: {event.get("data")}')
            if event.get('event') in ('subscribed', 'serving'):
                self.first = json.loads(event['data'])
            yield event

    def messages(self) -> Iterator[dict[str, str]]:
        yield from (event for event in self if event.get('event') == 'message')
        raise Unavailable(f'the stream {self.path} has ended')

    def acknowledge(self, event: dict[str, str]) -> None:
        self.ring.send('POST', acknowledgement(self.first, event['id']), node=self.node, expect=(200, 204, 404))

    def answer(self, event: dict[str, str], query: str, body: str) -> None:
        self.ring.call('POST', f'{self.first["answers"]}/{event["id"]}{query}', body, node=self.node, expect=(204, 404))

    def end(self) -> None:
        """After a plain disconnect, the node might still send work here, and count that as a crash of its handler."""
        self.ring.call('DELETE', self.first['answers'], node=self.node, expect=(204, 404))


@contextlib.contextmanager
def serving(ring: Ring, path: str, handle: Callable[[Json], tuple[str, str]]) -> Iterator[None]:
    """Answers the tasks, requests or commands of a stream on a thread. The handler returns a query and a body."""
    stop = threading.Event()
    problems: list[Exception] = []

    def serve() -> None:
        with Stream(ring, path) as stream:
            for event in stream:
                if event.get('event') in ('task', 'request', 'command'):
                    stream.answer(event, *handle(json.loads(event['data'])))
                elif stop.is_set() and stream.first:
                    stream.end()

    def repeat() -> None:
        try:
            while True:
                with contextlib.suppress(Unavailable):
                    serve()
                if stop.wait(0.2):
                    return
        except Exception as problem:  # Reported by the caller's thread.
            problems.append(problem)

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
        if problems:
            raise Failure(f'the handler of {path} failed: {problems[0]!r}')
