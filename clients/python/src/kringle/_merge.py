"""Carries over to a changed record what its type could not read: unknown fields, and the digits of numbers."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import datetime
import decimal
import functools
import uuid
from collections.abc import Callable
from typing import Any

from . import _json
from ._json import TAG
from ._reading import read
from ._writing import writer_for

_RESPELT_KEYS = (datetime.datetime, datetime.time, datetime.timedelta, decimal.Decimal, float, uuid.UUID)


def merge(new: str, stored: str, rewrite: Callable[[str], str]) -> str:
    """Adds to ``new`` what ``stored`` has beyond the part that ``rewrite``, a read and a write, keeps of it."""
    known = rewrite(stored)
    if known == stored:
        return new
    texts = [_json.parse_verbatim(each) for each in (new, known, stored)]
    wanted = functools.cache(lambda: rewrite(new))

    def attempt(merger: _Merge) -> str | None:
        merged = _json.write(merger.values(*texts))
        try:
            return merged if merged == new or rewrite(merged) == wanted() else None
        except ValueError:
            return None

    everything = _Merge()
    # A set, or a class that sorts its list, reads the items at other places than where they are stored.
    if merged := attempt(everything) or attempt(_Merge(follows_items=False)):
        return merged
    # A field that the type reads under another name, as by an alias, would override the new value.
    harmless = {name for name in everything.unknown if attempt(_Merge(follows_items=False, kept={name}))}
    return attempt(_Merge(kept=harmless)) or attempt(_Merge(follows_items=False, kept=harmless)) or new


@dataclasses.dataclass(frozen=True)
class _Merge:
    follows_items: bool = True
    keeps_fields: bool = True
    # The unknown fields that stay, or None for all; and those that were met.
    kept: set[str] | None = None
    unknown: set[str] = dataclasses.field(default_factory=set)

    def values(self, new: Any, known: Any, stored: Any) -> Any:
        if isinstance(new, dict) and isinstance(known, dict) and isinstance(stored, dict):
            return self._fields(new, known, stored)
        if isinstance(new, list) and isinstance(known, list) and isinstance(stored, list):
            if self.keeps_fields and repr(new) == repr(known):
                return stored
            return self._items(new, known, stored) if self.follows_items and len(known) == len(stored) else new
        return stored if new == known and type(new) is type(known) else new

    def _fields(self, new: dict[str, Any], known: dict[str, Any], stored: dict[str, Any]) -> dict[str, Any]:
        spelling = {name if name in known else _as_written(name, known): name for name in stored}
        is_same_class = self.keeps_fields and new.keys() == known.keys() and new.get(TAG) == known.get(TAG)
        unknown = [name for name in spelling if name not in known and is_same_class]
        self.unknown.update(unknown)
        merged = {name: stored[name] for name in unknown if self.kept is None or name in self.kept}
        for name, value in new.items():
            if name in known and name in spelling:
                merged[spelling[name]] = self.values(value, known[name], stored[spelling[name]])
            else:
                merged[name] = value
        return merged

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


def _as_written(name: str, known: dict[str, Any]) -> str:
    """Returns Python's spelling of a key of a dict, such as ``+00:00`` for ``Z``, or else the name itself."""
    for of in _RESPELT_KEYS if any(map(str.isdigit, name)) else ():
        with contextlib.suppress(TypeError, ValueError):
            keyed: Any = dict[of, int]  # type: ignore[valid-type]
            [written] = _json.parse(writer_for(keyed).write(read(_json.write({name: 0}), keyed)))
            if written in known:
                return str(written)
    return name
