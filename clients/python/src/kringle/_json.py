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

# Ends with a zero, would get an exponent, or may have more digits than a float. A first character makes a search fast.
_UNUSUAL_FRACTION = re.compile(r"\.(?:\d+0(?!\d)|0{4}|\d{8}|(?<=\d{8}\.))")
_CONVERTED_KEY = re.compile(r'"(?:-?\d[\d.e+-]*|true|false|null)":')
_EXPONENT = re.compile(r"[eE](?<=\d.)[-+]?\d+\s*(?:[,\]}]|$)")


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


_parse_exactly = json.JSONDecoder(parse_float=_plain_number).decode
_parse_with_digits = json.JSONDecoder(parse_float=_number).decode
parse_verbatim = json.JSONDecoder(parse_float=Verbatim).decode


def may_change_digits(text: str) -> bool:
    """Returns False if each number would be written again as it is."""
    return bool(_UNUSUAL_FRACTION.search(text) or _EXPONENT.search(text))


def parse(text: str) -> Any:
    """Like json.loads, but gives a Decimal for a number that no float can hold."""
    return _parse_exactly(text) if may_change_digits(text) else json.loads(text)


def parse_for_types(text: str) -> Any:
    """Like `parse`, with floats that remember their digits."""
    return _parse_with_digits(text) if may_change_digits(text) else json.loads(text)


def require_distinct_keys(text: str) -> None:
    """Raises ValueError if a dict had keys such as ``1`` and ``"1"``, of which a reader would keep one."""
    if _CONVERTED_KEY.search(text):
        json.loads(text, object_pairs_hook=_check_pairs)


def _check_pairs(pairs: list[tuple[str, Any]]) -> None:
    if len(dict(pairs)) < len(pairs):
        raise ValueError("two of its keys have the same text")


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
