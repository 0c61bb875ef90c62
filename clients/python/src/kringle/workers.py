"""Runs handlers for the work that the ring hands out: tasks, messages, calls, commands and anycasts."""

from __future__ import annotations

import asyncio
import contextvars
import functools
import inspect
import os
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any, Generic, TypeAlias, TypeVar

from . import _tracing
from ._codec import Codec
from ._events import Event, EventStream, log, open_stream, reopen_stream
from ._request import read
from ._session import Result, Session
from ._threads import Threads
from ._times import Duration, seconds
from ._transport import Transport
from .errors import InvalidError, KringleError

T = TypeVar("T")
R = TypeVar("R")

Handler: TypeAlias = Callable[[T], Awaitable[R]] | Callable[[T], R]
"""An ``async def``, which runs on the event loop, or a plain function, which runs in a thread."""

GRACE = 20.0
_LAST_RESULTS_TIMEOUT = 3.0
_STUCK_WARNING = 10.0
_PATIENCE = 1.0
_RETURNED = Result(flags={"returned": True})

IS_IN_HANDLER = contextvars.ContextVar("kringle.is_in_handler", default=False)


class Delivery(Generic[T]):
    """What a handler receives.

    Attributes:
        data: The bytes as they were sent.
        headers: The sender's headers, with its trace context.
        is_cancelled: Whether nobody waits for the outcome any more. A long handler should then stop.
    """

    def __init__(self, codec: Codec[T], data: bytes, headers: Mapping[str, str]) -> None:
        self._codec = codec
        self.data = data
        self.headers = headers
        self.is_cancelled = False

    @functools.cached_property
    def value(self) -> T:
        """The decoded value. Raises CodecError if the data is not of the handle's type."""
        return self._codec.decode(self.data)


@dataclass(slots=True)
class Job:
    """One item of a stream: the handler's argument, and how its outcome becomes a result.

    Attributes:
        has_key: Whether it holds up an ordering key while it waits for a handler.
    """

    delivery: Delivery[Any]
    handler: Callable[[Any], Any]
    succeeded: Callable[[Any], Result]
    failed: Callable[[Exception], Result | None]
    has_key: bool = False


@dataclass(frozen=True, slots=True)
class Rules:
    """What differs between the kinds of work.

    Attributes:
        is_interruptible: Whether a handler may be cancelled, because the ring runs its work again.
        is_group: Whether the node takes all work back as soon as the stream is retired.
    """

    is_interruptible: bool = False
    is_group: bool = False


@dataclass(slots=True)
class _Running:
    job: Job
    has_begun: bool = False
    began_at: float = 0
    is_in_thread: bool = False
    is_interrupted: bool = False

    def interrupt(self, task: asyncio.Task[None]) -> None:
        """A second cancellation would cut the handler's clean-up short."""
        if not self.is_interrupted:
            self.is_interrupted = True
            task.cancel()


class Worker:
    """A registered handler. It reconnects by itself, until it or its client is closed."""

    def __init__(
        self, transport: Transport, path: str, concurrency: int, rules: Rules, job: Callable[[Event, Session], Job]
    ) -> None:
        if concurrency < 1:
            raise InvalidError(f"the concurrency must be at least 1, was {concurrency}")
        self._transport = transport
        self._runtime = transport.runtime()
        self._path = path
        self._rules = rules
        self._job = job
        self._concurrency = concurrency
        self._threads = Threads(2 * concurrency)
        self._running: dict[asyncio.Task[None], tuple[Session, int, _Running]] = {}
        self._receivers: dict[Session, asyncio.Task[None]] = {}
        self._closing: asyncio.Task[None] | None = None
        self._failure: KringleError | None = None
        self._ended = asyncio.Event()

    async def _start(self) -> Worker:
        session = self._adopt(*await open_stream(self._transport, read(self._path)))
        self._reconnector = self._runtime.spawn(self._reconnect(session))
        self._runtime.workers.add(self)
        return self

    async def wait(self) -> None:
        """Returns when the worker is closed. Raises the error if the ring has ended it, as for a revoked token."""
        if self._runtime.pid != os.getpid():
            raise InvalidError("this worker runs in the parent process: start another after the fork")
        await self._ended.wait()
        if self._failure:
            raise self._failure

    async def close(self, grace: Duration = GRACE) -> None:
        """Takes no new work, and gives running handlers ``grace`` seconds to finish.

        It then cancels them, and their tasks and messages go back without using up an attempt. A handler in a thread
        cannot be stopped, and only sees ``is_cancelled``. In a handler, this starts the closing and returns at once.
        """
        if self._transport.started() is self._runtime:
            closing = self._begin_closing(seconds(grace))
            if not IS_IN_HANDLER.get():
                await asyncio.shield(closing)

    def _begin_closing(self, grace: float) -> asyncio.Task[None]:
        self._reconnector.cancel()
        self._closing = self._closing or self._runtime.spawn(self._drain(grace))
        return self._closing

    def _adopt(self, stream: EventStream, first: Event) -> Session:
        session: Session = Session(self._transport, stream, first.json()["answers"], lambda: self._phase_out(session))
        self._receivers[session] = self._runtime.spawn(self._receive(session))
        return session

    async def _receive(self, session: Session) -> None:
        """Each stream has its own slots, or its work would time out behind the handlers of an earlier one."""
        slots = asyncio.Semaphore(self._concurrency)
        if self._rules.is_group:
            self._runtime.spawn(self._free_keys(session))
        try:
            while event := await session.stream.next():
                self._dispatch(session, event, slots)
        except Exception as cause:
            self._fail(cause)
        finally:
            # Whatever has stopped the reading, the heartbeats must not go on without it.
            session.stream.close()
            session.obsolete.set()
            self._cancel(session, None)
            del self._receivers[session]

    async def _free_keys(self, session: Session) -> None:
        """Hands back the waiting messages with a key while all handlers hang, so that other members get them."""
        while session.stream.is_open:
            await asyncio.sleep(_PATIENCE / 2)
            limit = time.monotonic() - _PATIENCE
            own = [(task, number, it) for task, (its, number, it) in self._running.items() if its is session]
            if (
                sum(it.has_begun and it.began_at < limit and not task.done() for task, _, it in own)
                >= self._concurrency
            ):
                for task, number, it in own:
                    if it.job.has_key and not it.has_begun and task.cancel():
                        session.report(number, _RETURNED)

    def _phase_out(self, session: Session) -> None:
        """Lets a stream finish the work that has begun, before its token is revoked."""
        if self._closing:
            return
        session.obsolete.set()
        is_busy = any(its is session and running.has_begun for its, _, running in self._running.values())
        if not (self._rules.is_group and (is_busy or session.has_unsent())):
            self._runtime.spawn(session.retire())

    async def _reconnect(self, session: Session) -> None:
        try:
            while True:
                await session.obsolete.wait()
                is_phased_out = session.stream.is_open
                if not session.stream.ending:
                    await self._await_free_slot()
                if is_phased_out:
                    session.stream.ending = None
                session = self._adopt(*await reopen_stream(self._transport, session.stream, lambda: read(self._path)))
        except Exception as cause:
            self._fail(cause)

    def _fail(self, cause: Exception) -> None:
        self._failure = cause if isinstance(cause, KringleError) else KringleError(f"cannot read an event: {cause!r}")
        log.error("a worker has ended: %s", self._failure)
        self._runtime.end(self._failure)
        self._begin_closing(GRACE)

    async def _await_free_slot(self) -> None:
        """Bounds the handlers of earlier streams. With a concurrency of 1, no two handlers ever overlap."""
        while len(begun := [task for task, (*_, it) in self._running.items() if it.has_begun]) >= self._concurrency:
            if not (await asyncio.wait(begun, timeout=_STUCK_WARNING, return_when=asyncio.FIRST_COMPLETED))[0]:
                log.warning("a worker reconnects once one of its handlers has finished")

    def _dispatch(self, session: Session, event: Event, slots: asyncio.Semaphore) -> None:
        number = int(event.fields["id"])
        if event.type == "over":
            self._cancel(session, number)
        else:
            running = _Running(self._job(event, session))
            task = self._runtime.spawn(self._run(session, number, running, slots))
            self._running[task] = (session, number, running)
            task.add_done_callback(self._running.pop)

    def _cancel(self, session: Session, number: int | None) -> None:
        for task, (its_session, its_number, running) in self._running.items():
            if its_session is session and number in (None, its_number) and not running.job.delivery.is_cancelled:
                running.job.delivery.is_cancelled = True
                if self._rules.is_interruptible and running.has_begun and not running.is_in_thread:
                    running.interrupt(task)

    async def _run(self, session: Session, number: int, running: _Running, slots: asyncio.Semaphore) -> None:
        job = running.job
        IS_IN_HANDLER.set(True)
        # A group sends messages ahead.
        async with slots:
            await session.resolve_doubt(number)
            if not session.stream.is_open or (self._rules.is_group and (self._closing or session.obsolete.is_set())):
                return
            if session.obsolete.is_set():
                return session.report(number, _RETURNED)
            result = Result.failure("the handler was cancelled")
            try:
                if not job.delivery.is_cancelled:
                    running.has_begun, running.began_at = True, time.monotonic()
                    with _tracing.continuing(job.delivery.headers):
                        result = job.succeeded(await self._call(running))
            except Exception as failure:
                result = _failure(job, failure)
            finally:
                session.report(number, result)

    async def _call(self, running: _Running) -> Any:
        handler, delivery = running.job.handler, running.job.delivery
        if inspect.iscoroutinefunction(handler):
            return await handler(delivery)
        running.is_in_thread = True
        outcome = await self._threads.run(lambda: handler(delivery))
        running.is_in_thread = False
        return await outcome if inspect.isawaitable(outcome) else outcome

    async def _drain(self, grace: float) -> None:
        receivers, clock = dict(self._receivers), self._runtime.loop.time
        deadline = clock() + grace
        try:
            if receivers and not self._rules.is_group:
                await asyncio.gather(*(session.retire() for session in receivers))
                await asyncio.wait(receivers.values(), timeout=max(0, deadline - clock()))
            if self._running:
                await asyncio.wait(self._running, timeout=max(0, deadline - clock()))
            await asyncio.gather(*map(self._hand_back, receivers))
        finally:
            for session, receiver in receivers.items():
                session.stream.close()
                receiver.cancel()
            for task, (_, _, running) in self._running.items():
                running.job.delivery.is_cancelled = True
                running.interrupt(task)
            self._threads.shutdown()
            self._runtime.workers.discard(self)
            self._ended.set()
        if self._running:
            await asyncio.wait(self._running, timeout=_LAST_RESULTS_TIMEOUT)

    async def _hand_back(self, session: Session) -> None:
        """A call that has begun is not handed back: its caller must learn that the outcome is unknown."""
        for its_session, number, running in self._running.values():
            may_return = self._rules.is_interruptible or not running.has_begun
            if its_session is session and may_return and not self._rules.is_group:
                session.report(number, _RETURNED)
        await session.flush(_LAST_RESULTS_TIMEOUT)
        if self._rules.is_group and session.stream.is_open:
            await session.retire()


def checked(handler: T) -> T:
    """Refuses what would count as a handler, but run nothing."""
    if not callable(handler) or inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise InvalidError(f"a handler must be a function without 'yield', was {handler!r:.60}")
    return handler


def _failure(job: Job, failure: Exception) -> Result:
    try:
        if expected := job.failed(failure):
            return expected
    except KringleError as invalid:
        failure = invalid
    log.warning("a handler has failed", exc_info=failure)
    return Result.failure(f"{type(failure).__name__}: {failure}")
