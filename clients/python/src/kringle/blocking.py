"""The client for code without asyncio.

Example:
    with kringle.blocking.connect("ring/client") as ring:
        ring.store.put("greeting", "hello")

Each class has the methods of its namesake in `kringle`, without ``await``. They run the same code on one background
thread, so heartbeats and renewals go on while the application works. Any number of threads may share a client. After
``fork``, the child opens connections of its own; workers, streams and leases stay with the parent.
"""

from __future__ import annotations

import asyncio
import functools
import io
import os
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Iterator, Mapping
from typing import Any, BinaryIO, Generic, ParamSpec, TypeVar, overload

import kringle

from . import _bridge
from ._bridge import Caller, blocking, iterating
from ._feed import Feed
from ._settings import Source, StrPath
from ._times import Duration
from ._version import __version__
from .blobs import use_once
from .client import on_stop_signal
from .errors import InvalidError, LeaseLostError

P = ParamSpec("P")
T = TypeVar("T")
S = TypeVar("S")
R = TypeVar("R")
F = TypeVar("F", bound="Stream[Any]")

_CHUNK = 256 << 10


class Worker:
    """See `kringle.Worker`."""

    def __init__(self, inner: kringle.Worker) -> None:
        self.wait = blocking(inner.wait)
        self.close = blocking(inner.close)


def _working(method: Callable[P, Awaitable[kringle.Worker]]) -> Callable[P, Worker]:
    @functools.wraps(method)
    def call(*arguments: P.args, **options: P.kwargs) -> Worker:
        return Worker(blocking(method)(*arguments, **options))

    return call


class Stream(Generic[T]):
    """An open `kringle.Watch`. Another thread may close it, which ends the iteration."""

    def __init__(self, inner: Feed[T]) -> None:
        self._inner = _bridge.run(lambda: inner)
        self.close = blocking(inner.close)

    def __iter__(self: F) -> F:
        return self

    def __next__(self) -> T:
        return _bridge.pull(self._inner)

    def __enter__(self: F) -> F:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Subscription(Stream[kringle.Message[T]]):
    """An open `kringle.Subscription`."""

    def __init__(self, inner: kringle.Subscription[T]) -> None:
        super().__init__(inner)
        self.acknowledge = blocking(inner.acknowledge)


class Records(Generic[T]):
    """See `kringle.Records`."""

    def __init__(self, inner: kringle.Records[T]) -> None:
        self._inner = inner
        self.get = blocking(inner.get)
        self.get_record = blocking(inner.get_record)
        self.put = blocking(inner.put)
        self.delete = blocking(inner.delete)
        self.increment = blocking(inner.increment)
        self.expire = blocking(inner.expire)
        self.ttl = blocking(inner.ttl)
        self.count = blocking(inner.count)
        self.scan = iterating(inner.scan)
        self.keys = iterating(inner.keys)
        self.index = blocking(inner.index)
        self.drop_index = blocking(inner.drop_index)
        self.indexes = blocking(inner.indexes)
        self.query = blocking(inner.query)
        self.count_matches = blocking(inner.count_matches)
        self.mismatches = iterating(inner.mismatches)

    def update(
        self,
        key: str,
        change: Callable[[T | None], T | kringle.Delete | None],
        *,
        ttl: Duration | None = None,
        fence: int | None = None,
        timeout: Duration | None = None,
    ) -> T | None:
        """See `kringle.Records.update`. ``change`` runs in the calling thread."""
        caller = Caller()

        async def changed(old: T | None) -> T | kringle.Delete | None:
            return await caller.call(change, old)

        return caller.run(lambda: self._inner.update(key, changed, ttl=ttl, fence=fence, timeout=timeout))

    def watch(self, key: str) -> Stream[kringle.Change[T]]:
        """See `kringle.Records.watch`."""
        return Stream(self._inner.watch(key))

    def watch_prefix(self, prefix: str = "") -> Stream[kringle.Change[T]]:
        """See `kringle.Records.watch_prefix`."""
        return Stream(self._inner.watch_prefix(prefix))


class Transaction:
    """See `kringle.Transaction`."""

    def __init__(self, inner: kringle.Transaction) -> None:
        self._inner = inner

    def get(self, records: Records[T], key: str) -> T | None:
        """See `kringle.Transaction.get`."""
        return _bridge.run(lambda: self._inner.get(records._inner, key))

    def put(self, records: Records[T], key: str, value: T, *, ttl: Duration | None = None) -> None:
        """See `kringle.Transaction.put`."""
        self._inner.put(records._inner, key, value, ttl=ttl)

    def delete(self, records: Records[Any], key: str) -> None:
        """See `kringle.Transaction.delete`."""
        self._inner.delete(records._inner, key)

    def publish(
        self, topic: Topic[T], value: T, *, ordering_key: str | None = None, headers: Mapping[str, str] | None = None
    ) -> None:
        """See `kringle.Transaction.publish`."""
        self._inner.publish(topic._inner, value, ordering_key=ordering_key, headers=headers)

    def enqueue(self, queue: Queue[T], value: T, **options: Any) -> None:
        """See `kringle.Transaction.enqueue`."""
        self._inner.enqueue(queue._inner, value, **options)


class Topic(Generic[T]):
    """See `kringle.Topic`."""

    def __init__(self, inner: kringle.Topic[T]) -> None:
        self._inner = inner
        self.publish = blocking(inner.publish)
        self.seek = blocking(inner.seek)
        self.anycast = blocking(inner.anycast)
        self.consume = _working(inner.consume)
        self.accept = _working(inner.accept)

    def subscribe(
        self, *, start: kringle.Start = "now", durable: str | None = None, key_prefix: str | None = None
    ) -> Subscription[T]:
        """See `kringle.Topic.subscribe`."""
        return Subscription(self._inner.subscribe(start=start, durable=durable, key_prefix=key_prefix))


class Queue(Generic[T]):
    """See `kringle.Queue`."""

    def __init__(self, inner: kringle.Queue[T]) -> None:
        self._inner = inner
        self.enqueue = blocking(inner.enqueue)
        self.status = blocking(inner.status)
        self.work = _working(inner.work)


class Cache(Generic[T]):
    """See `kringle.Cache`."""

    def __init__(self, inner: kringle.Cache[T]) -> None:
        self.get = blocking(inner.get)
        self.put = blocking(inner.put)
        self.invalidate = blocking(inner.invalidate)


class Service(Generic[T, R]):
    """See `kringle.Service`."""

    def __init__(self, inner: kringle.Service[T, R]) -> None:
        self.call = blocking(inner.call)
        self.host = _working(inner.host)


class Entities(Generic[S, T, R]):
    """See `kringle.Entities`."""

    def __init__(self, inner: kringle.Entities[S, T, R]) -> None:
        self.ask = blocking(inner.ask)
        self.tell = blocking(inner.tell)
        self.host = _working(inner.host)


class Lease:
    """An acquired `kringle.Lease`.

    A thread cannot be cancelled, so check ``is_held`` and pass ``fence``. The end of ``with`` raises LeaseLostError if
    the lease was lost meanwhile.
    """

    def __init__(self, inner: kringle.Lease) -> None:
        self._inner = _bridge.run(lambda: inner)
        self.name = inner.name
        self.fence = inner.fence
        self.wait_lost = blocking(inner.wait_lost)
        self.release = blocking(inner.release)
        self._entered = threading.Lock()

    @property
    def is_held(self) -> bool:
        """See `kringle.Lease.is_held`."""
        return self._inner.is_held

    def __enter__(self) -> Lease:
        if not self._entered.acquire(blocking=False):
            raise InvalidError("a Lease is entered once: call lease() again")
        if not self.is_held:
            raise LeaseLostError(f"the lease {self.name!r} was lost or released before 'with'", "not-held")
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        _bridge.run(lambda: self._inner.__aexit__(kind))


class Blobs:
    """See `kringle.Blobs`."""

    def __init__(self, inner: kringle.Blobs) -> None:
        self._inner = inner
        self.read = iterating(inner.read)
        self.delete = blocking(inner.delete)

    def put(
        self, source: bytes | os.PathLike[str] | BinaryIO | Iterable[bytes], *, name: str | None = None
    ) -> kringle.Blob:
        """See `kringle.Blobs.put`. An open file or an iterable is read in the calling thread.

        After a failure, a seekable file is back at the position from which the upload began.
        """
        if isinstance(source, (bytes, bytearray, os.PathLike)):
            return _bridge.run(lambda: self._inner.put(source, name=name))
        if isinstance(source, str):
            raise InvalidError("cannot upload a str: pass bytes, a Path or an iterable of bytes")
        caller = Caller()
        chunks = iter(functools.partial(source.read, _CHUNK), b"") if isinstance(source, io.IOBase) else iter(source)
        start = source.tell() if isinstance(source, io.IOBase) and source.seekable() else None

        async def pulled() -> AsyncIterator[bytes]:
            if start is None and isinstance(source, Iterator):
                use_once(source)
            while (chunk := await caller.call(next, chunks, None)) is not None:
                yield chunk

        try:
            return caller.run(lambda: self._inner.put(pulled(), name=name))
        except BaseException:
            if start is not None and isinstance(source, io.IOBase) and not source.closed:
                source.seek(start)
            raise


class Client:
    """See `kringle.Client`. Handlers are plain functions, which run in threads."""

    def __init__(self, inner: kringle.Client) -> None:
        self._inner = inner
        self.store = Records(inner.store)
        self.blobs = Blobs(inner.blobs)
        self.close = blocking(inner.close)

    @overload
    def records(self) -> Records[Any]: ...
    @overload
    def records(self, of: type[T]) -> Records[T]: ...
    def records(self, of: Any = Any) -> Records[Any]:
        """See `kringle.Client.records`."""
        return Records(self._inner.records(of))

    @overload
    def map(self, name: str) -> Records[Any]: ...
    @overload
    def map(self, name: str, of: type[T]) -> Records[T]: ...
    def map(self, name: str, of: Any = Any) -> Records[Any]:
        """See `kringle.Client.map`."""
        return Records(self._inner.map(name, of))

    @overload
    def topic(self, name: str) -> Topic[Any]: ...
    @overload
    def topic(self, name: str, of: type[T]) -> Topic[T]: ...
    def topic(self, name: str, of: Any = Any) -> Topic[Any]:
        """See `kringle.Client.topic`."""
        return Topic(self._inner.topic(name, of))

    @overload
    def queue(self, name: str) -> Queue[Any]: ...
    @overload
    def queue(self, name: str, of: type[T]) -> Queue[T]: ...
    def queue(self, name: str, of: Any = Any) -> Queue[Any]:
        """See `kringle.Client.queue`."""
        return Queue(self._inner.queue(name, of))

    @overload
    def cache(self, name: str) -> Cache[Any]: ...
    @overload
    def cache(self, name: str, of: type[T]) -> Cache[T]: ...
    def cache(self, name: str, of: Any = Any) -> Cache[Any]:
        """See `kringle.Client.cache`."""
        return Cache(self._inner.cache(name, of))

    @overload
    def service(self, name: str) -> Service[Any, Any]: ...
    @overload
    def service(self, name: str, request: type[T], response: type[R]) -> Service[T, R]: ...
    def service(self, name: str, request: Any = Any, response: Any = Any) -> Service[Any, Any]:
        """See `kringle.Client.service`."""
        return Service(self._inner.service(name, request, response))

    @overload
    def entities(self, name: str) -> Entities[Any, Any, Any]: ...
    @overload
    def entities(self, name: str, state: type[S], command: type[T], reply: type[R]) -> Entities[S, T, R]: ...
    def entities(self, name: str, state: Any = Any, command: Any = Any, reply: Any = Any) -> Entities[Any, Any, Any]:
        """See `kringle.Client.entities`."""
        return Entities(self._inner.entities(name, state, command, reply))

    def lease(self, name: str, *, ttl: Duration = 10, wait: Duration = 0, holder: str | None = None) -> Lease:
        """Acquires a lease; see `kringle.Client.lease`."""
        return Lease(self._inner.lease(name, ttl=ttl, wait=wait, holder=holder))

    def transaction(
        self, body: Callable[[Transaction], R], *, fence: int | None = None, timeout: Duration | None = None
    ) -> R:
        """See `kringle.Client.transaction`. ``body`` runs in the calling thread."""
        caller = Caller()

        async def attempt(transaction: kringle.Transaction) -> R:
            return await caller.call(body, Transaction(transaction))

        return caller.run(lambda: self._inner.transaction(attempt, fence=fence, timeout=timeout))

    def run(self) -> None:
        """See `kringle.Client.run`."""
        stop, loop = asyncio.Event(), _bridge.loop()
        with on_stop_signal(lambda: loop.call_soon_threadsafe(stop.set)):
            _bridge.run(lambda: self._inner._run_until(stop))

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def connect(
    source: Source = None,
    *,
    token: str | None = None,
    ca: StrPath | None = None,
    timeout: Duration = 10,
    program: str = f"python/{__version__}",
) -> Client:
    """Returns a blocking client; see `kringle.connect`."""
    return Client(kringle.connect(source, token=token, ca=ca, timeout=timeout, program=program))
