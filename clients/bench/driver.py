"""The driver of the matrix for Python, with asyncio or blocking. See tools/bench/matrix/drivers.py."""

import asyncio
import itertools
import json
import random
import sys
import time
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import kringle
import kringle.blocking

GROUP = 20
PATIENCE = 30

Item = dict[str, Any]
ranks = itertools.count()
awaited: dict[int, Future[None]] = {}


def arrived(delivery: Any) -> None:
    if waiter := awaited.pop(delivery.value["rank"], None):
        waiter.set_result(None)


async def arrived_on_loop(delivery: Any) -> None:
    arrived(delivery)


def single_calls(ring: Any, style: str, size: int) -> dict[str, Callable[[str, Item], Any]]:
    """Returns the features that are one call, which both styles write alike."""
    plain, indexed, cache = ring.map(f"plain-{size}"), ring.map(f"indexed-{size}"), ring.cache(f"cache-{size}")
    unread, backlog = ring.topic("unread"), ring.queue("backlog")
    echo, latest = ring.service("echo"), ring.entities("latest")
    return {
        "get": lambda key, _: plain.get(key),
        "put": plain.put,
        "indexed-put": indexed.put,
        "update": lambda key, item: plain.update(key, lambda _: item),
        "increment": lambda key, _: ring.store.increment(f"counters/{key}"),
        "query": lambda _, item: indexed.query("by-group", item["group"], descending=True),
        "publish": lambda _, item: unread.publish(item),
        "enqueue": lambda _, item: backlog.enqueue(item),
        "call": echo.call,
        "entity": latest.ask,
        "cache-get": lambda key, _: cache.get(key),
        "cache-put": cache.put,
        "blob": lambda _, item: ring.blobs.put(f"{style}{item['rank']}{item['text']}".encode()),
    }


def asynchronous(ring: kringle.Client, size: int) -> dict[str, Callable[[str, Item], Awaitable[object]]]:
    plain, left, right = ring.map(f"plain-{size}"), ring.map("left"), ring.map("right")

    async def scan(_: str, item: Item) -> object:
        return [record async for record in plain.scan(f"{item['group']}/")]

    async def transaction(key: str, item: Item) -> None:
        async def body(each: kringle.Transaction) -> None:
            await each.get(plain, key)
            each.put(left, f"asyncio-{item['rank']}", item)
            each.put(right, f"asyncio-{item['rank']}", 1)

        await ring.transaction(body)

    async def lease(_: str, item: Item) -> None:
        async with ring.lease(f"asyncio-{item['rank']}"):
            pass

    async def until_handled(send: Callable[[Item], Awaitable[object]], item: Item) -> None:
        handled = awaited[item["rank"]] = Future()
        await send(item)
        await asyncio.wait_for(asyncio.wrap_future(handled), PATIENCE)

    return single_calls(ring, "asyncio", size) | {
        "scan": scan,
        "transaction": transaction,
        "lease": lease,
        "deliver": lambda _, item: until_handled(ring.topic("asyncio").publish, item),
        "task": lambda _, item: until_handled(ring.queue("asyncio").enqueue, item),
    }


def blocking(ring: Any, size: int) -> dict[str, Callable[[str, Item], object]]:
    plain, left, right = ring.map(f"plain-{size}"), ring.map("left"), ring.map("right")

    def transaction(key: str, item: Item) -> None:
        def body(each: Any) -> None:
            each.get(plain, key)
            each.put(left, f"blocking-{item['rank']}", item)
            each.put(right, f"blocking-{item['rank']}", 1)

        ring.transaction(body)

    def lease(_: str, item: Item) -> None:
        with ring.lease(f"blocking-{item['rank']}"):
            pass

    def until_handled(send: Callable[[Item], object], item: Item) -> None:
        handled = awaited[item["rank"]] = Future()
        send(item)
        handled.result(PATIENCE)

    return single_calls(ring, "blocking", size) | {
        "scan": lambda _, item: list(plain.scan(f"{item['group']}/")),
        "transaction": transaction,
        "lease": lease,
        "deliver": lambda _, item: until_handled(ring.topic("blocking").publish, item),
        "task": lambda _, item: until_handled(ring.queue("blocking").enqueue, item),
    }


class Run:
    """The calls of one line of the input."""

    def __init__(self, line: str) -> None:
        self.feature, callers, keys, seconds, seed, self.text = line.split()
        self.callers, self.keys, self.seconds = int(callers), int(keys), float(seconds)
        self.random = random.Random(seed)
        self.micros: list[int] = []
        self.errors: list[str] = []
        self.began = time.perf_counter()

    def calls(self) -> Iterator[tuple[float, str, Item]]:
        while (start := time.perf_counter()) - self.began < self.seconds:
            group, number = divmod(self.random.randrange(self.keys), GROUP)
            yield start, f"{group}/{number}", {"group": group, "rank": next(ranks), "text": self.text}

    def succeeded(self, start: float) -> None:
        self.micros.append(int((time.perf_counter() - start) * 1e6))

    def repeat(self, operation: Callable[[str, Item], object]) -> None:
        for start, key, item in self.calls():
            try:
                operation(key, item)
                self.succeeded(start)
            except Exception as error:
                self.errors.append(repr(error))

    async def repeat_awaiting(self, operation: Callable[[str, Item], Awaitable[object]]) -> None:
        for start, key, item in self.calls():
            try:
                await operation(key, item)
                self.succeeded(start)
            except Exception as error:
                self.errors.append(repr(error))

    def answer(self) -> None:
        seconds = time.perf_counter() - self.began
        print(json.dumps({"seconds": seconds, "micros": self.micros, "errors": self.errors}), flush=True)


async def serve_with_asyncio(folder: str) -> None:
    async with kringle.connect(folder) as ring:
        await ring.queue("asyncio").work(arrived_on_loop, concurrency=64)
        await ring.topic("asyncio").consume("all", arrived_on_loop, concurrency=16)
        print(*asynchronous(ring, 0), flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            run = Run(line)
            operation = asynchronous(ring, len(run.text))[run.feature]
            await asyncio.gather(*(run.repeat_awaiting(operation) for _ in range(run.callers)))
            run.answer()


def serve_blocking(folder: str) -> None:
    with kringle.blocking.connect(folder) as ring:
        ring.queue("blocking").work(arrived, concurrency=64)
        ring.topic("blocking").consume("all", arrived, concurrency=16)
        print(*blocking(ring, 0), flush=True)
        for run in map(Run, sys.stdin):
            with ThreadPoolExecutor(run.callers) as threads:
                threads.map(run.repeat, [blocking(ring, len(run.text))[run.feature]] * run.callers)
            run.answer()


if __name__ == "__main__":
    if sys.argv[1] == "blocking":
        serve_blocking(sys.argv[2])
    else:
        asyncio.run(serve_with_asyncio(sys.argv[2]))
