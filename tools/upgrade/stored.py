"""Data of every kind that the old version stores and the new version must understand. Add each new kind here."""
import contextlib
import json
import subprocess
import time
from pathlib import Path

from ring import TIMEOUT, Failure, await_true, check, check_equal

RECORDS = 50
HOUR_MILLIS = 3_600_000
BLOB = ','.join(map(str, range(20_000)))


class StoredData:
    def __init__(self, ring):
        self.ring = ring
        self.call = ring.call

    def create(self, home):
        call = self.call
        self.versions = [call('PUT', f'/v1/kv/record/{i}', f'<{i}/>', {'Content-Type': 'text/xml'}).headers['ETag']
                         for i in range(RECORDS)]
        call('PUT', '/v1/kv/expiring?ttl=1h', 'soon')
        call('PUT', '/v1/kv/deleted', 'gone')
        call('DELETE', '/v1/kv/deleted', expect=(204, 404))
        self.deleted_version = call('GET', '/v1/kv/deleted', expect=(404,)).headers['ETag']
        call('PUT', '/v1/kv/fenced', 'guarded', {'Kringle-Fence': '42'})
        self.counter = call('POST', '/v1/counters/counter?by=7').json()['value']

        for number in range(1, 11):
            call('POST', '/v1/topics/idle', str(number), {'Idempotency-Key': str(number)})
        for kind in ('durable', 'group'):
            await_true(lambda: self.acknowledge_half(kind), f'the {kind} subscription to acknowledge')

        self.delayed = call('POST', '/v1/queues/idle/tasks?in=1h&unique=later', 'later').json()['id']
        self.due = call('POST', '/v1/queues/idle/tasks?unique=now', 'now').json()['id']
        call('PUT', '/v1/queues/ticks/schedules/tick?every=1s&overlaps', 'tick')

        self.lease = call('POST', '/v1/leases/lock?ttl=1h').json()['token']
        call('PUT', '/v1/pools/pool/resources/only')
        self.pool_lease = call('POST', '/v1/pools/pool?ttl=1h').json()['token']

        self.reader, self.revoked = (
            call('POST', '/v1/tokens', json.dumps({'name': name, 'roles': ['read'], 'keys': ['record/']})).json()
            for name in ('reader', 'revoked'))
        call('DELETE', f'/v1/tokens/{self.revoked["id"]}', expect=(204, 404))

        call('POST', '/v1/blobs?name=blob', BLOB, expect=(201,))

        call('PUT', '/v1/caches/prices/apple?ttl=1h&max-bytes=1000000', '5')

        self.run_saga(home, 'begin')

    def verify(self):
        """Checks the data without consuming it."""
        call = self.call
        for i, version in enumerate(self.versions):
            record = call('GET', f'/v1/kv/record/{i}', token=self.reader['token'])
            check_equal((record.text, record.headers['ETag'], record.headers['Content-Type']),
                        (f'<{i}/>', version, 'text/xml'), f'record/{i}')
        ttl = call('GET', '/v1/expiry/expiring').json().get('ttlMillis', 0)
        check(HOUR_MILLIS / 2 < ttl < HOUR_MILLIS, f'a time to live of one hour is now {ttl} ms')
        check_equal(call('GET', '/v1/kv/deleted', expect=(404,)).headers['ETag'], self.deleted_version,
                    'the version of a deleted record')
        call('PUT', '/v1/kv/fenced', 'stale', {'Kringle-Fence': '41'}, expect=(412,))
        check_equal(call('GET', '/v1/kv/counter').text, str(self.counter), 'the counter')

        for task, body in ((self.delayed, 'later'), (self.due, 'now')):
            status = call('GET', f'/v1/queues/idle/tasks/{task}').json()
            # The baseline sends the body as text.
            stored = status['body'] if isinstance(status['body'], str) else status['body']['value']
            check_equal((status['state'], stored), ('waiting', body), f'the task {body}')
            check_equal(call('POST', f'/v1/queues/idle/tasks?unique={body}', body).json()['id'], task,
                        'the task with a used unique key')
        added = self.scheduled()
        await_true(lambda: self.scheduled() > added, 'the schedule to add a task')

        for name, token in (('lock', self.lease), ('pool', self.pool_lease)):
            call('POST', f'/v1/leases/{name}/{token}/renew')
        call('POST', '/v1/leases/lock?ttl=1h', expect=(409,))
        call('POST', '/v1/pools/pool?ttl=1h', expect=(409,))

        call('GET', '/v1/kv/counter', token=self.reader['token'], expect=(403,))
        call('GET', '/v1/kv/record/0', token=self.revoked['token'], expect=(401,))
        check_equal(call('GET', '/v1/sagas/trip/1').json()['state'], 'running', 'the state of the saga')
        check(call('GET', '/v1/blobs/blob').text == BLOB, 'the content of the blob has changed')
        check_equal(call('GET', '/v1/caches/prices/apple').text, '5', 'the cached value')
        check_equal([(cache['name'], cache['entries']) for cache in call('GET', '/v1/caches').json()['caches']],
                    [('prices', 1)], 'the totals of the caches')

    def resume(self, home):
        """Continues the work that the old version left unfinished."""
        for kind in ('durable', 'group'):
            check_equal(await_true(lambda: self.read_rest(kind), f'the {kind} subscription to resume'),
                        set(range(6, 11)), f'the messages after the position of the {kind} subscription')
        self.call('DELETE', f'/v1/leases/lock/{self.lease}', expect=(204, 409))
        check(self.call('POST', '/v1/leases/lock?ttl=1h').json()['token'] > self.lease, 'a fencing token went backwards')
        self.run_saga(home, 'finish')
        check_equal(self.call('GET', '/v1/sagas/trip/1').json()['state'], 'completed', 'the state of the saga')

    def scheduled(self):
        return self.call('GET', '/v1/queues/ticks/schedules/tick').json()['added']

    def subscription(self, query):
        """Yields events until a deadline, which the stream's heartbeats let this loop notice."""
        deadline = time.monotonic() + TIMEOUT
        with contextlib.closing(self.ring.events(self.ring.nodes[0], f'/v1/topics/idle?acknowledge&{query}')) as events:
            for event in events:
                check(time.monotonic() < deadline, f'waited {TIMEOUT} s for the messages of the subscription {query}')
                yield event

    def acknowledge_half(self, kind):
        for event in self.subscription(f'{kind}=idle&from=oldest'):
            if event.get('event') == 'subscribed':
                path = json.loads(event['data'])['answers']
            elif event.get('event') == 'message' and event['id'] == '5':
                self.ring.send('POST', f'{path}/5?upto', node=self.ring.nodes[0])
                # A position is committed within a second, and no event reports it.
                time.sleep(3)
                return True
        return False

    def read_rest(self, kind):
        received = set()
        for event in self.subscription(f'{kind}=idle'):
            if event.get('event') == 'message':
                received.add(int(event['data']))
                if received >= set(range(6, 11)):
                    return received
        return None

    def run_saga(self, home, phase):
        """Saga steps run only in Java, so an embedded node joins the ring for a moment."""
        program = Path(__file__).with_name('SagaNode.java')
        with (self.ring.work / f'saga-{phase}.log').open('w') as log:
            try:
                subprocess.run(['java', '-XX:TieredStopAtLevel=1', '-cp', home / 'lib/*', program, self.ring.seeds, phase],
                               stdout=log, stderr=log, timeout=2 * TIMEOUT, check=True)
            except subprocess.SubprocessError as problem:
                raise Failure(f'an embedded node could not {phase} the saga: {problem}') from problem
        self.ring.await_whole()
