"""Leases that renew themselves (Gray, Cheriton 1989), with fencing tokens."""

from __future__ import annotations

import asyncio
import contextlib
import math
import os
import socket
import sys
import time
from collections.abc import Generator
from typing import Any

from ._events import log
from ._request import Request, Response, duration, query, segment
from ._times import Duration, seconds
from ._transport import Runtime, Transport, backoff
from .errors import (
    ConflictError,
    InvalidError,
    KringleError,
    LeaseLostError,
    LeaseTakenError,
    OutcomeUnknownError,
    UnavailableError,
)

# A longer request would not pass a proxy, or notice that its node has vanished.
_MAX_WAIT = 30.0


class Lease:
    """A lock that at most one holder has at a time. ``async with`` or ``await`` acquires it.

    Example:
        async with ring.lease("importer", ttl=10, wait=60) as lease:
            await ring.store.put("imported", True, fence=lease.fence)

    If the lease is lost, ``async with`` cancels its body and raises LeaseLostError. A paused process learns that too
    late, so pass ``fence`` to whatever the lease protects.

    Attributes:
        fence: The fencing token, which is higher for each new holder.
    """

    def __init__(self, transport: Transport, name: str, ttl: Duration, wait: Duration, holder: str | None) -> None:
        self.name = name
        self.fence = 0
        self._transport = transport
        self._path = "/v1/leases/" + segment(name)
        self._ttl = seconds(ttl)
        self._wait = seconds(wait)
        self._holder = holder or f"{socket.gethostname()}:{os.getpid()}"
        self._ring = ""
        self._runtime: Runtime | None = None
        self._valid_until = self._renew_at = -math.inf
        self._loss: LeaseLostError | None = None
        self._is_acquiring = False
        self._is_released = False
        self._ended = asyncio.Event()
        self._body: asyncio.Task[Any] | None = None

    @property
    def is_held(self) -> bool:
        """Whether this process may rely on the lease now. It reads the clock, so it is right after a pause too."""
        return time.monotonic() < self._valid_until and self._runtime is not None and self._runtime.pid == os.getpid()

    async def wait_lost(self, timeout: Duration | None = None) -> bool:
        """Waits until the lease is lost or released, and returns False if ``timeout`` seconds pass first."""
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(self._ended.wait(), None if timeout is None else seconds(timeout))
        return not self.is_held

    async def release(self) -> None:
        """Gives the lease up. If the ring cannot be reached, the lease ends with its time to live."""
        if self._is_released or not self._runtime or self._runtime is not self._transport.started():
            return
        if not self.is_held:
            self._lose("it has expired")
        self._is_released = True
        self._end()
        self._keeper.cancel()
        self._runtime.resources.discard(self)
        try:
            await self._transport.send(self._about("DELETE", "", min(self._ttl, self._transport.timeout)).once())
        except KringleError as failure:
            log.debug("the lease %r was not released: %s", self.name, failure)

    async def close(self) -> None:
        """Releases the lease as a loss, because its holder may still be working."""
        self._lose("the client was closed")
        await self.release()

    async def _acquire(self) -> Lease:
        if self._runtime or self._is_acquiring:
            raise InvalidError("a Lease is acquired once: call lease() again")
        if not self._wait >= 0:
            raise InvalidError(f"wait must be a number of seconds that is not negative, was {self._wait!r}")
        runtime = self._transport.runtime()
        self._is_acquiring = True
        try:
            await self._take_by(time.monotonic() + self._wait)
        finally:
            self._is_acquiring = False
        self._runtime = runtime
        self._keeper = runtime.spawn(self._keep())
        runtime.resources.add(self)
        return self

    async def _take_by(self, deadline: float) -> None:
        while True:
            try:
                return await self._take(min(_MAX_WAIT, max(0, deadline - time.monotonic())))
            except (LeaseTakenError, LeaseLostError, UnavailableError, OutcomeUnknownError):
                if time.monotonic() >= deadline:
                    raise
            await asyncio.sleep(backoff(0))

    async def _take(self, wait: float) -> None:
        path = self._path + query(ttl=duration(self._ttl), wait=duration(wait) if wait else None, holder=self._holder)
        request = Request("POST", path, timeout=wait + self._transport.timeout, hold=wait, is_control=True)
        began = time.monotonic()
        try:
            granted = (await self._transport.send(request.once())).json()
        except ConflictError as taken:
            raise LeaseTakenError(
                f"{taken}; pass a longer wait, or try again later", taken.kind, taken.status
            ) from None
        self.fence, self._ring = granted["token"], granted["ring"]
        self._extend(began, granted)
        if time.monotonic() >= self._renew_at:
            # The grant counts from the first request, which has waited in line.
            self._renewed(await self._transport.send(self._about("POST", "/renew", self._transport.timeout)))

    def _about(self, method: str, action: str, timeout: Duration) -> Request:
        path = f"{self._path}/{self.fence}{action}{query(ring=self._ring)}"
        return Request(
            method, path, is_repeatable=True, is_control=True, timeout=timeout, patience=min(2, self._ttl / 6)
        )

    def _renewed(self, response: Response) -> None:
        self._extend(response.sent_at, response.json())

    def _extend(self, sent_at: float, granted: dict[str, Any]) -> None:
        valid = granted["validMillis"] / 1000
        self._valid_until, self._renew_at = sent_at + valid, sent_at + valid / 3

    async def _keep(self) -> None:
        reason = "this process was paused, or its event loop was blocked"
        while (left := self._valid_until - time.monotonic()) > 0:
            if (pause := self._renew_at - time.monotonic()) > 0:
                await asyncio.sleep(pause)
                continue
            try:
                response = await self._transport.send(self._about("POST", "/renew", left))
                # Once is_held has been False, it stays so.
                if self.is_held:
                    self._renewed(response)
            except LeaseLostError as lost:
                reason = str(lost)
                break
            except KringleError as failure:
                reason = f"it could not be renewed in time: {failure}"
                await asyncio.sleep(min(backoff(0, first=self._ttl / 10), self._valid_until - time.monotonic()))
        self._lose(reason)

    def _lose(self, reason: str) -> None:
        if not self._loss and not self._is_released:
            self._loss = LeaseLostError(f"the lease {self.name!r} is lost: {reason}", "not-held")
            log.warning("%s", self._loss)
            self._end()
            if self._body is asyncio.current_task():
                self._body = None
            elif self._body:
                self._body.cancel()

    def _end(self) -> None:
        self._valid_until = -math.inf
        self._ended.set()

    def __await__(self) -> Generator[Any, None, Lease]:
        return self._acquire().__await__()

    async def __aenter__(self) -> Lease:
        await self._acquire()
        self._body = asyncio.current_task()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        body, self._body = self._body, None
        has_cancelled = bool(self._loss and body)
        if sys.version_info >= (3, 11) and has_cancelled and body:
            has_cancelled = body.uncancel() == 0
        if self._loss and self._runtime and self._runtime is self._transport.started():
            # The ring may be unreachable, and the holder must learn of its loss now.
            self._runtime.spawn(self.release())
        else:
            await self.release()
        if self._loss and (kind is None or (kind is asyncio.CancelledError and has_cancelled)):
            raise self._loss
