"""A node starts with foreign files, busy ports, noexec mounts and low limits, and gets SIGHUP.

It must fit itself to the machine, or end with one line that says what to change.
"""
import os
import re
import signal
import socket
import subprocess
from pathlib import Path

from archive import CannotStart, report
from ring import await_true, check, check_equal
from servers import need

STRANGER = 54321
LIBRARY_TEXT = re.compile(r'Exception|java\.[a-z]+\.[A-Z]|\bnull\b|\(\.\.\)|^\tat ', re.MULTILINE)
# The heap for each memory limit, in MiB.
HEAPS = {256: 128, 512: 192, 768: 384, 1024: 512, 4096: 1024}


def mount(ring, directory, options):
    directory.mkdir()
    if subprocess.run(['mount', '-t', 'tmpfs', '-o', f'{options},mode=777', 'tmpfs', directory]).returncode:
        raise CannotStart('cannot mount a tmpfs: run as root')
    ring.resources.callback(subprocess.run, ['umount', '--lazy', directory])
    return directory


def check_start(ring, what, advice, prefix=(), may_start=False, **environment):
    """Starts the first node, which must fail with the advice in its last line."""
    node = ring.nodes[0]
    node.prefix = prefix
    node.environment = {'KRINGLE_JAVA_OPTS': '-XX:TieredStopAtLevel=1', **environment}
    node.log.write_text('')
    node.launch()
    await_true(lambda: node.process.poll() is not None or 'ready id=' in node.log.read_text(), f'a start with {what}')
    has_started = node.process.poll() is None
    node.kill()
    output = node.log.read_text()
    last = output.splitlines()[-1]
    report(f'{what}: {"the node starts" if has_started else last}')
    check(not LIBRARY_TEXT.search(output), f'with {what}, the node prints the text of a library: {output}')
    check(may_start if has_started else advice in last, f'with {what}, the node does not say "{advice}": {output}')


def check_foreign_files(ring):
    """Gives each file of the data directory to another user in turn. The node runs as the owner of this checkout."""
    owner = Path(__file__).stat().st_uid
    unprivileged = [need('setpriv', 'util-linux'), f'--reuid={owner}', '--bounding-set=-all', '--inh-caps=-all']
    data = ring.nodes[0].data
    subprocess.run(['chown', '-R', str(owner), ring.work], check=True)
    for file in [data, *sorted(data.iterdir()), data / 'records/CURRENT', data / 'records/LOCK']:
        file.chmod(0o700)
        os.chown(file, STRANGER, -1)
        check_start(ring, f'a foreign {file.name}', 'chown', unprivileged, may_start=True)
        os.chown(file, owner, -1)
    check_start(ring, 'a privileged port', 'from 1024 on', unprivileged, may_start=True, KRINGLE_HTTP='127.0.0.1:80')


def check_addresses(ring):
    with socket.create_server(('127.0.0.1', 0)) as busy:
        for setting in ('KRINGLE_LISTEN', 'KRINGLE_HTTP', 'KRINGLE_GRPC_LISTEN'):
            check_start(ring, f'a busy {setting}', 'the port is in use', **{setting: f'127.0.0.1:{busy.getsockname()[1]}'})
            check_start(ring, f'a foreign {setting}', 'no such address', KRINGLE_GRPC_INSECURE='true',
                        **{setting: '192.0.2.1:7400'})


def check_heaps(ring):
    """The limit is only a file, in the places of both versions of cgroups."""
    for limit, heap in HEAPS.items():
        script = f'''mount -t tmpfs tmpfs /sys/fs/cgroup && cd /sys/fs/cgroup && mkdir memory &&
            echo {limit << 20} | tee memory.max >memory/memory.limit_in_bytes && exec "$@"'''
        output = subprocess.run(['unshare', '--mount', 'sh', '-c', script, 'sh', *ring.command, 'node', '--print-config'],
                                env={**os.environ, 'KRINGLE_JAVA_OPTS': '-XX:+PrintCommandLineFlags'}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=True).stdout
        check_equal(int(re.search(r'MaxHeapSize=(\d+)', output)[1]) >> 20, heap, f'the heap in {limit} MiB')


def run(ring):
    a, b, _ = ring.nodes
    noexec = mount(ring, ring.work / 'noexec', 'noexec')
    subprocess.run(['cp', '-a', b.data, noexec], check=True)
    b.data = noexec / b.name
    a.environment = {'KRINGLE_JAVA_OPTS': f'-Djava.io.tmpdir={noexec}'}
    ring.start()
    b.process.send_signal(signal.SIGHUP)
    a.kill()
    ring.call('PUT', '/v1/kv/after-sighup', 'x', node=b)

    check_heaps(ring)
    check_foreign_files(ring)
    check_addresses(ring)
    check_start(ring, '512 open files', 'ulimit -n', [need('prlimit', 'util-linux'), '--nofile=512'])
    check_start(ring, 'a read-only disk', 'writable directory', KRINGLE_DATA=str(mount(ring, ring.work / 'ro', 'ro')))
    check_start(ring, 'a file in the path', 'remove it', KRINGLE_DATA=str(a.data / 'lock/data'))
    check_start(ring, 'noexec everywhere', 'mount one of them with exec', KRINGLE_DATA=str(noexec / 'new'),
                KRINGLE_JAVA_OPTS=f'-Djava.io.tmpdir={noexec}')

    check(b.process.poll() is None, 'SIGHUP has ended a node')
    a.prefix, a.environment = [], {}
    ring.start()
