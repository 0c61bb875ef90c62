"""Finds the versions that the tests of upgrades run: a commit, an archive, or the checkout."""
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from archive import CannotStart, build, report, unpack
from ring import TIMEOUT, Failure, Ring

ROOT = Path(__file__).resolve().parents[2]

# The commits that define the first two formats. Both write the number 1 into their directories.
FORMAT_1 = 'e969cad49e2d46c40c6e1d2596698ad8eba3f6e7'
FORMAT_2 = (ROOT / 'tools/upgrade/baseline').read_text().strip()


class Build(NamedTuple):
    """A version of Kringle that is ready to run."""

    command: Path
    libraries: Path
    # Only format 1 lets retention remove the messages that a consumer has yet to receive.
    keeps_backlogs: bool = True

    def run(self, ring: Ring, *arguments: str | Path, node: int = 0) -> None:
        """Runs a command of this version against a node of a ring."""
        target = ring.nodes[node]
        # The node's own token is valid even while a restore keeps the ring's tokens unavailable.
        options = [f'--node=127.0.0.1:{target.http_port}', f'--token-file={target.data / "admin-token"}']
        run_logged([self.command, *arguments, *options], ring.work / f'{arguments[0]}.log', target.environment)


def run_logged(command: list[str | Path], log: Path, environment: dict[str, str] | None = None) -> None:
    with log.open('a') as output:
        try:
            subprocess.run(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, timeout=2 * TIMEOUT,
                           check=True, env=environment)
        except subprocess.SubprocessError as problem:
            raise Failure(f'{log.stem} failed ({type(problem).__name__}):\n{log.read_text()[-2000:]}') from problem


def git(*arguments: str | Path) -> str:
    """Returns the output of a command, which is empty if it fails."""
    result = subprocess.run(['git', '-C', ROOT, *arguments], capture_output=True, text=True)
    return result.stdout.strip() if result.returncode == 0 else ''


def find_commit(name: str) -> str:
    commit = git('rev-parse', '--verify', '--quiet', f'{name}^{{commit}}')
    if not commit:
        raise CannotStart(f'{name} is neither an archive nor a commit of this repository')
    return commit


def is_archive(version: str) -> bool:
    return version.endswith('.tar.gz')


def install(version: str, directory: Path) -> Build:
    """Unpacks an archive into a new directory. A commit is built first."""
    directory.mkdir()
    archive = version
    if not is_archive(version):
        commit = find_commit(version)
        report(f'building {git("log", "-1", "--format=%h (%s)", commit)}')
        git('archive', '--output', directory / 'source.tar', commit)
        archive = build(unpack(directory / 'source.tar', directory / 'source'), directory / 'build.log')
    home = unpack(archive, directory / 'home', '--strip-components=1')
    return Build(home / 'bin/kringle', home / 'lib')


def checkout() -> Build:
    """Returns ./kringle, after it has built whatever is out of date."""
    if subprocess.run([ROOT / 'kringle', '--version'], stdout=subprocess.DEVNULL).returncode != 0:
        raise CannotStart('./kringle does not start')
    return Build(ROOT / 'kringle', ROOT / 'cli/target/lib')


def run_tool(name: str, action: Callable[[Path], None]) -> int:
    """Runs a tool in a temporary directory, keeps its logs if a check fails, and returns the exit code."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    work = Path(tempfile.mkdtemp(prefix=f'kringle-{name}-'))
    try:
        action(work)
        return 0
    except CannotStart as problem:
        print(f'{name}: {problem}', file=sys.stderr)
        return 2
    except Failure as failure:
        logs = ROOT / 'target' / name
        shutil.rmtree(logs, ignore_errors=True)
        for log in work.glob('*/*.log'):
            (logs / log.parent.name).mkdir(parents=True, exist_ok=True)
            shutil.copy(log, logs / log.parent.name)
        print(f'{name}: FAILED: {failure}\nThe logs are in {logs}.', file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    finally:
        shutil.rmtree(work)
