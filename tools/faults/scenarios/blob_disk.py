"""The blob directory of the first node of the profile is read-only for a while."""
import os
import subprocess

from archive import CannotStart
from ring import check


def mount(*arguments):
    if subprocess.run(['mount', *arguments]).returncode:
        raise CannotStart('cannot mount a tmpfs: run as root')


def run(ring):
    a, b, _ = ring.nodes
    blobs = a.data / 'blobs'
    blobs.mkdir()
    mount('-t', 'tmpfs', '-o', 'ro,size=400m,mode=700', 'tmpfs', blobs)
    ring.resources.callback(subprocess.run, ['umount', '--lazy', blobs])
    ring.start()
    file = ring.work / 'model.bin'
    file.write_bytes(os.urandom(20 << 20))

    output = ring.kringle('blob', 'put', file, '--name=model')
    check('the node a (' in output and 'Read-only file system' in output, f'the fault is not named: {output}')
    lines = ring.within(10, lambda: ring.findings('storage-failed', b), 'the status names the failure')
    check(all('Read-only file system' in line for line in lines), f'the error is not named: {lines}')

    mount('-o', 'remount,rw', blobs)
    ring.within(60, ring.is_ok, 'the status is ok')
    check([copy.read_bytes() for copy in blobs.glob('*.data')] == [file.read_bytes()], 'a has no copy')
