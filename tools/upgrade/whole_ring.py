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


def count_splits(ring: Ring) -> int:
    """Reads the logs, because a listing of the arcs waits for the stopped node, and would show a split too late."""
    return sum(node.log.read_text().count(' - arc-split ') for node in ring.nodes)


def is_replica(ring: Ring, node: Node) -> bool:
    arcs = ring.call('GET', '/v1/ring/nodes').json()['arcs']
    return not arcs or any(member['endpoint'] == node.address for arc in arcs for member in arc['members'])


def join_and_split(ring: Ring, old: Build) -> None:
    splits = count_splits(ring)
    joiner = ring.add_node()
    joiner.options += [f'--seeds={ring.seeds}', f'--id={IDS[-1]:0<40}']
    joiner.launch(old)
    await_true(lambda: count_splits(ring) > splits, f'{joiner.name} to split an arc')


def check_newcomer_is_refused(ring: Ring, new: Build) -> None:
    newcomer = ring.add_node()
    ring.nodes.remove(newcomer)
    # The next node takes its name.
    newcomer.log = ring.work / 'refused-newcomer.txt'
    newcomer.options = [*(option for option in newcomer.options if not option.startswith('--data=')),
                        f'--data={ring.work / "refused-newcomer"}', f'--seeds={ring.seeds}']
    newcomer.launch(new)
    try:
        await_true(lambda: 'upgrade them together' in newcomer.log.read_text(), 'a new node to refuse the old ring')
    finally:
        newcomer.kill()


def upgrade_whole_ring(old: Build, new: Build, work: Path, is_replaced: bool) -> None:
    """One node stops early, and misses a split.

    The ring stops right after that split, so that the node must apply it from a migrated log. If is_replaced, the ring
    first gives the node's places to others, so that the node must give up its migrated replicas.
    """
    with Ring(work / ('whole-ring-replaced' if is_replaced else 'whole-ring'), size=len(IDS) - 1) as ring:
        report('upgrade of the whole ring: starting four old nodes')
        for node, digits in zip(ring.nodes, IDS, strict=False):
            node.options.append(f'--id={digits:0<40}')
        ring.start(old)
        check_newcomer_is_refused(ring, new)
        lagging = ring.nodes[1]
        report('storing data of every kind')
        sets = [StoredData(ring, 'early'), StoredData(ring, 'late')]
        sets[0].create(old)
        with Load(ring) as load:
            report(f'old ring: {load.await_progress()}')
            lagging.stop()
            # The lagging node must get these from the migrated logs or snapshots of the others.
            sets[1].create(old)
            report(f'{lagging.name} has missed data of every kind: {load.await_progress()}')
            join_and_split(ring, old)
            if is_replaced:
                await_true(lambda: not is_replica(ring, lagging), f'{lagging.name} to be replaced')
            killed, stopped = (ring.nodes[0], ring.nodes[4]), ring.nodes[2:4]
            for node in stopped:
                node.process.terminate()
            for node in killed:
                node.kill()
            for node in stopped:
                node.await_stopped()
            report('after a split, two nodes are killed and two stopped; starting all five with the new version')
            for node in ring.nodes:
                node.launch(new)
            ring.await_whole()
            report(f'upgraded ring: {load.await_progress()}')
            load.finish()
        load.verify()
        for data in sets:
            data.verify(new)
        # Reads go to leaders, so other replicas show what they hold only when they take over.
        for node in (ring.nodes[0], ring.nodes[2]):
            report(f'checking again without {node.name}')
            node.stop()
            load.verify()
            for data in sets:
                data.verify(new)
            node.launch(new)
            ring.await_whole()
        for data in sets:
            data.resume(new)
        check_logs(ring, lagging if is_replaced else None)
        report(f'the upgrade of the whole ring passed: nothing was lost of {load.summary()}')
