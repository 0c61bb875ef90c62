"""The key-value store. Every operation is linearizable, and a write takes effect once however often it is retried."""

from __future__ import annotations

import asyncio
import enum
import inspect
import json
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from ._codec import Codec, content_of
from ._request import Request, Response, duration, keyed, query, read, segment
from ._times import Duration
from ._transport import Transport, backoff
from .errors import CodecError, ConflictError, InvalidError, NotFoundError
from .indexes import FieldType, FieldValue, IndexStatus, Mismatch, query_body
from .watches import Watch

T = TypeVar("T")
R = TypeVar("R")

_PAGE = 500
_DECLARATION_WAIT = 3


class Delete(enum.Enum):
    """The type of `DELETE`."""

    DELETE = enum.auto()


DELETE = Delete.DELETE
"""Makes `Records.update` delete the record."""


@dataclass(frozen=True, slots=True)
class Record(Generic[T]):
    """A value with its version, which every write raises."""

    key: str
    value: T
    version: int


@dataclass(frozen=True, slots=True)
class Page(Generic[T]):
    """One page of a query. ``next`` is the cursor of the next page, or None after the last."""

    records: list[Record[T]]
    next: str | None


class Records(Generic[T]):
    """The records under one key prefix, with values of one type.

    Example:
        carts = ring.map("carts", Cart)
        await carts.put("ada", Cart(items=["tea"]), ttl=1800)
        await carts.update("ada", lambda cart: Cart([*cart.items, "milk"]) if cart else None)

    A key has up to 1 024 bytes with its prefix, and a value up to 900 KiB. Durations are seconds. ``fence`` is the
    fencing token of a lease: the write raises FencedError if the key has seen a newer one.
    """

    def __init__(self, transport: Transport, prefix: str, codec: Codec[T]) -> None:
        self._transport = transport
        self._prefix = prefix
        self._codec = codec

    def _path(self, route: str, key: str, **parameters: str | int | None) -> str:
        return keyed("/v1/" + route, self._prefix + key, **parameters)

    def _encode(self, value: T, replacing: bytes | None = None) -> tuple[bytes, str]:
        if value is None:
            raise CodecError("None stands for no value: delete the record instead")
        return self._codec.encode_typed(value, replacing)

    async def _send(self, request: Request) -> Response | None:
        try:
            return await self._transport.send(request)
        except NotFoundError:
            return None

    async def get(self, key: str, *, timeout: Duration | None = None) -> T | None:
        """Returns the value, or None if there is none."""
        record = await self.get_record(key, timeout=timeout)
        return record.value if record else None

    async def get_record(self, key: str, *, timeout: Duration | None = None) -> Record[T] | None:
        """Returns the value with its version, or None if there is none."""
        response = await self._send(read(self._path("kv", key), timeout))
        if not response:
            return None
        return Record(key, version=response.version(), value=self._codec.decode(response.body))

    async def put(
        self,
        key: str,
        value: T,
        *,
        ttl: Duration | None = None,
        if_version: int | None = None,
        if_absent: bool = False,
        fence: int | None = None,
        timeout: Duration | None = None,
    ) -> int:
        """Writes a value, and returns its version. It replaces any expiry. A failed condition raises ConflictError."""
        body, media_type = self._encode(value)
        headers = _conditions(if_version, fence) | {"Content-Type": media_type}
        if if_absent:
            headers["If-None-Match"] = "*"
        path = self._path("kv", key, ttl=duration(ttl))
        return (await self._transport.send(Request("PUT", path, body, headers, timeout=timeout).once())).version()

    async def delete(
        self, key: str, *, if_version: int | None = None, fence: int | None = None, timeout: Duration | None = None
    ) -> bool:
        """Deletes a record, and returns whether it had a value. A failed condition raises ConflictError."""
        request = Request("DELETE", self._path("kv", key), None, _conditions(if_version, fence), timeout=timeout)
        return await self._send(request.once()) is not None

    async def update(
        self,
        key: str,
        change: Callable[[T | None], T | Delete | Awaitable[T | Delete | None] | None],
        *,
        ttl: Duration | None = None,
        fence: int | None = None,
        timeout: Duration | None = None,
    ) -> T | None:
        """Replaces the value with the result of ``change``, and returns the new value.

        ``change`` gets None if there is no value, and may then return None to write nothing. It returns
        ``kringle.DELETE`` to delete the record, so that a forgotten ``return`` cannot do that.

        ``change`` runs again if another write comes in between, so it must have no side effects. The record keeps its
        expiry unless ``ttl`` is given, and the fields that the type does not declare. Raises ConflictError if all
        attempts until the deadline conflict.
        """

        async def attempt(left: Callable[[], float]) -> T | None:
            current = await self._send(read(self._path("kv", key), left()))
            result = await outcome_of(change(self._codec.decode(current.body) if current else None))
            if current and result is None:
                raise InvalidError("the function of an update has returned None: return the value, or kringle.DELETE")
            new: T | None = None if result is DELETE else result
            await self._replace(key, current, new, ttl, fence, left())
            return new

        return await until_no_conflict(attempt, self._transport.timeout_of(timeout))

    async def _replace(
        self, key: str, old: Response | None, new: T | None, ttl: Duration | None, fence: int | None, timeout: Duration
    ) -> None:
        try:
            if new is None:
                if old:
                    await self.delete(key, if_version=old.version(), fence=fence, timeout=timeout)
            elif not old:
                await self.put(key, new, ttl=ttl, if_absent=True, fence=fence, timeout=timeout)
            else:
                path = self._path("kv", key, ttl=duration(ttl), keep_ttl=ttl is None)
                headers = _conditions(old.version(), fence) | {"Content-Type": old.http.headers["Content-Type"]}
                body = self._encode(new, old.body)[0]
                await self._transport.send(Request("PUT", path, body, headers, timeout=timeout).once())
        except ConflictError as conflict:
            raise StaleReadError from conflict

    async def increment(
        self,
        key: str,
        by: int = 1,
        *,
        ttl: Duration | None = None,
        fence: int | None = None,
        timeout: Duration | None = None,
    ) -> int:
        """Adds to a 64-bit counter, and returns the sum. ``ttl`` applies only if this creates the counter."""
        path = self._path("counters", key, by=str(by), ttl=duration(ttl))
        request = Request("POST", path, None, _conditions(None, fence), timeout=timeout)
        return int((await self._transport.send(request.once())).json()["value"])

    async def expire(
        self, key: str, ttl: Duration | None, *, fence: int | None = None, timeout: Duration | None = None
    ) -> bool:
        """Sets the time to live, or removes it if ``ttl`` is None. Returns whether the key has a value."""
        path = self._path("expiry", key, ttl=duration(ttl))
        request = Request("DELETE" if ttl is None else "PUT", path, None, _conditions(None, fence), timeout=timeout)
        return await self._send(request.once()) is not None

    async def ttl(self, key: str, *, timeout: Duration | None = None) -> float | None:
        """Returns the seconds until a record expires; None if it does not, or has no value."""
        response = await self._send(read(self._path("expiry", key), timeout))
        left = response.json().get("ttlMillis") if response else None
        return None if left is None else left / 1000

    async def count(self, prefix: str = "", *, timeout: Duration | None = None) -> int:
        """Counts the keys with a prefix. Millions of keys need a longer timeout."""
        request = read("/v1/kv:count" + query(prefix=self._prefix + prefix), timeout)
        request.hold = self._transport.timeout_of(timeout)
        return int((await self._transport.send(request)).json()["count"])

    async def scan(self, prefix: str = "", *, timeout: Duration | None = None) -> AsyncIterator[Record[T]]:
        """Yields the records with a prefix, by their UTF-8 bytes. It is no snapshot; the timeout is per page."""
        async for each in self._list("kv", "records", prefix, timeout):
            yield self._record(each)

    def _record(self, listed: Any) -> Record[T]:
        return Record(listed["key"][len(self._prefix) :], self._codec.decode(content_of(listed)), listed["version"])

    async def keys(self, prefix: str = "", *, timeout: Duration | None = None) -> AsyncIterator[str]:
        """Like `scan`, without reading the values."""
        async for key in self._list("kv:keys", "keys", prefix, timeout):
            yield key[len(self._prefix) :]

    def _list(self, route: str, name: str, prefix: str, timeout: Duration | None) -> AsyncIterator[Any]:
        return self._pages(f"/v1/{route}", name, timeout, prefix=self._prefix + prefix, limit=_PAGE)

    async def _pages(self, path: str, name: str, timeout: Duration | None, **fixed: str | int) -> AsyncIterator[Any]:
        after = None
        while True:
            page = (await self._transport.send(read(path + query(**fixed, after=after), timeout))).json()
            for each in page[name]:
                yield each
            if not (after := page.get("next")):
                return

    def _map(self) -> str:
        if not self._prefix:
            raise InvalidError("an index belongs to a map: use ring.map(name) instead of ring.store")
        return self._prefix[:-1]

    def _index_path(self, index: str) -> str:
        return f"/v1/indexes/{segment(self._map())}/{segment(index)}"

    async def index(self, name: str, fields: Mapping[str, FieldType], *, timeout: Duration | None = None) -> bool:
        """Declares an index over up to four JSON fields, in order, and returns whether it is complete.

        The servers then keep it for all writers, and go on building it if the map is large. Declaring it again changes
        nothing; other fields raise InvalidError. A path such as ``address.city`` names a nested field.

        Example:
            await orders.index("by-customer", {"customer": "text", "placedAt": "time"})
            newest = await orders.query("by-customer", "ann", descending=True, limit=20)
        """
        body = json_body({"fields": [{"path": path, "type": kind} for path, kind in fields.items()]})
        request = Request("PUT", self._index_path(name), body, is_repeatable=True, timeout=timeout)
        request.hold = _DECLARATION_WAIT
        return bool((await self._transport.send(request)).json()["complete"])

    async def drop_index(self, name: str, *, timeout: Duration | None = None) -> bool:
        """Removes an index, and returns whether it existed."""
        request = Request("DELETE", self._index_path(name), is_repeatable=True, timeout=timeout)
        return await self._send(request) is not None

    async def indexes(self, *, timeout: Duration | None = None) -> list[IndexStatus]:
        """Lists the indexes of this map."""
        found = (await self._transport.send(read("/v1/indexes" + query(map=self._map()), timeout))).json()
        return [
            IndexStatus(
                each["name"],
                {field["path"]: field["type"] for field in each["fields"]},
                each["complete"],
                each["examined"],
                each["mismatches"],
            )
            for each in found["indexes"]
        ]

    async def query(
        self,
        index: str,
        *equal: FieldValue,
        at_least: FieldValue | None = None,
        greater_than: FieldValue | None = None,
        at_most: FieldValue | None = None,
        less_than: FieldValue | None = None,
        descending: bool = False,
        limit: int = 100,
        after: str | None = None,
        timeout: Duration | None = None,
    ) -> Page[T]:
        """Returns up to ``limit`` (at most 1 000) records with ``equal`` first fields, and the next one in a range.

        The page reflects every write that was acknowledged before the call. Pass its ``next`` as ``after`` to go on.
        Raises NotFoundError for an unknown index, and UnavailableError with the progress for an incomplete one.
        """
        bounds = _bounds(at_least, greater_than, at_most, less_than)
        body = query_body(equal, **bounds, descending=descending, limit=limit, after=after)
        page = (await self._transport.send(self._query(index, body, timeout))).json()
        return Page([self._record(each) for each in page["records"]], page.get("next"))

    async def count_matches(
        self,
        index: str,
        *equal: FieldValue,
        at_least: FieldValue | None = None,
        greater_than: FieldValue | None = None,
        at_most: FieldValue | None = None,
        less_than: FieldValue | None = None,
        timeout: Duration | None = None,
    ) -> int:
        """Counts the records that `query` selects. Millions of them need a longer timeout."""
        body = query_body(equal, **_bounds(at_least, greater_than, at_most, less_than), count=True)
        request = self._query(index, body, timeout)
        request.hold = self._transport.timeout_of(timeout)
        return int((await self._transport.send(request)).json()["count"])

    def _query(self, index: str, body: bytes, timeout: Duration | None) -> Request:
        path = self._index_path(index) + "/query"
        return Request("POST", path, body, is_read=True, is_repeatable=True, timeout=timeout)

    async def mismatches(self, index: str, *, timeout: Duration | None = None) -> AsyncIterator[Mismatch]:
        """Yields the records that are stored, but that an index cannot hold. The timeout is per page."""
        async for each in self._pages(self._index_path(index) + "/mismatches", "mismatches", timeout):
            yield Mismatch(each["key"], each["reason"])

    def watch(self, key: str) -> Watch[T]:
        """Returns the current state of a key, and then its changes."""
        return Watch(self._transport, query(key=self._prefix + key), self._prefix, self._codec)

    def watch_prefix(self, prefix: str = "") -> Watch[T]:
        """Returns the current records with a prefix, and then their changes."""
        return Watch(self._transport, query(prefix=self._prefix + prefix), self._prefix, self._codec)


class StaleReadError(ConflictError):
    """What an update or transaction has read is no longer current. The library catches it, and starts over."""

    def __init__(self) -> None:
        super().__init__("another write has changed a record that was read")


async def until_no_conflict(attempt: Callable[[Callable[[], float]], Awaitable[R]], timeout: float) -> R:
    """Repeats an optimistic attempt, which gets the timeout for each of its requests from a function."""
    if not timeout > 0:
        raise InvalidError(f"a timeout must be a positive number of seconds, was {timeout!r}")
    deadline = time.monotonic() + timeout
    conflicts = 0
    while True:
        try:
            # A write that began just before the deadline would end with an unknown outcome.
            return await attempt(lambda: max(deadline - time.monotonic(), min(timeout, 1)))
        except StaleReadError:
            pause = backoff(conflicts, first=0.005, longest=0.5)
            conflicts += 1
            if time.monotonic() + pause > deadline:
                raise ConflictError(
                    f"{conflicts} attempts conflicted with other writes, and nothing was written: "
                    "raise the timeout, or use a counter or an entity for this key",
                    "retries-exhausted",
                ) from None
        await asyncio.sleep(pause)


async def outcome_of(result: Any) -> Any:
    """Awaits the result of a function that may be asynchronous."""
    return await result if inspect.isawaitable(result) else result


def json_body(document: object) -> bytes:
    """Serializes a request; a lone surrogate in a key would otherwise name another key."""
    try:
        return json.dumps(document, ensure_ascii=False).encode()
    except UnicodeError:
        raise InvalidError("a name or key must be a valid Unicode string") from None


def _bounds(*values: FieldValue | None) -> dict[str, FieldValue | None]:
    return dict(zip(("atLeast", "greaterThan", "atMost", "lessThan"), values, strict=True))


def _conditions(version: int | None, fence: int | None) -> dict[str, str]:
    headers = {} if version is None else {"If-Match": f'"{version:d}"'}
    if fence is not None:
        headers["Kringle-Fence"] = f"{fence:d}"
    return headers
