"""Two of three nodes are lost for good; the operator recovers with the profile from init."""
import re

from ring import check


def run(ring):
    ring.start()
    ring.kringle('put', 'kept', 'yes')
    survivor = ring.nodes[0]
    for node in ring.nodes:
        node.kill()
    survivor.launch()
    at = f'--node=127.0.0.1:{survivor.http_port}'

    def status():
        return ring.kringle('status', at, expect=(0, 1, 5))

    ring.within(60, lambda: 'arcs are unavailable' in status(), 'status names the unavailable arcs')
    # The survivor cannot know whether the token has been revoked, so only the ring key gets in.
    alone = ring.kringle('status', at, f'--token-file={ring.directory / "admin.token"}', expect=(5,))
    check('cannot verify the token' in alone, f'the token works without the ring: {alone}')
    arcs = re.findall(r'^ *([0-9a-f]{16})\b', ring.kringle('arc', 'list', at), re.MULTILINE)
    check(arcs, 'arc list shows no arc')
    ring.kringle('arc', 'recover', arcs[0], at, expect=(2,))
    for arc in arcs:
        check('recovered' in ring.kringle('arc', 'recover', arc, at, '--accept-data-loss'), f'arc {arc} is not recovered')
    check(ring.kringle('get', 'kept', at) == 'yes', 'the record is lost')
    check('unavailable' not in status().splitlines()[-1], 'the ring is still unavailable')
    ring.within(10, lambda: 'peers-unreachable' not in status(), 'the survivor no longer misses its peers')
