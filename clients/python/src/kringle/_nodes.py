"""Chooses the node for each attempt."""

from __future__ import annotations

import random
from collections.abc import Sequence


class Nodes:
    """The URLs of a ring, taken in turn. A node that has failed is skipped until it is marked as up again."""

    def __init__(self, configured: Sequence[str]) -> None:
        self._configured = list(configured)
        self.all = list(dict.fromkeys(configured))
        self.down: set[str] = set()
        self._turn = random.randrange(len(self.all))

    def pick(self, preferred: str | None, failed: str | None) -> str:
        """Returns a node, and another one than the last that ``failed`` if possible."""
        if preferred is not None and failed is None and preferred not in self.down:
            return preferred
        nodes = self.all
        if self.down or failed:
            others = [node for node in nodes if node != failed]
            nodes = [node for node in others if node not in self.down] or others or nodes
        self._turn += 1
        return nodes[self._turn % len(nodes)]

    def learn(self, members: Sequence[str]) -> None:
        """Adds the ring's members, unless the client was given another address, such as that of a load balancer."""
        if any(url in self.all for url in members):
            scheme = self._configured[0].partition("/")[0]
            self.all = list(dict.fromkeys(self._configured + [url for url in members if url.startswith(scheme)]))
            self.down.intersection_update(self.all)
