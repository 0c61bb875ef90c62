"""Times the HTTP API of one server with wrk."""
import json
import math
import subprocess
from pathlib import Path

from cells import GROUP, Cell, Interface, Timing
from servers import Servers, need

# In a request, <key> and <group> stand for stored ones, <new> for an unused name, and <value> for a value.
REQUESTS = {
    'get': ('GET', '/v1/kv/plain-<size>/<key>', ''),
    'put': ('PUT', '/v1/kv/plain-<size>/<key>', '<value>'),
    'increment': ('POST', '/v1/counters/counters/<key>', ''),
    'scan': ('GET', '/v1/kv?prefix=plain-<size>/<group>/', ''),
    'query': ('POST', '/v1/indexes/indexed-<size>/by-group/query', '{"equal": [<group>], "descending": true}'),
    'transaction': ('POST', '/v1/transactions',
                    '{"then": [{"get": "plain-<size>/<key>"}, {"put": "left/<new>", "value": <quoted>},'
                    ' {"put": "right/<new>", "value": "1"}]}'),
    'publish': ('POST', '/v1/topics/unread', '<value>'),
    'enqueue': ('POST', '/v1/queues/backlog/tasks', '<value>'),
    'call': ('POST', '/v1/services/echo/<key>', '<value>'),
    'entity': ('POST', '/v1/entities/latest/<key>', '<value>'),
    'cache-get': ('GET', '/v1/caches/cache-<size>/<key>', ''),
    'cache-put': ('PUT', '/v1/caches/cache-<size>/<key>', '<value>'),
}


class Wrk(Interface):
    def __init__(self, ring: Servers) -> None:
        self.ring = ring
        self.program = need('wrk', 'wrk')
        self.features = list(REQUESTS)

    def time(self, cell: Cell) -> Timing:
        value = cell.data.value(cell.seed)
        method, path, body = (
            part.replace('<size>', str(cell.data.size)).replace('<value>', value).replace('<quoted>', json.dumps(value))
            for part in REQUESTS[cell.feature])
        output = subprocess.run(
            [self.program, '--threads=1', f'--connections={cell.callers}', f'--duration={math.ceil(cell.seconds)}s',
             '--timeout=10s', f'--script={Path(__file__).with_name("requests.lua")}',
             f'--header=Authorization: Bearer {self.ring.token}', f'https://127.0.0.1:{self.ring.nodes[0].http_port}',
             '--', method, path, body, str(cell.data.keys // GROUP), str(GROUP), str(cell.seed)],
            check=True, capture_output=True, text=True).stdout
        rate, median, p99, failed = map(float, output.splitlines()[-1].split())
        return Timing(rate, (median / 1000, p99 / 1000), f'{failed:.0f} failed' if failed else '')
