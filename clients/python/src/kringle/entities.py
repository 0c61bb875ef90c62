"""Durable entities: one object for each key, whose commands take effect exactly once."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Generic, TypeVar

from ._codec import ANY, Codec, as_content, content_of
from ._events import Event
from ._request import Request, keyed, message_headers, millis, query, segment
from ._session import Result, Session
from ._times import Duration
from ._transport import Transport
from .records import json_body
from .services import expected_error
from .tasks import task_options
from .workers import Delivery, Handler, Job, Rules, Worker, checked

S = TypeVar("S")
C = TypeVar("C")
R = TypeVar("R")


class Command(Delivery[C], Generic[S, C]):
    """A command to one entity, and the effect of its handler.

    The new state, the reply and all that the handler sends are committed together, or not at all. The handler may run
    again for the same command, so it must have no other side effects.

    Attributes:
        key: The key of the entity.
    """

    def __init__(self, state: Codec[S], command: Codec[C], event: dict[str, Any]) -> None:
        super().__init__(command, content_of(event["command"]), event["headers"])
        self.key: str = event["key"]
        self._state_codec = state
        self._stored = content_of(event["state"]) if "state" in event else None
        self._state: list[S | None] = []
        self._outbox: dict[str, list[dict[str, Any]]] = {}

    @property
    def state(self) -> S | None:
        """The state, or None for a new entity. Change or assign it; assigning None deletes it and its timers."""
        if not self._state:
            self._state = [None if self._stored is None else self._state_codec.decode(self._stored)]
        return self._state[0]

    @state.setter
    def state(self, state: S | None) -> None:
        self._state = [state]
        if state is None:
            self._outbox.pop("timers", None)

    def tell(self, entity_type: str, key: str, command: object) -> None:
        """Sends a command to another entity."""
        self._add("messages", type=entity_type, key=key, command=as_content(ANY.encode(command)))

    def enqueue(
        self,
        queue: str,
        task: object,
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
    ) -> None:
        """Adds a task to a queue, which is the way to have a side effect. The options are those of `Queue.enqueue`."""
        options = task_options(
            delay, unique, lane, tenant, priority, max_attempts, attempt_timeout, expire_after, retry_delay
        )
        self._add("tasks", queue=queue, task=as_content(ANY.encode(task)), **({"options": options} if options else {}))

    def publish(self, topic: str, message: object) -> None:
        """Publishes a message."""
        self._add("publications", topic=topic, message=as_content(ANY.encode(message)))

    def start_timer(self, name: str, delay: Duration, command: C) -> None:
        """Sends this entity a command after ``delay`` seconds, in place of any timer with that name."""
        self._add("timers", name=name, delayMillis=millis(delay), command=as_content(self._codec.encode(command)))

    def cancel_timer(self, name: str) -> None:
        """Cancels a timer, if it exists."""
        self._add("timers", name=name)

    def _add(self, kind: str, /, **fields: object) -> None:
        self._outbox.setdefault(kind, []).append(fields)

    def _effect(self, reply: bytes) -> Result:
        effect: dict[str, object] = {"reply": _compact(reply), **self._outbox}
        for state in self._state:
            if state is None:
                effect["delete"] = self._stored is not None
            elif (data := self._state_codec.encode_typed(state, self._stored)[0]) != self._stored:
                effect["state"] = _compact(data)
        return Result(json_body(effect))


class Entities(Generic[S, C, R]):
    """The durable entities of one type. Each handles one command at a time.

    Example:
        def add(command: Command[int, int]) -> int:
            command.state = (command.state or 0) + command.value
            return command.state

        counters = ring.entities("counter", int, int, int)
        await counters.host(add)
        print(await counters.ask("home-page", 5))
    """

    def __init__(self, transport: Transport, name: str, state: Codec[S], command: Codec[C], reply: Codec[R]) -> None:
        self._transport = transport
        self._name = segment(name)
        self._state = state
        self._command = command
        self._reply = reply

    async def ask(
        self,
        key: str,
        command: C,
        *,
        idempotency_key: str | None = None,
        headers: Mapping[str, str] | None = None,
        timeout: Duration | None = None,
    ) -> R:
        """Returns the entity's reply, or raises its ServiceError, a HandlerError, or NotFoundError without a host.

        The library's own retries never repeat a command. Pass an ``idempotency_key`` to retry for ten minutes yourself.
        """
        return self._reply.decode(await self._send(key, command, False, idempotency_key, headers, timeout))

    async def tell(
        self,
        key: str,
        command: C,
        *,
        idempotency_key: str | None = None,
        headers: Mapping[str, str] | None = None,
        timeout: Duration | None = None,
    ) -> None:
        """Like `ask`, for a command without a reply. It returns once the entity has handled the command."""
        await self._send(key, command, True, idempotency_key, headers, timeout)

    async def _send(
        self,
        key: str,
        command: C,
        tell: bool,
        once: str | None,
        headers: Mapping[str, str] | None,
        timeout: Duration | None,
    ) -> bytes:
        path = keyed("/v1/entities/" + self._name, key, tell=tell)
        request = Request("POST", path, self._command.encode(command), message_headers(headers), timeout=timeout)
        request.awaits_handler = True
        # The ring waits this long for a host.
        request.hold = 3
        return (await self._transport.send(request.once(once))).body

    async def host(self, handler: Handler[Command[S, C], R], *, concurrency: int = 16) -> Worker:
        """Handles commands, for up to ``concurrency`` entities at a time. A handler that raises changes nothing."""
        checked(handler)

        def job(event: Event, _: Session) -> Job:
            command = Command(self._state, self._command, event.json())

            def succeeded(reply: R) -> Result:
                return command._effect(ANY.encode(None) if reply is None else self._reply.encode(reply))

            return Job(command, handler, succeeded, expected_error)

        path = f"/v1/entity-types/{self._name}/commands" + query(concurrency=concurrency, confirm=True, heartbeats=True)
        return await Worker(self._transport, path, concurrency, Rules(is_interruptible=True), job)._start()


def _compact(data: bytes) -> dict[str, str]:
    """An effect has at most 900 KiB as it is posted, and text is usually shorter than its Base64."""
    try:
        return {"value": data.decode()}
    except UnicodeError:
        return as_content(data)
