"""Calls that are routed by key."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Generic, TypeVar

from ._codec import ANY, Codec, content_of
from ._events import Event
from ._request import Request, duration, keyed, message_headers, query, segment
from ._session import Result, Session
from ._times import Duration
from ._transport import Transport
from .errors import ServiceError
from .workers import Delivery, Handler, Job, Rules, Worker, checked

T = TypeVar("T")
R = TypeVar("R")


class Call(Delivery[T]):
    """A request to a service.

    Attributes:
        key: The key by which it was routed.
        timeout: The seconds for which the caller still waited when it arrived.
    """

    def __init__(self, codec: Codec[T], request: dict[str, Any]) -> None:
        super().__init__(codec, content_of(request), request["headers"])
        self.key: str = request["key"]
        self.timeout: float = request["timeoutMillis"] / 1000


class Service(Generic[T, R]):
    """A service with one type of request and of response. A key keeps its host while the hosts stay the same.

    Example:
        shout = ring.service("shout", str, str)
        await shout.host(lambda call: call.value.upper())
        print(await shout.call("any key", "hey"))
    """

    def __init__(self, transport: Transport, name: str, request: Codec[T], response: Codec[R]) -> None:
        self._transport = transport
        self._path = "/v1/services/" + segment(name)
        self._request = request
        self._response = response

    async def call(
        self,
        key: str,
        request: T,
        *,
        idempotency_key: str | None = None,
        idempotent: bool = False,
        headers: Mapping[str, str] | None = None,
        timeout: Duration | None = None,
    ) -> R:
        """Returns the handler's response, or raises its ServiceError, a HandlerError, or NotFoundError without a host.

        A lost connection raises OutcomeUnknownError, unless the call may be repeated: because it is ``idempotent``, or
        has an ``idempotency_key``, which needs a host with ``deduplicate``.
        """
        body = self._request.encode(request)
        call = Request("POST", keyed(self._path, key), body, message_headers(headers), is_repeatable=idempotent)
        call.timeout = call.hold = self._transport.timeout_of(timeout)
        call.awaits_handler = True
        response = await self._transport.send(call if idempotency_key is None else call.once(idempotency_key))
        return self._response.decode(response.body)

    async def host(
        self,
        handler: Handler[Call[T], R],
        *,
        concurrency: int = 16,
        deduplicate: Duration | None = None,
        idempotent: bool = False,
    ) -> Worker:
        """Handles calls, up to ``concurrency`` at a time.

        With ``deduplicate``, the ring keeps the response to each idempotency key for so many seconds. Such a call runs
        again after its host was lost only if the service is ``idempotent``. Any other call may then run twice.
        """
        checked(handler)

        def job(event: Event, _: Session) -> Job:
            call = Call(self._request, event.json())
            return Job(call, handler, lambda response: Result(self._response.encode(response)), expected_error)

        path = self._path + query(
            concurrency=concurrency,
            deduplicate=duration(deduplicate),
            idempotent=idempotent,
            confirm=True,
            heartbeats=True,
        )
        return await Worker(self._transport, path, concurrency, Rules(), job)._start()


def expected_error(failure: Exception) -> Result | None:
    """Returns the result for a ServiceError."""
    if not isinstance(failure, ServiceError):
        return None
    return Result(b"" if failure.body is None else ANY.encode(failure.body), {"error": failure.code})
