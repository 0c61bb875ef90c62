"""The disks of two nodes are completely full for a moment, and a third node starts on a full disk."""
import shutil
import subprocess

from archive import CannotStart
from load import Load
from ring import Unavailable, await_true, check

DISK_MIB = 400


def mount_small_disk(ring, node):
    files = ring.work / f'{node.name}.files'
    node.data.rename(files)
    node.data.mkdir()
    if subprocess.run(['mount', '-t', 'tmpfs', '-o', f'size={DISK_MIB}m,mode=700', 'tmpfs', node.data]).returncode:
        raise CannotStart('cannot mount a tmpfs: run as root')
    ring.resources.callback(subprocess.run, ['umount', '--lazy', node.data])
    shutil.copytree(files, node.data, dirs_exist_ok=True)


def resize(node, size):
    """Returns False if the files need more."""
    return subprocess.run(['mount', '-o', f'remount,size={size}', node.data], capture_output=True).returncode == 0


def fill(node):
    """Takes all free space at once. While a file grew, the node could stop writing in time, and would not fail."""
    await_true(lambda: resize(node, shutil.disk_usage(node.data).used), f'the disk of {node.name} to shrink')


def free(node):
    check(resize(node, f'{DISK_MIB}m'), f'cannot enlarge the disk of {node.name}')


def is_live(ring, node):
    try:
        return bool(ring.send('GET', '/livez', node=node))
    except Unavailable:
        return False


def run(ring):
    a, b, c = ring.nodes
    for node in ring.nodes:
        mount_small_disk(ring, node)
    fill(c)
    for node in ring.nodes:
        node.launch()
    await_true(lambda: 'waiting for space' in c.log.read_text(), 'c to wait for space')
    free(c)
    ring.start()

    def have_failed():
        fill(a)
        fill(b)
        return not is_live(ring, a) and not is_live(ring, b)

    with Load(ring) as load:
        load.await_progress()
        await_true(have_failed, 'a and b to fail /livez')
        # A stored token cannot be verified once its arc has lost its majority.
        own = (c.data / 'admin-token').read_text().strip()
        lines = ring.within(10, lambda: ring.findings('storage-failed', c, own), 'the status names the failure')
        check(all('No space left on device' in line for line in lines), f'the error is not named: {lines}')
        free(a)
        free(b)
        ring.within(30, ring.is_ok, 'the status is ok')
        load.await_progress()
        load.finish()
    load.verify()
    check(all(node.process.poll() is None for node in ring.nodes), 'a process has ended')
