"""Writes to the log of the first node in the profile do not return for a while."""
from ring import check
from scenarios.full_disk import is_live
from scenarios.slow_disk import preload


def run(ring):
    stalled, other, _ = ring.nodes
    switch = preload(stalled, 'STALLED_LOG_SWITCH')
    ring.start()
    switch.touch()
    ring.call('PUT', '/v1/kv/during', 'value', node=other)
    ring.within(10, lambda: not is_live(ring, stalled), '/livez fails')
    ring.within(35, lambda: '[disk-stalled]' in stalled.log.read_text(), 'the node says why')
    status = ring.kringle('status', expect=(1,))
    print(status)
    check(f':{stalled.http_port}: the disk is stalled' in status, 'the status does not name the disk')
    alone = ring.kringle('status', f'--node=https://127.0.0.1:{stalled.http_port}', expect=(5,))
    check('[disk-stalled]' in alone, f'the status of the node alone does not name the disk: {alone}')
    switch.unlink()
    ring.within(30, ring.is_ok, 'the ring is ok')
    check(ring.call('GET', '/v1/kv/during', node=stalled).text == 'value', 'a record is lost')
