"""Carries over to a changed record what its type could not read: unknown fields, and the digits of numbers."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Callable
from typing import Any

from . import _json
from ._json import TAG


def merge(new: str, stored: str, rewrite: Callable[[str], str]) -> str:
    """Adds to ``new`` what ``stored`` has beyond the part that ``rewrite``, a read and a write, keeps of it."""
    known = rewrite(stored)
    if known == stored:
        return new
    texts = [_json.parse_verbatim(each) for each in (new, known, stored)]
    merged = _json.write(_Merge().values(*texts))
    # A set, or a class that sorts its list, reads the items at other places than where they are stored.
    is_right = merged == new or "[" not in stored or rewrite(merged) == rewrite(new)
    return merged if is_right else _json.write(_Merge(follows_items=False).values(*texts))


@dataclasses.dataclass(frozen=True)
class _Merge:
    follows_items: bool = True
    keeps_fields: bool = True

    def values(self, new: Any, known: Any, stored: Any) -> Any:
        if isinstance(new, dict) and isinstance(known, dict) and isinstance(stored, dict):
            return self._fields(new, known, stored)
        if isinstance(new, list) and isinstance(known, list) and isinstance(stored, list):
            if self.keeps_fields and repr(new) == repr(known):
                return stored
            return self._items(new, known, stored) if self.follows_items and len(known) == len(stored) else new
        return stored if new == known and type(new) is type(known) else new

    def _fields(self, new: dict[str, Any], known: dict[str, Any], stored: dict[str, Any]) -> dict[str, Any]:
        is_same_class = self.keeps_fields and new.keys() == known.keys() and new.get(TAG) == known.get(TAG)
        unknown = {name: value for name, value in stored.items() if name not in known and is_same_class}
        return unknown | {
            name: self.values(value, known[name], stored[name]) if name in known and name in stored else value
            for name, value in new.items()
        }

    def _items(self, new: list[Any], known: list[Any], stored: list[Any]) -> list[Any]:
        """Follows unchanged items wherever they have moved. A changed one might be another, so it gets no field."""
        places: dict[str, collections.deque[int]] = collections.defaultdict(collections.deque)
        for index, item in enumerate(known):
            places[repr(item)].append(index)
        merged = []
        for index, item in enumerate(new):
            if places[repr(item)]:
                merged.append(stored[places[repr(item)].popleft()])
            elif index < len(known):
                merged.append(_Merge(keeps_fields=False).values(item, known[index], stored[index]))
            else:
                merged.append(item)
        return merged


def lost_fields(written: Any, read: Any) -> set[str]:
    """Returns the names of the fields that only the first has."""
    if isinstance(written, dict) and isinstance(read, dict):
        return (written.keys() - read.keys()).union(*(lost_fields(written.get(name), read[name]) for name in read))
    if isinstance(written, list) and isinstance(read, list):
        return set().union(*map(lost_fields, written, read))
    return set()
