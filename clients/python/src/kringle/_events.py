"""Reads streams of server-sent events (WHATWG HTML, section 9.2), and reopens them."""

from __future__ import annotations

import asyncio
import collections
import json
import logging
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from typing import Any

import aiohttp

from ._request import Request, Response
from ._transport import Transport, backoff, is_passing
from .errors import AccessError, ConfigurationError, KringleError, UnavailableError, _of_ending

log = logging.getLogger("kringle")

# A node sends a comment after 15 s of silence.
_MAX_SILENCE = 35.0
# A message of 16 MiB that has only line breaks grows sevenfold.
_MAX_EVENT_BYTES = 120 << 20
# A later version of the ring may send others.
_TYPES = frozenset(
    {"serving", "subscribed", "ended", "over", "task", "request", "command", "offer"}
    | {"message", "binary", "missed", "put", "deleted", "current", "reset", "position"}
    | {"sharing", "refused", "checkpoint"}
)


@dataclass(slots=True)
class Event:
    """One event. ``fields`` has all others than ``data``."""

    data: bytes = b""
    fields: dict[str, str] = field(default_factory=dict)

    @property
    def type(self) -> str:
        """The field ``event``."""
        return self.fields.get("event", "")

    def json(self) -> Any:
        """Parses the data."""
        return json.loads(self.data)


class EventParser:
    """Splits bytes into events. A node ends its lines with a line feed alone."""

    def __init__(self) -> None:
        self._buffer = bytearray()

    def feed(self, chunk: bytes) -> list[Event]:
        """Returns the events that a chunk completes."""
        searched = max(0, len(self._buffer) - 1)
        self._buffer += chunk
        end = self._buffer.rfind(b"\n\n", searched)
        if end < 0:
            if len(self._buffer) > _MAX_EVENT_BYTES:
                raise ConfigurationError("an event stream is not from Kringle: check the address and any proxy")
            return []
        blocks = bytes(self._buffer[:end]).split(b"\n\n")
        del self._buffer[: end + 2]
        return [event for event in map(_parse, blocks) if event.type in _TYPES]


def _parse(block: bytes) -> Event:
    event, data = Event(), []
    for line in block.split(b"\n"):
        name, _, value = line.partition(b":")
        if name == b"data":
            data.append(value.removeprefix(b" "))
        elif name:
            event.fields[name.decode()] = value.removeprefix(b" ").decode()
    event.data = b"\n".join(data)
    return event


async def read_chunk(response: Response) -> bytes:
    """Returns the next bytes of a body; none if it has ended, broken or fallen silent."""
    silence = asyncio.get_running_loop().call_later(_MAX_SILENCE, response.http.close)
    try:
        return await response.http.content.readany()
    except (aiohttp.ClientError, OSError):
        return b""
    finally:
        silence.cancel()


class EventStream:
    """One connection. It reads only on demand, so a slow reader pauses the node."""

    def __init__(self, response: Response) -> None:
        self.response = response
        self.ending: KringleError | None = None
        self.is_open = True
        self._parser = EventParser()
        self._events: collections.deque[Event] = collections.deque()

    async def next(self) -> Event | None:
        """Returns None at the end; ``ending`` is then set if the stream must not be reopened."""
        while self.is_open and not self._events:
            await self._fill()
        if not self.is_open:
            return None
        event = self._events.popleft()
        if event.type != "ended" or "stream" in event.fields:
            return event
        if not (ended := event.json())["reconnect"]:
            self.ending = _of_ending(ended)
        self.close()
        return None

    async def _fill(self) -> None:
        if chunk := await read_chunk(self.response):
            self._events.extend(self._parser.feed(chunk))
        else:
            self.close()

    def close(self) -> None:
        """Drops the connection and its unread events."""
        self.is_open = False
        self.response.http.close()


Opener = Callable[[Transport, Request], Awaitable[tuple[EventStream, Event]]]


async def open_stream(transport: Transport, request: Request) -> tuple[EventStream, Event]:
    """Returns a stream with its first event, or raises if that takes longer than the client's timeout."""
    request.is_control = request.is_streamed = True
    deadline = asyncio.get_running_loop().time() + transport.timeout
    while True:
        stream = EventStream(await transport.send(request))
        try:
            if stream.response.http.content_type != "text/event-stream":
                raise stream.response.foreign()
            if first := await stream.next():
                return stream, first
        except BaseException:
            stream.close()
            raise
        if stream.ending or asyncio.get_running_loop().time() > deadline:
            raise stream.ending or UnavailableError(f"{stream.response.node} ends the stream at once: check any proxy")
        await asyncio.sleep(backoff(3))


async def reopen_stream(
    transport: Transport, ended: EventStream, request: Callable[[], Request], opener: Opener = open_stream
) -> tuple[EventStream, Event]:
    """Continues a stream however long the ring is away. Raises if the ring refuses it."""
    is_token_replaced = transport.settings.token(reread=True) != ended.response.token
    if ended.ending and not (isinstance(ended.ending, AccessError) and is_token_replaced):
        raise ended.ending
    failures = 0
    while True:
        await asyncio.sleep(backoff(failures, first=0.1, longest=2))
        try:
            return await opener(transport, request())
        except KringleError as failure:
            if not (is_passing(failure) or isinstance(failure, ConfigurationError)):
                raise
            log.log(logging.DEBUG if failures else logging.WARNING, "reconnecting a stream: %s", failure)
            failures += 1
