"""A value reads back equal, or is refused."""

import dataclasses
import datetime
import enum
import pathlib
import uuid
import zoneinfo
from decimal import Decimal
from typing import Annotated, Any, Generic, Literal, NamedTuple, NewType, TypedDict, TypeVar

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
        (float, "1e400"),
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


class Pair(NamedTuple):
    """A tuple with typed fields."""

    amount: Decimal
    status: Status


class Access(enum.Flag):
    """Is written as a number."""

    READ = 1
    WRITE = 2


class First(pydantic.BaseModel):
    """A model."""

    n: int


class Second(pydantic.BaseModel):
    """Another model with the same fields."""

    n: int


def holders(of: Any) -> list[Any]:
    return [dataclasses.make_dataclass("Holder", [("value", of)]), pydantic.create_model("Holder", value=(of, ...))]


@pytest.mark.parametrize(
    ("of", "value", "json"),
    [
        (Pair, Pair(Decimal("12345678901234567890.12"), Status.NEW), '[12345678901234567890.12,"NEW"]'),
        (dict[Access, int], {Access.READ | Access.WRITE: 1}, '{"3":1}'),
        (Literal[Status.NEW], Status.NEW, '"NEW"'),
        (dict[str, Any], {"a": Decimal("0.12345678901234567890123")}, '{"a":0.12345678901234567890123}'),
    ],
)
def test_dataclasses_and_models_write_a_field_alike(of: Any, value: object, json: str) -> None:
    for holder in holders(of):
        codec = Codec[Any](holder)
        assert codec.encode(holder(value=value)).decode() == f'{{"value":{json}}}'
        assert codec.decode(codec.encode(holder(value=value))).value == value


@pytest.mark.parametrize(
    ("of", "value"),
    [
        (str | bytes, b"ab"),
        (Status | str, Status.NEW),
        (float | Decimal, Decimal("0.10")),
        (list[First] | list[Second], [Second(n=1)]),
        (dict[int | str, int], {1: 1}),
        (dict[str | None, int], {None: 1}),
        (dict, {1: "a", "1": "b"}),
    ],
)
def test_a_value_that_would_read_back_as_another_is_refused(of: Any, value: object) -> None:
    for holder in holders(of):
        with pytest.raises(CodecError):
            Codec[object](holder).encode(holder(value=value))


def test_a_time_in_the_repeated_hour_is_accepted() -> None:
    time = datetime.datetime(2026, 10, 25, 2, 30, fold=1, tzinfo=zoneinfo.ZoneInfo("Europe/Berlin"))
    for holder in holders(datetime.datetime | int):
        assert Codec[object](holder).encode(holder(value=time)) == b'{"value":"2026-10-25T02:30:00+01:00"}'


def test_a_change_drops_the_old_name_of_a_field() -> None:
    class User(pydantic.BaseModel):
        name: str = pydantic.Field(validation_alias=pydantic.AliasChoices("old", "name"))

    changed = Codec[User](User).encode_typed(User(name="b"), b'{"old":"a","age":7}')[0]
    assert changed == b'{"age":7,"name":"b"}'


def test_a_change_keeps_the_spelling_of_keys() -> None:
    codec = Codec[dict[datetime.datetime, First]](dict[datetime.datetime, First])
    stored = b'{"2026-01-02T03:04:05.123456789Z":{"u":2,"n":1}}'
    changed = {key: First(n=9) for key in codec.decode(stored)}
    assert codec.encode_typed(changed, stored)[0] == stored.replace(b":1}", b":9}")
    with pytest.raises(CodecError, match="keys are equal"):
        codec.decode(b'{"2026-01-02T03:04:05.000000001Z":{"n":1},"2026-01-02T03:04:05.000000002Z":{"n":2}}')


def test_a_duration_may_be_a_timedelta() -> None:
    assert duration(datetime.timedelta(minutes=1, microseconds=1)) == "60001ms"
