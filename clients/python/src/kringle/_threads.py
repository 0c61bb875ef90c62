"""The threads of handlers that block."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import queue
import threading
from collections.abc import Callable
from typing import Any, TypeVar

R = TypeVar("R")


class Threads:
    """A pool of daemon threads. A stuck thread of a ThreadPoolExecutor would keep the process from exiting."""

    def __init__(self, maximum: int) -> None:
        self._maximum = maximum
        self._started = self._busy = 0
        self._calls: queue.SimpleQueue[tuple[Callable[[], Any], concurrent.futures.Future[Any]] | None]
        self._calls = queue.SimpleQueue()

    async def run(self, function: Callable[[], R]) -> R:
        """Runs a function in the current context."""
        self._busy += 1
        try:
            if self._started < min(self._busy, self._maximum):
                threading.Thread(target=self._serve, name="kringle-handler", daemon=True).start()
                self._started += 1
            context, outcome = contextvars.copy_context(), concurrent.futures.Future[R]()
            self._calls.put((lambda: context.run(function), outcome))
            return await asyncio.wrap_future(outcome)
        finally:
            self._busy -= 1

    def shutdown(self) -> None:
        """Ends each thread after its current call."""
        for _ in range(self._started):
            self._calls.put(None)

    def _serve(self) -> None:
        for function, outcome in iter(self._calls.get, None):
            if outcome.set_running_or_notify_cancel():
                try:
                    outcome.set_result(function())
                except BaseException as failure:
                    # A future cannot carry StopIteration, and SystemExit would end the event loop.
                    is_plain = isinstance(failure, Exception) and not isinstance(failure, StopIteration)
                    outcome.set_exception(failure if is_plain else RuntimeError(f"the handler raised {failure!r}"))
