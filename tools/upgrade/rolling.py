"""The rolling upgrade: nodes are replaced one at a time, under load."""
from pathlib import Path

from archive import report
from builds import Build
from load import Load
from logs import check_logs
from ring import Ring, check_equal
from stored import StoredData


def upgrade_node_by_node(old: Build, new: Build, work: Path) -> None:
    # A backup file, and the writes of the load that were acknowledged before it began.
    backups: dict[Path, list[str]] = {}
    with Ring(work / 'rolling') as ring:
        report('rolling upgrade: starting three old nodes')
        ring.start(old)
        report('storing data of every kind')
        stored = StoredData(ring, 'early')
        stored.create(old)
        with Load(ring) as load:
            report(f'old ring: {load.await_progress()}')
            for node in ring.nodes:
                node.stop()
                # The node misses writes, and must catch up across versions.
                report(f'{node.name} is stopped: {load.await_progress()}')
                node.launch(new)
                ring.await_whole()
                report(f'{node.name} is upgraded: {load.await_progress()}')
                stored.verify(new)
                if node is not ring.nodes[-1]:
                    # The second node is still old at the first backup, and new at the second.
                    file = ring.work / f'after-{node.name}.backup'
                    backups[file] = list(load.done['writes'])
                    new.run(ring, 'backup', file, '--blobs', '--caches', node=1)
            load.finish()
        report('checking the upgraded ring')
        load.verify()
        report('restarting all nodes, and checking again from their disks')
        for node in ring.nodes:
            node.stop()
        for node in ring.nodes:
            node.launch(new)
        ring.await_whole()
        load.verify()
        stored.verify(new)
        stored.resume(new)
        check_logs(ring)
    for file, writes in backups.items():
        report(f'restoring {file.name}, which the mixed ring wrote')
        with Ring(work / file.stem, size=1) as target:
            target.start(new)
            new.run(target, 'restore', file, '--tokens')
            for number in writes:
                check_equal(target.call('GET', f'/v1/kv/load/{number}').text, number, f'the restored load/{number}')
            restored = stored.restored_in(target)
            restored.verify(new)
            restored.resume(new)
            check_logs(target)
    report(f'the rolling upgrade passed: nothing was lost of {load.summary()}')
