"""The clock of one node, and then those of all nodes, are 30 days ahead for a while."""
import json

from clocks import fake_clocks, set_clock
from load import Load
from ring import check

SCHEDULE = '/v1/queues/ticks/schedules/tick'


def run(ring):
    fake_clocks(ring)
    ring.start()
    off, other = ring.nodes[:2]
    ring.call('PUT', f'{SCHEDULE}?cron=*+*+*+*+*&zone=UTC&overlaps', 'tick')
    token = ring.call('POST', '/v1/tokens', json.dumps({'name': 'brief', 'roles': ['read'], 'expires': '1d'})).json()

    def added():
        return ring.call('GET', SCHEDULE).json()['added']

    with Load(ring) as load:
        set_clock(off, '+30d')
        lines = ring.within(10, lambda: ring.findings('clock-skew', other), 'the status names the clock')
        print(lines)
        check(len(lines) == 1 and 'ahead' in lines[0], f'the status blames the wrong clock: {lines}')
        ring.send('GET', '/v1/kv/absent', node=off, token=token['token'], expect=(404,))
        load.await_progress()
        load.finish()
    for node in ring.nodes:
        set_clock(node, '+30d')
    for node in ring.nodes:
        ring.within(10, lambda: 'clock-skew' in str(ring.send('GET', '/healthz', node=node).json()),
                    f'{node.name} names its clock')
        ring.send('GET', '/v1/kv/absent', node=node, token=token['token'], expect=(404,))
    for node in ring.nodes:
        set_clock(node, '+0')
    ring.within(10, lambda: not ring.findings('clock-skew'), 'the finding has ended')
    before = added()
    ring.within(65, lambda: added() > before, 'the schedule resumes')
    load.verify()
