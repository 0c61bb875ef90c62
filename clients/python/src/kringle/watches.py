"""Streams of the changes of records."""

from __future__ import annotations

import collections
from dataclasses import dataclass
from typing import Generic, Literal, TypeVar, cast

from ._codec import Codec, content_of
from ._events import Event, EventStream
from ._feed import Feed
from ._request import Request, read
from ._transport import Transport

T = TypeVar("T")

ChangeKind = Literal["put", "deleted", "current", "reset"]


@dataclass(frozen=True, slots=True)
class Change(Generic[T]):
    """An event of a watch.

    Attributes:
        kind: ``"put"`` or ``"deleted"`` for a record. ``"current"``: the watch has caught up. ``"reset"``: forget all
            records, because the watch starts over.
        key: Empty for ``"current"`` and ``"reset"``.
        value: None except for ``"put"``.
    """

    kind: ChangeKind
    key: str = ""
    value: T | None = None
    version: int = 0


class Watch(Feed[Change[T]]):
    """The changes of a key or prefix. A slow reader may skip versions, but always gets the latest.

    Example:
        async with ring.store.watch_prefix("config/") as changes:
            async for change in changes:
                print(change.kind, change.key, change.value)

    A record that is not of the type raises CodecError; iterate again to go on.
    """

    def __init__(self, transport: Transport, target: str, prefix: str, codec: Codec[T]) -> None:
        super().__init__(transport)
        self._target = target
        self._prefix = prefix
        self._codec = codec
        self._position = ""
        self._has_delivered = False
        self._pending: collections.deque[Event] = collections.deque()

    def _request(self) -> Request:
        request = read("/v1/watch" + self._target)
        if self._position:
            request.headers["Last-Event-ID"] = self._position
        return request

    def _opened(self, stream: EventStream, first: Event) -> None:
        if self._has_delivered and not self._position:
            # Without a position, the node cannot tell which of the delivered records were deleted meanwhile.
            self._pending.append(Event(b"{}", {"event": "reset"}))
        self._pending.append(first)

    async def __anext__(self) -> Change[T]:
        event = None
        while not event:
            await self._open()
            event = self._pending.popleft() if self._pending else await self._next_event()
        self._has_delivered = True
        self._position = event.fields.get("id", "" if event.type == "reset" else self._position)
        record = event.json()
        value = self._codec.decode(content_of(record)) if event.type == "put" else None
        key = record.get("key", "")[len(self._prefix) :]
        return Change(cast(ChangeKind, event.type), key, value, record.get("version", 0))
