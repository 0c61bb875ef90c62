"""The ring key is rotated and the certificates are renewed under load; a node refuses a certificate of the old key."""
import shutil
import subprocess

from load import Load
from ring import check


def run(ring):
    ring.start()
    key = f'--key={ring.directory / "ring.key"}'
    node = ring.nodes[0]
    retired = ring.work / 'retired'
    retired.mkdir()
    for file in ring.directory.glob('ring.key*'):
        shutil.copy(file, retired)
    with Load(ring) as load:
        load.await_progress()
        ring.kringle('ring-key', 'rotate', key)
        load.await_progress()

        public = ring.kringle('node-key', f'--data={node.data}').strip()
        stale = subprocess.run([*ring.command, 'ring-key', 'admit', f'--key={retired / "ring.key"}', f'--node={public}'],
                               stdout=subprocess.PIPE, text=True, check=True).stdout
        (node.data / 'node.crt').write_text(stale)
        refusals = ring.within(15, lambda: [line for line in ring.findings('certificate-refused', ring.nodes[1])
                                            if 'another ring' in line], 'the status names the refused certificate')
        check(not ring.health(node)['problems'], f'the node has lost its peers despite {refusals}')
        load.await_progress()

        ring.kringle('ring-key', 'renew', key)
        ring.within(15, lambda: ring.is_ok() and not ring.findings('certificate-refused'), 'the status is ok again')
        load.finish()
    load.verify()
