"""Two of three nodes are lost for good; the operator recovers with the profile from init."""
import re

from ring import check


def run(ring):
    ring.start()
    ring.kringle('put', 'kept', 'yes')
    survivor = ring.nodes[0]
    ring.within(10, (survivor.data / 'recovery-tokens.jsonl').exists, 'the node has a copy of the token')
    for node in ring.nodes:
        node.kill()
    # After a restart, nothing but its disk tells the survivor of the token.
    survivor.launch()
    at = f'--node=127.0.0.1:{survivor.http_port}'

    def status():
        return ring.kringle('status', at, expect=(0, 1, 5))

    ring.within(60, lambda: 'arcs are unavailable' in status(), 'status names the unavailable arcs')
    check('cannot verify the token' in ring.kringle('get', 'kept', at, expect=(5,)), 'the token permits more than a recovery')
    arcs = re.findall(r'^ *([0-9a-f]{16})\b', ring.kringle('arc', 'list', at), re.MULTILINE)
    check(arcs, 'arc list shows no arc')
    ring.kringle('arc', 'recover', arcs[0], at, expect=(2,))
    for arc in arcs:
        check('recovered' in ring.kringle('arc', 'recover', arc, at, '--accept-data-loss'), f'arc {arc} is not recovered')
    check(ring.kringle('get', 'kept', at) == 'yes', 'the record is lost')
    check('unavailable' not in status().splitlines()[-1], 'the ring is still unavailable')
