"""Runs checks at the same time."""
import threading
import traceback
from collections.abc import Callable, Mapping

from ring import Failure, check


def run_all(checks: Mapping[str, Callable[[], None]]) -> None:
    """Waits for all checks, and then fails with the name and the fault of each that has failed."""
    faults: list[str] = []

    def run(name: str) -> None:
        try:
            checks[name]()
        except Failure as failure:
            faults.append(f'{name}: {failure}')
        except Exception:  # Such as a response that lacks a field.
            faults.append(f'{name}: {traceback.format_exc()}')

    # Daemons, so that Ctrl-C does not wait for their timeouts.
    threads = [threading.Thread(target=run, args=(name,), daemon=True) for name in checks]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    check(not faults, '\n'.join(sorted(faults)))
