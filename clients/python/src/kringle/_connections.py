"""Sends single attempts, and says how each has failed."""

from __future__ import annotations

import asyncio
import json
import math
import os
import time
from collections.abc import AsyncIterator, Callable

import aiohttp
from yarl import URL

from ._request import Request, Response
from ._settings import Settings
from .errors import ConfigurationError, KringleError, OutcomeUnknownError, UnavailableError, _of_problem

_UPLOAD_STALL = 60.0
_COPY_BYTES_PER_SECOND = 5 << 20
_MAX_ERROR_BYTES = 1 << 20


class AttemptError(Exception):
    """A failed attempt. ``is_lost``: the node gave no answer. ``retry_after`` is in seconds."""

    def __init__(self, error: KringleError, *, is_lost: bool = False, retry_after: float = 0) -> None:
        self.error = error
        self.is_lost = is_lost
        self.retry_after = retry_after


class _BrokenError(Exception):
    pass


async def _without_retry(request: aiohttp.ClientRequest, send: aiohttp.ClientHandlerType) -> aiohttp.ClientResponse:
    """Keeps aiohttp from resending a PUT or DELETE, which would hide that the first copy may have arrived."""
    try:
        return await send(request)
    except aiohttp.ClientConnectorError:
        raise
    except (aiohttp.ClientOSError, aiohttp.ServerDisconnectedError) as failure:
        raise _BrokenError(str(failure)) from failure


class Connections:
    """The connection pool of one event loop."""

    def __init__(self, settings: Settings, program: str) -> None:
        self._settings = settings
        self._session = aiohttp.ClientSession(
            # A node closes idle connections after 60 s.
            connector=aiohttp.TCPConnector(limit=0, keepalive_timeout=30),
            cookie_jar=aiohttp.DummyCookieJar(),
            headers={"Kringle-Program": program, "Accept-Encoding": "identity"},
            middlewares=(_without_retry,),
        )

    async def close(self) -> None:
        """Closes all connections."""
        await self._session.close()

    async def send(self, request: Request, node: str, path: str, limit: float, connect: float) -> Response:
        """Sends a request once, within ``limit`` seconds. Raises AttemptError unless it succeeds."""
        try:
            if callable(request.body):
                return await self._upload(request, request.body, node, connect)
            if request.is_streamed:
                return await asyncio.wait_for(self._exchange(request, None, node, path, None, connect), limit)
            return await self._exchange(request, request.body, node, path, limit, connect)
        except aiohttp.ClientSSLError as failure:
            raise AttemptError(_tls_error(node, failure), is_lost=True) from None
        except (aiohttp.ClientConnectorError, aiohttp.ConnectionTimeoutError) as failure:
            error = UnavailableError(
                f"cannot connect to {node} ({_connect_reason(failure)}): "
                "start the node, or correct its HTTP address, whose port is 7070 by default"
            )
            raise AttemptError(error, is_lost=True) from None
        except asyncio.TimeoutError:
            raise AttemptError(OutcomeUnknownError(f"{node} did not answer in time", "timeout"), is_lost=True) from None
        except (_BrokenError, aiohttp.ClientError, OSError) as failure:
            text = f"the connection to {node} broke ({failure}): check that a node serves HTTP at this port and scheme"
            raise AttemptError(OutcomeUnknownError(text), is_lost=True) from None

    async def _exchange(
        self,
        request: Request,
        body: bytes | AsyncIterator[bytes] | None,
        node: str,
        path: str,
        limit: float | None,
        connect: float,
    ) -> Response:
        token = self._settings.token() if request.token is None else request.token
        sent_at = time.monotonic()
        http = await self._session.request(
            request.method,
            URL(node + path, encoded=True),
            data=body,
            headers={**request.headers, "Authorization": "Bearer " + token} if token else request.headers,
            ssl=self._settings.tls,
            allow_redirects=False,
            timeout=aiohttp.ClientTimeout(total=limit, connect=connect, ceil_threshold=math.inf),
        )
        response = Response(http, b"", node, token, sent_at)
        # Only a record, which has a version, can be a web page.
        is_page = http.content_type == "text/html" and not http.headers.get("ETag", "").strip('W/"').isdecimal()
        if http.status < 300 and not is_page:
            if not request.is_streamed:
                response.body = await http.read()
            return response
        with_body = bytearray()
        try:
            while len(with_body) < _MAX_ERROR_BYTES and (chunk := await http.content.readany()):
                with_body += chunk
        finally:
            http.release()
        response.body = bytes(with_body)
        raise _rejection(response)

    async def _upload(
        self, request: Request, source: Callable[[], AsyncIterator[bytes]], node: str, connect: float
    ) -> Response:
        """Has no time limit while it makes progress. At the end, the node needs time to make the copies."""
        deadline = time.monotonic() + _UPLOAD_STALL

        async def watched(chunks: AsyncIterator[bytes]) -> AsyncIterator[bytes]:
            nonlocal deadline
            size = 0
            async for chunk in chunks:
                size += len(chunk)
                deadline = time.monotonic() + _UPLOAD_STALL
                yield chunk
            deadline += size / _COPY_BYTES_PER_SECOND

        sending = asyncio.ensure_future(self._exchange(request, watched(source()), node, request.path, None, connect))
        try:
            while not sending.done():
                if time.monotonic() >= deadline:
                    raise asyncio.TimeoutError
                await asyncio.wait([sending], timeout=deadline - time.monotonic())
            return sending.result()
        finally:
            sending.cancel()


def _rejection(response: Response) -> AttemptError:
    status = response.http.status
    if response.http.content_type == "application/problem+json":
        try:
            error = _of_problem(status, json.loads(response.body))
        except (ValueError, AttributeError):
            return AttemptError(response.foreign())
        delay = response.http.headers.get("Retry-After", "")
        is_full = (status == 429 or error.kind == "overloaded") and delay.isdecimal()
        return AttemptError(error, retry_after=int(delay) if is_full else 0)
    if status >= 500:
        text = f"a proxy at {response.node} answered {status} {response.http.reason}: check that it reaches the nodes"
        return AttemptError(OutcomeUnknownError(text, status=status))
    return AttemptError(response.foreign())


def _tls_error(node: str, failure: aiohttp.ClientSSLError) -> ConfigurationError:
    if isinstance(failure, aiohttp.ClientConnectorCertificateError):
        reason = getattr(failure.certificate_error, "verify_message", failure)
        return ConfigurationError(
            f"the certificate of {node} is not trusted ({reason}): pass this ring's ring.crt as ca or in KRINGLE_CA, "
            "and use a host name that the certificate lists"
        )
    return ConfigurationError(f"{node} does not speak TLS: use http://, or the node's HTTPS port (7070 by default)")


def _connect_reason(failure: aiohttp.ClientError) -> str:
    if not isinstance(failure, aiohttp.ClientConnectorError):
        return "timed out"
    number = failure.os_error.errno or 0
    return os.strerror(number) if number > 0 else failure.os_error.strerror or "closed"
