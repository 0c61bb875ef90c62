"""The requests and responses of the HTTP API."""

from __future__ import annotations

import json
import math
import os
import re
from collections.abc import AsyncIterator, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

import aiohttp

from ._times import Duration, seconds
from .errors import ConfigurationError, InvalidError

_ODD_KEY = re.compile(r"(^|/)\.{0,2}(/|$)|[\x00-\x1f\\;]")


@dataclass(slots=True)
class Request:
    """One operation, which may take several attempts.

    Attributes:
        is_repeatable: Whether a second copy is harmless; so are all reads.
        timeout: Seconds for all attempts; None for the client's default.
        hold: Seconds for which the node may rightly delay its response.
        patience: Seconds beyond ``hold`` after which the first attempt counts as lost.
        awaits_handler: Whether an application answers it. Each attempt then tells the node the time that is left.
        is_control: Whether it keeps something alive or waits long, and so needs no place among the calls in flight.
        is_streamed: Whether the caller reads the body of a successful response itself.
        node: The URL of the node to prefer.
        token: Replaces the current token.
    """

    method: str
    path: str
    body: bytes | Callable[[], AsyncIterator[bytes]] | None = None
    headers: dict[str, str] = field(default_factory=dict)
    is_read: bool = False
    is_repeatable: bool = False
    timeout: Duration | None = None
    hold: float = 0
    patience: float = 2
    awaits_handler: bool = False
    is_control: bool = False
    is_streamed: bool = False
    node: str | None = None
    token: str | None = None

    def once(self, key: str | None = None) -> Request:
        """Adds an idempotency key, so that the request takes effect once however often it is sent."""
        if key is not None and not (key and key.isprintable() and key == key.strip()):
            raise InvalidError(f"an idempotency key must be printable text without spaces at its ends, was {key!r}")
        self.headers["Idempotency-Key"] = key or os.urandom(16).hex()
        self.is_repeatable = True
        return self


@dataclass(slots=True)
class Response:
    """A successful response. ``sent_at`` is the monotonic time at which its attempt began."""

    http: aiohttp.ClientResponse
    body: bytes
    node: str
    token: str
    sent_at: float

    def json(self) -> Any:
        """Parses the body."""
        try:
            return json.loads(self.body)
        except ValueError:
            raise self.foreign() from None

    def version(self) -> int:
        """Returns the version of a record. A proxy that compresses marks its tag as weak."""
        tag = self.http.headers.get("ETag", "").removeprefix("W/").strip('"')
        if not tag.isdecimal():
            raise self.foreign()
        return int(tag)

    def foreign(self) -> ConfigurationError:
        """Describes a response that Kringle would not send."""
        text = " ".join(self.body[:2000].decode(errors="replace").split())
        return ConfigurationError(
            f"{self.node} answered {self.http.status} with {self.http.content_type} {text!r:.120}, which is not "
            "from Kringle: check the address, and the routes and limits of any proxy in between",
            status=self.http.status,
        )


def read(path: str, timeout: Duration | None = None) -> Request:
    """Returns a GET request."""
    return Request("GET", path, is_read=True, is_repeatable=True, timeout=timeout)


def escape(text: str) -> str:
    """Percent-encodes any text."""
    try:
        return quote(text, safe="")
    except (UnicodeError, TypeError):
        raise InvalidError(f"a name or key must be a valid Unicode string, was {text!r:.60}") from None


def segment(name: str) -> str:
    """Returns a name as one segment of a path."""
    if name == "":
        raise InvalidError("a name or key must not be empty")
    return name.replace(".", "%2E") if name in (".", "..") else escape(name)


def keyed(route: str, key: str, **parameters: str | int | None) -> str:
    """Returns the path and query for a key. One that a proxy might normalize or reject goes into the query."""
    escaped = segment(key)
    return (
        f"{route}/{query(key=key, **parameters)}" if _ODD_KEY.search(key) else f"{route}/{escaped}{query(**parameters)}"
    )


def query(**parameters: str | int | None) -> str:
    """Returns a query string, without the parameters that are None or False."""
    pairs = [
        name.rstrip("_").replace("_", "-") + ("" if value is True else "=" + escape(str(value)))
        for name, value in parameters.items()
        if value is not None and value is not False
    ]
    return "?" + "&".join(pairs) if pairs else ""


def millis(length: Duration) -> int:
    """Converts a duration, rounding up."""
    if not 0 <= seconds(length) < math.inf:
        raise InvalidError(f"a duration must be a finite number of seconds that is not negative, was {length!r}")
    return math.ceil(seconds(length) * 1000)


def duration(length: Duration | None) -> str | None:
    """Returns a duration as a parameter."""
    return None if length is None else f"{millis(length)}ms"


def message_headers(headers: Mapping[str, str] | None) -> dict[str, str]:
    """Returns the HTTP header that carries the headers of a message."""
    if not headers:
        return {}
    return {"Kringle-Headers": ",".join(f"{escape(name)}={escape(value)}" for name, value in headers.items())}
