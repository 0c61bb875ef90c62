"""Serializable transactions on up to 64 keys."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from typing import Any, TypeVar

from ._codec import as_content, content_of
from ._request import Request, duration
from ._times import Duration
from ._transport import Transport
from .errors import ConflictError, InvalidError
from .records import Records, StaleReadError, json_body
from .tasks import Queue, task_options
from .topics import Topic, with_ordering_key

T = TypeVar("T")


class Transaction:
    """One attempt of a transaction. Its reads are consistent with each other, and see its own writes."""

    def __init__(self, transport: Transport, timeout: Callable[[], float]) -> None:
        self._transport = transport
        self._timeout = timeout
        self._reads: dict[str, tuple[int, bytes | None]] = {}
        self._writes: dict[str, tuple[dict[str, str], bytes | None]] = {}
        self._effects: list[dict[str, Any]] = []
        self._reading = asyncio.Lock()
        self._is_stale = False
        self._is_over = False

    async def get(self, records: Records[T], key: str) -> T | None:
        """Returns a value, or None. The transaction commits only if the record is unchanged by then."""
        name = self._name(records, key)
        if name in self._writes:
            data = self._writes[name][1]
        else:
            async with self._reading:
                if name not in self._reads:
                    found = (await self._run([{"get": name}], None))[0]
                    self._reads[name] = (found["version"], content_of(found) if found["status"] == 200 else None)
            data = self._reads[name][1]
        return None if data is None else records._codec.decode(data)

    def put(self, records: Records[T], key: str, value: T, *, ttl: Duration | None = None) -> None:
        """Writes a value at the commit. A record that was read keeps the fields that the type does not declare."""
        name = self._name(records, key)
        replaced = self._writes.get(name, self._reads[name])[1] if name in self._reads else None
        data, media_type = records._encode(value, replaced)
        operation = {"put": name, "contentType": media_type, **as_content(data)}
        if expiry := duration(ttl):
            operation["ttl"] = expiry
        self._writes[name] = (operation, data)

    def delete(self, records: Records[Any], key: str) -> None:
        """Deletes a record at the commit."""
        name = self._name(records, key)
        self._writes[name] = ({"delete": name}, None)

    def publish(
        self, topic: Topic[T], value: T, *, ordering_key: str | None = None, headers: Mapping[str, str] | None = None
    ) -> None:
        """Publishes a message exactly once if the transaction commits, and otherwise never.

        The messages of transactions that write the same record reach a topic in commit order.
        """
        self._send(topic._codec.encode(value), publish=topic._name, headers=with_ordering_key(headers, ordering_key))

    def enqueue(
        self,
        queue: Queue[T],
        value: T,
        *,
        delay: Duration | None = None,
        unique: str | None = None,
        lane: str | None = None,
        tenant: str | None = None,
        priority: int | None = None,
        max_attempts: int | None = None,
        attempt_timeout: Duration | None = None,
        expire_after: Duration | None = None,
        retry_delay: Duration | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        """Enqueues a task exactly once if the transaction commits. The options are those of `Queue.enqueue`."""
        options = task_options(
            delay, unique, lane, tenant, priority, max_attempts, attempt_timeout, expire_after, retry_delay
        )
        self._send(queue._codec.encode(value), enqueue=queue._name, headers=dict(headers or {}), options=options)

    def _send(self, data: bytes, **fields: object) -> None:
        self._check_open()
        self._effects.append({**fields, **as_content(data)})

    def _check_open(self) -> None:
        if self._is_over:
            raise InvalidError("the transaction is over: use it only inside its function")

    def _name(self, records: Records[Any], key: str) -> str:
        self._check_open()
        return records._prefix + key

    def _check_current(self) -> None:
        if self._is_stale:
            raise StaleReadError

    async def _commit(self, fence: int | None) -> None:
        """Each read has checked the earlier ones, so a transaction that only reads needs no commit."""
        self._is_over = True
        self._check_current()
        if operations := [operation for operation, _ in self._writes.values()] + self._effects:
            await self._run(operations, fence)

    async def _run(self, operations: list[dict[str, str]], fence: int | None) -> Any:
        conditions = [{"key": key, "version": version} for key, (version, _) in self._reads.items()]
        body = json_body({"if": conditions, "then": operations})
        headers = {"Content-Type": "application/json"} | ({} if fence is None else {"Kringle-Fence": f"{fence:d}"})
        request = Request("POST", "/v1/transactions", body, headers, is_repeatable=True, timeout=self._timeout())
        request.is_read = not self._is_over
        try:
            return (await self._transport.send(request if request.is_read else request.once())).json()["results"]
        except ConflictError as conflict:
            self._is_stale = True
            raise StaleReadError from conflict
