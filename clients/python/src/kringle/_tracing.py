"""Passes the W3C trace context through the ring, if OpenTelemetry is installed."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping

try:
    from opentelemetry import context, propagate
except ImportError:
    _IS_INSTALLED = False
else:
    _IS_INSTALLED = True


def inject(headers: dict[str, str]) -> None:
    """Adds the current context to the headers of a request."""
    if _IS_INSTALLED:
        propagate.inject(headers)


@contextlib.contextmanager
def continuing(headers: Mapping[str, str]) -> Iterator[None]:
    """Makes the sender's context the current one. Without one, work must not join the trace that started its worker."""
    if not _IS_INSTALLED:
        yield
        return
    attached = context.attach(propagate.extract(headers))
    try:
        yield
    finally:
        context.detach(attached)
