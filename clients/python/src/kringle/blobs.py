"""Large files, which are streamed and named by their content."""

from __future__ import annotations

import asyncio
import os
import stat
import weakref
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator
from dataclasses import dataclass

from ._events import read_chunk
from ._request import Request, query, read, segment
from ._times import Duration
from ._transport import Transport, backoff
from .errors import InvalidError, NotFoundError, OutcomeUnknownError, UnavailableError

_CHUNK = 256 << 10
_MAX_FAILURES = 4
_used_sources: weakref.WeakSet[object] = weakref.WeakSet()


@dataclass(frozen=True, slots=True)
class Blob:
    """A stored blob. ``id`` is the hash of its content, and ``length`` is in bytes."""

    id: str
    length: int


class Blobs:
    """The blobs of a ring, of up to 64 GiB each. A transfer may take any time while it makes progress.

    Example:
        await ring.blobs.put(Path("model.bin"), name="model")
        async for chunk in ring.blobs.read("model"):
            file.write(chunk)
    """

    def __init__(self, transport: Transport) -> None:
        self._transport = transport

    async def put(self, source: bytes | os.PathLike[str] | AsyncIterable[bytes], *, name: str | None = None) -> Blob:
        """Stores a blob on several nodes, and moves ``name`` to it.

        Bytes and regular files are sent again after a failure. An iterable or a pipe can be read only once, so its
        failure is raised. Raises InvalidError if a file changes meanwhile, or if an iterator was uploaded before.
        """
        upload = _Upload(source)
        failures = 0
        while True:
            try:
                request = Request("POST", "/v1/blobs" + query(name=name), upload.chunks)
                stored = (await self._transport.send(request)).json()
                return Blob(stored["id"], stored["length"])
            except Exception as failure:
                failures += 1
                if upload.failure:
                    raise upload.failure from None
                if not isinstance(failure, OutcomeUnknownError) or upload.is_used_up or failures == _MAX_FAILURES:
                    raise
            await asyncio.sleep(backoff(failures, first=0.2))

    async def read(self, blob: str) -> AsyncGenerator[bytes, None]:
        """Yields the verified bytes of an id or name, and resumes on another node after a failure.

        Raises NotFoundError if there is no such blob.
        """
        offset = failures = 0
        while True:
            request = read("/v1/blobs/" + segment(blob))
            request.is_streamed = True
            request.headers = {"Range": f"bytes={offset}-"} if offset else {}
            response = await self._transport.send(request)
            try:
                headers = response.http.headers
                if response.http.status != (206 if offset else 200) or not {"ETag", "Content-Length"} <= headers.keys():
                    raise response.foreign()
                # A name may move meanwhile.
                blob = headers["ETag"].removeprefix("W/").strip('"')
                length = offset + int(headers["Content-Length"])
                while offset < length and (chunk := await read_chunk(response)):
                    offset, failures = offset + len(chunk), 0
                    yield chunk
            finally:
                response.http.release()
            if offset == length:
                return
            if (failures := failures + 1) == _MAX_FAILURES:
                raise UnavailableError(f"the download of {blob} keeps failing at byte {offset}: see 'kringle status'")
            await asyncio.sleep(backoff(failures, first=0.2))

    async def delete(self, blob: str, *, timeout: Duration | None = None) -> None:
        """Deletes the blob with an id or name, and all its names, if it exists."""
        try:
            await self._transport.send(Request("DELETE", "/v1/blobs/" + segment(blob), timeout=timeout))
        except NotFoundError:
            return


def use_once(iterator: object) -> None:
    """Refuses an iterator that an earlier upload has read, because only its rest is left."""
    try:
        if iterator in _used_sources:
            raise InvalidError("an earlier upload has read from this source: open or create it again")
        _used_sources.add(iterator)
    except TypeError:
        return  # Some iterators can be neither hashed nor weakly referenced.


def _version(file: os.stat_result) -> tuple[int, int]:
    return file.st_size, file.st_mtime_ns


class _Upload:
    """The body of an upload. The rest of a partly read iterable must never be stored as if it were the whole."""

    def __init__(self, source: bytes | os.PathLike[str] | AsyncIterable[bytes]) -> None:
        if not isinstance(source, (bytes, bytearray, os.PathLike, AsyncIterable)):
            raise InvalidError(f"cannot upload a {type(source).__name__}: pass bytes, a Path or an iterable of bytes")
        self._source = source
        self.is_used_up = False
        self.failure: Exception | None = None

    def chunks(self) -> AsyncIterator[bytes]:
        if self.is_used_up:
            raise UnavailableError("the upload has failed, and its source cannot be read again: repeat it")
        return self._read()

    async def _read(self) -> AsyncIterator[bytes]:
        try:
            if isinstance(self._source, AsyncIterable):
                self.is_used_up = True
                if isinstance(self._source, AsyncIterator):
                    use_once(self._source)
                async for chunk in self._source:
                    if not isinstance(chunk, (bytes, bytearray, memoryview)):
                        raise InvalidError(f"the source of a blob must yield bytes, not {type(chunk).__name__}")
                    # The source may fill its buffer again before the socket has sent it.
                    yield bytes(chunk)
            elif isinstance(self._source, os.PathLike):
                with await asyncio.to_thread(open, self._source, "rb") as file:
                    before = os.fstat(file.fileno())
                    self.is_used_up = not stat.S_ISREG(before.st_mode)
                    while chunk := await asyncio.to_thread(file.read, _CHUNK):
                        yield chunk
                    if not self.is_used_up and _version(os.fstat(file.fileno())) != _version(before):
                        raise InvalidError(f"{self._source} changed during the upload: upload a finished copy")
            else:
                for start in range(0, len(self._source), _CHUNK):
                    yield self._source[start : start + _CHUNK]
        except Exception as failure:
            self.failure = failure
            raise
