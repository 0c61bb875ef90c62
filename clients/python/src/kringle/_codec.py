"""Converts values to and from bytes, in the formats that Java uses by default."""

from __future__ import annotations

import base64
import collections.abc
import dataclasses
import datetime
import enum
import functools
import json
import re
import types
import typing
import uuid
from typing import Any, Generic, TypeVar, cast

from .errors import CodecError

T = TypeVar("T")

# Names the class of an object in a union, as Java does for the records of a sealed interface.
_TAG = "@type"
_UNIONS = (typing.Union, types.UnionType)


class Text(str):
    """A string that is stored as plain UTF-8, without the quotes of JSON.

    Use it as a type for data of the command line and of Java's text methods: ``ring.topic("news", Text)``.
    """

    __slots__ = ()


class Codec(Generic[T]):
    """The format of one type: bytes unchanged, `Text` as UTF-8, and all else as JSON."""

    def __init__(self, of: Any = Any) -> None:
        self._type: Any = type(None) if of is None else of

    def encode(self, value: T) -> bytes:
        """Returns the bytes of a value."""
        return self.encode_typed(value)[0]

    def encode_typed(self, value: T, replacing: bytes | None = None) -> tuple[bytes, str]:
        """Returns the bytes and the media type; keeps the fields of ``replacing`` that the type does not declare."""
        try:
            if isinstance(value, (bytes, bytearray, memoryview)):
                data, media_type = bytes(value), "application/octet-stream"
            elif isinstance(value, Text) or (self._type is Text and isinstance(value, str)):
                data, media_type = value.encode(), "text/plain; charset=UTF-8"
            elif self._type in (bytes, Text):
                raise TypeError(f"this handle takes {self._type.__name__}")
            else:
                data, media_type = self._json(value, replacing).encode(), "application/json"
        except (TypeError, ValueError, RecursionError) as failure:
            raise CodecError(
                f"cannot encode a {type(value).__name__}: {failure}; "
                "pass JSON data, a dataclass, a Pydantic model or bytes"
            ) from failure
        if self._type is not Any:
            self._require_readable(data)
        return data, media_type

    def _json(self, value: T, replacing: bytes | None) -> str:
        encoder = _encoder(self._type)
        text = encoder.encode(value)
        if replacing is None or self._type is Any:
            return text
        known = json.loads(encoder.encode(self.decode(replacing)))
        return encoder.encode(_with_unknown(json.loads(text), known, json.loads(replacing)))

    def _require_readable(self, data: bytes) -> None:
        """Python checks no annotation, and every reader of a stored value would fail."""
        try:
            self._read(data)
        except (TypeError, ValueError) as failure:
            raise CodecError(
                f"cannot encode {data[:40]!r} as {self._name()}: {failure}; correct the value or its annotations"
            ) from failure

    def _name(self) -> object:
        return "JSON" if self._type is Any else getattr(self._type, "__name__", self._type)

    def decode(self, data: bytes) -> T:
        """Returns the value of some bytes."""
        try:
            return cast(T, self._read(data))
        except (TypeError, ValueError, RecursionError) as failure:
            raise CodecError(
                f"cannot decode {data[:40]!r} as {self._name()}: {failure}; "
                "correct the type, or use kringle.Text or bytes for data that is not JSON"
            ) from failure

    def _read(self, data: bytes) -> Any:
        if self._type is bytes:
            return data
        return Text(data.decode()) if self._type is Text else _convert(json.loads(data.decode()), self._type)


ANY: Codec[Any] = Codec()


def as_content(data: bytes) -> dict[str, str]:
    """Returns the fields that carry bytes in the JSON of the HTTP API."""
    return {"base64": base64.b64encode(data).decode()}


def content_of(fields: dict[str, Any]) -> bytes:
    """Returns the bytes in the field ``value`` or ``base64``."""
    return base64.b64decode(fields["base64"]) if "base64" in fields else str(fields.get("value", "")).encode()


def _plain(tagged: set[type], value: Any) -> Any:
    """Returns what stands in JSON for a value that the module json does not know."""
    if hasattr(value, "model_dump"):
        return _checked_dump(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        fields = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
        return {_TAG: type(value).__name__} | fields if type(value) in tagged else fields
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, uuid.UUID):
        return str(value)
    if isinstance(value, (bytes, bytearray)):
        return base64.b64encode(value).decode()
    if isinstance(value, (set, frozenset)):
        return list(value)
    raise TypeError(f"JSON has no form for a {type(value).__name__}")


def _checked_dump(model: Any) -> Any:
    """A secret, or an alias for only one direction, would silently store something else."""
    dump = model.model_dump(mode="json", by_alias=True, round_trip=True)
    if type(model).model_validate_json(json.dumps(dump)).model_dump() != model.model_dump():
        raise ValueError(f"this {type(model).__name__} would read back differently; check its secrets and aliases")
    return dump


_hints = functools.lru_cache(maxsize=1024)(typing.get_type_hints)


@functools.lru_cache(maxsize=1024)
def _encoder(of: Any) -> json.JSONEncoder:
    default = functools.partial(_plain, _alternatives(of, set()))
    return json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=default)


def _alternatives(of: Any, seen: set[object]) -> set[type]:
    """Returns the classes that share a union with more than None, anywhere within a type."""
    origin, parts = _class_of(of), [part for part in typing.get_args(of) if part is not type(None)]
    found = {_class_of(part) for part in parts} if origin in _UNIONS and len(parts) > 1 else set()
    if dataclasses.is_dataclass(origin) and origin not in seen:
        seen.add(origin)
        parts += _hints(_class_of(of)).values()
    return found.union(*(_alternatives(part, seen) for part in parts))


def _class_of(of: Any) -> Any:
    return typing.get_origin(of) or of


def _convert(data: Any, to: Any) -> Any:
    """Builds a value of a type from parsed JSON."""
    if to is Any or to is object or type(data) is to or isinstance(to, TypeVar):
        return data
    if hasattr(to, "model_validate_json"):
        return to.model_validate_json(json.dumps(data))
    origin, arguments = _class_of(to), typing.get_args(to)
    if origin in _UNIONS:
        return _convert_union(data, arguments)
    if origin is typing.Literal and data in arguments:
        return data
    if hasattr(to, "__supertype__"):
        return _convert(data, to.__supertype__)
    if isinstance(origin, type):
        if isinstance(data, dict):
            return _convert_object(data, origin, arguments)
        if isinstance(data, list):
            return _convert_array(data, origin, arguments)
        return _convert_scalar(data, origin)
    raise TypeError(f"{data!r:.40} is not a {to}")


def _convert_union(data: Any, options: tuple[Any, ...]) -> Any:
    if isinstance(data, dict) and _TAG in data and len(set(options) - {type(None)}) > 1:
        options = _options_for(data[_TAG], options)
    if type(data) in options:
        return data
    values, failures = [], []
    for option in options:
        try:
            values.append(_convert(data, option))
        except (TypeError, ValueError) as failure:
            failures.append(str(failure))
    if not values:
        raise TypeError(", and ".join(failures))
    if isinstance(data, (dict, list)) and (others := [value for value in values if value != values[0]]):
        raise TypeError(
            f"it fits both {values[0]!r:.40} and {others[0]!r:.40}, "
            f'and needs "{_TAG}" or a Literal field to tell them apart'
        )
    return values[0]


def _options_for(tag: object, options: tuple[Any, ...]) -> tuple[Any, ...]:
    """The object of an unknown class, as from a newer program, must not pass for another dataclass."""
    named = [option for option in options if getattr(_class_of(option), "__name__", "") == tag]
    others = [option for option in options if not dataclasses.is_dataclass(_class_of(option))]
    if not named and set(others) <= {type(None)}:
        raise TypeError(f'no class is named like its "{_TAG}", {tag!r:.40}')
    return tuple(named or others)


def _convert_object(data: dict[str, Any], to: type, arguments: tuple[Any, ...]) -> Any:
    if dataclasses.is_dataclass(to):
        hints = _hints(to)
        fields = [field for field in dataclasses.fields(to) if field.name in data]
        value = to(**{field.name: _convert(data[field.name], hints[field.name]) for field in fields if field.init})
        for field in fields:
            if not field.init:
                object.__setattr__(value, field.name, _convert(data[field.name], hints[field.name]))
        return value
    if typing.is_typeddict(to):
        return data
    if issubclass(dict, to):
        keys, values = arguments or (Any, Any)
        return {int(key) if keys is int else _convert(key, keys): _convert(each, values) for key, each in data.items()}
    raise TypeError(f"an object is not a {to.__name__}")


def _convert_array(data: list[Any], to: type, arguments: tuple[Any, ...]) -> Any:
    if to is tuple and arguments and arguments[-1] is not Ellipsis:
        return tuple(_convert(each, of) for each, of in zip(data, arguments, strict=True))
    items = [_convert(each, arguments[0] if arguments else Any) for each in data]
    if to in (tuple, set, frozenset):
        return to(items)
    if to in (list, collections.abc.Sequence, collections.abc.Iterable):
        return items
    raise TypeError(f"an array is not a {to.__name__}")


def _convert_scalar(data: Any, to: type) -> Any:
    if issubclass(to, enum.Enum) or (to is float and type(data) is int):
        return to(data)
    if isinstance(data, str):
        if to in (datetime.datetime, datetime.date, datetime.time):
            return cast(Any, to).fromisoformat(_portable_time(data))
        if to is bytes:
            return base64.b64decode(data, validate=True)
        if to in (uuid.UUID, Text):
            return to(data)
    raise TypeError(f"{data!r:.40} is not a {to.__name__}")


def _portable_time(text: str) -> str:
    """Python 3.10 reads neither Java's ``Z`` and zone names nor its nanoseconds."""
    text = text.partition("[")[0].replace("Z", "+00:00")
    return re.sub(r"\.(\d+)", lambda fraction: "." + fraction[1][:6].ljust(6, "0"), text)


def _with_unknown(new: Any, known: Any, stored: Any) -> Any:
    """Adds to ``new`` what ``stored`` has beyond ``known``, which is the part that the type could read."""
    if new == known and type(new) is type(known) and not isinstance(new, (dict, list)):
        return stored
    if isinstance(new, dict) and isinstance(known, dict) and isinstance(stored, dict):
        is_same_class = new.keys() == known.keys() and new.get(_TAG) == known.get(_TAG)
        unknown = {name: value for name, value in stored.items() if name not in known and is_same_class}
        return unknown | {
            name: _with_unknown(value, known[name], stored[name]) if name in known and name in stored else value
            for name, value in new.items()
        }
    if isinstance(new, list) and isinstance(known, list) and isinstance(stored, list) and len(known) == len(stored):
        return _with_unknown_items(new, known, stored)
    return new


def _with_unknown_items(new: list[Any], known: list[Any], stored: list[Any]) -> list[Any]:
    """Follows unchanged items wherever they have moved. A changed item might be another one."""
    places: dict[str, collections.deque[int]] = collections.defaultdict(collections.deque)
    for index, item in enumerate(known):
        places[repr(item)].append(index)
    return [stored[places[repr(item)].popleft()] if places[repr(item)] else item for item in new]
