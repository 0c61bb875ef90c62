"""Prices each order, and charges it to the customer's account."""

import sys
from dataclasses import dataclass

import kringle.blocking

CENTS = {"kringle": 450, "tea": 300}


@dataclass
class Order:
    """The same fields as the record in Shop.java."""

    customer: str
    product: str
    count: int


def charge(task: kringle.Task[Order]) -> None:
    """A task may run twice, so its id keeps the charge from counting twice."""
    order = task.value
    cents = CENTS[order.product] * order.count
    print(f"Python: {order.count} {order.product} for {order.customer} cost {cents} cents", flush=True)
    ring.entities("account").tell(order.customer, cents, idempotency_key=task.id)


with kringle.blocking.connect(sys.argv[1]) as ring:
    ring.queue("orders", Order).work(charge, concurrency=4)
    ring.run()
