"""What the secondary indexes of a map take and return; see `Records.index`."""

from __future__ import annotations

import datetime
import decimal
import enum
import uuid
from dataclasses import dataclass
from typing import Literal, TypeAlias

from ._codec import ANY
from .errors import CodecError, InvalidError

FieldType: TypeAlias = Literal["text", "number", "boolean", "time"]
"""The type of an indexed field. A time is ISO 8601, and counts as UTC if it has no zone."""

FieldValue: TypeAlias = str | int | float | decimal.Decimal | datetime.date | uuid.UUID | enum.Enum
"""A value in a query, which is written as it is in a record."""


@dataclass(frozen=True, slots=True)
class IndexStatus:
    """The state of an index.

    Attributes:
        is_complete: Whether it has all records of its map, and so answers queries.
        examined: About how many of the records from before its declaration it has read so far.
        mismatches: The number of records that it cannot hold.
    """

    name: str
    fields: dict[str, FieldType]
    is_complete: bool
    examined: int
    mismatches: int


@dataclass(frozen=True, slots=True)
class Mismatch:
    """A record that an index cannot hold, such as one whose field has the wrong type."""

    key: str
    reason: str


def query_body(equal: tuple[FieldValue, ...], **parts: object) -> bytes:
    """Serializes a query, without the parts that are None."""
    if any(value is None for value in equal):
        raise InvalidError("a query cannot find None: a record without a field is not in the index")
    try:
        return ANY.encode({"equal": list(equal), **{name: part for name, part in parts.items() if part is not None}})
    except CodecError as unwritable:
        raise InvalidError(f"a value of the query is invalid: {unwritable}") from None
