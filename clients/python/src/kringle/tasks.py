"""Durable task queues."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Generic, Literal, TypeVar

from ._codec import ANY, Codec, content_of
from ._events import Event, log
from ._request import Request, duration, message_headers, millis, query, read, segment
from ._session import Result, Session
from ._times import Duration
from ._transport import Transport
from .errors import CodecError, NonRetryableError, NotFoundError, RetryAfterError
from .workers import Delivery, Handler, Job, Rules, Worker, checked

T = TypeVar("T")

_MAX_RESULT_BYTES = 64 << 10


class Task(Delivery[T]):
    """One attempt to run a task.

    Attributes:
        id: Stays the same in all attempts, so it can deduplicate their effects.
        attempt: From 1 to ``max_attempts``.
        timeout: The seconds that the attempt may run, from its start or its last `heartbeat`.
    """

    def __init__(self, codec: Codec[T], attempt: dict[str, Any], send_heartbeat: Callable[[], object]) -> None:
        super().__init__(codec, content_of(attempt), attempt["headers"])
        self.id: str = attempt["task"]
        self.attempt: int = attempt["attempt"]
        self.max_attempts: int = attempt["maxAttempts"]
        self.timeout: float = attempt["timeoutMillis"] / 1000
        self._send_heartbeat = send_heartbeat
        self._next_heartbeat = 0.0

    def heartbeat(self) -> bool:
        """Restarts the timeout, and returns False once the attempt is cancelled. It never blocks, in any thread."""
        if not self.is_cancelled and time.monotonic() >= self._next_heartbeat:
            self._next_heartbeat = time.monotonic() + min(1, self.timeout / 20)
            self._send_heartbeat()
        return not self.is_cancelled


@dataclass(frozen=True, slots=True)
class TaskStatus:
    """The state of a task. ``reason`` says why it waits or has failed, and ``result`` holds its handler's bytes."""

    id: str
    state: Literal["waiting", "running", "done", "dead", "cancelled", "expired"]
    attempt: int
    reason: str
    result: bytes | None


class Queue(Generic[T]):
    """A queue with tasks of one type, of up to 256 KiB. Each runs at least once. It need not be created.

    Example:
        mail = ring.queue("mail", Mail)
        await mail.enqueue(Mail(to="ann"), delay=60)
        await mail.work(send_mail, concurrency=8)
    """

    def __init__(self, transport: Transport, name: str, codec: Codec[T]) -> None:
        self._transport = transport
        self._name = name
        self._path = "/v1/queues/" + segment(name)
        self._codec = codec

    async def enqueue(
        self,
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
        idempotency_key: str | None = None,
        timeout: Duration | None = None,
    ) -> str:
        """Stores a task on a majority of the queue's replicas, and returns its id.

        If a task with the same ``unique`` key exists, it returns that id instead. The tasks of a ``lane`` run one at a
        time, in order. The tasks guide describes all options, whose durations are seconds here.
        """
        options = task_options(
            delay, unique, lane, tenant, priority, max_attempts, attempt_timeout, expire_after, retry_delay
        )
        body = self._codec.encode(value)
        path = f"{self._path}/tasks{query(**options)}"
        request = Request("POST", path, body, message_headers(headers), timeout=timeout)
        return str((await self._transport.send(request.once(idempotency_key))).json()["id"])

    async def status(self, task: str, *, timeout: Duration | None = None) -> TaskStatus | None:
        """Returns the state of a task; None if the queue does not know it, or no longer remembers it."""
        try:
            found = (await self._transport.send(read(f"{self._path}/tasks/{segment(task)}", timeout))).json()
        except NotFoundError:
            return None
        result = content_of(found["result"]) if "result" in found else None
        return TaskStatus(found["id"], found["state"], found["attempt"], found["reason"], result)

    async def work(self, handler: Handler[Task[T], object], *, concurrency: int = 1) -> Worker:
        """Runs tasks, up to ``concurrency`` (at most 1 024) at a time.

        What the handler returns is the task's result. If that exceeds 64 KiB or cannot be encoded, the task is dead at
        once. If the handler raises, the task is retried; see NonRetryableError and RetryAfterError. It is cancelled
        when its attempt times out or goes to another worker.
        """
        checked(handler)
        runtime = self._transport.runtime()

        def job(event: Event, session: Session) -> Job:
            def heartbeat() -> asyncio.Task[None]:
                return runtime.spawn(session.tell("POST", f"/{event.fields['id']}/heartbeat"))

            task = Task(self._codec, event.json(), lambda: runtime.loop.call_soon_threadsafe(heartbeat))
            return Job(task, handler, _done, _failed)

        path = self._path + "/work" + query(concurrency=concurrency, confirm=True, heartbeats=True)
        return await Worker(self._transport, path, concurrency, Rules(is_interruptible=True), job)._start()


def _done(result: object) -> Result:
    try:
        body = b"" if result is None else ANY.encode(result)
    except CodecError as failure:
        return _unkept(failure)
    if len(body) > _MAX_RESULT_BYTES:
        return _unkept(f"it has {len(body)} bytes, and the maximum is {_MAX_RESULT_BYTES}")
    return Result(body)


def _unkept(why: object) -> Result:
    """The task has had its effect, so a bad result must not make it run again."""
    reason = f"the handler has finished, but its result cannot be kept: {why}"
    log.warning("a task is dead: %s", reason)
    return Result.failure(reason, noRetry=True)


def _failed(failure: Exception) -> Result | None:
    if isinstance(failure, RetryAfterError):
        return Result.failure(failure, retryAfterMillis=millis(failure.delay))
    return Result.failure(failure, noRetry=True) if isinstance(failure, NonRetryableError) else None


def task_options(
    delay: Duration | None,
    unique: str | None,
    lane: str | None,
    tenant: str | None,
    priority: int | None,
    max_attempts: int | None,
    attempt_timeout: Duration | None,
    expire_after: Duration | None,
    retry_delay: Duration | None,
) -> dict[str, str]:
    """Returns the options that are given, as the HTTP API names them."""
    options = {
        "in": duration(delay),
        "unique": unique,
        "lane": lane,
        "tenant": tenant,
        "priority": priority,
        "max-attempts": max_attempts,
        "timeout": duration(attempt_timeout),
        "expire-after": duration(expire_after),
        "retry-delay": duration(retry_delay),
    }
    return {name: str(value) for name, value in options.items() if value is not None}
