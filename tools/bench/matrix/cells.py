"""What the matrix measures, and its results."""
import json
import random
import string
from typing import NamedTuple

# The keys are GROUP/NUMBER, and a scan or a query reads one group.
GROUP = 20


class Data(NamedTuple):
    """The maps plain-SIZE and indexed-SIZE, and the cache cache-SIZE, have these keys and values."""
    size: int
    keys: int

    def text(self, seed: int) -> str:
        """Random letters, since the storage would compress repeated ones."""
        return ''.join(random.Random(seed).choices(string.ascii_letters, k=self.size))

    def value(self, seed: int) -> str:
        return json.dumps({'group': 0, 'rank': 0, 'text': self.text(seed)})


class Cell(NamedTuple):
    feature: str
    callers: int
    data: Data
    seconds: float
    seed: int

    def __str__(self) -> str:
        return f'{self.feature:12} {self.data.size:6} {self.callers:7}'


class Timing(NamedTuple):
    """The successful calls a second, and their median and 99th percentile in milliseconds."""
    rate: float
    latency: tuple[float, float] | None
    failure: str = ''

    def __str__(self) -> str:
        latency = '{:9.2f} {:8.2f}'.format(*self.latency) if self.latency else ' ' * 18
        return f'{self.rate:9.0f} {latency}  {self.failure}'.rstrip()


class Interface:
    """A way in which users call Kringle."""
    features: list[str]

    def has(self, cell: Cell) -> bool:
        return cell.feature in self.features

    def time(self, cell: Cell) -> Timing:
        raise NotImplementedError
