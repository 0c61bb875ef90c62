"""A ring of an application's size goes through a restart, a replaced disk and a backup, under load.

It holds 5 GB of records, a million waiting tasks and five million unread messages. No call may fail, every acknowledged
write must be found at the end, and memory and descriptors must stay flat.
"""
import os
import re
import subprocess
import time
from pathlib import Path

from archive import report
from ring import check

IS_LONG = True
RECORDS, TASKS, MESSAGES = 5_000_000, 1_000_000, 5_000_000
STEP_TIMEOUT = 1_200
MAX_GROWTH = 1.25
# Two compactions, with their inputs and outputs.
SPARE_DESCRIPTORS = 32


class Application:
    """Runs FullSize.java, which answers each command with one line."""

    def __init__(self, ring):
        libraries = Path(ring.command[0]).resolve().parent / 'cli/target/lib/*'
        sizes = [str(int(size * ring.options.scale)) for size in (RECORDS, TASKS, MESSAGES)]
        with (ring.work / 'application.log').open('w') as log:
            self.process = ring.resources.enter_context(subprocess.Popen(
                ['java', '-Xmx512m', '-XX:+UseSerialGC', '-XX:FreqInlineSize=60', '-cp', libraries,
                 Path(__file__).parent.with_name('FullSize.java'), ring.directory / 'client/kringle.conf', *sizes],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True))
        ring.resources.callback(self.process.kill)
        # They fail the scenario only at its end, so that one run also shows whether anything is lost.
        self.steps_with_failed_calls = []

    def run(self, command, label=None):
        print(command, file=self.process.stdin, flush=True)
        verdict, _, text = self.process.stdout.readline().strip().partition(' ')
        check(verdict == 'ok', f'{label or command}: {text or "the application has ended"}')
        report(f'{label or command}: {text}')
        if 'calls failed' in text:
            self.steps_with_failed_calls.append(label or command)


def disk_bytes(node):
    """A compaction may delete a file meanwhile, which du reports as an error."""
    return 1024 * int(subprocess.run(['du', '-sk', node.data], capture_output=True, text=True).stdout.split()[0])


def usage(ring):
    """Returns the most MiB of private memory, and the most descriptors, of any server."""
    processes = [Path(f'/proc/{node.process.pid}') for node in ring.nodes]
    memory = max(int(re.search(r'RssAnon:\s*(\d+)', (each / 'status').read_text())[1]) for each in processes) // 1024
    descriptors = max(len(os.listdir(each / 'fd')) for each in processes)
    disk = max(disk_bytes(node) for node in ring.nodes)
    report(f'a server has up to {memory} MiB, {descriptors} descriptors and {disk / 1e9:.1f} GB on disk')
    return memory, descriptors


def relaunch(ring, node):
    node.launch()
    # Until the node listens, the status might not know that it is gone.
    ring.call('GET', '/livez', node=node)
    ring.kringle('status', '--wait', f'{STEP_TIMEOUT}s', timeout=2 * STEP_TIMEOUT)
    ring.await_ready()


def run(ring):
    restarted, replaced, _ = ring.nodes
    ring.start()
    application = Application(ring)
    for step in ('put-records', 'enqueue-tasks', 'publish-messages', 'fill-caches', 'count-records', 'start-load'):
        application.run(step)
    time.sleep(30)
    application.run('lap', 'undisturbed')
    memory, descriptors = usage(ring)

    restarted.stop()
    relaunch(ring, restarted)
    application.run('lap', 'restart')
    # The server has just got its leadership back, and the delays of that must not count for the next step.
    time.sleep(30)
    application.run('lap', 'after the restart')

    ring.erase(replaced)
    relaunch(ring, replaced)
    application.run('lap', 'replaced disk')

    backup = ring.work / 'ring.backup'
    ring.kringle('backup', backup, timeout=STEP_TIMEOUT)
    application.run('lap', f'backup of {backup.stat().st_size / 1e9:.1f} GB')
    application.run('stop-load')
    later_memory, later_descriptors = usage(ring)
    ring.kringle('backup', '--verify', backup, timeout=STEP_TIMEOUT)
    backup.unlink()

    for step in ('get-records', 'count-records', 'work-tasks', 'consume-messages'):
        application.run(step)
    check(not application.steps_with_failed_calls, f'calls have failed in: {application.steps_with_failed_calls}')
    check(later_memory <= MAX_GROWTH * memory, f'the memory has grown from {memory} to {later_memory} MiB')
    check(later_descriptors <= MAX_GROWTH * descriptors + SPARE_DESCRIPTORS,
          f'the descriptors have grown from {descriptors} to {later_descriptors}')
