"""What a scenario works with."""

import contextlib
import json
import uuid
from concurrent.futures import ThreadPoolExecutor

from relay import Relay
from remote import Agent, LibraryError


class Context(contextlib.ExitStack):
    """One run of a scenario with one library. Its name is unique, for keys, topics and queues.

    The client "ring" uses the folder from 'kringle init', or the balancer if there is one.
    """

    def __init__(self, servers, library, agent, balancer):
        super().__init__()
        self.servers = servers
        self.library = library
        self.agent = agent
        self.balancer = balancer
        self.name = uuid.uuid4().hex[:12]
        self.folder = servers.directory / "client"
        self.ca = str(self.folder / "ring.crt")
        self.token = (self.folder / "client.token").read_text().strip()
        self.url = balancer or f"https://127.0.0.1:{servers.nodes[0].http_port}"
        self.ring = self.connect(balancer or str(self.folder), **({"token": self.token} if balancer else {}))

    def connect(self, source, agent=None, **options):
        client = (agent or self.agent).library.connect(source, **options)
        if not agent:
            self.callback(client.close)
        return client

    def connect_by_url(self, agent=None, **options):
        """Connects with one address, from which the library must discover the others."""
        return self.connect(self.url, agent, **{"token": self.token, "ca": self.ca, **options})

    def relayed(self, **options):
        """Returns a relay, and a client that uses it."""
        relay = self.enter_context(Relay(self.url, self.ca))
        return relay, self.connect(relay.url, **{"token": self.token, **options})

    def other_process(self):
        return self.enter_context(Agent(self.library, self.servers.work / f"{self.library}.log"))

    def create_token(self, roles=("read", "write", "publish", "work")):
        return self.servers.call("POST", "/v1/tokens", json.dumps({"name": uuid.uuid4().hex, "roles": roles})).json()


@contextlib.contextmanager
def raises(error_type, *phrases):
    """Expects the library's error with this name, whose message has the phrases. Yields its attributes."""
    details = {}
    try:
        yield details
    except LibraryError as error:
        assert error.type == error_type, f"expected {error_type}, but got {error}"
        assert all(phrase in str(error) for phrase in phrases), f"{error} lacks one of {phrases}"
        details.update(error.details)
    else:
        raise AssertionError(f"expected {error_type}, but the call succeeded")


def equal(actual, expected):
    assert actual == expected, f"expected {expected!r:.300}, but found {actual!r:.300}"


def together(count, task):
    """Runs a task with each number below count at once, and returns the results."""
    with ThreadPoolExecutor(count) as threads:
        return list(threads.map(task, range(count)))
