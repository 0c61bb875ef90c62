"""What only Python has. It needs a ring in $KRINGLE_PROFILE; the common behaviour is in clients/scenarios."""

import asyncio
import dataclasses
import io
import os
import subprocess
import sys
import threading
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider

import kringle
import kringle.blocking
from kringle.blobs import _Upload

FORKING = """
import contextlib, os, sys, kringle.blocking
ring, name = kringle.blocking.connect(), sys.argv[1]
ring.service(name).host(lambda call: os.getpid())
messages = ring.topic(name).subscribe()
with ring.lease(name) as lease:
    if (child := os.fork()) == 0:
        assert ring.service(name).call("k", 1) == os.getppid() and not lease.is_held
        with contextlib.suppress(kringle.InvalidError):
            print(next(messages))
        ring.topic(name).publish("from the child")
        ring.close()
        sys.exit()
    assert os.waitpid(child, 0)[1] == 0
    assert next(messages).value == "from the child"
    assert ring.service(name).call("k", 1) == os.getpid() and lease.is_held
    try:
        ring.lease(name)
    except kringle.LeaseTakenError:
        print("still held")
ring.close()
"""


TERMINATING = """
import os, signal, kringle.client
with kringle.client.on_stop_signal(lambda: print("stopped", flush=True)):
    if (child := os.fork()) == 0:
        signal.raise_signal(signal.SIGTERM)
        os._exit(0)
    print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
    signal.raise_signal(signal.SIGTERM)
"""


STUCK = """
import os, sys, threading, kringle.blocking
ring, begun = kringle.blocking.connect(), threading.Event()
ring.queue(sys.argv[1]).work(lambda _: (begun.set(), threading.Event().wait()))
ring.queue(sys.argv[1]).enqueue(1)
begun.wait()
ring.close(0.1)
"""


def with_ring(test: Callable[[kringle.Client, str], Awaitable[None]]) -> Callable[[], None]:
    async def main() -> None:
        async with kringle.connect() as ring:
            await asyncio.wait_for(test(ring, uuid.uuid4().hex), 60)

    return lambda: asyncio.run(main())


def test_a_forked_child_leaves_the_connections_and_leases_of_its_parent_alone() -> None:
    result = subprocess.run([sys.executable, "-c", FORKING, uuid.uuid4().hex], capture_output=True, timeout=60)
    assert (result.stdout, result.stderr) == (b"still held\n", b"")


def test_sigterm_ends_a_child_of_a_running_client() -> None:
    result = subprocess.run([sys.executable, "-c", TERMINATING], capture_output=True, timeout=60)
    assert (result.stdout, result.returncode) == (b"-15\nstopped\n", 0)


def test_a_stuck_handler_does_not_keep_the_process_alive() -> None:
    subprocess.run([sys.executable, "-c", STUCK, uuid.uuid4().hex], check=True, timeout=60)


def test_a_handler_may_close_its_client() -> None:
    name = uuid.uuid4().hex
    with kringle.blocking.connect() as ring:
        task = ring.queue(name).enqueue(1)
        ring.queue(name).work(lambda _: ring.close())
        ring.run()
    with kringle.blocking.connect() as ring:
        status = ring.queue(name).status(task)
        assert status and status.attempt == 1 and status.state != "waiting"


@with_ring
async def test_closing_lets_a_cancelled_handler_clean_up(ring: kringle.Client, name: str) -> None:
    begun, cleaned = asyncio.Event(), asyncio.Event()

    async def hang(_: kringle.Task[int]) -> None:
        try:
            begun.set()
            await asyncio.Event().wait()
        finally:
            await ring.store.increment(name)
            await ring.store.increment(name)
            cleaned.set()

    worker = await ring.queue(name, int).work(hang)
    await ring.queue(name, int).enqueue(1)
    await begun.wait()
    await worker.close(0)
    await cleaned.wait()


def test_threads_share_a_client_and_run_their_own_functions() -> None:
    name = uuid.uuid4().hex

    def update(_: int) -> bool:
        return ring.store.update(name + threading.current_thread().name, lambda _: threading.get_ident()) == (
            threading.get_ident()
        )

    with kringle.blocking.connect() as ring, ThreadPoolExecutor(8) as threads:
        assert sorted(threads.map(ring.store.increment, [name] * 100)) == list(range(1, 101))
        assert all(threads.map(update, range(8)))


def test_connects_with_a_url_and_a_token_in_the_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    profile = Path(os.environ["KRINGLE_PROFILE"])
    monkeypatch.delenv("KRINGLE_PROFILE")
    monkeypatch.setenv("KRINGLE_NODE", profile.read_text().partition("node = ")[2].partition(",")[0])
    monkeypatch.setenv("KRINGLE_TOKEN", profile.with_name("client.token").read_text())
    monkeypatch.setenv("KRINGLE_CA", str(profile.with_name("ring.crt")))
    with kringle.blocking.connect() as ring:
        assert ring.store.increment(uuid.uuid4().hex) == 1


def test_uploads_paths_and_open_files(tmp_path: Path) -> None:
    content = os.urandom(700_000)
    (tmp_path / "file").write_bytes(content)
    with kringle.blocking.connect() as ring:
        stored = ring.blobs.put(tmp_path / "file")
        assert ring.blobs.put(io.BytesIO(content)) == stored
        assert b"".join(ring.blobs.read(stored.id)) == content
        with pytest.raises(FileNotFoundError):
            ring.blobs.put(tmp_path / "missing")


def test_does_not_upload_the_rest_of_an_iterator() -> None:
    chunks = (chunk for chunk in [b"all of it"])
    with kringle.blocking.connect() as ring:
        ring.blobs.put(chunks)
        with pytest.raises(kringle.InvalidError, match="create it again"):
            ring.blobs.put(chunks)


def test_a_failed_upload_rewinds_its_file() -> None:
    class Failing(io.BytesIO):
        def read(self, size: int | None = -1) -> bytes:
            if self.tell() > 1:
                raise EOFError
            return super().read(size)

    file = Failing(b"#content")
    file.seek(1)
    with kringle.blocking.connect() as ring, pytest.raises(EOFError):
        ring.blobs.put(file)
    assert file.tell() == 1


def test_does_not_read_a_pipe_again() -> None:
    async def attempt_twice(upload: _Upload) -> None:
        assert [chunk async for chunk in upload.chunks()] == [b"all of it"]
        with pytest.raises(kringle.UnavailableError, match="cannot be read again"):
            upload.chunks()

    reader, writer = os.pipe()
    with open(reader, "rb"):
        with open(writer, "wb") as pipe:
            pipe.write(b"all of it")
        asyncio.run(attempt_twice(_Upload(Path(f"/dev/fd/{reader}"))))


def test_refuses_a_file_that_changes_during_its_upload(tmp_path: Path) -> None:
    file = tmp_path / "file"
    file.write_bytes(bytes(1 << 20))

    async def truncate_midway() -> None:
        async for _ in _Upload(file).chunks():
            os.truncate(file, 1)

    with pytest.raises(kringle.InvalidError, match="changed during the upload"):
        asyncio.run(truncate_midway())


@with_ring
async def test_stores_no_value_that_its_type_cannot_read(ring: kringle.Client, name: str) -> None:
    @dataclasses.dataclass
    class Account:
        cents: int

    accounts = ring.map(name, Account)
    with pytest.raises(kringle.CodecError, match=r"is not a int @ \$\.cents; correct the value or its annotations$"):
        await accounts.put("ann", Account(100 / 2))  # type: ignore[arg-type]
    assert await accounts.get("ann") is None


@with_ring
async def test_a_source_that_fails_stores_no_blob(ring: kringle.Client, name: str) -> None:
    async def source() -> AsyncIterator[bytes]:
        yield b"the first half"
        raise EOFError

    with pytest.raises(EOFError):
        await ring.blobs.put(source(), name=name)
    with pytest.raises(kringle.NotFoundError):
        await anext(ring.blobs.read(name))


@with_ring
async def test_a_lease_is_not_shared_between_tasks(ring: kringle.Client, name: str) -> None:
    lease = ring.lease(name, wait=1)

    first, second = await asyncio.gather(lease.__aenter__(), lease.__aenter__(), return_exceptions=True)

    assert first is lease
    assert isinstance(second, kringle.InvalidError)


def test_a_blocking_lease_guards_only_one_body() -> None:
    with kringle.blocking.connect() as ring:
        with ring.lease(uuid.uuid4().hex) as lease, pytest.raises(kringle.InvalidError, match="once"):
            lease.__enter__()
        released = ring.lease(uuid.uuid4().hex)
        released.release()
        with pytest.raises(kringle.LeaseLostError):
            released.__enter__()


@with_ring
async def test_a_cache_entry_of_another_type_is_a_miss(ring: kringle.Client, name: str) -> None:
    await ring.cache(name, str).put("key", "text")

    assert await ring.cache(name, int).get("key") is None


@with_ring
async def test_a_lost_lease_cancels_its_body(ring: kringle.Client, name: str) -> None:
    with pytest.raises(kringle.LeaseLostError, match="closed"):
        async with ring.lease(name):
            closing = asyncio.ensure_future(ring.close())
            await asyncio.Event().wait()
    await closing


@with_ring
async def test_a_timed_out_attempt_cancels_its_coroutine(ring: kringle.Client, name: str) -> None:
    ended = asyncio.Event()

    async def hang(_: kringle.Task[int]) -> None:
        try:
            await asyncio.Event().wait()
        finally:
            ended.set()

    await ring.queue(name, int).work(hang)
    await ring.queue(name, int).enqueue(1, attempt_timeout=1, max_attempts=1)
    await ended.wait()


@with_ring
async def test_a_hung_coroutine_does_not_stop_its_group(ring: kringle.Client, name: str) -> None:
    handled = asyncio.Event()

    async def hang_on_first(message: kringle.Message[int]) -> None:
        if message.value == 1:
            await asyncio.Event().wait()
        handled.set()

    topic = ring.topic(name, int)
    await topic.consume("group", hang_on_first, ack_timeout=1, max_attempts=1)
    await topic.publish(1)
    await topic.publish(2)
    await handled.wait()


@with_ring
async def test_a_cancelled_read_loses_no_message(ring: kringle.Client, name: str) -> None:
    async with ring.topic(name, int).subscribe() as messages:
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(anext(messages), 0.05)
        await ring.topic(name, int).publish(7)
        assert (await anext(messages)).value == 7


@with_ring
async def test_more_calls_than_may_be_in_flight_wait_their_turn(ring: kringle.Client, name: str) -> None:
    sums = await asyncio.gather(*(ring.store.increment(name, timeout=50) for _ in range(400)))
    assert sorted(sums) == list(range(1, 401))


@with_ring
async def test_calls_that_wait_for_handlers_leave_room_for_the_handlers_calls(ring: kringle.Client, name: str) -> None:
    async def count(_: kringle.Call[int]) -> int:
        return await ring.store.increment(name, timeout=20)

    service = ring.service(name, int, int)
    await service.host(count, concurrency=4)
    sums = await asyncio.gather(*(service.call("k", 1, timeout=50) for _ in range(300)))
    assert sorted(sums) == list(range(1, 301))


def test_the_blocking_client_refuses_a_coroutine_function() -> None:
    async def body(_: object) -> None:
        pass

    with kringle.blocking.connect() as ring, pytest.raises(kringle.InvalidError, match="plain def"):
        _ = ring.transaction(body)


def test_handlers_continue_the_trace_of_their_caller() -> None:
    with kringle.blocking.connect() as ring:
        service = ring.service(uuid.uuid4().hex, int, int)
        tracer = TracerProvider().get_tracer("test")
        with tracer.start_as_current_span("start"):
            service.host(lambda _: trace.get_current_span().get_span_context().trace_id)
        with tracer.start_as_current_span("call") as span:
            assert service.call("k", 1) == span.get_span_context().trace_id
        assert service.call("k", 1) == trace.INVALID_TRACE_ID


def types_reach_the_blocking_client(ring: kringle.blocking.Client) -> tuple[int | None, str]:
    """Only mypy runs this. It also reports an ignore that is not needed."""
    ring.map("m", int).put("k", "text")  # type: ignore[arg-type]
    return ring.map("m", int).get("k"), ring.service("s", int, str).call("k", 1)


def test_reads_a_profile_as_the_command_does(tmp_path: Path) -> None:
    source = Path(os.environ["KRINGLE_PROFILE"])
    for name in ("client.token", "ring.crt"):
        (tmp_path / name).write_text(source.with_name(name).read_text(), encoding="utf-8-sig", newline="\r\n")
    profile = tmp_path / "client.profile"
    text = "  ! a comment\n" + source.read_text().replace("token-file =", "token-file:")
    profile.write_text(text, encoding="utf-8-sig", newline="\r\n")
    with kringle.blocking.connect(tmp_path) as ring:
        assert ring.store.get("never written") is None

    profile.write_text(text.replace("token-file", "token_file"))
    with pytest.raises(kringle.ConfigurationError, match="unknown key"):
        kringle.blocking.connect(tmp_path)
