"""Calls a library in another process, so that each scenario is written once.

An agent reads and writes one JSON message per line. {"id", "on", "call", "arguments", "options"} calls a method of
the object with a handle, or reads its attribute, and gets {"id", "result", "error"}. The handle 0 is the library. When
the library calls a function of the scenario, the agent sends {"callback", "function", "argument"}, and gets
{"callback", "result"} or {"callback", "throw", "arguments"}. Objects with a key such as "$bytes" stand for what JSON
lacks. Names are spelled as in Python.
"""

import base64
import itertools
import json
import os
import subprocess
import sys
import threading
from concurrent.futures import Future
from pathlib import Path

CLIENTS = Path(__file__).resolve().parent.parent
AGENTS = CLIENTS / "scenarios/agents"
COMMANDS = {
    "python": [sys.executable, AGENTS / "agent.py"],
    "python-blocking": [sys.executable, AGENTS / "agent.py", "blocking"],
    "typescript": ["node", AGENTS / "agent.mjs"],
}
TEXT, BYTES, UNENCODABLE = {"$codec": "text"}, {"$codec": "bytes"}, {"$unencodable": True}
DELETE = {"$delete": True}

# Only ends a wait that would never end.
TIMEOUT = 120


def seconds(time):
    """Returns a duration, which each library gets in its own unit."""
    return {"$seconds": time}


class LibraryError(Exception):
    """An error that the library has raised."""

    def __init__(self, details):
        super().__init__(f"{details['type']}: {details['message']}")
        self.type = details["type"]
        self.details = details


class HandlerFailure(Exception):
    """Makes a function of the scenario raise the library's error with this name, or an ordinary one."""


class Handle:
    """An object of the library. Its methods and attributes are called; a delivery's fields are read."""

    def __init__(self, agent, number, fields):
        self._agent = agent
        self._number = number
        vars(self).update(fields)

    def __getattr__(self, name):
        return lambda *arguments, **options: self._agent.call(self._number, name, arguments, options)


class Agent:
    """A process with a library. Any thread may call it."""

    def __init__(self, library, log):
        self.library = Handle(self, 0, {})
        self.problems = []
        self._numbers = itertools.count(1)
        self._calls = {}
        self._functions = {}
        self._writing = threading.Lock()
        environment = {name: value for name, value in os.environ.items() if not name.startswith("KRINGLE_")}
        with log.open("a") as errors:
            self.process = subprocess.Popen(
                COMMANDS[library],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                env={**environment, "PYTHONPATH": CLIENTS / "python/src"},
            )
        threading.Thread(target=self._read, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def call(self, handle, name, arguments, options):
        number = next(self._numbers)
        self._calls[number] = outcome = Future()
        self._send({"id": number, "on": handle, "call": name, "arguments": arguments, "options": options})
        return outcome.result(TIMEOUT)

    def _send(self, message):
        line = json.dumps(self._exported(message)).encode() + b"\n"
        with self._writing:
            self.process.stdin.write(line)
            self.process.stdin.flush()

    def _exported(self, value):
        if isinstance(value, dict):
            return {key: self._exported(each) for key, each in value.items()}
        if isinstance(value, (list, tuple)):
            return [self._exported(each) for each in value]
        if isinstance(value, bytes):
            return {"$bytes": base64.b64encode(value).decode()}
        if isinstance(value, int) and abs(value) >= 2**53:
            return {"$integer": str(value)}
        if isinstance(value, Handle):
            return {"$handle": value._number}
        if callable(value):
            number = next(self._numbers)
            self._functions[number] = value
            return {"$function": number}
        return value

    def _imported(self, value):
        if "$bytes" in value:
            return base64.b64decode(value["$bytes"])
        if "$handle" in value:
            return Handle(self, value["$handle"], value["fields"])
        return int(value["$integer"]) if "$integer" in value else value

    def _read(self):
        for line in self.process.stdout:
            message = json.loads(line, object_hook=self._imported)
            if "callback" in message:
                threading.Thread(target=self._call_back, args=[message], daemon=True).start()
            elif message.get("error"):
                self._calls.pop(message["id"]).set_exception(LibraryError(message["error"]))
            else:
                self._calls.pop(message["id"]).set_result(message["result"])
        for outcome in list(self._calls.values()):
            outcome.set_exception(EOFError("the agent has ended; see its log"))

    def _call_back(self, message):
        try:
            outcome = {"result": self._functions[message["function"]](message["argument"])}
        except HandlerFailure as failure:
            outcome = {"throw": failure.args[0], "arguments": failure.args[1:]}
        except Exception as problem:
            if not isinstance(problem, LibraryError):
                self.problems.append(problem)
            outcome = {"throw": "Error", "arguments": [str(problem)]}
        if self.process.poll() is None:
            self._send({"callback": message["callback"], **outcome})
