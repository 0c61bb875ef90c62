"""The entry point."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import os
import signal
from collections.abc import Awaitable, Callable, Iterator
from typing import Any, TypeVar, overload

from ._codec import Codec
from ._settings import Settings, Source, StrPath
from ._times import Duration, seconds
from ._transport import Transport
from ._version import __version__
from .blobs import Blobs
from .caches import Cache
from .entities import Entities
from .errors import InvalidError
from .leases import Lease
from .records import Records, until_no_conflict
from .services import Service
from .tasks import Queue
from .topics import Topic
from .transactions import Transaction
from .workers import GRACE, IS_IN_HANDLER

T = TypeVar("T")
S = TypeVar("S")
R = TypeVar("R")


def connect(
    source: Source = None,
    *,
    token: str | None = None,
    ca: StrPath | None = None,
    timeout: Duration = 10,
    program: str = f"python/{__version__}",
) -> Client:
    """Returns a client for one event loop. It opens connections when they are needed, so the ring may be down.

    Example:
        async with kringle.connect("ring/client") as ring:
            await ring.store.put("greeting", "hello")

    Args:
        source: The folder ``client`` that ``kringle init`` writes, a profile, or one or more URLs. By default
            ``$KRINGLE_PROFILE``, or else the URLs in ``$KRINGLE_NODE``.
        token: The access token. With URLs, by default ``$KRINGLE_TOKEN`` or the file ``$KRINGLE_TOKEN_FILE``.
        ca: The file with the ring's certificate. With URLs, by default ``$KRINGLE_CA`` or the system's authorities.
        timeout: The default deadline of an operation with all its retries, in seconds.
        program: ``name/version``, under which ``kringle status`` lists this process.

    Raises:
        ConfigurationError: A file cannot be read, or an address is malformed.
    """
    if not (program.isascii() and program.isprintable()):
        raise InvalidError(f"program must be ASCII text such as 'shop/1.4.2', was {program!r}")
    return Client(Transport(Settings(source, token, ca), seconds(timeout), program))


class Client:
    """A connection to a ring, which finds the other nodes, fails over, and retries what is safe to retry.

    A handle's type may be any JSON type, a dataclass or a Pydantic model; or `Text` or bytes for data that is not JSON.
    Cancelling a write leaves its outcome unknown.

    Attributes:
        store: All records, as untyped JSON.
        blobs: All blobs.
    """

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self.store: Records[Any] = self.records()
        self.blobs = Blobs(transport)

    @overload
    def records(self) -> Records[Any]: ...
    @overload
    def records(self, of: type[T]) -> Records[T]: ...
    def records(self, of: Any = Any) -> Records[Any]:
        """Returns all records, as values of a type."""
        return Records(self._transport, "", Codec(of))

    @overload
    def map(self, name: str) -> Records[Any]: ...
    @overload
    def map(self, name: str, of: type[T]) -> Records[T]: ...
    def map(self, name: str, of: Any = Any) -> Records[Any]:
        """Returns the records whose keys begin with ``name/``, as Java's ``KringleMap`` does."""
        if not name or "/" in name or name.startswith("."):
            raise InvalidError(f"a map needs a name without '/' that does not begin with '.', was {name!r}")
        return Records(self._transport, name + "/", Codec(of))

    @overload
    def topic(self, name: str) -> Topic[Any]: ...
    @overload
    def topic(self, name: str, of: type[T]) -> Topic[T]: ...
    def topic(self, name: str, of: Any = Any) -> Topic[Any]:
        """Returns a topic."""
        return Topic(self._transport, name, Codec(of))

    @overload
    def queue(self, name: str) -> Queue[Any]: ...
    @overload
    def queue(self, name: str, of: type[T]) -> Queue[T]: ...
    def queue(self, name: str, of: Any = Any) -> Queue[Any]:
        """Returns a task queue."""
        return Queue(self._transport, name, Codec(of))

    @overload
    def cache(self, name: str) -> Cache[Any]: ...
    @overload
    def cache(self, name: str, of: type[T]) -> Cache[T]: ...
    def cache(self, name: str, of: Any = Any) -> Cache[Any]:
        """Returns a cache."""
        return Cache(self._transport, name, Codec(of))

    @overload
    def service(self, name: str) -> Service[Any, Any]: ...
    @overload
    def service(self, name: str, request: type[T], response: type[R]) -> Service[T, R]: ...
    def service(self, name: str, request: Any = Any, response: Any = Any) -> Service[Any, Any]:
        """Returns a service, to call or to host."""
        return Service(self._transport, name, Codec(request), Codec(response))

    @overload
    def entities(self, name: str) -> Entities[Any, Any, Any]: ...
    @overload
    def entities(self, name: str, state: type[S], command: type[T], reply: type[R]) -> Entities[S, T, R]: ...
    def entities(self, name: str, state: Any = Any, command: Any = Any, reply: Any = Any) -> Entities[Any, Any, Any]:
        """Returns a type of durable entity, to ask or to host."""
        return Entities(self._transport, name, Codec(state), Codec(command), Codec(reply))

    def lease(self, name: str, *, ttl: Duration = 10, wait: Duration = 0, holder: str | None = None) -> Lease:
        """Returns a lease to acquire, which raises LeaseTakenError if another holder keeps it for ``wait`` seconds.

        ``wait`` may be ``math.inf``. The lease passes on ``ttl`` seconds (1 to 86 400) after this process has died.
        ``holder`` is the name in lists of leases, by default the host and process.
        """
        return Lease(self._transport, name, ttl, wait, holder)

    async def transaction(
        self, body: Callable[[Transaction], Awaitable[R]], *, fence: int | None = None, timeout: Duration | None = None
    ) -> R:
        """Commits the writes of ``body`` together, and returns its result. If it raises, nothing is written.

        ``body`` runs again if a record that it has read changes, so it must have no other side effects. Raises
        ConflictError if all attempts until the deadline conflict.
        """

        async def attempt(left: Callable[[], float]) -> R:
            transaction = Transaction(self._transport, left)
            try:
                result = await body(transaction)
            except Exception:
                # The body may have wrapped the error of its stale read.
                transaction._check_current()
                raise
            await transaction._commit(fence)
            return result

        return await until_no_conflict(attempt, self._transport.timeout_of(timeout))

    async def run(self) -> None:
        """Lets the workers run until SIGTERM or SIGINT, and then closes the client. Call it in the main thread.

        Raises the error of a worker that the ring has ended, as for a revoked token.
        """
        stop, loop = asyncio.Event(), asyncio.get_running_loop()
        with on_stop_signal(lambda: loop.call_soon_threadsafe(stop.set)):
            await self._run_until(stop)

    async def _run_until(self, stop: asyncio.Event) -> None:
        runtime = self._transport.runtime()
        runtime.outcome.add_done_callback(lambda _: stop.set())
        await stop.wait()
        await self.close()
        if runtime.outcome.done() and (error := runtime.outcome.result()):
            raise error

    async def close(self, grace: Duration = GRACE) -> None:
        """Drains the workers as `Worker.close` does, ends streams and leases, and waits for the calls in flight.

        In a handler, it starts all that and returns at once.
        """
        if IS_IN_HANDLER.get():
            self._closing = contextvars.Context().run(asyncio.ensure_future, self.close(grace))
            return
        runtime = self._transport.started()
        try:
            if runtime:
                await asyncio.gather(*(worker.close(grace) for worker in list(runtime.workers)))
                await asyncio.gather(*(resource.close() for resource in list(runtime.resources)))
                runtime.end(None)
        finally:
            await self._transport.close()

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


@contextlib.contextmanager
def on_stop_signal(stop: Callable[[], object]) -> Iterator[None]:
    """Calls ``stop`` for the first SIGTERM or SIGINT. A second one has its usual effect, as has any in a child."""

    def restore() -> None:
        for number, handler in previous.items():
            signal.signal(number, handler)

    def handle(number: int, _: object) -> None:
        restore()
        if os.getpid() == pid:
            stop()
        else:
            signal.raise_signal(number)

    pid = os.getpid()
    previous = {number: signal.signal(number, handle) for number in (signal.SIGTERM, signal.SIGINT)}
    try:
        yield
    finally:
        restore()
