"""Finds the faults that a node survives, and reports only in its log."""
import re

from ring import Node, Ring, check

# A repair or a new copy from another replica would hide what a migration has damaged.
FAULT = re.compile(r'^\S+ ERROR |Setting aside| - (replica-(diverged|failed|repaired|half-discarded)'
                   r'|fault-contained|collection-suspended|storage-failed) ')


def check_logs(ring: Ring, replaced: Node | None = None) -> None:
    """Format 1 kept no history that covers the replicas of a replaced node, so that node must not delete them."""
    faults = [f'{node.name}: {line}' for node in ring.nodes for line in node.log.read_text().splitlines()
              if FAULT.search(line) and not (node is replaced and 'Setting aside' in line)]
    check(not faults, '\n'.join([f'{len(faults)} lines of the logs report a fault:', *faults[:10]]))
