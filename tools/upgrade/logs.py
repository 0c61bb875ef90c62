"""Finds the faults that a node survives, and reports only in its log."""
import re

from ring import Ring, check

# A repair or a new copy from another replica would hide what a migration has damaged.
FAULT = re.compile(r'^\S+ ERROR |Setting aside| - (replica-(diverged|failed|repaired|half-discarded)'
                   r'|fault-contained|collection-suspended|storage-failed) ')


def check_logs(ring: Ring) -> None:
    faults = [f'{node.name}: {line}' for node in ring.nodes for line in node.log.read_text().splitlines()
              if FAULT.search(line)]
    check(not faults, '\n'.join([f'{len(faults)} lines of the logs report a fault:', *faults[:10]]))
