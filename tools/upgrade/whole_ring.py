"""The upgrade of a ring that stops as a whole, as one of format 1 must."""
from pathlib import Path

from archive import report
from builds import Build
from load import Load
from logs import check_logs
from ring import Node, Ring, await_true
from stored import StoredData

# The first digits of the nodes' ids. The last node joins beside the second, and so splits an arc that the second has.
IDS = ('10', '50', '90', 'd0', '70')


def arcs_of(ring: Ring, node: Node) -> set[tuple[str, str]]:
    return {(arc['from'], arc['to']) for arc in ring.call('GET', '/v1/ring/nodes').json()['arcs']
            if any(member['endpoint'] == node.address for member in arc['members'])}


def join_and_split(ring: Ring, old: Build, missed_arcs: set[tuple[str, str]]) -> None:
    """Adds the last node, and waits until it has a part of an arc that a stopped node still holds in one piece."""
    joiner = ring.add_node()
    joiner.options += [f'--seeds={ring.seeds}', f'--id={IDS[-1]:0<40}']
    joiner.launch(old)
    await_true(lambda: any(start < new_start < end for new_start, _ in arcs_of(ring, joiner)
                           for start, end in missed_arcs), f'{joiner.name} to split an arc')


def upgrade_whole_ring(old: Build, new: Build, work: Path) -> None:
    with Ring(work / 'whole-ring', size=len(IDS) - 1) as ring:
        report('upgrade of the whole ring: starting four old nodes')
        for node, digits in zip(ring.nodes, IDS, strict=False):
            node.options.append(f'--id={digits:0<40}')
        ring.start(old)
        lagging = ring.nodes[1]
        report('storing data of every kind')
        sets = [StoredData(ring, 'early'), StoredData(ring, 'late')]
        sets[0].create(old)
        with Load(ring) as load:
            report(f'old ring: {load.await_progress()}')
            missed_arcs = arcs_of(ring, lagging)
            lagging.stop()
            # The lagging node must get these from the migrated logs or snapshots of the others.
            sets[1].create(old)
            join_and_split(ring, old, missed_arcs)
            report(f'{lagging.name} has missed data of every kind, and a split: {load.await_progress()}')
            killed, stopped = (ring.nodes[0], ring.nodes[4]), ring.nodes[2:4]
            for node in stopped:
                node.process.terminate()
            for node in killed:
                node.kill()
            for node in stopped:
                node.await_stopped()
            report('two nodes are killed, and two more stopped; starting all five with the new version')
            for node in ring.nodes:
                node.launch(new)
            ring.await_whole()
            report(f'upgraded ring: {load.await_progress()}')
            load.finish()
        load.verify()
        for data in sets:
            data.verify()
        # Reads go to leaders, so other replicas show what they hold only when they take over.
        for node in (ring.nodes[0], ring.nodes[2]):
            report(f'checking again without {node.name}')
            node.stop()
            load.verify()
            for data in sets:
                data.verify()
            node.launch(new)
            ring.await_whole()
        for data in sets:
            data.resume(new)
        check_logs(ring)
        report(f'the upgrade of the whole ring passed: nothing was lost of {load.summary()}')
