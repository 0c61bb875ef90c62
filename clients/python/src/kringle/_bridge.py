"""Runs the asynchronous client for threads that block."""

from __future__ import annotations

import asyncio
import functools
import inspect
import os
import queue
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from typing import Any, ParamSpec, TypeVar

from ._transport import abandon
from .errors import InvalidError

P = ParamSpec("P")
R = TypeVar("R")

_lock = threading.Lock()
_loop: asyncio.AbstractEventLoop | None = None
_THREAD_NAME = "kringle"


def _after_fork() -> None:
    """A child has no copy of the loop's thread."""
    global _lock, _loop
    abandon(_loop)
    _lock, _loop = threading.Lock(), None


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)


def loop() -> asyncio.AbstractEventLoop:
    """Returns the one event loop of all blocking clients in this process."""
    global _loop
    with _lock:
        if not _loop:
            _loop = asyncio.new_event_loop()
            threading.Thread(target=_loop.run_forever, name=_THREAD_NAME, daemon=True).start()
        return _loop


class Caller:
    """A thread that waits for an operation, and meanwhile runs the application's functions for it."""

    def __init__(self) -> None:
        self._steps: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._loop = loop()

    def run(self, operation: Callable[[], Awaitable[R]]) -> R:
        """Returns the result of an operation. KeyboardInterrupt cancels it."""
        if threading.current_thread().name == _THREAD_NAME:
            raise InvalidError("an async handler cannot use the blocking client: make the handler a plain function")
        tasks: list[asyncio.Task[R]] = []

        async def perform() -> R:
            return await operation()

        def start() -> None:
            tasks.append(self._loop.create_task(perform()))
            tasks[0].add_done_callback(lambda _: self._steps.put(None))

        self._loop.call_soon_threadsafe(start)
        try:
            while step := self._steps.get():
                step()
        except BaseException:
            self._loop.call_soon_threadsafe(lambda: tasks[0].cancel())
            raise
        return tasks[0].result()

    async def call(self, function: Callable[..., R], *arguments: Any) -> R:
        """Runs a function in the waiting thread, where it may block and sees its thread-local data."""
        outcome: asyncio.Future[R] = self._loop.create_future()

        def settle(how: Callable[[Any], None], value: object) -> None:
            if not outcome.done():
                how(value)

        def step() -> None:
            try:
                self._loop.call_soon_threadsafe(settle, outcome.set_result, _finished(function(*arguments)))
            except StopIteration:
                raise
            except Exception as failure:
                self._loop.call_soon_threadsafe(settle, outcome.set_exception, failure)

        self._steps.put(step)
        return await outcome


def _finished(result: R) -> R:
    """Nothing would await a coroutine, so its writes would silently be left out."""
    if inspect.iscoroutine(result):
        result.close()
        raise InvalidError("the blocking client cannot run an async def: pass a plain def, or use kringle.connect")
    return result


def run(operation: Callable[[], Awaitable[R]]) -> R:
    """Blocks for an operation."""
    return Caller().run(operation)


def blocking(method: Callable[P, Awaitable[R]]) -> Callable[P, R]:
    """Returns the blocking form of a method, with the same parameters and documentation."""

    @functools.wraps(method)
    def call(*arguments: P.args, **options: P.kwargs) -> R:
        return run(lambda: method(*arguments, **options))

    return call


def pull(items: AsyncIterator[R]) -> R:
    """Blocks for the next item."""
    try:
        return run(items.__anext__)
    except StopAsyncIteration:
        raise StopIteration from None


def iterating(method: Callable[P, AsyncIterator[R]]) -> Callable[P, Iterator[R]]:
    """Returns the blocking form of an asynchronous generator. The loop finalizes one that is dropped."""

    @functools.wraps(method)
    def call(*arguments: P.args, **options: P.kwargs) -> Iterator[R]:
        return iter(functools.partial(pull, method(*arguments, **options)), object())

    return call
