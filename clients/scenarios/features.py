"""The scenarios that need no fault of a process. Each function is one."""

import itertools
import json
import os
import queue
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from context import equal, raises, together
from remote import BYTES, DELETE, TEXT, TIMEOUT, UNENCODABLE, HandlerFailure, seconds
from ring import await_true


def conditional_writes_conflict_unless_their_condition_holds(t):
    carts = t.ring.map(t.name)
    equal(carts.get("ada"), None)
    first = carts.put("ada", {"items": []}, if_absent=True)
    equal(carts.get_record("ada"), {"key": "ada", "value": {"items": []}, "version": first})
    with raises("ConflictError"):
        carts.put("ada", 1, if_absent=True)
    second = carts.put("ada", 2, if_version=first)
    with raises("ConflictError"):
        carts.delete("ada", if_version=first)
    with raises("ConflictError"):
        carts.put("ada", 3, if_version=2**62 + second)
    equal([carts.delete("ada", if_version=second), carts.delete("ada"), carts.get("ada")], [True, False, None])


def records_expire_and_updates_keep_their_expiry(t):
    sessions = t.ring.map(t.name)
    sessions.put("brief", 1, ttl=seconds(0.3))
    sessions.put("long", 1, ttl=seconds(3600))
    before = sessions.ttl("long")
    sessions.update("long", lambda old: old + 1)
    assert before / 2 < sessions.ttl("long") <= before
    equal(
        [sessions.expire("long", None), sessions.ttl("long"), sessions.expire("none", seconds(1))], [True, None, False]
    )
    await_true(lambda: sessions.get("brief") is None, "the record to expire")


def concurrent_updates_lose_nothing(t):
    sums = t.ring.map(t.name)
    together(6, lambda _: [sums.update("sum", lambda old: (old or 0) + 1, timeout=seconds(60)) for _ in range(3)])
    equal(sums.get("sum"), 18)
    with raises("InvalidError", "DELETE"):
        sums.update("sum", lambda _: None)
    equal([sums.update("sum", lambda _: DELETE), sums.update("sum", lambda _: None), sums.get("sum")], [None] * 3)


def counters_and_fences_keep_64_bits(t):
    counters = t.ring.map(t.name)
    equal(counters.increment("large", 2**63 - 2), 2**63 - 2)
    equal([counters.increment("large"), counters.get("large")], [2**63 - 1, 2**63 - 1])
    with raises("ConflictError") as error:
        counters.increment("large")
    equal(error["kind"], "overflow")
    counters.put("fenced", 1, fence=2**62 + 1)
    with raises("FencedError"):
        counters.put("fenced", 2, fence=2**62)


def scans_cross_pages_in_key_order(t):
    keys = [f"k{number:04}" for number in range(1100)]
    operations = [{"put": f"{t.name}/{key}", "value": "7"} for key in keys]
    t.servers.call("POST", "/v1/kv:batch", json.dumps({"operations": operations}))
    records = t.ring.map(t.name)
    equal([(each["key"], each["value"]) for each in records.scan()], [(key, 7) for key in keys])
    equal([records.keys("k109"), records.count("k0")], [keys[1090:], 1000])


def transactions_keep_the_sum_of_transfers(t):
    accounts = t.ring.map(t.name)
    accounts.put("ann", 100)

    def transfer(transaction):
        transaction.put(accounts, "ann", transaction.get(accounts, "ann") - 1)
        transaction.put(accounts, "bob", (transaction.get(accounts, "bob") or 0) + 1)
        return transaction.get(accounts, "ann") + transaction.get(accounts, "bob")

    equal(together(4, lambda _: t.ring.transaction(transfer, timeout=seconds(60))), [100] * 4)

    def abort(transaction):
        transaction.delete(accounts, "ann")
        raise HandlerFailure("ServiceError", "changed-my-mind")

    with raises("ServiceError"):
        t.ring.transaction(abort)
    equal([accounts.get("ann"), accounts.get("bob")], [96, 4])


def transactions_publish_and_enqueue_exactly_if_they_commit(t):
    orders, events, mails = t.ring.map(t.name), t.ring.topic(t.name), t.ring.queue(t.name)
    published, mailed = queue.Queue(), queue.Queue()
    events.consume("g", lambda message: published.put((message.ordering_key, message.value)))
    mails.work(lambda task: mailed.put(task.value))

    def abort(transaction):
        transaction.publish(events, "never")
        raise HandlerFailure("ServiceError", "changed-my-mind")

    def advance(transaction):
        step = (transaction.get(orders, "17") or 0) + 1
        transaction.put(orders, "17", step)
        transaction.publish(events, step, ordering_key="ø17")
        transaction.enqueue(mails, step, lane="ann", delay=seconds(0.1))

    with raises("ServiceError"):
        t.ring.transaction(abort)
    together(4, lambda _: t.ring.transaction(advance, timeout=seconds(60)))
    equal([published.get(timeout=TIMEOUT) for _ in range(4)], [("ø17", step) for step in range(1, 5)])
    equal(sorted(mailed.get(timeout=TIMEOUT) for _ in range(4)), [1, 2, 3, 4])


def indexes_find_records_a_page_at_a_time(t):
    scores = t.ring.map(t.name)
    for key, score in {"a": 9, "b": 10, "c": 2**60 + 1, "d": 2**60, "e": "high"}.items():
        scores.put(key, {"score": score})
    scores.index("best", {"score": "number"})
    await_true(lambda: scores.indexes()[0]["mismatches"] == 1, "the index to be built")

    first = scores.query("best", descending=True, limit=3)
    equal([record["key"] for record in first["records"]], ["c", "d", "b"])
    rest = scores.query("best", descending=True, after=first["next"])
    equal([(record["key"], record["value"]) for record in rest["records"]], [("a", {"score": 9})])
    equal(scores.count_matches("best", at_least=10, less_than=2**60 + 1), 2)
    equal(scores.mismatches("best"), [{"key": "e", "reason": "score is not a number"}])
    with raises("InvalidError"):
        scores.query("best", at_least="ten")
    with raises("InvalidError"):
        scores.index("best", {"score": "text"})
    equal([scores.drop_index("best"), scores.drop_index("best")], [True, False])
    with raises("NotFoundError"):
        scores.query("best")


def watches_resume_with_the_deletes_that_they_missed(t):
    relay, ring = t.relayed()
    writer = t.ring.map(t.name)
    writer.put("a", 1)
    watch = ring.map(t.name).watch_prefix()
    equal([watch.next()["value"], watch.next()["kind"]], [1, "current"])
    relay.cut()
    writer.delete("a")
    writer.put("b", 2)
    known = {"a": 1}
    while known != {"b": 2}:
        change = watch.next()
        assert change["kind"] != "reset"
        if change["kind"] == "put":
            known[change["key"]] = change["value"]
        elif change["kind"] == "deleted":
            known.pop(change["key"], None)
    watch.close()
    equal(watch.next(), None)


def subscriptions_resume_without_gaps_or_repeats(t):
    relay, ring = t.relayed()
    topic = t.ring.topic(t.name, BYTES)
    payloads = [b"", b" two\n\nlines\n", b"\r\n", b"\xff\x00", "\ufeff\u2028é".encode(), os.urandom(300_000)]
    subscriptions = [ring.topic(t.name, BYTES).subscribe(), ring.topic(t.name, BYTES).subscribe(durable="d")]
    for payload in payloads:
        relay.cut()
        sequence = topic.publish(payload, headers={"note": "a,b=é"})
        for each in subscriptions:
            message = each.next()
            equal([message.sequence, message.value, message.headers], [sequence, payload, {"note": "a,b=é"}])


def durable_subscriptions_redeliver_only_the_unacknowledged_message(t):
    topic = t.ring.topic(t.name)

    def await_offset(offset):
        status = f"/v1/topics/{t.name}/status"
        await_true(lambda: t.servers.call("GET", status).json()["durables"][0]["offset"] == offset, "the offset")

    first = topic.subscribe(durable="d")
    for number in range(3):
        topic.publish(number)
    equal([first.next().value, first.next().value], [0, 1])
    first.close()
    await_offset(1)
    second = topic.subscribe(durable="d")
    equal(second.next().value, 1)
    second.acknowledge()
    second.close()
    await_offset(2)
    equal(topic.subscribe(durable="d").next().value, 2)


def a_replaced_subscriber_does_not_take_its_subscription_back(t):
    relay, ring = t.relayed()
    replaced = ring.topic(t.name).subscribe(durable="d")
    relay.cut()
    successor = t.ring.topic(t.name).subscribe(durable="d")
    t.ring.topic(t.name).publish("one")
    with raises("ClosedError"):
        replaced.next()
    equal(successor.next().value, "one")


def dropped_messages_raise_an_error(t):
    t.servers.call("PUT", f"/v1/topics/{t.name}/retention?items=1")
    topic = t.ring.topic(t.name)
    sequences = [topic.publish(number) for number in range(3)]
    subscription = topic.subscribe(start=sequences[0])
    with raises("MissedMessagesError") as error:
        subscription.next()
    equal([error["first"], error["count"], subscription.next().value], [sequences[0], 2, 2])


def a_group_goes_on_after_a_gap_only_with_a_handler_for_it(t):
    t.servers.call("PUT", f"/v1/topics/{t.name}/retention?items=1&backlog-bytes=1&when-full=drop-oldest")
    topic, gaps = t.ring.topic(t.name), queue.Queue()
    sequences = [topic.publish(number) for number in range(3)]
    worker = topic.consume("g", lambda _: None, start=sequences[0])
    with raises("MissedMessagesError") as error:
        worker.wait()
    equal([error["first"], error["count"]], [sequences[0], 2])
    topic.consume("g", lambda _: None, on_missed=lambda _: gaps.put(True))
    assert gaps.get(timeout=TIMEOUT)


def groups_retry_failures_and_set_hopeless_messages_aside(t):
    topic, handled = t.ring.topic(t.name), queue.Queue()

    def handle(message):
        if message.value == "hopeless":
            raise HandlerFailure("NonRetryableError", "no address")
        if message.attempt == 1:
            raise HandlerFailure("Error", "try again")
        handled.put(message.value)

    topic.consume("g", handle, concurrency=32, retry_delay=seconds(0.05))
    for value in ["hopeless", *range(5)]:
        topic.publish(value)
    equal(sorted(handled.get(timeout=TIMEOUT) for _ in range(5)), list(range(5)))
    path = f"/v1/topics/{t.name}/groups/g/dead-letters"
    (dead,) = await_true(lambda: t.servers.call("GET", path).json()["messages"], "the dead letter")
    equal(dead["failure"]["attempts"], 1)


def groups_keep_the_order_of_a_key_through_failures_and_a_lost_member(t):
    topic, handled, stalled = t.ring.topic(t.name), queue.Queue(), threading.Event()

    def handle(message):
        if message.attempt == 1 and message.value % 5 == 0:
            raise HandlerFailure("Error", "try again")
        handled.put((message.ordering_key, message.value))

    def stall(_):
        stalled.set()
        time.sleep(TIMEOUT)

    lost = t.other_process()
    t.connect_by_url(lost).topic(t.name).consume("g", stall)
    for number in range(30):
        topic.publish(number, ordering_key=f"ø/{number % 3}")
    assert stalled.wait(TIMEOUT)
    topic.consume("g", handle, concurrency=8, retry_delay=seconds(0.05))
    lost.process.kill()
    found = [handled.get(timeout=TIMEOUT) for _ in range(30)]
    for key in range(3):
        equal([number for its, number in found if its == f"ø/{key}"], list(range(key, 30, 3)))
    with raises("InvalidError", "ordering key"):
        topic.publish(0, ordering_key="x" * 513)


def a_handler_that_hangs_holds_up_no_other_key(t):
    topic, handled, hanging, released = t.ring.topic(t.name), queue.Queue(), threading.Event(), threading.Event()

    def hang(message):
        hanging.set()
        released.wait(2 * TIMEOUT)
        handled.put((message.value, message.attempt))

    topic.consume("g", hang, ack_timeout=seconds(10 * TIMEOUT))
    for number in range(20):
        topic.publish(number, ordering_key=str(number))
    assert hanging.wait(TIMEOUT)
    topic.consume("g", lambda message: handled.put((message.value, message.attempt)))
    equal(sorted(handled.get(timeout=TIMEOUT) for _ in range(19)), [(number, 1) for number in range(1, 20)])
    released.set()
    equal(handled.get(timeout=TIMEOUT), (0, 1))
    time.sleep(0.3)
    assert handled.empty()


def filtered_subscriptions_share_connections_and_resume(t):
    relay, ring = t.relayed()
    topic, handled = t.ring.topic(t.name), queue.Queue()
    feeds = [ring.topic(t.name).subscribe(key_prefix=f"ø/{number}/") for number in range(24)]
    durable = ring.topic(t.name).subscribe(key_prefix="ø/23/", durable="d")
    topic.consume("g", lambda message: handled.put(message.value), key_prefix="ø/7/")
    with raises("InvalidError", "created with the key prefix 'ø/7/'"):
        topic.consume("g", handled.put)
    with raises("InvalidError", "key prefix may have"):
        ring.topic(t.name).subscribe(key_prefix="x" * 513)

    # More than the node sends ahead, for a subscription that nobody reads yet.
    large = [f"{number}\n\n" * 20_000 for number in range(8)]
    for value in large:
        topic.publish(value, ordering_key="ø/22/a")
    for number in range(22):
        topic.publish(number, ordering_key=f"ø/{number}/a")
    equal([feed.next().value for feed in feeds[:22]], list(range(22)))
    equal([feeds[22].next().value for _ in large], large)
    equal(handled.get(timeout=TIMEOUT), 7)

    relay.cut()
    topic.publish("later", ordering_key="ø/23/a")
    topic.publish("last", ordering_key="ø/22/a")
    equal([feeds[23].next().value, durable.next().value, feeds[22].next().value], ["later", "later", "last"])


def running_consumers_are_rewound_to_a_time(t):
    topic, handled = t.ring.topic(t.name), queue.Queue()
    admin = t.connect_by_url(token=t.create_token(["admin"])["token"]).topic(t.name)
    durable = topic.subscribe(durable="d")
    topic.consume("g", lambda message: handled.put(message.value))
    topic.publish("early")
    time.sleep(0.05)
    noon = {"$time": time.time()}
    time.sleep(0.05)
    topic.publish("late")
    equal(topic.subscribe(start=noon).next().value, "late")
    equal([durable.next().value, durable.next().value], ["early", "late"])
    equal([handled.get(timeout=TIMEOUT) for _ in range(2)], ["early", "late"])
    durable.acknowledge()

    for consumer in ({"durable": "d"}, {"group": "g"}):
        planned = {"next": 2, "repeated": 1, "skipped": 0}
        await_true(lambda it=consumer, to=planned: admin.seek(noon, dry_run=True, **it) == to, "the offset")
        equal(admin.seek(noon, **consumer), planned)
    equal([durable.next().value, handled.get(timeout=TIMEOUT)], ["late", "late"])
    with raises("NotFoundError", "no consumer group"):
        admin.seek("oldest", group="absent")


def a_slow_handler_costs_other_messages_no_attempt(t):
    topic, attempts = t.ring.topic(t.name), {}

    def handle(message):
        if message.value == 0:
            await_true(message.is_cancelled, "the end of the stream")
            time.sleep(3)
        attempts.setdefault(message.value, message.attempt)

    with raises("InvalidError", "function"):
        topic.consume("g", None)
    topic.consume("g", handle, ack_timeout=seconds(1), max_attempts=1)
    for value in range(3):
        topic.publish(value)
    path = f"/v1/topics/{t.name}/groups/g/dead-letters"

    def dead_letters():
        return {int(each["value"]) for each in t.servers.call("GET", path).json()["messages"]}

    await_true(lambda: 0 in attempts and {*attempts, *dead_letters()} == {0, 1, 2}, "all messages to end")
    equal(attempts, {0: 1, 1: 1, 2: 1})


def tasks_do_not_wait_behind_the_handlers_of_a_lost_stream(t):
    relay, ring = t.relayed()
    tasks, begun, released = t.ring.queue(t.name), queue.Queue(), threading.Event()

    def handle(task):
        begun.put(task.value)
        released.wait(TIMEOUT)

    worker = ring.queue(t.name).work(handle, concurrency=3)
    try:
        for value in range(2):
            tasks.enqueue(value, max_attempts=1)
            equal(begun.get(timeout=TIMEOUT), value)
        relay.cut()
        path = f"/v1/queues/{t.name}"
        await_true(lambda: t.servers.call("GET", path).json()["running"] == 0, "the end of the stream")
        for value in range(2, 5):
            tasks.enqueue(value)
        await_true(lambda: {*begun.queue} == {2, 3, 4}, "the new tasks to begin")
    finally:
        released.set()
    worker.close()
    worker.wait()


def anycasts_pass_over_subscribers_that_decline(t):
    topic = t.ring.topic(t.name)

    def decline(_):
        raise HandlerFailure("DeclineError")

    topic.accept(decline)
    with raises("NotFoundError"):
        topic.anycast("knead")
    topic.accept(lambda offer: offer.value + "ed")
    equal([topic.anycast("knead") for _ in range(4)], ["kneaded"] * 4)


def _ended(tasks, task):
    def outcome():
        status = tasks.status(task)
        return status if status["state"] not in ("waiting", "running") else None

    return await_true(outcome, "the task to end")


def tasks_succeed_retry_or_die_as_their_handler_says(t):
    tasks = t.ring.queue(t.name)

    def run(task):
        if task.value == "hopeless":
            raise HandlerFailure("NonRetryableError", "no address")
        if task.value == "early" and task.attempt == 1:
            raise HandlerFailure("RetryAfterError", "not yet", seconds(0.1))
        return {"large": "x" * 70_000, "odd": UNENCODABLE}.get(task.value, task.headers)

    ids = [tasks.enqueue(value, unique=value, headers={"a": "b"}) for value in ("early", "hopeless", "large", "odd")]
    equal(tasks.enqueue("early", unique="early"), ids[0])
    with raises("InvalidError", "already used for a different request"):
        tasks.enqueue("again", unique="early")
    tasks.work(run, concurrency=4)
    early, hopeless, large, odd = (_ended(tasks, each) for each in ids)
    equal([early["state"], early["attempt"], early["result"]], ["done", 2, b'{"a":"b"}'])
    equal([hopeless["state"], hopeless["attempt"], hopeless["reason"]], ["dead", 1, "no address"])
    equal([(each["state"], each["attempt"]) for each in (large, odd)], [("dead", 1)] * 2)
    equal(["its result cannot be kept" in each["reason"] for each in (large, odd)], [True] * 2)


def long_handlers_keep_their_task_and_silent_ones_are_cancelled(t):
    tasks, cancelled = t.ring.queue(t.name), threading.Event()

    def run(task):
        if task.value == "silent":
            await_true(task.is_cancelled, "the cancellation")
            cancelled.set()
        # Longer than the task's timeout, and than the node waits for a heartbeat of the worker.
        end = time.monotonic() + 8
        await_true(lambda: not task.heartbeat() or time.monotonic() > end, "the end of the task")

    tasks.work(run, concurrency=2)
    busy, silent = (tasks.enqueue(each, attempt_timeout=seconds(4), max_attempts=1) for each in ("busy", "silent"))
    equal([_ended(tasks, busy)["state"], _ended(tasks, silent)["state"]], ["done", "dead"])
    assert cancelled.wait(TIMEOUT)


def closing_finishes_running_work_and_hands_back_the_rest(t):
    ring, begun, finish = t.connect_by_url(), queue.Queue(), threading.Event()
    tasks, topic = t.ring.queue(t.name), t.ring.topic(t.name)

    def run(delivery):
        begun.put(delivery.value)
        if delivery.value == "stuck":
            await_true(delivery.is_cancelled, "the cancellation")
        else:
            finish.wait(TIMEOUT)
            ring.store().increment(t.name)

    ring.queue(t.name).work(run, concurrency=2)
    ring.topic(t.name).consume("g", run)
    quick, stuck = tasks.enqueue("quick"), tasks.enqueue("stuck", max_attempts=1)
    topic.publish("first")
    topic.publish("second")
    equal(sorted(begun.get(timeout=TIMEOUT) for _ in range(3)), ["first", "quick", "stuck"])
    threading.Timer(1, finish.set).start()
    ring.close(seconds(4))
    equal([tasks.status(quick)["state"], t.ring.store().get(t.name)], ["done", 2])
    with raises("ClosedError"):
        ring.store().get(t.name)

    tasks.work(lambda _: None)
    topic.consume("g", lambda message: begun.put(message.value))
    equal([_ended(tasks, stuck)["state"], begun.get(timeout=TIMEOUT)], ["done", "second"])


def leases_renew_themselves_pass_on_and_report_their_loss(t):
    first = t.ring.lease(t.name, ttl=seconds(4))
    with raises("LeaseTakenError"):
        t.ring.lease(t.name, wait=seconds(5))
    assert first.is_held()
    with ThreadPoolExecutor() as threads:
        waiting = threads.submit(t.ring.lease, t.name, ttl=seconds(4), wait=seconds(60))
        first.release()
        second = waiting.result()
    assert second.fence() > first.fence() and not first.is_held()
    t.servers.call("POST", f"/v1/leases/{t.name}/{second.fence()}/revoke")
    assert second.wait_lost() and not second.is_held()


def services_return_replies_and_typed_errors(t):
    shop, runs = t.ring.service(t.name), itertools.count(1)

    def sell(call):
        if call.value == "gone":
            raise HandlerFailure("ServiceError", "sold-out", {"left": 0})
        if call.value == "bug":
            raise HandlerFailure("Error", "division by zero")
        return "x" * 1_000_000 if call.value == "large" else [call.key, next(runs)]

    shop.host(sell, deduplicate=seconds(3600))
    equal([shop.call("a/../b", "tea", idempotency_key="é 1") for _ in range(2)], [["a/../b", 1]] * 2)
    with raises("InvalidError", "already used for a different request"):
        shop.call("a/../b", "coffee", idempotency_key="é 1")
    with raises("ServiceError") as error:
        shop.call("k", "gone")
    equal([error["code"], error["body"]], ["sold-out", {"left": 0}])
    with raises("HandlerError", "division by zero"):
        shop.call("k", "bug")
    with raises("HandlerError", "maximum"):
        shop.call("k", "large")
    with raises("NotFoundError", "no process hosts"):
        t.ring.service(t.name + "-none").call("k", 1)


def entities_commit_state_and_effects_together(t):
    counters, tasks = t.ring.entities(t.name), queue.Queue()

    def handle(command):
        total = (command.state or 0) + command.value
        command.set_state(total or None)
        if command.value == 13:
            command.publish(t.name, "never")
            raise HandlerFailure("ServiceError", "unlucky")
        if command.value == 5:
            command.publish(t.name, total)
            command.enqueue(t.name, total)
            command.tell(t.name, "bob", 7)
            command.start_timer("bonus", seconds(0.1), 100)
        return total

    counters.host(handle)
    t.ring.queue(t.name).work(lambda task: tasks.put(task.value))
    sums = t.ring.topic(t.name).subscribe()
    with raises("ServiceError"):
        counters.ask("ann", 13)
    equal([counters.ask("ann", 5), sums.next().value, tasks.get(timeout=TIMEOUT)], [5, 5, 5])
    await_true(lambda: [counters.ask("ann", 0), counters.ask("bob", 0)] == [105, 7], "the timer and the message")
    counters.tell("bob", -7)
    equal(counters.ask("bob", 1), 1)
    equal([counters.ask("eve", 2, idempotency_key="once") for _ in range(2)], [2, 2])
    with raises("InvalidError", "already used for a different request"):
        counters.ask("eve", 3, idempotency_key="once")


def cache_entries_are_stored_and_invalidated(t):
    prices = t.ring.cache(t.name)
    prices.put("fruit//apple", {"cents": 7}, ttl=seconds(3600))
    equal(prices.get("fruit//apple"), {"cents": 7})
    prices.invalidate("fruit//apple")
    equal(prices.get("fruit//apple"), None)


def blob_transfers_survive_cuts_and_a_moving_name(t):
    relay, ring = t.relayed()
    # Below nginx's default limit for a request.
    content = t.name.encode() + os.urandom(900_000)
    relay.lose_reply("POST /v1/blobs")
    stored = ring.blobs().put(content, name=t.name)
    equal(stored["length"], len(content))
    relay.lose_reply("GET /v1/blobs", after=300_000, then=lambda: t.ring.blobs().put(os.urandom(9), name=t.name))
    equal(b"".join(ring.blobs().read(t.name)), content)
    assert relay.has_lost_all()
    ring.blobs().delete(stored["id"])
    with raises("NotFoundError"):
        ring.blobs().read(stored["id"])


def writes_take_effect_once_although_their_replies_are_lost(t):
    relay, ring = t.relayed()
    records, runs = ring.map(t.name), queue.Queue()

    def add(command):
        command.set_state((command.state or 0) + 1)
        return (command.state or 0) + 1

    t.ring.entities(t.name).host(add)
    # Versions begin at 1, except in a restored ring.
    first = t.ring.map(t.name).put("first", 1)
    for request in ("counters", "topics", "queues", "entities", "leases", "transactions", "work"):
        relay.lose_reply("POST /v1/" + request)
    for request in ("PUT /v1/kv", "DELETE /v1/kv", "GET /v1/kv"):
        relay.lose_reply(request)
    equal([records.increment("n"), records.get("n")], [1, 1])
    equal([records.put("k", 1, if_absent=True), records.delete("k")], [first, True])
    ring.transaction(lambda transaction: transaction.put(records, "t", 1))
    equal(records.get_record("t")["version"], first)
    equal([ring.topic(t.name).publish(each) for each in "ab"], [1, 2])
    equal([ring.entities(t.name).ask("k", 1) for _ in range(2)], [1, 2])
    assert ring.lease(t.name).is_held()
    tasks = ring.queue(t.name)
    ids = [tasks.enqueue(each, lane="in-order") for each in ("first", "last")]
    tasks.work(lambda task: runs.put(task.value))
    equal([_ended(tasks, ids[1])["state"], list(runs.queue)], ["done", ["first", "last"]])
    assert relay.has_lost_all()


def unknown_outcomes_differ_from_refusals(t):
    relay, ring = t.relayed(timeout=seconds(3))
    runs = itertools.count(1)
    t.ring.service(t.name).host(lambda _: next(runs))
    relay.lose_reply("POST /v1/services")
    with raises("OutcomeUnknownError"):
        ring.service(t.name).call("k", 1)
    relay.lose_reply("POST /v1/services")
    equal(ring.service(t.name).call("k", 1, idempotent=True), 3)

    # The first copy is stored, and all later ones find nobody listening.
    ring.store().get(t.name)
    relay.lose_reply("PUT /v1/kv", then=relay.__exit__)
    with raises("OutcomeUnknownError"):
        ring.store().put(t.name, 1)
    with raises("UnavailableError", "cannot connect", "start the node"):
        t.connect(relay.url, timeout=seconds(1)).store().put(t.name, 2)
    equal(t.ring.store().get(t.name), 1)


def bad_values_and_keys_name_the_way_out(t):
    store = t.ring.store()
    with raises("CodecError", "cannot encode", "pass JSON data"):
        store.put(t.name, UNENCODABLE)
    t.ring.records(TEXT).put(t.name, "no quotes")
    with raises("CodecError", "cannot decode", "not JSON"):
        store.get(t.name)
    for key in ("", "\ud800", "k" * 1025):
        with raises("InvalidError"):
            store.put(key, 1)
    with raises("InvalidError") as error:
        store.put(t.name, "x" * 950_000)
    equal(error["status"], 413)


def bad_addresses_tokens_and_certificates_name_the_way_out(t):
    node = t.servers.nodes[0]
    url, brief = f"https://127.0.0.1:{node.http_port}", seconds(2)
    with raises("ConfigurationError", "not trusted", "ring.crt"):
        t.connect(url, token=t.token).store().get("k")
    with raises("ConfigurationError", "holds no certificate"):
        t.connect(url, ca=str(t.folder / "client.token"))
    with raises("ConfigurationError", "kringle init"):
        t.connect(str(t.folder / "missing"))
    with raises("ConfigurationError", "https://host:7070"):
        t.connect("redis://127.0.0.1:6379")
    with raises("ConfigurationError", "no route", "address"):
        t.connect(url + "/v1", token=t.token, ca=t.ca).store().get("k")
    with raises("AccessError", "KRINGLE_TOKEN"):
        t.connect(url, ca=t.ca).store().get("k")
    with raises("AccessError", "write"):
        t.connect_by_url(token=t.create_token(["read"])["token"]).store().put("k", 1)
    with raises("InvalidError", "https"):
        t.connect(url.replace("https", "http"), timeout=brief).store().get("k")
    with raises("UnavailableError", "port"):
        t.connect(f"http://127.0.0.1:{node.listen_port}", timeout=brief).store().get("k")


def pages_of_a_proxy_are_never_taken_for_answers(t):
    relay, ring = t.relayed(timeout=seconds(1))
    for status in (200, 302, 404):
        relay.page = (status, "<html>Please sign in</html>")
        for call in (lambda: ring.store().get("k"), lambda: ring.cache("c").put("k", 1), ring.topic("t").subscribe):
            with raises("ConfigurationError", "Please sign in", "proxy"):
                call()
    relay.page = (502, "<html>Bad Gateway</html>")
    with raises("UnavailableError", "proxy", "502"):
        ring.store().get("k")
    with raises("OutcomeUnknownError", "proxy", "502"):
        ring.store().increment("k")
