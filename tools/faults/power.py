"""Cuts the power of random sets of nodes under load, and audits what the ring has acknowledged."""
import collections
import contextlib
import fcntl
import json
import os
import random
import shutil
import signal
import struct
import subprocess
import threading
import time
import urllib.parse

from archive import CannotStart, report
from load import Load
from ring import TIMEOUT, await_true, check, check_equal
from servers import need

DISK_BYTES = 4 << 30
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2

# With the durability os, a majority's cut may take what was acknowledged this long before it. Seconds.
LOSS_WINDOW = 2
# A response that was under way at a cut arrives this much later. Seconds.
RESPONSE_DELAY = 0.5
# The longest pause before the next node returns, which lets the others elect a leader without it. Seconds.
RETURN_DELAY = 8
# The pause between operations that cost much space or time to audit. Seconds.
SLOW_PACE = 0.5
# A token is older than the loss window when it is revoked, so that its creation cannot be lost with its revocation.
LIVE_TOKENS = 12
# A node blocks an address that sends ten invalid tokens.
TRIED_TOKENS = 5
FINDING = 'possible-loss'


class Disk:
    """An ext4 on a loop device, which holds the data directory of a node."""

    def __init__(self, ring, node):
        self.image = ring.work / f'{node.name}.ext4'
        self.directory = node.data
        files = node.data.rename(ring.work / f'{node.name}.files')
        node.data.mkdir()
        with self.image.open('wb') as image:
            image.truncate(DISK_BYTES)
        subprocess.run([need('mkfs.ext4', 'e2fsprogs'), '-q', '-E', 'lazy_journal_init', self.image], check=True)
        self.mount()
        ring.resources.callback(subprocess.run, ['umount', '--lazy', self.directory])
        # Not synced, as after an operator's cp.
        shutil.copytree(files, node.data, dirs_exist_ok=True)

    def mount(self):
        if subprocess.run(['mount', '-o', 'loop,noinit_itable', self.image, self.directory]).returncode:
            raise CannotStart('cannot mount a loop device: run as root')

    def cut(self):
        """Ends the file system without writing its cached pages or its journal."""
        descriptor = os.open(self.directory, os.O_RDONLY)
        try:
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack('I', EXT4_GOING_FLAGS_NOLOGFLUSH))
        finally:
            os.close(descriptor)

    def restore(self):
        await_true(lambda: subprocess.run(['umount', self.directory]).returncode == 0, 'the disk to be unused')
        self.mount()


class Acknowledged(list):
    """A list that remembers when each item was appended."""

    def __init__(self):
        super().__init__()
        self.times = []

    def append(self, item):
        self.times.append(time.monotonic())
        super().append(item)

    def outside(self, periods):
        return [item for item, at in zip(self, self.times) if not any(start <= at <= end for start, end in periods)]


def blob(number):
    """Is too large to be stored in a record."""
    return f'{number},' * 40_000


class AuditedLoad(Load):
    """Adds clients for the other features, and excuses losses in the given periods."""

    def __init__(self, ring):
        super().__init__(ring)
        self.done = {name: Acknowledged() for name in self.done}
        self.slow = {name: Acknowledged() for name in ('blobs', 'delayed tasks')}
        self.excused_periods = []
        # No power cut excuses a fault in these.
        self.versions = []
        self.fencing_tokens = []
        self.revoked = []
        self.live_tokens = collections.deque()
        self.producers += [threading.Thread(target=self.repeat, args=(step, self.stop_producing), daemon=True)
                           for step in (self.overwrite, self.lock, self.revoke, self.put_blob, self.delay_task)]

    def overwrite(self, number):
        self.versions.append(self.ring.send('PUT', '/v1/kv/overwritten', number).headers['ETag'])

    def lock(self, _):
        response = self.ring.send('POST', '/v1/leases/lock?ttl=2s', expect=(201, 409))
        if response.status == 201:
            self.fencing_tokens.append(response.json()['token'])
            self.ring.send('DELETE', f'/v1/leases/lock/{self.fencing_tokens[-1]}', expect=(204, 409))

    def revoke(self, number):
        time.sleep(SLOW_PACE)
        body = json.dumps({'name': f'load-{number}', 'roles': ['read']})
        self.live_tokens.append(self.ring.send('POST', '/v1/tokens', body).json())
        if len(self.live_tokens) > LIVE_TOKENS:
            token = self.live_tokens.popleft()
            if self.ring.send('DELETE', f'/v1/tokens/{token["id"]}', expect=(204, 404)).status == 204:
                self.revoked.append(token)

    def put_blob(self, number):
        time.sleep(SLOW_PACE)
        self.ring.send('POST', f'/v1/blobs?name=load-{number}', blob(number))
        self.slow['blobs'].append(number)

    def delay_task(self, number):
        """Nobody would miss a lost task that has already run."""
        time.sleep(SLOW_PACE)
        self.slow['delayed tasks'].append(self.ring.send('POST', '/v1/queues/idle/tasks?in=24h', number).json()['id'])

    def audit(self):
        self.stop_producing.set()
        self.await_clients(lambda: not any(thread.is_alive() for thread in self.producers), 'the producers to stop')
        for name in ('writes', 'increments', 'messages', 'tasks'):
            self.done[name] = self.done[name].outside(self.excused_periods)
        blobs, delayed = (self.slow[name].outside(self.excused_periods) for name in ('blobs', 'delayed tasks'))
        others = {'blobs': blobs, 'delayed tasks': delayed, 'versions': self.versions,
                  'fencing tokens': self.fencing_tokens, 'revocations': self.revoked}
        report(f'auditing {self.summary()}, ' + ', '.join(f'{len(each)} {name}' for name, each in others.items()))
        check(all(others.values()), 'a client has completed nothing')
        self.finish()
        self.verify()
        lost = set(self.done['messages']) - await_true(self.stored_messages, 'the messages of the topic')
        check(not lost, f'the topic has lost the messages {sorted(lost, key=int)}')
        for number in blobs:
            check(self.ring.call('GET', f'/v1/blobs/load-{number}').text == blob(number), f'blob {number} has changed')
        for task in delayed:
            check_equal(self.ring.call('GET', f'/v1/queues/idle/tasks/{task}').json()['state'], 'waiting', f'task {task}')
        repeated = [version for version, count in collections.Counter(self.versions).items() if count > 1]
        check(not repeated, f'versions were repeated: {repeated}')
        for earlier, later in zip(self.fencing_tokens, self.fencing_tokens[1:]):
            check(earlier < later, f'the fencing token {earlier} was followed by {later}')
        self.verify_revocations()

    def stored_messages(self):
        """Reads the topic again, because its consumers also got messages that were lost afterwards."""
        self.ring.send('POST', '/v1/topics/load', 'last')
        messages = set()
        deadline = time.monotonic() + TIMEOUT
        with contextlib.closing(self.ring.events(self.ring.nodes[0], '/v1/topics/load?from=oldest')) as events:
            for event in events:
                check(time.monotonic() < deadline, f'waited {TIMEOUT} s for the last message of the topic')
                if event.get('event') == 'message':
                    messages.add(event['data'])
                    if event['data'] == 'last':
                        return messages
        return None

    def verify_revocations(self):
        valid = set()
        query = ''
        while query is not None:
            page = self.ring.call('GET', f'/v1/tokens{query}').json()
            valid.update(token['id'] for token in page['tokens'])
            query = f'?after={urllib.parse.quote(page["next"])}' if page.get('next') else None
        check(valid, 'the ring lists no tokens')
        returned = valid & {token['id'] for token in self.revoked}
        check(not returned, f'revoked tokens are valid again: {sorted(returned)}')
        for token in self.revoked[:TRIED_TOKENS]:
            self.ring.call('GET', '/v1/kv/overwritten', token=token['token'], expect=(401,))


def cut(victims, disks):
    """Stops the processes first, because after a real cut none of them sees an error of its disk."""
    for node in victims:
        os.killpg(node.process.pid, signal.SIGSTOP)
    for node in victims:
        disks[node].cut()
    for node in victims:
        node.kill()


def has_recovered(ring):
    health = ring.health()
    return all(f'[{FINDING}]' in line for line in health['problems'] + health['risks'])


def run(ring, durability):
    report(f'{ring.options.cuts} cuts with --seed {ring.options.seed}')
    choices = random.Random(ring.options.seed)
    disks = {node: Disk(ring, node) for node in ring.nodes}
    for node in ring.nodes:
        # The processes end before the optimizing compiler pays off.
        node.environment = {'KRINGLE_DURABILITY': durability, 'KRINGLE_JAVA_OPTS': '-XX:TieredStopAtLevel=1'}
        node.reuses_connections = True
    ring.start()
    window = LOSS_WINDOW * ring.slowdown
    with AuditedLoad(ring) as load:
        for number in range(1, ring.options.cuts + 1):
            load.await_progress()
            time.sleep(window + choices.uniform(0, 2))
            victims = choices.sample(ring.nodes, choices.randint(1, len(ring.nodes)))
            began = time.monotonic()
            cut(victims, disks)
            may_lose = durability == 'os' and 2 * len(victims) > len(ring.nodes)
            if may_lose:
                load.excused_periods.append((began - window, time.monotonic() + RESPONSE_DELAY))
            report(f'cut {number} of {", ".join(node.name for node in victims)}, after {load.summary()}')
            for node in victims:
                time.sleep(choices.uniform(0, RETURN_DELAY) * choices.randint(0, 1))
                disks[node].restore()
                node.launch()
            ring.await_whole()
            await_true(lambda: has_recovered(ring), 'the ring to recover')
            if may_lose:
                await_true(lambda: ring.findings(FINDING), f'the finding {FINDING}')
                ring.call('POST', '/v1/ring/dismiss-loss', expect=(204,))
                await_true(lambda: FINDING not in ring.call('GET', '/v1/ring/nodes').text, f'the end of {FINDING}')
            else:
                check(FINDING not in ring.call('GET', '/v1/ring/nodes').text, f'the status has the finding {FINDING}')
        load.await_progress()
        check(not any(ring.findings('data-set-aside', node) for node in ring.nodes), 'a replica was set aside')
        load.audit()
