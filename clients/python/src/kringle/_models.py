"""Finds the fields of a Pydantic model whose JSON would differ from that of a dataclass, and so from Java's."""

from __future__ import annotations

import dataclasses
import datetime
import decimal
import enum
import functools
from typing import Any

from ._types import class_of, has_fields, has_hints, is_model, is_union, is_untyped, options_of, parts_of

_DIFFERING = (bytes, set, frozenset, decimal.Decimal, enum.Enum, datetime.date, datetime.time, datetime.timedelta)
_PORTABLE_MODULES = ("builtins", "collections.abc", "types", "typing", "uuid", "annotated_types", "pydantic.fields")


@dataclasses.dataclass(frozen=True)
class Field:
    """A field that Kringle converts, with the names under which it is read and written."""

    name: str
    type: Any
    read_as: str
    written_as: str


@functools.lru_cache(maxsize=1024)
def portable_fields(model: Any, enclosing: tuple[Any, ...] = ()) -> tuple[Field, ...]:
    """Leaves out each field for which the model has chosen a form, by a serializer, a validator or a setting."""
    if not model.__pydantic_complete__:
        model.model_rebuild()
    chosen = _fields_with_own_form(model)
    return tuple(
        Field(name, field.annotation, field.validation_alias or name, field.serialization_alias or name)
        for name, field in model.model_fields.items()
        if not chosen & {name, "*"}
        and not field.exclude
        and isinstance(field.validation_alias or name, str)
        and _differs([*parts_of(field.annotation), *field.metadata], (*enclosing, model))
    )


def _fields_with_own_form(model: Any) -> set[str]:
    declared = model.__pydantic_decorators__
    forms = [value for name, value in model.model_config.items() if name.startswith("ser_json_")]
    if (
        model.__pydantic_root_model__
        or declared.model_serializers
        or any(each.info.mode != "after" for each in declared.model_validators.values())
        or not set(forms).isdisjoint({"utf8", "hex", "float", "seconds", "milliseconds"})
    ):
        return {"*"}
    early = [each for each in declared.field_validators.values() if each.info.mode != "after"]
    return {name for each in [*early, *declared.field_serializers.values()] for name in each.info.fields}


def _differs(parts: list[Any], enclosing: tuple[Any, ...]) -> bool:
    is_portable = all(
        has_hints(each) or is_model(each) or _is_differing(each) or _module_of(each) in _PORTABLE_MODULES
        for each in parts
    )
    return is_portable and any(_needs_conversion(each, enclosing) for each in parts)


def _needs_conversion(of: Any, enclosing: tuple[Any, ...]) -> bool:
    if is_union(of):
        return len(options_of(of)) > 1 and any(map(has_fields, parts_of(of)))
    return (of in enclosing or bool(portable_fields(of, enclosing))) if is_model(of) else _is_differing(of)


def _is_differing(of: Any) -> bool:
    return is_untyped(of) or (isinstance(class_of(of), type) and issubclass(class_of(of), _DIFFERING))


def _module_of(part: Any) -> str:
    origin = class_of(part)
    return (origin if isinstance(origin, type) else type(origin)).__module__
