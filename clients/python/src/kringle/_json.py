"""Parses and writes JSON without losing a digit."""

from __future__ import annotations

import dataclasses
import decimal
import json
import re
import secrets
from typing import Any

# Names the class of an object in a union, as Java does for the records of a sealed interface.
TAG = "@type"

# The module json cannot write text verbatim, so it writes a string that nobody can guess in its place.
_MARK = secrets.token_hex(16)
_MARKED = re.compile(f'"{_MARK}([0-9a-f]*)"')


@dataclasses.dataclass(frozen=True, slots=True)
class Verbatim:
    """JSON that is written as it is."""

    text: str


class _Spelt(float):
    """A float whose JSON had other digits, as ``2.50`` has."""

    __slots__ = ("text",)
    text: str


def _number(text: str) -> float | decimal.Decimal:
    binary = float(text)
    if repr(binary) == text:
        return binary
    if decimal.Decimal(repr(binary)) != (exact := decimal.Decimal(text)):
        return exact
    spelt = _Spelt(binary)
    spelt.text = text
    return spelt


def _plain_number(text: str) -> float | decimal.Decimal:
    number = _number(text)
    return float(number) if isinstance(number, float) else number


# Each gives a Decimal for a number that no float can hold.
parse = json.JSONDecoder(parse_float=_plain_number).decode
parse_for_types = json.JSONDecoder(parse_float=_number).decode

parse_verbatim = json.JSONDecoder(parse_float=Verbatim).decode


def digits_of(number: object) -> str:
    """Returns the JSON of a number from `parse_for_types`."""
    return number.text if isinstance(number, _Spelt) else str(number)


def placeholder(value: Any) -> str:
    """Returns what an encoder writes for a `Verbatim` or a Decimal."""
    if isinstance(value, decimal.Decimal) and not value.is_finite():
        raise ValueError(f"JSON has no form for {value}")
    return _MARK + (value.text if isinstance(value, Verbatim) else str(value)).encode().hex()


def encoder(default: Any) -> json.JSONEncoder:
    """Returns an encoder for `write`, which calls ``default`` for the values that it does not know."""
    return json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=default)


_OF_PARSED = encoder(placeholder)


def write(value: Any, using: json.JSONEncoder = _OF_PARSED) -> str:
    """Returns the JSON of a value; by default, of one that was parsed."""
    text = using.encode(value)
    return _MARKED.sub(lambda found: bytes.fromhex(found[1]).decode(), text) if _MARK in text else text
