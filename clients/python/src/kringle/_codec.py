"""Converts values to and from bytes, in the formats that Java uses by default."""

from __future__ import annotations

import base64
from typing import Any, Generic, TypeVar, cast

from . import _json
from ._differences import require_same
from ._merge import merge
from ._reading import read
from ._types import Text, is_model
from ._writing import writer_for
from .errors import CodecError

T = TypeVar("T")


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
                data, media_type = self._write(value, replacing).encode(), "application/json"
        except (TypeError, ValueError, RecursionError) as failure:
            hint = "; pass JSON data" if isinstance(failure, ValueError) else ""
            raise CodecError(f"cannot encode a {type(value).__name__}: {failure}{hint}") from failure
        # A model has been read back already.
        if self._type is not Any and not (type(value) is self._type and is_model(self._type)):
            self._require_readable(data)
        return data, media_type

    def _write(self, value: T, replacing: bytes | None) -> str:
        writer = writer_for(self._type)
        text = writer.write(value)
        _json.require_distinct_keys(text)
        if writer.may_read_back_differently():
            require_same(value, read(text, self._type))
        if replacing is None or (self._type is Any and not _json.may_change_digits(replacing.decode())):
            return text
        return merge(text, replacing.decode(), lambda each: writer.write(read(each, self._type)))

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
        return Text(data.decode()) if self._type is Text else read(data.decode(), self._type)


ANY: Codec[Any] = Codec()


def as_content(data: bytes) -> dict[str, str]:
    """Returns the fields that carry bytes in the JSON of the HTTP API."""
    return {"base64": base64.b64encode(data).decode()}


def content_of(fields: dict[str, Any]) -> bytes:
    """Returns the bytes in the field ``value`` or ``base64``."""
    return base64.b64decode(fields["base64"]) if "base64" in fields else str(fields.get("value", "")).encode()
