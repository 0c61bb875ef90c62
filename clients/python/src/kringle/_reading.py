"""Builds typed values from parsed JSON with cattrs. Replaces its hooks that would guess, as ``int("7")`` does."""

from __future__ import annotations

import base64
import collections.abc
import dataclasses
import datetime
import decimal
import enum
import functools
import json
import math
import typing
import uuid
from collections.abc import Callable
from typing import Any, TypeVar, cast

import cattrs
import cattrs.cols
import cattrs.gen

from . import _json
from ._json import TAG
from ._models import portable_fields
from ._times import read_duration, read_time
from ._types import Text, class_of, has_fields, is_model, is_union, is_untyped, options_of, parts_of

Hook = Callable[[Any, Any], Any]

_converter = cattrs.Converter()
_ARRAYS = (list, tuple, set, frozenset, collections.abc.Sequence, collections.abc.Iterable, collections.abc.Set)
_OBJECTS = (dict, collections.abc.Mapping, collections.abc.MutableMapping)


def read(text: str, to: Any) -> Any:
    """Returns the value of some JSON. Raises ValueError, with the path of each field that does not fit."""
    return _json.parse(text) if to is Any else _structure(_parser_for(to)(text), to)


@functools.lru_cache(maxsize=1024)
def _parser_for(to: Any) -> Callable[[str], Any]:
    """Checking the digits of each number takes longer than parsing it, and a float does not need them."""
    is_needed = any(each is decimal.Decimal or is_untyped(each) or is_model(each) for each in parts_of(to)) or any(
        isinstance(each, TypeVar) for each in parts_of(to)
    )
    return _json.parse_for_types if is_needed else json.loads


def _structure(data: Any, to: Any) -> Any:
    try:
        return _converter.structure(data, to)
    except cattrs.BaseValidationError as failure:
        raise ValueError(", and ".join(cattrs.transform_error(failure, format_exception=_reason))) from failure
    except (cattrs.StructureHandlerNotFoundError, ArithmeticError, KeyError) as failure:
        raise ValueError(_reason(failure, to)) from failure


def _reason(failure: BaseException, _: object) -> str:
    if isinstance(failure, cattrs.StructureHandlerNotFoundError):
        return f"JSON has no form for {failure.type_}"
    return "a field is missing" if isinstance(failure, KeyError) else str(failure)


def _require(data: Any, to: Any, *kinds: type) -> Any:
    if not isinstance(data, kinds) or (isinstance(data, bool) and bool not in kinds):
        raise TypeError(f"{data!r:.40} is not a {getattr(to, '__name__', to)}")
    return data


def _scalar(kinds: tuple[type, ...], convert: Hook = lambda data, to: to(data)) -> Hook:
    return lambda data, to: data if type(data) is to else convert(_require(data, to, *kinds), to)


def _float(data: Any, to: Any) -> Any:
    number = data if type(data) is to else to(_require(data, to, int, float, decimal.Decimal))
    if not math.isfinite(number):
        raise ValueError("the number is too large for a float")
    return number


def _constant(data: Any, to: Any) -> Any:
    """Also reads the value of a constant that is written by name, because version 0.6 has stored that."""
    if isinstance(data, str) and data in to.__members__ and not isinstance(to[data].value, str):
        return to[data]
    return to(_require(data, to, str, int, float))


def _literal(data: Any, to: Any) -> Any:
    for option in typing.get_args(to):
        forms = (option.name, option.value) if isinstance(option, enum.Enum) else (option,)
        if any(data == form and type(data) is type(form) for form in forms):
            return option
    raise TypeError(f"{data!r:.40} is not a {to}")


def _model(data: Any, to: Any) -> Any:
    if isinstance(data, dict) and data.get(TAG) == to.__name__:
        data = {name: value for name, value in data.items() if name != TAG}
    fields = [field for field in portable_fields(to) if isinstance(data, dict) and field.read_as in data]
    if not fields:
        return to.model_validate_json(_json.write(data))
    converted = {field.read_as: _structure(data[field.read_as], field.type) for field in fields}
    # The other fields are still JSON, which a strict model would not take as Python's data.
    return to.model_validate(data | converted, strict=False)


def _union(data: Any, to: Any) -> Any:
    options = options_of(to)
    if isinstance(data, dict) and TAG in data and len(options) > 1:
        options = _options_for(data[TAG], options)
    elif type(data) in typing.get_args(to):
        return data
    values, failures = [], []
    for option in options:
        try:
            values.append(_structure(data, option))
        except (TypeError, ValueError) as failure:
            failures.append(str(failure))
    if not values:
        raise TypeError(", and ".join(failures))
    if isinstance(data, (dict, list)) and (others := [value for value in values if value != values[0]]):
        raise TypeError(
            f"it fits both {values[0]!r:.40} and {others[0]!r:.40}, "
            f'and needs "{TAG}" or a Literal field to tell them apart'
        )
    return values[0]


def _options_for(tag: object, options: list[Any]) -> list[Any]:
    """The object of an unknown class, as from a newer program, must not pass for another class."""
    named = [option for option in options if getattr(class_of(option), "__name__", "") == tag]
    others = [option for option in options if not has_fields(option)]
    if not named and not others:
        raise TypeError(f'no class is named like its "{TAG}", {tag!r:.40}')
    return named or others


def _guarded(kind: type, hook: Hook) -> Hook:
    """A string must not pass for a list of its characters."""
    return lambda data, to: hook(_require(data, class_of(to), kind), to)


def _dataclass(to: Any) -> Hook:
    if isinstance(to, type) and (variables := getattr(to, "__parameters__", ())):
        to = cast(Any, to)[(Any,) * len(variables)]
    return _guarded(dict, cattrs.gen.make_dict_structure_fn(to, _converter, _cattrs_include_init_false=True))


def _array(to: Any) -> Hook:
    origin, arguments = class_of(to), typing.get_args(to) or (Any, ...)
    if origin is tuple and arguments[-1] is not Ellipsis:
        return _guarded(list, lambda data, _: tuple(_structure(*each) for each in zip(data, arguments, strict=True)))
    items: Any = list[arguments[0]]  # type: ignore[valid-type]
    hook = cattrs.cols.list_structure_factory(items, _converter)
    build = {tuple: tuple, frozenset: frozenset, set: set, collections.abc.Set: set}.get(origin, list)
    return _guarded(list, lambda data, _: build(hook(data, items)))


def _object(to: Any) -> Hook:
    keys, _ = typing.get_args(to) or (Any, Any)
    hook = cattrs.gen.make_mapping_structure_fn(to, _converter)

    def build(data: dict[str, Any], _: Any) -> Any:
        built = hook({_key(key, keys): each for key, each in data.items()}, to)
        if len(built) < len(data):
            raise ValueError("two of its keys are equal in Python")
        return built

    return _guarded(dict, build)


def _key(text: str, to: Any) -> Any:
    """Returns a key as the JSON value that it stands for."""
    to = getattr(to, "__supertype__", to)
    return _json.parse_for_types(text) if isinstance(to, type) and issubclass(to, (int, float, enum.Flag)) else text


_converter.register_structure_hook(str, _scalar((str,)))
_converter.register_structure_hook(Text, _scalar((str,)))
_converter.register_structure_hook(bool, _scalar((bool,)))
_converter.register_structure_hook(int, _scalar((int,)))
_converter.register_structure_hook(float, _float)
_converter.register_structure_hook(type(None), _scalar((type(None),), lambda *_: None))
_converter.register_structure_hook(uuid.UUID, _scalar((str,)))
_converter.register_structure_hook(bytes, _scalar((str,), lambda text, _: base64.b64decode(text, "-_", validate=True)))
_converter.register_structure_hook(
    decimal.Decimal, _scalar((int, float, decimal.Decimal, str), lambda data, to: to(_json.digits_of(data)))
)
_converter.register_structure_hook(datetime.date, _scalar((str,), read_time))
_converter.register_structure_hook(datetime.time, _scalar((str,), read_time))
_converter.register_structure_hook(datetime.timedelta, _scalar((str,), lambda text, _: read_duration(text)))
for _enumeration in (enum.Enum, enum.IntEnum, enum.IntFlag):
    _converter.register_structure_hook(_enumeration, _constant)
_converter.register_structure_hook_factory(lambda to: class_of(to) in _ARRAYS, _array)
_converter.register_structure_hook_factory(lambda to: class_of(to) in _OBJECTS, _object)
_converter.register_structure_hook_factory(lambda to: dataclasses.is_dataclass(class_of(to)), _dataclass)
_converter.register_structure_hook_func(lambda to: to is object or isinstance(to, TypeVar), lambda data, _: data)
_converter.register_structure_hook_func(lambda to: class_of(to) is typing.Literal, _literal)
_converter.register_structure_hook_func(is_model, _model)
_converter.register_structure_hook_func(is_union, _union)
