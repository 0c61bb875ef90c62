"""Writes values as JSON, in the forms that Java uses by default."""

from __future__ import annotations

import base64
import collections.abc
import dataclasses
import datetime
import decimal
import enum
import functools
import typing
import uuid
from typing import Any

from . import _json
from ._differences import require_same
from ._json import TAG, Verbatim
from ._models import portable_fields
from ._reading import read
from ._times import write_duration
from ._types import class_of, has_fields, is_model, is_union, is_untyped, options_of, parts_of


class Writer:
    """Writes a value by its own class. The declared type decides only about type tags and keys."""

    def __init__(self, of: Any, *, is_in_model: bool = False) -> None:
        self._is_in_model = is_in_model
        parts = list(parts_of(of))
        unions = [options_of(part) for part in parts if is_union(part)]
        keys = [typing.get_args(part)[:1] for part in parts if _is_mapping(class_of(part))]
        self._tagged = {class_of(option) for options in unions if len(options) > 1 for option in options}
        self._is_untyped = not has_fields(of) and any(map(is_untyped, parts)) and not any(map(has_fields, parts))
        self._has_other_keys = not set(keys) <= {(), (str,), (int,)}
        self._classes = [class_of(part) for part in parts if has_fields(part)]
        self._encoder = _json.encoder(lambda value: self._with_text_keys(self._plain(value)))

    def write(self, value: Any) -> str:
        """Returns the JSON of a value."""
        return _json.write(self._with_text_keys(value), self._encoder)

    def may_read_back_differently(self) -> bool:
        """Returns whether a readable value can change: as another option of a union, or as its base class."""
        return not self._is_untyped and (bool(self._tagged) or any(each.__subclasses__() for each in self._classes))

    def _with_text_keys(self, value: Any) -> Any:
        if self._has_other_keys and isinstance(value, dict):
            converted = {self._key(key): self._with_text_keys(each) for key, each in value.items()}
            if len(converted) < len(value):
                raise ValueError("two of its keys have the same text")
            return converted
        if self._has_other_keys and isinstance(value, (list, tuple)):
            return [self._with_text_keys(each) for each in value]
        return value

    def _key(self, key: Any) -> Any:
        if isinstance(key, decimal.Decimal):
            return str(key)
        if key is None or isinstance(key, (tuple, frozenset)):
            raise TypeError(f"{key!r:.40} cannot be a key in JSON")
        return key if isinstance(key, (str, int, float)) else self._plain(key)

    def _plain(self, value: Any) -> Any:
        """Returns what stands in JSON for a value that the module json does not know."""
        if isinstance(value, (decimal.Decimal, Verbatim)):
            return _json.placeholder(value)
        if has_fields(type(value)):
            fields = self._fields_of_model(value) if is_model(type(value)) else _fields_of(value)
            return {TAG: type(value).__name__} | fields if type(value) in self._tagged else fields
        if isinstance(value, enum.Enum):
            return value.value if isinstance(value.value, str) or isinstance(value, enum.Flag) else value.name
        if isinstance(value, (datetime.date, datetime.time)):
            return value.isoformat()
        if isinstance(value, datetime.timedelta):
            return write_duration(value)
        if isinstance(value, uuid.UUID):
            return str(value)
        if isinstance(value, (bytes, bytearray)):
            return base64.b64encode(value).decode()
        if isinstance(value, (set, frozenset)):
            # The order of a set differs between runs, and a repeated request must have the same bytes.
            return [Verbatim(text) for text in sorted(map(self.write, value))]
        raise TypeError(
            f"JSON has no form for a {type(value).__name__}; pass JSON data, a dataclass, a Pydantic model or bytes"
        )

    def _fields_of_model(self, model: Any) -> Any:
        own = portable_fields(class_of(type(model)))
        dump = model.model_dump(mode="json", by_alias=True, round_trip=True, exclude={field.name for field in own})
        for field in own:
            dump[field.written_as] = Verbatim(
                writer_for(field.type, is_in_model=True).write(getattr(model, field.name))
            )
        # A secret, an alias for only one direction, or a subclass in a field would silently store something else.
        if not self._is_in_model:
            require_same(model, read(_json.write(dump), type(model)))
        return dump


writer_for = functools.lru_cache(maxsize=1024)(Writer)


def _is_mapping(of: Any) -> bool:
    return isinstance(of, type) and issubclass(of, collections.abc.Mapping)


def _fields_of(value: Any) -> dict[str, Any]:
    return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
