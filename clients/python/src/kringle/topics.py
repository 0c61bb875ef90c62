"""Ordered topics, with subscriptions, consumer groups and anycasts."""

from __future__ import annotations

import base64
import datetime
import functools
import json
import os
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Generic, Literal, TypeAlias, TypeVar

from ._codec import ANY, Codec, content_of
from ._events import Event, EventStream, log
from ._feed import Feed
from ._request import Request, duration, message_headers, query, read, segment
from ._session import Result, Session
from ._times import Duration, read_time
from ._transport import Transport
from .errors import DeclineError, InvalidError, MissedMessagesError, NonRetryableError, _of_gap
from .workers import Delivery, Handler, Job, Rules, Worker, checked

T = TypeVar("T")

Start: TypeAlias = Literal["now", "oldest"] | int | datetime.datetime
"""Where a consumer begins: at the next message, the oldest retained one, a sequence number, or a time with a zone."""

_MIN_PREFETCH = 16
_ACKNOWLEDGE_TIMEOUT = 3.0
_ORDERING_KEY = "ordering-key"


@dataclass(frozen=True, slots=True)
class SeekResult:
    """The effect of `Topic.seek`.

    Attributes:
        next: The sequence number with which the consumer continues.
        repeated: How many earlier messages it receives because of the seek.
        skipped: How many unacknowledged messages it no longer receives.
    """

    next: int
    repeated: int
    skipped: int


class Message(Delivery[T]):
    """A published message.

    Attributes:
        sequence: Its place in the topic, from 1.
        attempt: How often a group or durable subscription has delivered it, from 1.
        ordering_key: The key with which it was published.
    """

    def __init__(self, codec: Codec[T], event: Event) -> None:
        data = base64.b64decode(event.data) if event.type == "binary" else event.data
        super().__init__(codec, data, json.loads(event.fields["headers"]) if "headers" in event.fields else {})
        self.sequence = _sequence(event)
        self.attempt = int(event.fields.get("delivery", 1))
        self.ordering_key = self.headers.get(_ORDERING_KEY)
        self._time = event.fields["time"]
        self._history = (event.fields.get("epoch"), event.fields.get("seek"))

    @functools.cached_property
    def time(self) -> datetime.datetime:
        """When it was published."""
        return read_time(self._time, datetime.datetime)


class Subscription(Feed[Message[T]]):
    """The messages of a topic, each once and in order, also across reconnections.

    Raises MissedMessagesError if the topic has dropped messages before they were read; iterate again to go on.
    """

    def __init__(
        self,
        transport: Transport,
        path: str,
        codec: Codec[T],
        start: Start,
        durable: str | None,
        key_prefix: str | None,
    ) -> None:
        super().__init__(transport)
        subscriber = None if durable is None else os.urandom(8).hex()
        # The gap becomes an error here, so that the messages before it can still be acknowledged.
        self._path = path + query(
            from_=_position(start),
            key_prefix=key_prefix,
            durable=durable,
            subscriber=subscriber,
            heartbeats=durable is not None,
            allow_gaps=True,
        )
        self._codec = codec
        self._position = ""
        self._session: Session | None = None
        self._last: Message[T] | None = None
        self._unacknowledged: int | None = None

    def _request(self) -> Request:
        request = read(self._path)
        if self._position:
            request.headers["Last-Event-ID"] = self._position
        return request

    def _opened(self, stream: EventStream, first: Event) -> None:
        self._position = first.fields.get("id", self._position)
        if answers := first.json().get("answers"):
            self._session = Session(self._transport, stream, answers)

    async def __anext__(self) -> Message[T]:
        while True:
            self._acknowledge()
            if not (event := await self._next_event()):
                continue
            self._position = event.fields["id"]
            if event.type == "position":
                continue
            self._unacknowledged = _sequence(event)
            if event.type == "missed":
                gap = _of_gap(event.json())
                log.warning("a stream has ended: %s", gap)
                raise gap
            message = Message(self._codec, event)
            if not self._is_repeated(message):
                self._last = message
                return message

    def _is_repeated(self, message: Message[T]) -> bool:
        """A durable subscription resumes at its stored offset. The time tells a new topic of the same name apart.

        A later epoch reuses numbers, and its messages may get their time from a clock that is behind. A seek
        repeats messages on purpose.
        """
        last = self._last
        if not (self._session and last and message._history == last._history):
            return False
        return message.sequence <= last.sequence and message.time <= last.time

    def _acknowledge(self) -> None:
        if self._session and self._unacknowledged is not None:
            self._session.report(self._unacknowledged, Result())
        self._unacknowledged = None

    async def acknowledge(self) -> None:
        """Acknowledges the current message of a durable subscription now, as before leaving the loop."""
        self._acknowledge()
        if self._session:
            await self._session.flush(_ACKNOWLEDGE_TIMEOUT)

    async def close(self) -> None:
        """Ends the iteration. A durable subscription keeps its position."""
        session, self._session = self._session, None
        self._is_closed = True
        try:
            if session and session.stream.is_open and self._runtime is self._transport.started():
                await session.flush(_ACKNOWLEDGE_TIMEOUT)
                await session.retire()
        finally:
            await super().close()


class Topic(Generic[T]):
    """A topic with messages of one type, of up to 16 MiB. It need not be created.

    Example:
        news = ring.topic("news", str)
        async with news.subscribe() as messages:
            await news.publish("fresh kringles")
            async for message in messages:
                print(message.value)
    """

    def __init__(self, transport: Transport, name: str, codec: Codec[T]) -> None:
        self._transport = transport
        self._name = name
        self._path = "/v1/topics/" + segment(name)
        self._codec = codec

    async def publish(
        self,
        value: T,
        *,
        ordering_key: str | None = None,
        headers: Mapping[str, str] | None = None,
        idempotency_key: str | None = None,
        timeout: Duration | None = None,
    ) -> int:
        """Stores a message on a majority of the topic's replicas, and returns its sequence number.

        A consumer group handles the messages of one ``ordering_key`` in order, one at a time. The library's own retries
        never publish twice. Pass an ``idempotency_key`` to retry for two minutes yourself.
        """
        headers = with_ordering_key(headers, ordering_key)
        request = Request("POST", self._path, self._codec.encode(value), message_headers(headers), timeout=timeout)
        return int((await self._transport.send(request.once(idempotency_key))).json()["sequence"])

    def subscribe(
        self, *, start: Start = "now", durable: str | None = None, key_prefix: str | None = None
    ) -> Subscription[T]:
        """Returns every message from ``start`` on, or only those whose ordering key begins with ``key_prefix``.

        With ``durable``, the ring remembers the position under that name, and keeps the unread messages. Asking for
        the next message acknowledges the previous one, so the message that a process was handling comes again.
        """
        return Subscription(self._transport, self._path, self._codec, start, durable, key_prefix)

    async def consume(
        self,
        group: str,
        handler: Handler[Message[T], object],
        *,
        concurrency: int = 1,
        start: Start = "now",
        key_prefix: str | None = None,
        max_attempts: int | None = None,
        retry_delay: Duration | None = None,
        ack_timeout: Duration | None = None,
        on_missed: Handler[MissedMessagesError, object] | None = None,
    ) -> Worker:
        """Joins a consumer group, whose members share the messages. Each is handled at least once.

        A handler that raises gets the message again after a back-off from ``retry_delay`` (0.5 s). After
        ``max_attempts`` (16) or a NonRetryableError, it becomes a dead letter. A handler has ``ack_timeout`` (30 s).
        If the topic has dropped unread messages, ``on_missed`` is told and the group goes on. Without it, the worker
        ends with MissedMessagesError. With ``key_prefix``, the group gets only the messages whose ordering key begins
        with it; all its members must pass the same.
        """
        checked(handler)

        def job(event: Event, _: Session) -> Job:
            if event.type != "missed":
                message = Message(self._codec, event)
                return Job(message, handler, _acknowledged, _message_failed, message.ordering_key is not None)
            gap = _of_gap(event.json())
            if on_missed is None:
                # A node of version 0.6 goes on unasked.
                raise gap
            return Job(Delivery(ANY, b"", {}), lambda _: on_missed(gap), _acknowledged, _message_failed)

        path = self._path + query(
            group=group,
            from_=_position(start),
            key_prefix=key_prefix,
            concurrency=max(_MIN_PREFETCH, concurrency),
            max_attempts=max_attempts,
            retry_delay=duration(retry_delay),
            ack_timeout=duration(ack_timeout),
            heartbeats=True,
            allow_gaps=on_missed is not None,
        )
        rules = Rules(is_interruptible=True, is_group=True)
        return await Worker(self._transport, path, concurrency, rules, job)._start()

    async def seek(
        self,
        to: Start,
        *,
        group: str | None = None,
        durable: str | None = None,
        dry_run: bool = False,
        timeout: Duration | None = None,
    ) -> SeekResult:
        """Rewinds a consumer group or durable subscription, or lets it skip messages, even while it runs.

        Needs the role admin. A ``dry_run`` only counts. Raises NotFoundError if the consumer does not exist.
        """
        path = self._path + "/seek" + query(group=group, durable=durable, to=_position(to), dry_run=dry_run)
        result = (await self._transport.send(Request("POST", path, is_repeatable=dry_run, timeout=timeout))).json()
        return SeekResult(result["next"], result["repeated"], result["skipped"])

    async def anycast(
        self,
        value: T,
        *,
        reply: Any = Any,
        idempotent: bool = False,
        headers: Mapping[str, str] | None = None,
        timeout: Duration | None = None,
    ) -> Any:
        """Offers a message to one subscriber at a time, and returns the reply of the first that accepts it.

        ``reply`` is the type of that reply. The message is not stored. Raises NotFoundError if all decline. With
        ``idempotent``, it may be handled twice, so the search continues after a lost subscriber or connection.
        """
        path = self._path + "/anycast" + query(idempotent=idempotent)
        request = Request("POST", path, self._codec.encode(value), message_headers(headers), is_repeatable=idempotent)
        request.timeout = request.hold = self._transport.timeout_of(timeout)
        request.awaits_handler = True
        return Codec[Any](reply).decode((await self._transport.send(request)).body)

    async def accept(self, handler: Handler[Delivery[T], object], *, concurrency: int = 1) -> Worker:
        """Answers anycasts with the handler's result. A handler that raises declines; DeclineError is not logged."""
        checked(handler)

        def job(event: Event, _: Session) -> Job:
            offer = event.json()
            delivery = Delivery(self._codec, content_of(offer), offer["headers"])
            return Job(delivery, handler, lambda result: Result(ANY.encode(result)), _declined)

        path = self._path + "/anycast" + query(concurrency=concurrency, confirm=True, heartbeats=True)
        return await Worker(self._transport, path, concurrency, Rules(), job)._start()


def with_ordering_key(headers: Mapping[str, str] | None, key: str | None) -> dict[str, str]:
    """Returns the headers of a message."""
    return {**(headers or {}), **({} if key is None else {_ORDERING_KEY: key})}


def _position(start: Start) -> str | int:
    if not isinstance(start, datetime.datetime):
        return start
    if start.utcoffset() is None:
        raise InvalidError(f"the time {start} needs a zone: pass tzinfo, or call astimezone() for the local one")
    return start.isoformat()


def _sequence(event: Event) -> int:
    """After a recovery or a restore, an id also names the topic's epoch."""
    return int(event.fields["id"].partition("@")[0])


def _acknowledged(_: object) -> Result:
    return Result()


def _message_failed(failure: Exception) -> Result | None:
    return Result.failure(failure, noRetry=True) if isinstance(failure, NonRetryableError) else None


def _declined(failure: Exception) -> Result | None:
    return Result.failure(failure) if isinstance(failure, DeclineError) else None
