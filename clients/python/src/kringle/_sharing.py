"""Carries the subscriptions and watches of a client over a few connections."""

from __future__ import annotations

import asyncio
import collections
import itertools
import json
from typing import Any

from ._events import Event, EventStream, Opener, log, open_stream
from ._request import Request, read
from ._transport import Transport, backoff, is_passing
from .errors import KringleError, UnavailableError, _of_problem

# So many streams have a connection each, which needs no requests beside it.
_MAX_UNSHARED = 16
_MAX_STREAMS = 1000
_MAX_OPENING = 256
_MAX_BATCH_CHARACTERS = 256 << 10
# For so long, a connection whose node has refused a stream gets no others.
_REST = 1.0


class _InnerStream(EventStream):
    """One of the streams of a connection. The node pauses it a few checkpoints ahead of its reader."""

    def __init__(self, carrier: _Carrier, number: int) -> None:
        super().__init__(carrier.stream.response)
        self._carrier = carrier
        self._number = number
        self._arrival: asyncio.Future[None] | None = None

    def add(self, event: Event) -> None:
        self._events.append(event)
        self._wake()

    def _wake(self) -> None:
        if self._arrival and not self._arrival.done():
            self._arrival.set_result(None)

    async def next(self) -> Event | None:
        while (event := await super().next()) and event.type == "checkpoint":
            self._carrier.send(stream=self._number, checkpoint=event.json()["number"])
        return event

    async def _fill(self) -> None:
        self._arrival = asyncio.get_running_loop().create_future()
        await self._arrival

    def close(self) -> None:
        self.is_open = False
        self._events.clear()
        self._wake()
        self._carrier.remove(self._number)


class _Carrier:
    """A connection, which is read all the time."""

    def __init__(self, transport: Transport, stream: EventStream, path: str) -> None:
        self.stream = stream
        self.rests_until = 0.0
        self.streams: dict[int, _InnerStream] = {}
        self._transport = transport
        self._runtime = transport.runtime()
        self._path = path
        self._numbers = itertools.count(1)
        self._unsent: collections.deque[str] = collections.deque()
        self._sender: asyncio.Task[None] | None = None
        self._runtime.spawn(self._receive())

    def open(self, request: Request) -> _InnerStream:
        number = next(self._numbers)
        inner = self.streams[number] = _InnerStream(self, number)
        position = request.headers.get("Last-Event-ID")
        self.send(stream=number, open=request.path, **({"lastEventId": position} if position else {}))
        return inner

    def remove(self, number: int) -> None:
        if self.streams.pop(number, None):
            self.send(stream=number, close=True)
            if not self.streams:
                self.stream.close()

    def send(self, **change: Any) -> None:
        if self.stream.is_open:
            self._unsent.append(json.dumps(change))
            if not self._sender or self._sender.done():
                self._sender = self._runtime.spawn(self._send_all())

    async def _send_all(self) -> None:
        opened = self.stream.response
        while self._unsent and self.stream.is_open:
            batch, size = [], 0
            while self._unsent and size < _MAX_BATCH_CHARACTERS:
                batch.append(self._unsent.popleft())
                size += len(batch[-1])
            request = Request("POST", self._path, f'{{"changes":[{",".join(batch)}]}}'.encode(), is_repeatable=True)
            request.is_control, request.node, request.token = True, opened.node, opened.token
            try:
                await self._transport.send(request)
            except KringleError as failure:
                log.debug("replacing a shared connection: %s", failure)
                self.stream.close()

    async def _receive(self) -> None:
        number = 0
        try:
            while event := await self.stream.next():
                number = int(event.fields.pop("stream", number))
                if inner := self.streams.get(number):
                    inner.add(event)
                elif event.type != "ended":
                    # A repeated request may have opened it again.
                    self.send(stream=number, close=True)
        finally:
            self.stream.close()
            for inner in list(self.streams.values()):
                inner.ending = self.stream.ending
                inner.close()


class Sharing:
    """Decides which streams of a client share connections, and keeps those."""

    def __init__(self) -> None:
        self._unshared = 0
        self._carriers: list[_Carrier] = []
        self._opening = asyncio.Semaphore(_MAX_OPENING)
        self._connecting = asyncio.Lock()

    def take(self) -> Opener:
        """Returns how a new subscription or watch opens its streams. It must `release` that."""
        if self._unshared >= _MAX_UNSHARED:
            return self._open
        self._unshared += 1
        return open_stream

    def release(self, opener: Opener) -> None:
        """Lets another subscription or watch have the connection of one that has ended."""
        self._unshared -= opener is open_stream

    async def _open(self, transport: Transport, request: Request) -> tuple[EventStream, Event]:
        async with self._opening:
            clock = asyncio.get_running_loop().time
            deadline = clock() + transport.timeout
            failures = 0
            while True:
                carrier = await self._carrier(transport)
                try:
                    return await _first(carrier.open(request), deadline - clock())
                except KringleError as failure:
                    delay = backoff(failures)
                    if not is_passing(failure) or clock() + delay > deadline:
                        raise
                    carrier.rests_until = clock() + _REST
                await asyncio.sleep(delay)
                failures += 1

    async def _carrier(self, transport: Transport) -> _Carrier:
        async with self._connecting:
            now, token = asyncio.get_running_loop().time(), transport.settings.token()
            self._carriers = [each for each in self._carriers if each.stream.is_open]
            for each in self._carriers:
                if len(each.streams) < _MAX_STREAMS and each.rests_until < now and each.stream.response.token == token:
                    return each
            stream, first = await open_stream(transport, read("/v1/streams"))
            self._carriers.append(_Carrier(transport, stream, first.json()["changes"]))
            return self._carriers[-1]


async def _first(stream: _InnerStream, timeout: float) -> tuple[EventStream, Event]:
    silence = asyncio.get_running_loop().call_later(timeout, stream.close)
    try:
        first = await stream.next()
        if not first:
            raise stream.ending or UnavailableError(f"{stream.response.node} has not opened the stream")
        if first.type == "refused":
            raise _of_problem(first.json()["status"], first.json())
    except BaseException:
        stream.close()
        raise
    finally:
        silence.cancel()
    return stream, first
