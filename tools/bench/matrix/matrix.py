"""Times each feature through each interface, with one caller and with many, on small and on large values.

It starts three servers from 'kringle init' with default settings. A seed chooses the sizes, the keys and the order.
Exit code: 0 if all calls succeeded, 1 if one failed, 2 if it could not start.
"""
import argparse
import os
import random
import shlex
import signal
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.dont_write_bytecode = True
sys.path += [str(ROOT / 'tools/faults'), str(ROOT / 'tools/upgrade')]

from archive import CannotStart, report
from bulk import Commands
from cells import GROUP, Cell, Data, Interface, Timing
from drivers import Driver, java, python, typescript
from ring import Failure, Unavailable
from servers import Servers
from wrk import Wrk

MANY = 64
GAPS = 15
OTHERS: dict[str, Callable[[Servers], Interface]] = {
    'http': Wrk,
    'python': lambda ring: python(ring, ROOT, 'asyncio'),
    'blocking': lambda ring: python(ring, ROOT, 'blocking'),
    'typescript': lambda ring: typescript(ring, ROOT),
    'command': Commands,
}


def cells(features: list[str], sizes: list[Data], options: argparse.Namespace, order: random.Random) -> Iterator[Cell]:
    chosen = [each for each in features if not options.features or each in options.features]
    order.shuffle(chosen)
    for feature in chosen:
        for data in sizes:
            for callers in (MANY, 1):
                yield Cell(feature, callers, data, options.seconds, order.randrange(1 << 31))


def measure(ring: Servers, host: Driver, options: argparse.Namespace) -> dict[tuple[str, Cell], Timing]:
    """The interfaces take turns in each cell, so that a change in the machine's speed hits them alike."""
    chance = random.Random(options.seed)
    sizes = [Data(chance.randint(50, 500), GROUP * chance.randint(100, 200)),
             Data(chance.randint(16_000, 60_000), GROUP * chance.randint(10, 20))]
    for data in sizes:
        report(f'storing {data.keys} values of {data.size} bytes')
        host.time(Cell('fill', MANY, data, 0, 0))
    interfaces = {name: host if name == 'java' else OTHERS[name](ring) for name in options.interfaces}
    features = sorted({feature for each in interfaces.values() for feature in each.features})
    unknown = set(options.features) - set(features)
    if unknown:
        raise CannotStart(f'these interfaces have no feature {min(unknown)}, but {", ".join(features)}')
    print(f'seed {options.seed}, {os.cpu_count()} cores; a command counts rows')
    print(f'{"feature":12} {"bytes":>6} {"callers":>7} {"interface":10} {"a second":>9} {"median ms":>9} {"p99 ms":>8}')
    timings = {}
    for cell in cells(features, sizes, options, chance):
        for name, interface in interfaces.items():
            if interface.has(cell):
                if cell.callers == MANY and cell.data == sizes[0] and options.warm_up:
                    interface.time(cell._replace(seconds=options.warm_up))
                timing = timings[name, cell] = interface.time(cell)
                print(f'{cell} {name:10} {timing}', flush=True)
                # A backlog would fill its quota, and slow down the later cells.
                ring.call('POST', '/v1/queues/backlog/purge', expect=(200, 204, 404))
    return timings


def print_gaps(timings: dict[tuple[str, Cell], Timing]) -> None:
    best = {cell: max(timing.rate for (_, other), timing in timings.items() if other == cell) for _, cell in timings}
    shares = sorted((timing.rate / best[cell], cell, name)
                    for (name, cell), timing in timings.items() if timing.rate < best[cell])
    if shares:
        print('\nThe largest gaps to the fastest interface:')
    for share, cell, name in shares[:GAPS]:
        print(f'{cell} {name:10} {share:9.2f}')


def main() -> int:
    parser = argparse.ArgumentParser('tools/bench/run matrix', description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--features', nargs='+', default=[], metavar='NAME', help='default: all')
    parser.add_argument('--interfaces', nargs='+', default=['java', *OTHERS], choices=['java', *OTHERS])
    parser.add_argument('--seconds', type=float, default=3, help='the time of each figure; default: 3')
    parser.add_argument('--warm-up', type=float, default=10, metavar='SECONDS',
                        help='for each feature and interface; default: 10')
    parser.add_argument('--seed', type=int, default=random.randrange(1_000_000))
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    command = shlex.split(os.environ.get('KRINGLE', '')) or [str(ROOT / 'kringle')]
    try:
        # The limits on the time of a command must allow for the build.
        with (tempfile.TemporaryDirectory(prefix='kringle-matrix-') as work,
              Servers(Path(work), command, argparse.Namespace(slowdown=10)) as ring):
            ring.start()
            timings = measure(ring, java(ring), options)
    except (CannotStart, Failure, Unavailable) as problem:
        print(f'matrix: {problem}', file=sys.stderr)
        return 2 if isinstance(problem, CannotStart) else 1
    except KeyboardInterrupt:
        return 130
    print_gaps(timings)
    return 1 if any(timing.failure for timing in timings.values()) else 0


if __name__ == '__main__':
    sys.exit(main())
