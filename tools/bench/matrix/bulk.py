"""Times the bulk commands, from their start to their exit."""
import json
import time

from cells import Cell, Interface, Timing
from servers import Servers

BYTES = 8 << 20


class Commands(Interface):
    def __init__(self, ring: Servers) -> None:
        self.ring = ring
        self.features = ['load', 'export', 'task-load', 'backup']

    def has(self, cell: Cell) -> bool:
        return super().has(cell) and cell.callers == 1

    def time(self, cell: Cell) -> Timing:
        file = self.ring.work / 'bulk'
        rows = BYTES // cell.data.size
        match cell.feature:
            case 'export':
                rows = cell.data.keys
                arguments = ['scan', '--json', '--prefix', f'plain-{cell.data.size}/']
            case 'backup':
                rows = self.ring.call('GET', '/v1/kv:count').json()['count']
                arguments = ['backup', str(file)]
            case _:
                text = cell.data.text(cell.seed)
                lines = (json.dumps({'id': f'loaded/{row}', 'text': text}) for row in range(rows))
                file.write_text('\n'.join(lines))
                arguments = (['load', str(file), '--key', 'id'] if cell.feature == 'load'
                             else ['task', 'load', 'backlog', str(file)])
        began = time.monotonic()
        self.ring.kringle(*arguments)
        rate = rows / (time.monotonic() - began)
        file.unlink(missing_ok=True)
        return Timing(rate, None)
