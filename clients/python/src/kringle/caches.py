"""Entries of the ring's caches."""

from __future__ import annotations

from typing import Generic, TypeVar

from ._codec import Codec
from ._request import Request, duration, keyed, read, segment
from ._times import Duration
from ._transport import Transport
from .errors import CodecError, NotFoundError

T = TypeVar("T")


class Cache(Generic[T]):
    """A cache with values of one type, which it may evict at any time. It need not be created.

    Example:
        prices = ring.cache("prices", float)
        await prices.put("apple", 0.07, ttl=3600)
        print(await prices.get("apple"))

    A key has up to 800 bytes, and a value up to 900 KiB.
    """

    def __init__(self, transport: Transport, name: str, codec: Codec[T]) -> None:
        self._transport = transport
        self._path = f"/v1/caches/{segment(name)}"
        self._codec = codec

    async def get(self, key: str, *, timeout: Duration | None = None) -> T | None:
        """Returns the value, or None on a miss. An entry that cannot be decoded is a miss too."""
        try:
            return self._codec.decode((await self._transport.send(read(keyed(self._path, key), timeout))).body)
        except (NotFoundError, CodecError):
            return None

    async def put(self, key: str, value: T, *, ttl: Duration | None = None, timeout: Duration | None = None) -> None:
        """Stores a value for ``ttl`` seconds, by default ten minutes.

        After a lost connection it raises OutcomeUnknownError, because a second copy could undo an invalidation.
        """
        path = keyed(self._path, key, ttl=duration(ttl))
        await self._transport.send(Request("PUT", path, self._codec.encode(value), timeout=timeout))

    async def invalidate(self, key: str, *, timeout: Duration | None = None) -> None:
        """Removes a key, also from the near caches of Java applications."""
        await self._transport.send(Request("DELETE", keyed(self._path, key), is_repeatable=True, timeout=timeout))
