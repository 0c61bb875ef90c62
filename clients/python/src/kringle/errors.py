"""The errors of the library.

Only `OutcomeUnknownError` leaves open whether an operation has taken effect. Every other error is a definite answer.
"""

from __future__ import annotations

import json
from typing import Any

from ._times import Duration


class KringleError(Exception):
    """The base class of all errors.

    Attributes:
        kind: The ring's name for the cause, such as ``"too-large"``; empty if the class says it all.
        status: The HTTP status; 0 if no response arrived.
    """

    def __init__(self, message: str, kind: str = "", status: int = 0) -> None:
        super().__init__(message)
        self.kind = kind
        self.status = status


class OutcomeUnknownError(KringleError):
    """The operation may have taken effect, or may still do so. Retries did not find out before the deadline."""


class UnavailableError(KringleError):
    """No node could serve the operation before the deadline. It had no effect."""


class OverloadedError(UnavailableError):
    """A queue, quota or disk is full. The operation had no effect; retry later."""


class ConfigurationError(KringleError):
    """The address, certificate or client folder is wrong, or something other than Kringle has answered."""


class AccessError(KringleError):
    """The token is missing, invalid or revoked, or does not permit the operation."""


class InvalidError(KringleError, ValueError):
    """An argument is malformed, out of range or too large."""


class CodecError(KringleError, ValueError):
    """A value cannot be encoded, or the stored bytes are not of the requested type."""


class ConflictError(KringleError):
    """A condition does not hold, or the current state prevents the operation. Nothing was written."""


class FencedError(KringleError):
    """The key has seen a newer fencing token. Nothing was written."""


class NotFoundError(KringleError):
    """No process hosts the service or entity, no subscriber accepted the anycast, or the blob does not exist."""


class HandlerError(KringleError):
    """The handler of a service or entity raised an unexpected exception."""


class LeaseTakenError(KringleError):
    """Another holder kept the lease for the whole wait."""


class LeaseLostError(KringleError):
    """The lease has expired or was revoked. Another process may hold it now."""


class ClosedError(KringleError):
    """The client is closed, or the ring has ended a stream for good."""


class MissedMessagesError(KringleError):
    """The topic no longer retains ``count`` messages from the sequence number ``first``. Iterate again to go on."""

    def __init__(self, message: str, first: int = 0, count: int = 0) -> None:
        super().__init__(message)
        self.first = first
        self.count = count


class ServiceError(KringleError):
    """An expected error of a service or entity. A handler raises it, and its caller receives it.

    Attributes:
        code: What went wrong, such as ``"sold-out"``.
        body: A JSON value or bytes with details, up to 64 KiB; None if there are none.
    """

    def __init__(self, code: str, body: Any = None) -> None:
        super().__init__(code, "service-error")
        self.code = code
        self.body = body


class NonRetryableError(Exception):
    """Raised by a handler to make its task a dead task, or its message a dead letter, without further attempts."""


class RetryAfterError(Exception):
    """Raised by a task's handler to fail the attempt, and delay the next one by ``delay`` seconds."""

    def __init__(self, reason: str, delay: Duration) -> None:
        super().__init__(reason)
        self.delay = delay


class DeclineError(Exception):
    """Raised by the handler of an anycast to pass the message on to another subscriber."""


_BY_KIND: dict[str, type[KringleError]] = {
    "fenced": FencedError,
    "invalid-tokens": AccessError,
    "no-route": ConfigurationError,
    "not-held": LeaseLostError,
    "overloaded": OverloadedError,
    "permission-denied": AccessError,
    "taken-over": ClosedError,
}
_BY_STATUS: dict[int, type[KringleError]] = {
    401: AccessError,
    403: AccessError,
    404: NotFoundError,
    409: ConflictError,
    412: ConflictError,
    429: OverloadedError,
    502: HandlerError,
    503: UnavailableError,
    507: OverloadedError,
}


def _kind(document: dict[str, Any]) -> str:
    return str(document.get("type", "")).partition("urn:kringle:")[2]


def _of_problem(status: int, problem: dict[str, Any]) -> KringleError:
    """Converts a problem document (RFC 9457)."""
    from ._codec import content_of

    kind = _kind(problem)
    if kind == "service-error":
        body = content_of(problem)
        try:
            return ServiceError(problem["code"], json.loads(body) if body else None)
        except ValueError:
            return ServiceError(problem["code"], body)
    detail = str(problem.get("detail", status))
    if status == 401:
        detail += "; use the client folder from 'kringle init', or set KRINGLE_TOKEN to a token of this ring"
    elif kind == "no-route":
        detail += "; check the address, which has no path unless a proxy needs one"
    fallback = InvalidError if status < 500 else OutcomeUnknownError
    return (_BY_KIND.get(kind) or _BY_STATUS.get(status, fallback))(detail, kind, status)


def _of_ending(ended: dict[str, Any]) -> KringleError:
    """Converts the last event of a stream that must not be reopened."""
    kind = _kind(ended)
    if kind == "missed-messages":
        return _of_gap(ended)
    return _BY_KIND.get(kind, ClosedError)(f"the ring has ended the stream: {ended['reason']}", kind)


def _of_gap(gap: dict[str, Any]) -> MissedMessagesError:
    return MissedMessagesError(
        f"the topic has dropped {gap['missed']} unread messages from number {gap['from']}: "
        "read faster, raise its retention, or use a durable subscription",
        gap["from"],
        gap["missed"],
    )
