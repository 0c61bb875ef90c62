"""A value reads back equal, or is refused."""

import dataclasses
import datetime
import enum
import pathlib
import uuid
from decimal import Decimal
from typing import Annotated, Any, Generic, Literal, NewType, TypedDict, TypeVar

import pydantic
import pytest

from kringle import CodecError
from kringle._codec import Codec
from kringle._request import duration

T = TypeVar("T")
UserId = NewType("UserId", int)


class Status(enum.Enum):
    """Has values that mean nothing to others."""

    NEW = enum.auto()
    PAID = enum.auto()


class Level(enum.IntEnum):
    """Asks for numbers."""

    LOW = 1


class Colour(str, enum.Enum):
    """Asks for other names."""

    RED = "red"


@dataclasses.dataclass
class Page(Generic[T]):
    """A generic dataclass."""

    items: list[T]


@dataclasses.dataclass
class Line:
    """Has a number of each kind."""

    price: Decimal
    weight: float = 0.0
    count: int = 1


@dataclasses.dataclass
class GiftLine(Line):
    """A subclass with a further field."""

    note: str = ""


@dataclasses.dataclass
class Tree:
    """Contains itself."""

    children: "list[Tree]"


class Stamp(TypedDict):
    """A typed dict."""

    at: datetime.date


class Invoice(pydantic.BaseModel):
    """A strict model whose fields need conversions of both Kringle and Pydantic."""

    model_config = pydantic.ConfigDict(strict=True)

    id: uuid.UUID
    total: Annotated[Decimal, pydantic.Field(gt=0)]
    scan: bytes
    status: Status = pydantic.Field(alias="state")
    lines: list[Line]
    file: pathlib.Path


INVOICE = Invoice(
    id=uuid.UUID(int=1), total=Decimal("2.50"), scan=b"\xff\xfe", state=Status.NEW, lines=[], file=pathlib.Path("a")
)


@pytest.mark.parametrize(
    ("of", "value", "json"),
    [
        (Page[Line], Page([Line(Decimal("19.90"))]), '{"items":[{"price":19.90,"weight":0.0,"count":1}]}'),
        (Page, Page([1]), '{"items":[1]}'),
        (Tree, Tree([Tree([])]), '{"children":[{"children":[]}]}'),
        (Stamp, {"at": datetime.date(2026, 1, 2)}, '{"at":"2026-01-02"}'),
        (dict[Status, dict[Decimal, Level]], {Status.PAID: {Decimal("1.0"): Level.LOW}}, '{"PAID":{"1.0":1}}'),
        (dict[UserId, Colour], {7: Colour.RED}, '{"7":"red"}'),
        (dict[Level, bool], {Level.LOW: True}, '{"1":true}'),
        (Literal[Status.PAID], Status.PAID, '"PAID"'),
        (set[str], {"b", "a", "c"}, '["a","b","c"]'),
        (tuple[Decimal, ...], (Decimal("1E+400"), Decimal(7)), "[1E+400,7]"),
        (datetime.timedelta, -datetime.timedelta(days=1, microseconds=10), '"-PT24H0.00001S"'),
        (datetime.timedelta, datetime.timedelta(seconds=10), '"PT10S"'),
        (Any, [Decimal("1234567890.123456789"), 0.1], "[1234567890.123456789,0.1]"),
        (
            Invoice,
            INVOICE,
            f'{{"id":"{INVOICE.id}","file":"a","total":2.50,"scan":"//4=","state":"NEW","lines":[]}}',
        ),
    ],
)
def test_values_have_the_form_of_java_and_read_back(of: Any, value: object, json: str) -> None:
    codec = Codec[object](of)
    assert codec.encode(value).decode() == json
    assert codec.encode(codec.decode(json.encode())).decode() == json
    assert codec.decode(json.encode()) == value


@pytest.mark.parametrize(
    ("of", "json"),
    [
        (int, "2.9"),
        (int, '"2"'),
        (float, "true"),
        (bool, "1"),
        (Decimal, '"a"'),
        (Status, '"LOST"'),
        (Status, "true"),
        (datetime.datetime, "1767323045000"),
        (datetime.timedelta, "90"),
        (list[str], '"ab"'),
        (list[str], '{"a":1}'),
        (dict[str, int], "[]"),
        (tuple[int, int], "[1]"),
        (Line, '["price"]'),
        (Stamp, "[]"),
        (complex, "1"),
    ],
)
def test_no_conversion_guesses(of: Any, json: str) -> None:
    with pytest.raises(CodecError):
        Codec[object](of).decode(json.encode())


def test_an_error_names_the_field() -> None:
    with pytest.raises(CodecError, match=r"2\.9 is not a.*items\[0\]\.count"):
        Codec[object](Page[Line]).decode(b'{"items":[{"price":1,"count":2.9}]}')


def test_a_model_reads_no_number_as_a_time() -> None:
    class Event(pydantic.BaseModel):
        at: datetime.datetime

    with pytest.raises(CodecError):
        Codec[object](Event).decode(b'{"at":1767323045000}')


def test_a_model_keeps_the_forms_that_it_has_chosen() -> None:
    class Note(pydantic.BaseModel):
        model_config = pydantic.ConfigDict(ser_json_bytes="utf8")
        body: bytes

    class Fee(pydantic.BaseModel):
        amount: Annotated[Decimal, pydantic.PlainSerializer(str, when_used="json")]

    assert Codec[object](Note).encode(Note(body=b"abcd")) == b'{"body":"abcd"}'
    assert Codec[object](Fee).encode(Fee(amount=Decimal("2.50"))) == b'{"amount":"2.50"}'


def test_reads_the_number_that_version_0_6_stored_for_a_constant() -> None:
    assert Codec[object](Status).decode(b"1") is Status.NEW


def test_a_subclass_that_would_lose_fields_is_refused() -> None:
    class Base(pydantic.BaseModel):
        name: str = ""

    class Derived(Base):
        extra: int = 1

    class Holder(pydantic.BaseModel):
        held: Base

    gift = GiftLine(Decimal(1), note="for Ann")
    for of, value in [(Line, gift), (Page[Line], Page([gift])), (Base, Derived()), (Any, Holder(held=Derived()))]:
        with pytest.raises(CodecError, match="subclass"):
            Codec[object](of).encode(value)
    assert b"for Ann" in Codec[object](Line | GiftLine).encode(gift)


@pytest.mark.parametrize("of", [Any, dict[str, Any], dict[str, list[dict[str, float]]]])
def test_a_change_leaves_the_digits_of_other_fields(of: Any) -> None:
    stored = b'{"lines":[{"balance":1234567890.123456789,"fee":2.50,"big":1e2,"visits":0.5}]}'
    codec = Codec[Any](of)
    value = codec.decode(stored)
    value["lines"][0]["visits"] = 1.5
    assert codec.encode_typed(value, stored)[0] == stored.replace(b"0.5}", b"1.5}")


def test_a_change_of_a_set_does_not_depend_on_the_stored_order() -> None:
    codec = Codec[dict[str, set[str]]](dict[str, set[str]])
    assert codec.encode_typed({"tags": {"b"}}, b'{"tags":["b","a"]}')[0] == b'{"tags":["b"]}'


def test_a_duration_may_be_a_timedelta() -> None:
    assert duration(datetime.timedelta(minutes=1, microseconds=1)) == "60001ms"
