"""The common part of subscriptions and watches."""

from __future__ import annotations

import abc
import os
from collections.abc import Generator
from typing import Any, Generic, TypeVar

from ._events import Event, EventStream, Opener, log, open_stream, reopen_stream
from ._request import Request
from ._sharing import Sharing
from ._transport import Runtime, Transport
from .errors import InvalidError, KringleError

T = TypeVar("T")
F = TypeVar("F", bound="Feed[Any]")


class Feed(abc.ABC, Generic[T]):
    """An iterator over a stream that resumes by itself. ``async with`` or ``await`` opens it; one task may read it."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._runtime: Runtime | None = None
        self._stream: EventStream | None = None
        self._opener: Opener = open_stream
        self._is_closed = False

    @abc.abstractmethod
    def _request(self) -> Request:
        """Returns the request that continues from the current position."""

    @abc.abstractmethod
    def _opened(self, stream: EventStream, first: Event) -> None:
        """Takes the first event of each connection."""

    @abc.abstractmethod
    async def __anext__(self) -> T: ...

    async def _open(self: F) -> F:
        if not self._stream and not self._is_closed:
            self._runtime = self._transport.runtime()
            sharing = self._runtime.sharing = self._runtime.sharing or Sharing()
            self._opener = sharing.take()
            try:
                self._adopt(*await self._opener(self._transport, self._request()))
            finally:
                if self._stream and not self._is_closed:
                    self._runtime.resources.add(self)
                else:
                    sharing.release(self._opener)
        return self

    def _adopt(self, stream: EventStream, first: Event) -> None:
        self._stream = stream
        if self._is_closed:
            stream.close()
        else:
            self._opened(stream, first)

    async def _next_event(self) -> Event | None:
        """Returns None after it has reconnected."""
        await self._open()
        if self._runtime and self._runtime.pid != os.getpid():
            raise InvalidError("this stream belongs to the parent process: open another after the fork")
        try:
            if self._stream and (event := await self._stream.next()):
                return event
            if self._stream and not self._is_closed:
                request = self._request_unless_closed
                self._adopt(*await reopen_stream(self._transport, self._stream, request, self._opener))
        except KringleError as failure:
            if not self._is_closed:
                log.warning("a stream has ended: %s", failure)
                raise
        if self._is_closed:
            raise StopAsyncIteration
        return None

    def _request_unless_closed(self) -> Request:
        if self._is_closed:
            raise StopAsyncIteration
        return self._request()

    async def close(self) -> None:
        """Ends the iteration."""
        self._is_closed = True
        if self._stream and self._runtime and self._runtime is self._transport.started():
            if self in self._runtime.resources and self._runtime.sharing:
                self._runtime.sharing.release(self._opener)
            self._runtime.resources.discard(self)
            self._stream.close()

    def __await__(self: F) -> Generator[Any, None, F]:
        return self._open().__await__()

    async def __aenter__(self: F) -> F:
        return await self._open()

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __aiter__(self: F) -> F:
        return self
