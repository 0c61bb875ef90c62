"""The scenarios that kill, stop or freeze processes. Each function is one, and gets a context for each library."""

import collections
import contextlib
import queue
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from context import equal, raises, together
from load import Load, check_one_holder, observe
from remote import TIMEOUT, seconds
from ring import Unavailable, await_true


@contextlib.contextmanager
def _loaded(contexts):
    """Yields a function that waits until all libraries have made progress."""
    with contextlib.ExitStack() as stack:
        loads = [stack.enter_context(Load(t)) for t in contexts]

        def await_progress():
            for load in loads:
                load.await_progress()

        await_progress()
        yield await_progress
        await_progress()


def killed_servers_lose_nothing(contexts):
    servers = contexts[0].servers
    with _loaded(contexts) as await_progress:
        for node in servers.nodes:
            node.kill()
            await_progress()
            servers.start()


def a_rolling_restart_fails_no_call(contexts):
    servers = contexts[0].servers
    with _loaded(contexts) as await_progress:
        for node in servers.nodes:
            node.stop()
            node.kill()
            servers.start()
            await_progress()


def a_replaced_disk_loses_nothing(contexts):
    servers = contexts[0].servers
    with _loaded(contexts) as await_progress:
        servers.erase(servers.nodes[0])
        await_progress()
        servers.start()


def streams_continue_on_a_restored_ring(contexts):
    servers = contexts[0].servers
    backup = servers.work / f"{contexts[0].name}.backup"
    checks = [_follow_restore(t) for t in contexts]

    def advance():
        for check in checks:
            next(check, None)

    advance()
    servers.kringle("backup", "--blobs", backup)
    advance()
    # A restore needs an empty ring, to which a running application would write.
    for t in contexts:
        t.agent.process.send_signal(signal.SIGSTOP)
    try:
        for node in servers.nodes:
            servers.erase(node)
        servers.start()
        servers.kringle("restore", backup, "--tokens")
        advance()
    finally:
        for t in contexts:
            t.agent.process.send_signal(signal.SIGCONT)
    advance()


def _follow_restore(t):
    """Yields before the backup, before the loss of the ring, and before the application continues."""
    topic, records, worked, consumed = t.ring.topic(t.name), t.ring.map(t.name), queue.Queue(), set()
    relay, relayed = t.relayed()
    subscriptions = [topic.subscribe(), topic.subscribe(durable="d"), relayed.topic(t.name).subscribe(durable="e")]
    topic.consume("g", lambda message: consumed.add(message.value))
    t.ring.queue(t.name).work(lambda task: worked.put(task.value))
    topic.publish(1)
    version = records.put("kept", 1)
    equal([each.next().value for each in subscriptions], [1, 1, 1])
    predecessor = topic.subscribe(durable="f")
    yield
    # The backup names a subscriber that has been replaced.
    predecessor.close()
    subscriptions.append(topic.subscribe(durable="f"))
    topic.publish(2)
    records.put("lost", 2)
    equal([each.next().value for each in subscriptions], [2, 2, 2, 2])
    watch, lease = records.watch_prefix(), t.ring.lease(t.name, ttl=seconds(60))
    equal(_watched(watch, {}), {"kept": 1, "lost": 2})
    yield
    # The clocks of the new machines may be behind.
    relay.backdates_messages = True
    # These reuse the sequence number of the lost message, and pass it.
    for value in ("3", "4"):
        t.servers.call("POST", f"/v1/topics/{t.name}", value)
    yield
    for each in subscriptions:
        messages = (message for message in iter(each.next, None) if message.value != 1)
        equal((t.library, next(messages).value), (t.library, 3))
        equal(next(messages).value, 4)
    await_true(lambda: {3, 4} <= consumed, "the group to get the new messages")
    equal(_watched(watch, {"kept": 1, "lost": 2}), {"kept": 1})
    with raises("ConflictError"):
        records.put("kept", 5, if_version=version)
    assert lease.wait_lost()
    assert t.ring.lease(t.name, wait=seconds(100)).fence() > lease.fence()
    t.ring.queue(t.name).enqueue("later")
    equal(worked.get(timeout=TIMEOUT), "later")


def _watched(watch, known):
    """Applies the changes of a watch until it has caught up."""
    while (change := watch.next())["kind"] != "current":
        known = {} if change["kind"] == "reset" else {**known, change["key"]: change["value"]}
    return known


def a_frozen_worker_loses_its_work_and_its_lease(contexts):
    together(len(contexts), lambda index: _freeze_worker(contexts[index]))


def _freeze_worker(t):
    process, begun, thawed = t.other_process(), queue.Queue(), threading.Event()
    frozen = t.connect_by_url(process)

    def hang(delivery):
        begun.put(delivery)
        thawed.wait(TIMEOUT)

    frozen.queue(t.name).work(hang)
    frozen.topic(t.name).consume("g", hang)
    old = frozen.lease(t.name, ttl=seconds(3))
    old_fence = old.fence()
    t.ring.queue(t.name).enqueue("task")
    t.ring.topic(t.name).publish("message")
    deliveries = {each.value: each for each in (begun.get(timeout=TIMEOUT), begun.get(timeout=TIMEOUT))}

    with ThreadPoolExecutor() as threads:
        holding = threads.submit(observe, old, lambda _: False)
        time.sleep(0.5)
        process.process.send_signal(signal.SIGSTOP)
        began, taken = time.monotonic(), queue.Queue()
        try:
            workers = [
                t.ring.queue(t.name).work(lambda task: taken.put(task.value)),
                t.ring.topic(t.name).consume("g", lambda message: taken.put(message.value)),
            ]
            new = t.ring.lease(t.name, wait=seconds(60))
            successor = observe(new, lambda since: time.monotonic() - since > 0.5)
            t.ring.store().put(t.name, "new", fence=new.fence())
            equal({taken.get(timeout=TIMEOUT), taken.get(timeout=TIMEOUT)}, {"task", "message"})
            assert time.monotonic() - began < 15 * t.servers.slowdown, "the work has moved too late"
        finally:
            process.process.send_signal(signal.SIGCONT)
        check_one_holder([holding.result(), successor])

    with raises("FencedError"):
        frozen.store().put(t.name, "old", fence=old_fence)
    await_true(deliveries["task"].is_cancelled, "the cancellation")
    thawed.set()
    for worker in workers:
        worker.close()
    t.ring.queue(t.name).enqueue("later")
    while begun.get(timeout=TIMEOUT).value != "later":
        pass


def a_frozen_worker_starts_no_work_that_others_have_taken_over(contexts):
    together(len(contexts), lambda index: _freeze_idle_worker(contexts[index]))


def _freeze_idle_worker(t):
    process, begun, taken = t.other_process(), queue.Queue(), queue.Queue()
    frozen = t.connect_by_url(process)
    frozen.queue(t.name).work(lambda task: begun.put(task.value))
    time.sleep(1)

    process.process.send_signal(signal.SIGSTOP)
    try:
        t.ring.queue(t.name).enqueue("stale")
        time.sleep(1)
        successor = t.ring.queue(t.name).work(lambda task: taken.put((task.value, task.attempt)))
        equal(taken.get(timeout=TIMEOUT), ("stale", 2))
        successor.close()
    finally:
        process.process.send_signal(signal.SIGCONT)

    t.ring.queue(t.name).enqueue("later")
    equal(begun.get(timeout=TIMEOUT), "later")


def a_revoked_token_ends_all_work_unless_its_file_has_a_new_one(contexts):
    together(len(contexts), lambda index: _revoke_token(contexts[index]))


def _revoke_token(t):
    token, handled = t.create_token(), queue.Queue()
    token_file, profile = t.servers.work / f"{t.name}.token", t.servers.work / f"{t.name}.profile"
    token_file.write_text(token["token"])
    profile.write_text(f"node = {t.url}\nca = {t.ca}\ntoken-file = {token_file.name}\n")
    doomed, rotated = t.connect_by_url(token=token["token"]), t.connect(str(profile))
    worker = doomed.queue(t.name + "-doomed").work(lambda _: None)
    lease = doomed.lease(t.name, ttl=seconds(3))
    subscriptions = [ring.topic(t.name).subscribe() for ring in (doomed, rotated)]
    rotated.queue(t.name).work(lambda task: handled.put(task.value))

    token_file.write_text(t.create_token()["token"])
    t.servers.call("DELETE", f"/v1/tokens/{token['id']}")

    with raises("AccessError"):
        worker.wait()
    with raises("AccessError"):
        subscriptions[0].next()
    assert lease.wait_lost()
    await_true(lambda: all(_refuses(t, node, token["token"]) for node in t.servers.nodes), "all nodes to refuse")
    with raises("AccessError"):
        doomed.store().increment(t.name)
    rotated.queue(t.name).enqueue("task")
    rotated.topic(t.name).publish("message")
    equal([handled.get(timeout=TIMEOUT), subscriptions[1].next().value], ["task", "message"])


def a_replaced_token_neither_cancels_nor_delays_work(contexts):
    together(len(contexts), lambda index: _replace_token(contexts[index]))


def _replace_token(t):
    old, begun, finish = _accepted_token(t), queue.Queue(), collections.defaultdict(threading.Event)
    token_file, profile = t.servers.work / f"{t.name}.token", t.servers.work / f"{t.name}.profile"
    token_file.write_text(old["token"])
    profile.write_text(f"node = {t.url}\nca = {t.ca}\ntoken-file = {token_file.name}\n")

    def handle(delivery):
        finished = finish[delivery.value]
        begun.put(delivery)
        finished.wait(TIMEOUT)

    def begin(value):
        t.ring.queue(t.name).enqueue(value, max_attempts=1, attempt_timeout=seconds(TIMEOUT))
        return begun.get(timeout=TIMEOUT)

    def status():
        return t.servers.call("GET", f"/v1/queues/{t.name}").json()

    rotated = t.connect(str(profile))
    rotated.queue(t.name).work(handle, concurrency=2)
    rotated.topic(t.name).consume("g", handle, ack_timeout=seconds(TIMEOUT))
    t.ring.topic(t.name).publish("long")
    running = [begun.get(timeout=TIMEOUT), begin("long")]
    token_file.write_text(_accepted_token(t)["token"])
    time.sleep(5 * t.servers.slowdown)
    running.append(begin("next"))
    equal([status()["running"], *(each.is_cancelled() for each in running)], [2, False, False, False])
    finish["long"].set()
    t.ring.topic(t.name).publish("next")
    running.append(begun.get(timeout=TIMEOUT))
    await_true(lambda: status()["running"] == 1, "the end of the first task")
    t.servers.call("DELETE", f"/v1/tokens/{old['id']}")
    await_true(lambda: all(_refuses(t, node, old["token"]) for node in t.servers.nodes), "all nodes to refuse")
    time.sleep(3 * t.servers.slowdown)
    equal([(each.value, each.is_cancelled()) for each in running[2:]], [("next", False), ("next", False)])
    finish["next"].set()
    await_true(lambda: status()["running"] == 0, "the end of the second task")
    equal([status()["dead"], begun.qsize()], [0, 0])


def _accepted_token(t):
    """The invalid tokens of other scenarios may have throttled this address, except for tokens that a node knows."""
    token = t.create_token()
    await_true(lambda: not any([_refuses(t, node, token["token"]) for node in t.servers.nodes]), "a valid token")
    return token


def _refuses(t, node, token):
    try:
        return t.servers.send("GET", "/v1/whoami", node=node, token=token, expect=(200, 401)).status == 401
    except Unavailable as problem:
        return "invalid-tokens" in str(problem)
