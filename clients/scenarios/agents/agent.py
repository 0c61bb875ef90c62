"""Lets the scenarios call the Python library; remote.py describes the protocol. The argument "blocking" picks that API."""

from __future__ import annotations

import asyncio
import base64
import concurrent.futures
import dataclasses
import datetime
import inspect
import itertools
import json
import sys
import threading
from collections.abc import AsyncGenerator, Iterator
from typing import Any

import kringle
import kringle.blocking

IS_BLOCKING = "blocking" in sys.argv
FIELDS = ("value", "headers", "key", "id", "attempt", "sequence", "state", "ordering_key")

handles: dict[int, Any] = {0: kringle.blocking if IS_BLOCKING else kringle}
callbacks: dict[int, concurrent.futures.Future[Any]] = {}
numbers = itertools.count(1)
output = threading.Lock()


def send(message: dict[str, Any]) -> None:
    """Writes one line."""
    with output:
        print(json.dumps(message, default=exported), flush=True)


def exported(value: Any) -> Any:
    """Returns the form of a value that is not JSON."""
    if isinstance(value, bytes):
        return {"$bytes": base64.b64encode(value).decode()}
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    number = next(numbers)
    handles[number] = value
    fields = {name: getattr(value, name) for name in FIELDS if hasattr(value, name)}
    return {"$handle": number, "fields": fields}


def imported(value: dict[str, Any]) -> Any:
    """Returns the value that an object of the protocol stands for."""
    match value:
        case {"$bytes": text}:
            return base64.b64decode(text)
        case {"$integer": text}:
            return int(text)
        case {"$seconds": seconds}:
            return seconds
        case {"$time": seconds}:
            return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
        case {"$handle": number}:
            return handles[number]
        case {"$codec": name}:
            return {"text": kringle.Text, "bytes": bytes}[name]
        case {"$unencodable": _}:
            return float("nan")
        case {"$delete": _}:
            return kringle.DELETE
        case {"$function": number}:
            return function(number)
    return value


def function(number: int) -> Any:
    """Returns a function that runs in the scenario."""

    def call(argument: Any) -> concurrent.futures.Future[Any]:
        callback = next(numbers)
        outcome = callbacks[callback] = concurrent.futures.Future[Any]()
        outcome.set_running_or_notify_cancel()
        send({"callback": callback, "function": number, "argument": argument})
        return outcome

    async def call_async(argument: Any) -> Any:
        return await asyncio.wrap_future(call(argument))

    return (lambda argument: call(argument).result()) if IS_BLOCKING else call_async


def invoke(request: dict[str, Any]) -> Any:
    """Calls a method, or reads or sets an attribute."""
    target, name, arguments = handles[request["on"]], request["call"], request["arguments"]
    if name == "next":
        return next(target, None) if IS_BLOCKING else anext(target, None)
    if name == "set_state":
        target.state = arguments[0]
        return None
    member = getattr(target, name)
    return member(*arguments, **request["options"]) if callable(member) else member


def respond(request: dict[str, Any], result: Any = None, error: Exception | None = None) -> None:
    """Reports an outcome."""
    details = error and {"type": type(error).__name__, "message": str(error), **vars(error)}
    send({"id": request["id"], "result": result, "error": details})


def perform_blocking(request: dict[str, Any]) -> None:
    """Serves a request in a thread of its own."""
    try:
        result = invoke(request)
        respond(request, list(result) if isinstance(result, Iterator) and not hasattr(result, "close") else result)
    except Exception as error:
        respond(request, error=error)


async def perform(request: dict[str, Any]) -> None:
    """Serves a request on the event loop."""
    try:
        result = invoke(request)
        if isinstance(result, AsyncGenerator):
            result = [each async for each in result]
        respond(request, await result if inspect.isawaitable(result) else result)
    except Exception as error:
        respond(request, error=error)


def main() -> None:
    """Serves requests until the input ends."""
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    for line in sys.stdin:
        message = json.loads(line, object_hook=imported)
        if "throw" in message:
            error = getattr(kringle, message["throw"], RuntimeError)(*message["arguments"])
            callbacks.pop(message["callback"]).set_exception(error)
        elif "callback" in message:
            callbacks.pop(message["callback"]).set_result(message["result"])
        elif IS_BLOCKING:
            threading.Thread(target=perform_blocking, args=[message], daemon=True).start()
        else:
            asyncio.run_coroutine_threadsafe(perform(message), loop)


main()
