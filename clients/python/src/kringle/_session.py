"""The way back for a stream of work: heartbeats and results."""

from __future__ import annotations

import asyncio
import collections
import json
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from ._codec import as_content
from ._events import EventStream, log
from ._request import Request, Response, query
from ._transport import Transport, backoff, is_passing
from .errors import ClosedError, KringleError, NotFoundError, OutcomeUnknownError

# The node gives the work to others after 6 s without a heartbeat.
_MAX_SILENCE = 7.0
# The stream is certain to be open for this long after an accepted request was sent.
_LEASE = 5.0
_MAX_BATCH_BYTES = 256 << 10
_RESULT_OVERHEAD = 128


@dataclass(slots=True)
class Result:
    """What a handler answers; ``flags`` are the fields of a result in a batch, such as ``failed``."""

    body: bytes = b""
    flags: dict[str, Any] = field(default_factory=dict)

    @staticmethod
    def failure(reason: object, **flags: Any) -> Result:
        """Returns a failed result."""
        return Result(str(reason)[:4000].encode(errors="replace"), {"failed": True, **flags})


class Session:
    """Keeps one stream alive and reports its results, until the stream ends.

    ``on_new_token`` runs each second while the client has another token than the stream. A worker sets ``obsolete``
    once the stream must begin no more work; the calls then go on even if the old token returns.
    """

    def __init__(
        self, transport: Transport, stream: EventStream, answers: str, on_new_token: Callable[[], None] = lambda: None
    ) -> None:
        self.stream = stream
        self.obsolete = asyncio.Event()
        self._on_new_token = on_new_token
        self._transport = transport
        self._runtime = transport.runtime()
        self._answers = answers
        self._heard_at = self._renewed_at = time.monotonic()
        self._renewed_or_ended = asyncio.Event()
        # Bounded by the node, which sends no more work until it has these results.
        self._unsent: collections.deque[tuple[int, Result]] = collections.deque()
        # The items that go back to the ring, until the node has confirmed that.
        self._rejected: set[int] = set()
        self._singly = 0
        self._sender: asyncio.Task[None] | None = None
        self._runtime.spawn(self._keep_alive())

    def report(self, number: int, result: Result) -> None:
        """Sends a result soon, together with those that arrive meanwhile."""
        if self.stream.is_open:
            self._unsent.append((number, result))
            if result.flags:
                self._rejected.add(number)
            if not self._sender or self._sender.done():
                self._sender = self._runtime.spawn(self._send_all())

    async def resolve_doubt(self, number: int) -> None:
        """Waits while the node may give an item of this open stream to others.

        That is so after a freeze of this process, and while the rejection of an earlier delivery may be sent again.
        """
        while (time.monotonic() - self._renewed_at > _LEASE or number in self._rejected) and self.stream.is_open:
            self._renewed_or_ended.clear()
            await self._renewed_or_ended.wait()

    def has_unsent(self) -> bool:
        """Returns whether the node still lacks a result."""
        return bool(self._sender and not self._sender.done())

    async def flush(self, timeout: float) -> None:
        """Waits until the node has the results so far."""
        if self._sender:
            await asyncio.wait([self._sender], timeout=timeout)

    async def retire(self) -> None:
        """Asks for no more work."""
        await self.tell("DELETE", "")

    async def tell(self, method: str, path: str) -> None:
        """Sends a request whose failure needs no reaction."""
        try:
            await self._send(method, path, timeout=3)
        except KringleError as failure:
            log.debug("%s %s failed: %s", method, self._answers + path, failure)

    async def _send(self, method: str, path: str, body: bytes | None = None, *, timeout: float) -> Response:
        """Only the token that has opened a stream may report on it."""
        opened = self.stream.response
        request = Request(method, self._answers + path, body, is_repeatable=True, is_control=True, timeout=timeout)
        request.node, request.token = opened.node, opened.token
        sent_at = time.monotonic()
        try:
            response = await self._transport.send(request)
        except KringleError as failure:
            if failure.kind == "unknown-stream" or failure.status == 401:
                self._expire()
            raise
        self._heard_at = time.monotonic()
        self._renewed_at = max(self._renewed_at, sent_at)
        self._renewed_or_ended.set()
        return response

    def _expire(self) -> None:
        """Leaves the reader a moment to find the event that says why."""
        self._runtime.loop.call_later(0.2, self.stream.close)

    async def _keep_alive(self) -> None:
        while True:
            await asyncio.sleep(1)
            if not self.stream.is_open:
                self._renewed_or_ended.set()
                return
            if time.monotonic() - self._heard_at > _MAX_SILENCE:
                self._expire()
            if self.obsolete.is_set() or self._transport.settings.token() != self.stream.response.token:
                self._on_new_token()
            # In a task of its own, so that a slow heartbeat does not delay the next.
            self._runtime.spawn(self.tell("PUT", ""))

    async def _send_all(self) -> None:
        failures = 0
        while self._unsent and self.stream.is_open:
            batch = self._take_batch()
            try:
                await self._post(batch)
                failures = 0
            except (NotFoundError, ClosedError):
                pass  # Nothing waits for these results any more.
            except KringleError as failure:
                if is_passing(failure) or isinstance(failure, OutcomeUnknownError):
                    self._unsent.extendleft(reversed(batch))
                    await asyncio.sleep(backoff(failures))
                    failures += 1
                else:
                    self._recover(batch, failure)
            if self._rejected:
                self._rejected &= {number for number, _ in self._unsent}

    def _take_batch(self) -> list[tuple[int, Result]]:
        batch = [self._unsent.popleft()]
        if self._singly:
            self._singly -= 1
            return batch
        size = len(batch[0][1].body)
        while self._unsent and (size := size + len(self._unsent[0][1].body) + _RESULT_OVERHEAD) < _MAX_BATCH_BYTES:
            batch.append(self._unsent.popleft())
        return batch

    async def _post(self, batch: list[tuple[int, Result]]) -> None:
        if len(batch) == 1:
            number, result = batch[0]
            flags = dict(result.flags)
            delay = f"{flags.pop('retryAfterMillis')}ms" if "retryAfterMillis" in flags else None
            parameters = query(no_retry=flags.pop("noRetry", None), retry_after=delay, **flags)
            await self._send("POST", f"/{number}{parameters}", result.body, timeout=_MAX_SILENCE)
            return
        results = [{"id": number, **as_content(result.body), **result.flags} for number, result in batch]
        response = await self._send("POST", "", json.dumps({"results": results}).encode(), timeout=_MAX_SILENCE)
        for each in response.json()["unaccepted"]:
            if each["status"] != 404:
                log.warning("the ring has rejected a result: %s", each["detail"])

    def _recover(self, batch: list[tuple[int, Result]], rejected: KringleError) -> None:
        """An item without a result would occupy its slot for ever."""
        if len(batch) > 1:
            self._unsent.extendleft(reversed(batch))
            self._singly = len(batch)
            return
        log.warning("a result was rejected: %s", rejected)
        number, result = batch[0]
        if "failed" in result.flags:
            self._expire()
        else:
            self._unsent.append((number, Result.failure(f"its result was rejected: {rejected}")))
