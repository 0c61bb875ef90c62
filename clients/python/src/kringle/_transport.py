"""Retries, deadlines, failover and discovery."""

from __future__ import annotations

import asyncio
import contextlib
import ctypes
import os
import random
import time
from collections.abc import Coroutine
from typing import TYPE_CHECKING, Any, Protocol, TypeVar

from . import _tracing
from ._connections import AttemptError, Connections
from ._nodes import Nodes
from ._request import Request, Response, millis, read
from ._settings import Settings
from ._times import Duration, seconds
from .errors import (
    AccessError,
    ClosedError,
    ConfigurationError,
    InvalidError,
    KringleError,
    OutcomeUnknownError,
    OverloadedError,
    UnavailableError,
)

if TYPE_CHECKING:
    from ._sharing import Sharing
    from .workers import Worker

T = TypeVar("T")

_MAX_IN_FLIGHT = 256
_DISCOVERY_INTERVAL = 30.0
_BYTES_PER_SECOND = 1 << 20
# The ring remembers an idempotency key for two minutes.
_RETRY_WINDOW = 100.0
# A shorter attempt would only turn a definite refusal into a timeout.
_MIN_ATTEMPT = 0.25
# The ring needs this much of an attempt to say that there is no host.
_HOST_WAIT = 4.5


def backoff(failures: int, *, first: float = 0.02, longest: float = 1) -> float:
    """Returns seconds to wait: exponential, with jitter (Brooker 2015, "Exponential backoff and jitter")."""
    return min(longest, first * 2.0 ** min(failures, 20)) * random.uniform(0.5, 1)


def is_passing(error: Exception) -> bool:
    """Whether a refusal may end by itself. A node throttles even a valid token after invalid ones from its address."""
    return isinstance(error, UnavailableError) or (isinstance(error, AccessError) and error.kind == "invalid-tokens")


def abandon(inherited: object) -> None:
    """Keeps the finalizers of a forked process from shutting down the sockets that it shares with its parent."""
    ctypes.pythonapi.Py_IncRef(ctypes.py_object(inherited))


class Resource(Protocol):
    """What a client must end when it closes."""

    async def close(self) -> None:
        """Ends it at once."""


class Runtime:
    """The part of a transport that belongs to one process and event loop."""

    def __init__(self, settings: Settings, program: str) -> None:
        self.loop = asyncio.get_running_loop()
        self.pid = os.getpid()
        self.connections = Connections(settings, program)
        self.nodes = Nodes(settings.urls)
        self.slots = asyncio.Semaphore(_MAX_IN_FLIGHT)
        # Calls that wait for a handler must not take the places that the handler needs for its own calls.
        self.handler_slots = asyncio.Semaphore(_MAX_IN_FLIGHT)
        self.tasks: set[asyncio.Task[Any]] = set()
        self.workers: set[Worker] = set()
        self.resources: set[Resource] = set()
        self.sharing: Sharing | None = None
        self.in_flight = 0
        self.idle = asyncio.Event()
        self.outcome: asyncio.Future[KringleError | None] = self.loop.create_future()

    def end(self, failure: KringleError | None) -> None:
        """Reports that a worker has failed, or that the client is closed. The first report counts."""
        if not self.outcome.done():
            self.outcome.set_result(failure)

    def spawn(self, work: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        """Starts a task that ends with the client at the latest."""
        task = self.loop.create_task(work)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)
        return task


class Transport:
    """Sends requests to a ring."""

    def __init__(self, settings: Settings, timeout: float, program: str) -> None:
        self.settings = settings
        self.timeout = timeout
        self.is_closed = False
        self._program = program
        self._runtime: Runtime | None = None

    def started(self) -> Runtime | None:
        """Returns the runtime, if this process has used the client."""
        if self._runtime and self._runtime.pid != os.getpid():
            abandon(self._runtime)
            self._runtime = None
        elif self._runtime and self._runtime.loop.is_closed():
            self._runtime = None
        return self._runtime

    def runtime(self) -> Runtime:
        """Returns the runtime, which the first use creates."""
        if self.is_closed:
            raise ClosedError("the client is closed")
        runtime = self.started()
        if runtime and runtime.loop is not asyncio.get_running_loop():
            raise InvalidError("this client belongs to another event loop: connect in each, or use kringle.blocking")
        if not runtime:
            runtime = self._runtime = Runtime(self.settings, self._program)
            runtime.spawn(self._discover(runtime))
        return runtime

    async def close(self) -> None:
        """Refuses new requests, and lets those in flight finish."""
        self.is_closed = True
        if runtime := self.started():
            if runtime.in_flight:
                runtime.idle.clear()
                with contextlib.suppress(asyncio.TimeoutError):
                    await asyncio.wait_for(runtime.idle.wait(), self.timeout)
            self._runtime = None
            for task in runtime.tasks:
                task.cancel()
            await runtime.connections.close()

    def timeout_of(self, given: Duration | None) -> float:
        """Returns the timeout of a call in seconds."""
        return self.timeout if given is None else seconds(given)

    async def send(self, request: Request) -> Response:
        """Returns a successful response, or raises a KringleError."""
        runtime = self.runtime()
        timeout = self.timeout_of(request.timeout)
        if not timeout > 0:
            raise InvalidError(f"a timeout must be a positive number of seconds, was {timeout!r}")
        deadline = time.monotonic() + timeout
        if request.is_control:
            return await self._retry(runtime, request, deadline)
        _tracing.inject(request.headers)
        slots = runtime.handler_slots if request.awaits_handler else runtime.slots
        runtime.in_flight += 1
        try:
            if slots.locked():
                await _await_slot(slots, timeout)
            else:
                await slots.acquire()
            try:
                return await self._retry(runtime, request, deadline)
            finally:
                slots.release()
        finally:
            runtime.in_flight -= 1
            if not runtime.in_flight:
                runtime.idle.set()

    async def _retry(self, runtime: Runtime, request: Request, deadline: float) -> Response:
        doubt: KringleError | None = None
        refusal: KringleError | None = None
        node = None
        misconfigured = set()
        failures = 0
        patience = request.patience + (len(request.body) / _BYTES_PER_SECOND if isinstance(request.body, bytes) else 0)
        while True:
            node = runtime.nodes.pick(request.node, node)
            began = time.monotonic()
            left = max(deadline - began, 0.001)
            limit = min(left, request.hold + patience) if request.is_repeatable else left
            path = request.path
            if request.awaits_handler:
                # The node's own verdict must arrive before the deadline.
                path += f"{'&' if '?' in path else '?'}timeout={millis(max(left * 0.9, left - 0.5))}ms"
            try:
                return await runtime.connections.send(request, node, path, limit, min(patience, limit * 0.8))
            except AttemptError as failed:
                error, pause = failed.error, failed.retry_after * random.uniform(1, 1.5) or backoff(failures)
                if failed.is_lost:
                    self._mark_down(runtime, node)
                    patience *= 2 if time.monotonic() - began > patience / 2 else 1
                if isinstance(error, OutcomeUnknownError):
                    if not request.is_repeatable:
                        raise error from None
                    if not request.is_read and not doubt:
                        deadline = min(deadline, began + _RETRY_WINDOW)
                    doubt = None if request.is_read else error
                elif isinstance(error, ConfigurationError) and failed.is_lost:
                    misconfigured.add(node)
                    if misconfigured.issuperset(runtime.nodes.all):
                        raise _verdict(error, doubt) from None
                    refusal = refusal or error
                elif is_passing(error) and error.status != 507:
                    refusal = error if error.status else refusal
                elif error.kind == "no-service" and deadline - time.monotonic() > _HOST_WAIT:
                    # Its host may be moving to another node.
                    refusal = error
                elif _is_first_result(error):
                    raise error from None
                else:
                    raise _verdict(error, doubt) from None
            failures += 1
            if not self._runtime or time.monotonic() + pause + _MIN_ATTEMPT > deadline:
                raise _verdict(refusal or error, doubt)
            await asyncio.sleep(pause)
            if not self._runtime:
                raise _verdict(ClosedError("the client is closed"), doubt)
            if time.monotonic() > deadline:
                # The process was paused, and the ring may have forgotten the idempotency key.
                raise _verdict(refusal or error, doubt)

    def _mark_down(self, runtime: Runtime, node: str) -> None:
        if len(runtime.nodes.all) > 1 and node not in runtime.nodes.down and not self.is_closed:
            runtime.nodes.down.add(node)
            runtime.spawn(self._probe(runtime, node))

    async def _probe(self, runtime: Runtime, node: str) -> None:
        failures = 0
        while node in runtime.nodes.down:
            await asyncio.sleep(backoff(failures, first=0.2))
            try:
                await runtime.connections.send(read("/readyz"), node, "/readyz", 3, 2)
                runtime.nodes.down.discard(node)
            except AttemptError:
                failures += 1

    async def _discover(self, runtime: Runtime) -> None:
        while True:
            request = read("/v1/gateways")
            request.is_control = True
            try:
                runtime.nodes.learn((await self.send(request)).json()["urls"])
            except (KringleError, LookupError, TypeError):
                # The application's own requests report the cause.
                await asyncio.sleep(backoff(0, first=10, longest=10))
            else:
                await asyncio.sleep(_DISCOVERY_INTERVAL)


async def _await_slot(slots: asyncio.Semaphore, timeout: float) -> None:
    try:
        await asyncio.wait_for(slots.acquire(), max(timeout - _MIN_ATTEMPT, timeout / 2))
    except asyncio.TimeoutError:
        raise OverloadedError(
            f"this client had {_MAX_IN_FLIGHT} other calls in flight until the deadline: start fewer at once"
        ) from None


def _is_first_result(error: KringleError) -> bool:
    """Whether an error also speaks for earlier copies of the request, rather than rejecting only this one."""
    rejects_copy = isinstance(error, (AccessError, ConfigurationError, OverloadedError))
    return not rejects_copy and error.kind != "no-service"


def _verdict(error: KringleError, doubt: KringleError | None) -> KringleError:
    """No later refusal undoes an attempt that may have taken effect."""
    if doubt:
        later = "" if error is doubt else f"; then {error}"
        return OutcomeUnknownError(f"the operation may have taken effect: {doubt}{later}", doubt.kind, doubt.status)
    if isinstance(error, OutcomeUnknownError):
        return UnavailableError(str(error), error.kind, error.status)
    return error
