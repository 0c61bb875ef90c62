"""Answers questions about the annotations of an application."""

from __future__ import annotations

import dataclasses
import functools
import types
import typing
from collections.abc import Iterator
from typing import Any


class Text(str):
    """A string that is stored as plain UTF-8, without the quotes of JSON.

    Use it as a type for data of the command line and of Java's text methods: ``ring.topic("news", Text)``.
    """

    __slots__ = ()


def class_of(of: Any) -> Any:
    """Returns ``list`` for ``list[int]``."""
    return typing.get_origin(of) or of


def is_union(of: Any) -> bool:
    """Returns whether a type has alternatives."""
    return class_of(of) in (typing.Union, types.UnionType)


def is_model(of: Any) -> bool:
    """Returns whether a type is a Pydantic model, without importing Pydantic."""
    return isinstance(of, type) and hasattr(of, "model_validate_json")


def has_fields(of: Any) -> bool:
    """Returns whether a type is a dataclass or a Pydantic model."""
    return isinstance(class_of(of), type) and (dataclasses.is_dataclass(class_of(of)) or is_model(of))


def has_hints(of: Any) -> bool:
    """Returns whether a type is a dataclass, a TypedDict or a NamedTuple."""
    origin = class_of(of)
    return isinstance(origin, type) and (
        dataclasses.is_dataclass(origin) or typing.is_typeddict(origin) or hasattr(origin, "_field_defaults")
    )


def is_untyped(of: Any) -> bool:
    """Returns whether a type says nothing about its content."""
    return of in (Any, object, dict, list, tuple, set, frozenset)


def options_of(union: Any) -> list[Any]:
    """Returns the alternatives other than None."""
    return [each for each in typing.get_args(union) if each is not type(None)]


hints_of = functools.lru_cache(maxsize=1024)(typing.get_type_hints)


def parts_of(of: Any, seen: set[object] | None = None) -> Iterator[Any]:
    """Yields a type, and all types and annotations within it. A Pydantic model answers for its own fields."""
    yield of
    seen = set() if seen is None else seen
    origin = class_of(of)
    parts = [type(each) if origin is typing.Literal else each for each in typing.get_args(of)]
    if hasattr(of, "__supertype__"):
        parts.append(of.__supertype__)
    if hasattr(origin, "__value__") and origin not in seen:  # An alias from the statement "type".
        seen.add(origin)
        parts.append(origin.__value__)
    if has_hints(origin) and origin not in seen:
        seen.add(origin)
        parts += hints_of(origin).values()
        parts += [each for base in getattr(origin, "__orig_bases__", ()) for each in typing.get_args(base)]
    for part in parts:
        yield from parts_of(part, seen)
