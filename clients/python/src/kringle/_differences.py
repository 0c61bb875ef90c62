"""Compares a value with the copy that its JSON reads as."""

from __future__ import annotations

import dataclasses
import datetime
import enum
from collections.abc import Iterator
from typing import Any

from ._types import class_of, has_fields, hints_of, is_model, is_untyped, parts_of


def require_same(value: Any, copy: Any) -> None:
    """Raises ValueError with the path of the first difference."""
    for difference in _differences(value, copy, "$"):
        raise ValueError(difference)


def _differences(value: Any, copy: Any, path: str) -> Iterator[str]:
    if has_fields(type(copy)) and has_fields(type(value)):
        yield from _of_objects(value, copy, path)
    elif isinstance(value, dict) and isinstance(copy, dict):
        for key, each in value.items():
            if key in copy:
                yield from _differences(each, copy[key], f"{path}[{key!r:.40}]")
            elif not isinstance(key, datetime.datetime):
                yield f"the key {key!r:.40} of {path} would read back as another"
    elif isinstance(value, (list, tuple)) and isinstance(copy, (list, tuple)) and len(value) == len(copy):
        for index, pair in enumerate(zip(value, copy, strict=True)):
            yield from _differences(*pair, f"{path}[{index}]")
    elif not _is_equal(value, copy):
        kinds = f"{type(value).__name__} would read back as another {type(copy).__name__}"
        yield f"at {path}, a {kinds}; check its unions, aliases and secrets"


def _of_objects(value: Any, copy: Any, path: str) -> Iterator[str]:
    own, kept = _names(value), _names(copy)
    lost = [name for name in own if name not in kept]
    if lost or (not isinstance(value, type(copy)) and not isinstance(copy, type(value))):
        change = f"lose {', '.join(lost)}" if lost else "change its class"
        classes = f"a {type(value).__name__} would read back as a {type(copy).__name__}"
        yield f"at {path}, {classes}, and {change}; name each subclass in a union"
    for name in own:
        if name in kept and (
            is_model(type(copy)) or not any(map(is_untyped, parts_of(hints_of(class_of(type(copy)))[name])))
        ):
            yield from _differences(getattr(value, name), getattr(copy, name), f"{path}.{name}")


def _names(value: Any) -> list[str]:
    if is_model(type(value)):
        declared = [name for name, field in type(value).model_fields.items() if not field.exclude]
        return [*declared, *(value.model_extra or ())]
    return [field.name for field in dataclasses.fields(value)]


def _is_equal(value: Any, copy: Any) -> bool:
    if isinstance(value, datetime.datetime) and isinstance(copy, datetime.datetime) and value.tzinfo and copy.tzinfo:
        # In the hour that the end of summer time repeats, == is false for all times of different zones.
        return value - copy == datetime.timedelta(0)
    has_no_equality = type(value) is type(copy) and not any("__eq__" in vars(each) for each in type(value).__mro__[:-1])
    # JSON data may stand in for a dataclass.
    return (
        (has_no_equality and not isinstance(value, enum.Enum))
        or (isinstance(value, dict) and has_fields(type(copy)))
        or bool(value == copy)
    )
