"""Values, without a ring."""

import dataclasses
import datetime
import enum
import json
import uuid
from typing import Any, Literal

import pydantic
import pytest

from kringle import CodecError
from kringle._codec import Codec
from kringle._events import EventParser


class Size(enum.Enum):
    """An enumeration."""

    SMALL = "SMALL"


@dataclasses.dataclass(frozen=True)
class Item:
    """A nested dataclass."""

    name: str
    count: int = 1


@dataclasses.dataclass
class Cart:
    """A dataclass with a list."""

    owner: Item
    items: list[Item]


@dataclasses.dataclass
class Deposit:
    """A command."""

    amount: int


@dataclasses.dataclass
class Withdraw:
    """Another command with the same fields."""

    amount: int


@dataclasses.dataclass
class Account:
    """A dataclass that contains a union, and itself."""

    history: list[Deposit | Withdraw]
    parent: "Account | None" = None


class Model(pydantic.BaseModel):
    """A model whose field has another name in JSON."""

    first_name: str = pydantic.Field(alias="firstName")


@pytest.mark.parametrize(
    ("of", "value"),
    [
        (Cart, Cart(Item("ann"), [Item("tea", 2**63)])),
        (dict[int, tuple[str, float]], {7: ("a", 0.5)}),
        (list[Item | None], [None, Item("tea")]),
        (frozenset[Size], frozenset([Size.SMALL])),
        (list[bytes], [b"\xff"]),
        (Literal["a", "b"], "b"),
        (uuid.UUID, uuid.UUID(int=7)),
        (datetime.datetime, datetime.datetime(2026, 1, 2, 3, 4, 5, 6, datetime.timezone.utc)),
        (list[Model], [Model(firstName="Ada")]),
        (Deposit | Withdraw, Withdraw(5)),
        (dict[str, int] | Withdraw | None, Withdraw(5)),
        (dict | Withdraw, Withdraw(5)),
        (Account, Account([Withdraw(1)], Account([Deposit(2), Withdraw(3)]))),
        (list[int] | list[str], []),
    ],
)
def test_values_read_back_as_their_type(of: Any, value: object) -> None:
    codec: Codec[object] = Codec(of)
    assert codec.decode(codec.encode(value)) == value


def test_reads_the_times_of_java() -> None:
    read = Codec[datetime.datetime](datetime.datetime).decode(b'"2026-10-25T02:30:00.123456789Z"')
    assert read == datetime.datetime(2026, 10, 25, 2, 30, 0, 123456, datetime.timezone.utc)


@pytest.mark.parametrize(
    ("of", "data"),
    [(int, b"true"), (int, b"1.5"), (str, b"7"), (Item, b"{}"), (Item, b'{"name":1}'), (Model, b"{}"), (Any, b"\xff")],
)
def test_data_of_another_type_is_refused(of: Any, data: bytes) -> None:
    with pytest.raises(CodecError):
        Codec[object](of).decode(data)


@pytest.mark.parametrize("value", [object(), float("inf"), "\ud800", {(1, 2): 3}])
def test_values_without_a_json_form_are_refused(value: object) -> None:
    with pytest.raises(CodecError):
        Codec[object]().encode(value)


def test_replacing_a_value_keeps_the_fields_that_its_class_lacks() -> None:
    tea, jam = {"name": "tea", "count": 1, "gift": True}, {"name": "jam", "count": 1, "gift": False}
    stored = json.dumps({"owner": {"name": "ann", "count": 1, "age": 7}, "items": [tea, jam], "coupon": "x"}).encode()

    def replaced(items: list[Item]) -> Any:
        return json.loads(Codec[Cart](Cart).encode_typed(Cart(Item("bob"), items), stored)[0])

    assert replaced([Item("milk"), Item("jam"), Item("tea")]) == {
        "owner": {"name": "bob", "count": 1, "age": 7},
        "items": [{"name": "milk", "count": 1}, jam, tea],
        "coupon": "x",
    }
    assert replaced([Item("milk"), Item("jam")])["items"] == [{"name": "milk", "count": 1}, jam]


def test_another_class_of_a_union_gets_no_foreign_fields() -> None:
    written = Codec[Item | Model](Item | Model).encode_typed(Model(firstName="Ada"), b'{"name":"tea","gift":true}')
    assert written[0] == b'{"@type":"Model","firstName":"Ada"}'


def test_a_union_of_dataclasses_has_the_form_of_a_sealed_interface_in_java() -> None:
    assert Codec[object](Deposit | Withdraw).encode(Withdraw(5)) == b'{"@type":"Withdraw","amount":5}'
    assert Codec[object](Withdraw | None).encode(Withdraw(5)) == b'{"amount":5}'


@pytest.mark.parametrize(
    ("of", "data"),
    [
        (Deposit | Withdraw, b'{"amount":5}'),
        (Deposit | Item, b'{"@type":"Withdraw","amount":5}'),
        (list[Deposit] | list[Withdraw], b'[{"amount":5}]'),
    ],
)
def test_the_class_in_a_union_is_never_guessed(of: Any, data: bytes) -> None:
    with pytest.raises(CodecError, match="@type"):
        Codec[object](of).decode(data)


def test_a_union_of_models_has_the_form_of_a_sealed_interface_in_java() -> None:
    class Twin(Model):
        model_config = pydantic.ConfigDict(extra="forbid")

    codec = Codec[object](Model | Twin)
    assert codec.encode(Twin(firstName="Ada")) == b'{"@type":"Twin","firstName":"Ada"}'
    assert type(codec.decode(codec.encode(Twin(firstName="Ada")))) is Twin


def test_a_class_with_the_same_fields_gets_no_foreign_fields() -> None:
    stored = b'{"@type":"Deposit","amount":5,"source":"cash"}'
    assert Codec[object](Deposit | Withdraw).encode_typed(Withdraw(5), stored)[0] == b'{"@type":"Withdraw","amount":5}'


def test_bytes_that_the_type_cannot_read_are_refused() -> None:
    with pytest.raises(CodecError):
        Codec[object](Item).encode(b"\xff")


def test_models_that_would_read_back_differently_are_refused() -> None:
    class Login(pydantic.BaseModel):
        password: pydantic.SecretStr

    class User(pydantic.BaseModel):
        user_id: int = pydantic.Field(0, validation_alias="userId")

    for model in (Login(password=pydantic.SecretStr("x")), User.model_validate({"userId": 2})):
        with pytest.raises(CodecError, match="read back"):
            Codec[object]().encode(model)


def test_a_removed_key_of_a_dict_stays_removed() -> None:
    assert Codec[dict[str, int]](dict[str, int]).encode_typed({"a": 1}, b'{"a":1,"b":2}')[0] == b'{"a":1}'


def test_events_do_not_depend_on_where_chunks_end() -> None:
    stream = ": hi\n\nevent: novel\n\nid: 1\nevent: message\ndata:  é\ndata: \n\nevent: current\ndata: {}\n\n".encode()
    for size in range(1, len(stream) + 1):
        parser = EventParser()
        events = [event for at in range(0, len(stream), size) for event in parser.feed(stream[at : at + size])]
        assert [(event.type, event.data) for event in events] == [("message", " é\n".encode()), ("current", b"{}")]
