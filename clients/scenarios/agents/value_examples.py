"""Stores or reads each example of value-examples.json, as a dataclass and as a Pydantic model.

Usage: value_examples.py FOLDER [WRITER...]. With writers, it compares what they have stored.
"""

import dataclasses
import datetime
import decimal
import enum
import json
import sys
import uuid
from pathlib import Path
from typing import Any

import kringle.blocking
import pydantic

EXAMPLES = json.loads((Path(__file__).parent.parent / "value-examples.json").read_text(encoding="utf-8"))


def dataclass(name: str, field: str, of: Any) -> Any:
    """Returns a dataclass with one field."""
    return dataclasses.make_dataclass(name, [(field, of)])


def model(name: str, field: str, of: Any) -> Any:
    """Returns a Pydantic model with one field."""
    fields: dict[str, Any] = {field: (of, ...)}
    return pydantic.create_model(name, **fields)


def main(folder: str, *writers: str) -> None:
    """Prints each difference, and fails if there is one."""
    differences = []
    with kringle.blocking.connect(folder) as ring:
        for own, declare in {"python": dataclass, "pydantic": model}.items():
            names = vars(datetime) | {"Decimal": decimal.Decimal, "UUID": uuid.UUID}
            names |= {name: declare(name, "amount", int) for name in ("Deposit", "Withdraw")}
            names["Status"] = enum.Enum("Status", ["NEW", "PAID"])
            for example in EXAMPLES:
                holder = declare("Holder", "value", eval(example["python"]["type"], names))
                value = holder(value=eval(example["python"]["value"], names))
                if not writers:
                    ring.map("examples-" + own, holder).put(example["name"], value)
                for writer in writers:
                    read: Any = ring.map("examples-" + writer, holder).get(example["name"])
                    if read != value or (type(read.value) is decimal.Decimal and str(read) != str(value)):
                        differences.append(f"{own} reads the {example['name']} of {writer} as {read!r}")
    sys.exit("\n".join(differences) or 0)


main(*sys.argv[1:])
