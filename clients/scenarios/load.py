"""An application that uses every kind of write while a fault happens, and then checks what the ring acknowledged."""

import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from context import equal
from remote import LibraryError, seconds
from ring import await_true

# Leaves the two cores to the servers.
PAUSE = 0.1


class Load:
    """Runs inside a with block. No operation that the library may repeat is allowed to fail."""

    def __init__(self, t):
        self._t = t
        self._ring = ring = t.connect_by_url(timeout=seconds(30))
        self._stop = threading.Event()
        self._worked, self._consumed, self._received, self._holdings = set(), set(), [], []
        self._counts = dict.fromkeys(["increment", "enqueue", "publish", "ask", "call"], 0)
        name = t.name
        self._counters, self._entities = ring.map(name), ring.entities(name)
        tasks, topic, service = ring.queue(name), ring.topic(name), ring.service(name)
        tasks.work(lambda task: self._worked.add(task.value), concurrency=4)
        topic.consume("g", lambda message: self._consumed.add(message.value), concurrency=4)
        self._entities.host(self._add)
        service.host(lambda call: call.value)
        self._subscription = topic.subscribe()
        self._operations = {
            "increment": lambda number: equal(self._counters.increment("n"), number + 1),
            "enqueue": tasks.enqueue,
            "publish": topic.publish,
            "ask": lambda number: equal(self._entities.ask("k", 1), number + 1),
            "call": lambda number: equal(service.call(str(number), number, idempotent=True), number),
        }

    def __enter__(self):
        rivals = [self._ring, self._t.connect_by_url(self._t.other_process())]
        self._threads = ThreadPoolExecutor(8)
        self._reader = self._threads.submit(self._read)
        self._loops = [self._threads.submit(self._repeat, name) for name in self._operations]
        self._loops += [self._threads.submit(self._compete, ring) for ring in rivals]
        return self

    def __exit__(self, failure, *_):
        self._stop.set()
        try:
            for loop in self._loops:
                loop.result()
            if not failure:
                self._check()
        finally:
            self._subscription.close()
            self._threads.shutdown()

    def await_progress(self):
        """Waits until every kind of operation has succeeded again."""
        before, held = dict(self._counts), len(self._holdings)

        def has_progressed():
            for loop in [self._reader, *self._loops]:
                if loop.done():
                    loop.result()
            return all(self._counts[name] > count + 5 for name, count in before.items()) and len(self._holdings) > held

        await_true(has_progressed, "all operations to succeed")

    @staticmethod
    def _add(command):
        total = (command.state or 0) + command.value
        command.set_state(total)
        return total

    def _repeat(self, name):
        while not self._stop.wait(PAUSE):
            self._operations[name](self._counts[name])
            self._counts[name] += 1

    def _read(self):
        while message := self._subscription.next():
            self._received.append(message.value)

    def _compete(self, ring):
        while not self._stop.is_set():
            try:
                lease = ring.lease(self._t.name, ttl=seconds(3), wait=seconds(2))
            except LibraryError as error:
                assert error.type in ("LeaseTakenError", "LeaseLostError", "OutcomeUnknownError", "UnavailableError"), (
                    error
                )
                continue
            self._holdings.append(observe(lease, lambda began: time.monotonic() - began > 1.5))
            lease.release()

    def _check(self):
        counts = self._counts
        await_true(lambda: len(self._worked) >= counts["enqueue"], "all tasks to run")
        await_true(lambda: min(len(self._consumed), len(self._received)) >= counts["publish"], "all messages")
        equal(self._worked, set(range(counts["enqueue"])))
        equal(self._consumed, set(range(counts["publish"])))
        equal(self._received, list(range(counts["publish"])))
        equal(
            self._t.servers.call("GET", f"/v1/topics/{self._t.name}/status").json()["lastSequence"], counts["publish"]
        )
        equal([self._counters.get("n"), self._entities.ask("k", 0)], [counts["increment"], counts["ask"]])
        check_one_holder(self._holdings)


def observe(lease, is_enough):
    """Returns the fence, and two times between which the library has certainly said that the lease is held."""
    began = last = time.monotonic()
    while (asked := time.monotonic()) and lease.is_held() and not is_enough(began):
        last = asked
        time.sleep(PAUSE / 2)
    return lease.fence(), began, last


def check_one_holder(holdings):
    observed = sorted(each for each in holdings if each[2] > each[1])
    assert len(observed) > 1, "the lease has never changed hands"
    for earlier, later in itertools.pairwise(observed):
        assert earlier[0] < later[0] and earlier[2] < later[1], f"two holders at once: {earlier} and {later}"
