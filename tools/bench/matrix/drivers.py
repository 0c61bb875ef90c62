"""Runs the programs that call Kringle in Java, Python and TypeScript.

A driver prints its features in one line. It then reads lines of FEATURE CALLERS KEYS SECONDS SEED TEXT, where TEXT
goes into each value. It answers each with a JSON object: the seconds taken, the microseconds of each successful call,
and the errors of the others. The one in Java also hosts the service, the entity and the saga for all.
"""
import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from archive import CannotStart
from cells import Cell, Interface, Timing
from servers import Servers, need


class Driver(Interface):
    def __init__(self, ring: Servers, name: str, command: Sequence[str | Path], **environment: str) -> None:
        self.name = name
        self.log = ring.work / f'{name}.log'
        with self.log.open('w') as log:
            self.process = ring.resources.enter_context(subprocess.Popen(
                [*command, ring.directory / 'client'], env=os.environ | environment,
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True))
        ring.resources.callback(self.process.kill)
        self.features = self.read().split()

    def read(self) -> str:
        line = self.process.stdout.readline() if self.process.stdout else ''
        if not line:
            raise CannotStart(f'the driver for {self.name} has ended:\n{self.log.read_text()[-2000:]}')
        return line

    def time(self, cell: Cell) -> Timing:
        print(cell.feature, cell.callers, cell.data.keys, cell.seconds, cell.seed, cell.data.text(cell.seed),
              file=self.process.stdin, flush=True)
        result = json.loads(self.read())
        micros, errors = sorted(result['micros']), result['errors']
        latency = (micros[len(micros) // 2] / 1000, micros[len(micros) * 99 // 100] / 1000) if micros else None
        return Timing(len(micros) / result['seconds'], latency, f'{len(errors)} failed: {errors[0]}' if errors else '')


def java(ring: Servers) -> Driver:
    libraries = Path(ring.command[0]).resolve().parent / 'cli/target/lib/*'
    return Driver(ring, 'java', ['java', '-Xmx1g', '-cp', libraries, Path(__file__).with_name('Driver.java')])


def python(ring: Servers, root: Path, style: str) -> Driver:
    return Driver(ring, style, [sys.executable, '-B', root / 'clients/bench/driver.py', style],
                  PYTHONPATH=str(root / 'clients/python/src'))


def typescript(ring: Servers, root: Path) -> Driver:
    library = root / 'clients/typescript'
    if not (library / 'node_modules').is_dir():
        raise CannotStart(f"run 'npm ci' in {library}")
    subprocess.run([need('npx', 'nodejs'), 'tsc', '-p', 'test'], cwd=library, check=True)
    return Driver(ring, 'typescript', ['node', library / 'build/test/bench-driver.js'])
