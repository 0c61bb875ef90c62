"""Data of every kind that one version stores and every later version must understand. Add each new kind here.

The committed directories and backups hold what this file wrote at their time. So leave the data of an existing kind as
it is, and add a class to KINDS instead: data is checked only for the kinds that it was written with.

Times to live, retention, delays, leases and idempotency keys count only while the ring runs. Nothing here expires by
the calendar, so the committed directories are valid in any year. A restore counts the age of its backup.
"""
import functools
import json
import time
from collections.abc import Callable
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any

from archive import report
from builds import Build, run_logged
from parallel import run_all
from ring import Ring, Unavailable, await_true, check, check_equal
from streams import Json, Stream, serving

DAY_MILLIS = 86_400_000
CENTURY_DAYS = 36_500
DECADE_DAYS = 3_650


def compressible(kilobytes: int) -> str:
    """Returns a text that takes little room in a zip file, but shows any part that is missing or out of place."""
    return ''.join(f'{number:.<1000}' for number in range(kilobytes))


def stated_format(ring: Ring) -> int:
    return int(json.loads((ring.nodes[0].data / 'identity.json').read_text())['format'])


def check_remaining(millis: int, days: int, what: str) -> None:
    check((days - 1) * DAY_MILLIS < millis <= days * DAY_MILLIS, f'{what} of {days} days is now {millis} ms')


def text_of(payload: str | Json) -> str:
    """Format 1 sends the body and the result of a task as plain text."""
    return payload if isinstance(payload, str) else payload['value']


class Kind:
    """One kind of data. Its names start with self.name, and self.saved has what the ring chose for it, as JSON."""

    FIRST_FORMAT = 1

    def __init__(self, data: 'StoredData', saved: Json) -> None:
        self.ring = data.ring
        self.call = data.ring.call
        self.name = data.name
        self.is_restored = data.is_restored
        self.began = data.began
        self.saved = saved

    def create(self, build: Build) -> None:
        raise NotImplementedError

    def verify(self, build: Build) -> None:
        """Checks the data without consuming it."""
        raise NotImplementedError

    def resume(self, build: Build) -> None:
        """Continues the work that was left unfinished. Afterwards, verify no longer holds."""

    def get(self, path: str) -> Any:
        return self.call('GET', path).json()


class Records(Kind):
    VALUES = {**{str(i): f'<{i}/>' for i in range(50)}, 'large': compressible(600)}

    def create(self, build: Build) -> None:
        call, kv = self.call, f'/v1/kv/{self.name}'
        self.saved['versions'] = {
            key: call('PUT', f'{kv}/record/{key}', value, {'Content-Type': 'text/xml'}).headers['ETag']
            for key, value in self.VALUES.items()}
        call('PUT', f'{kv}/deleted', 'gone')
        call('DELETE', f'{kv}/deleted', expect=(204, 404))
        self.saved['deleted'] = call('GET', f'{kv}/deleted', expect=(404,)).headers['ETag']
        call('PUT', f'{kv}/fenced', 'guarded', {'Kringle-Fence': '42'})
        self.saved['counter'] = call('POST', f'/v1/counters/{self.name}/counter?by=7').json()['value']

    def verify(self, build: Build) -> None:
        call, kv = self.call, f'/v1/kv/{self.name}'
        for key, value in self.VALUES.items():
            record = call('GET', f'{kv}/record/{key}')
            check(record.text == value, f'record/{key} has changed to {record.text[:100]!r}')
            check_equal(record.headers['Content-Type'], 'text/xml', f'the content type of record/{key}')
            version, saved = record.headers['ETag'], self.saved['versions'][key]
            if self.is_restored:
                check(int(version.strip('"')) > int(saved.strip('"')), f'record/{key} was restored as {version}')
            else:
                check_equal(version, saved, f'the version of record/{key}')
        check_equal(self.get(f'/v1/kv:count?prefix={self.name}/record/')['count'], len(self.VALUES), 'the count')
        deleted = call('GET', f'{kv}/deleted', expect=(404,))
        if not self.is_restored:
            check_equal(deleted.headers['ETag'], self.saved['deleted'], 'the version of a deleted record')
        call('PUT', f'{kv}/fenced', 'stale', {'Kringle-Fence': '41'}, expect=(412,))
        check_equal(call('GET', f'{kv}/counter').text, str(self.saved['counter']), 'the counter')

    def resume(self, build: Build) -> None:
        path = f'/v1/kv/{self.name}/record/large'
        self.call('PUT', path, 'small', {'If-Match': self.call('GET', path).headers['ETag']}, expect=(200, 412))
        check(self.call('GET', path).text == 'small', 'a write with the current version had no effect')


class Expiry(Kind):
    def create(self, build: Build) -> None:
        call, kv, expiry = self.call, f'/v1/kv/{self.name}/ttl', f'/v1/expiry/{self.name}/ttl'
        call('PUT', f'{kv}/initial?ttl={CENTURY_DAYS}d', 'initial')
        call('PUT', f'{kv}/added', 'added')
        call('PUT', f'{expiry}/added?ttl={CENTURY_DAYS}d')

        def remove_in_time() -> bool:
            call('PUT', f'{kv}/removed?ttl=2s', 'removed')
            return call('DELETE', f'{expiry}/removed', expect=(204, 404)).status == 204

        await_true(remove_in_time, 'a time to live to be removed')
        # Once this has expired, so has the time that was removed.
        call('PUT', f'{kv}/expired?ttl=2s', 'expired')
        self.await_expired('expired')

    def verify(self, build: Build) -> None:
        for key in ('initial', 'added'):
            ttl = self.get(f'/v1/expiry/{self.name}/ttl/{key}').get('ttlMillis', 0)
            check_remaining(ttl, CENTURY_DAYS, f'the {key} time to live')
        check_equal(self.get(f'/v1/expiry/{self.name}/ttl/removed').get('ttlMillis'), None, 'a removed time to live')
        self.call('GET', f'/v1/kv/{self.name}/ttl/expired', expect=(404,))
        self.check_listed(['added', 'initial', 'removed'])

    def resume(self, build: Build) -> None:
        self.call('DELETE', f'/v1/expiry/{self.name}/ttl/initial')
        for key in ('added', 'removed'):
            self.call('PUT', f'/v1/expiry/{self.name}/ttl/{key}?ttl=100ms', expect=(204, 404))
            self.await_expired(key)
        self.check_listed(['initial'])

    def await_expired(self, key: str) -> None:
        await_true(lambda: self.call('GET', f'/v1/kv/{self.name}/ttl/{key}', expect=(200, 404)).status == 404,
                   f'ttl/{key} to expire')

    def check_listed(self, values: list[str]) -> None:
        prefix = f'{self.name}/ttl/'
        keys = [prefix + value for value in values]
        records = self.list_all(f'/v1/kv?prefix={prefix}', 'records')
        check_equal([(record['key'], record['value']) for record in records], list(zip(keys, values, strict=True)),
                    'the listed records')
        check_equal(self.list_all(f'/v1/kv:keys?prefix={prefix}', 'keys'), keys, 'the listed keys')
        check_equal(self.get(f'/v1/kv:count?prefix={prefix}')['count'], len(keys), 'the count')

    def list_all(self, path: str, field: str) -> list[Any]:
        page = self.get(path)
        items = page[field]
        while 'next' in page:
            page = self.get(f'{path}&after={page["next"]}')
            items += page[field]
        return items


class Transaction(Kind):
    BALANCES = {'ann': '70', 'bob': '30'}

    def create(self, build: Build) -> None:
        self.call('PUT', f'/v1/kv/{self.name}/balance/draft', '100')
        self.transact([*({'put': f'{self.name}/balance/{key}', 'value': value} for key, value in self.BALANCES.items()),
                       {'delete': f'{self.name}/balance/draft'}])

    def verify(self, build: Build) -> None:
        results = self.transact([{'get': f'{self.name}/balance/{key}'} for key in (*self.BALANCES, 'draft')])
        check_equal([result.get('value') for result in results], [*self.BALANCES.values(), None], 'the balances')

    def resume(self, build: Build) -> None:
        """Fails if the committed transaction has left a key locked."""
        self.transact([{'put': f'{self.name}/balance/{key}', 'value': '50'} for key in self.BALANCES])
        for key in self.BALANCES:
            check_equal(self.call('GET', f'/v1/kv/{self.name}/balance/{key}').text, '50', f'the balance of {key}')

    def transact(self, operations: list[Json]) -> list[Json]:
        return self.call('POST', '/v1/transactions', json.dumps({'then': operations})).json()['results']


class TopicKind(Kind):
    def publish(self, topic: str, key: object, message: str) -> int:
        return self.call('POST', f'/v1/topics/{topic}', message, {'Idempotency-Key': str(key)}).json()['sequence']

    def status(self, topic: str) -> Json:
        return self.get(f'/v1/topics/{topic}/status')

    def read(self, topic: str, query: str, last: int) -> dict[int, str]:
        """Returns the messages up to the last by their numbers, and acknowledges them if the query says so."""
        received: dict[int, str] = {}

        def read_on() -> bool:
            with Stream(self.ring, f'/v1/topics/{topic}?{query}') as stream:
                for event in stream.messages():
                    received[int(event['id'].partition('@')[0])] = event['data']
                    if 'acknowledge' in query:
                        stream.acknowledge(event)
                    if received.keys() >= set(range(min(received), last + 1)) and last in received:
                        break
            return True

        await_true(read_on, f'the messages of {topic}?{query}')
        return received


class Messages(TopicKind):
    # Above 900 KiB, a message is stored in chunks. The last one begins like the list of such chunks.
    MESSAGES = {1: 'first', 2: compressible(1500), 3: '\0kringle:pieces\0 is only text'}
    RETENTION = {'items': 500, 'bytes': 9_000_000, 'ageMillis': CENTURY_DAYS * DAY_MILLIS}

    def create(self, build: Build) -> None:
        topic = f'{self.name}-messages'
        self.call('PUT', f'/v1/topics/{topic}/retention?items=500&bytes=9000000&age={CENTURY_DAYS}d')
        self.publish(topic, 1, self.MESSAGES[1])
        self.read(topic, 'durable=reader&from=oldest&acknowledge', 1)
        await_true(lambda: self.status(topic)['durables'], 'the durable subscription to be stored')
        for number in (2, 3):
            self.publish(topic, number, self.MESSAGES[number])

    def verify(self, build: Build) -> None:
        topic = f'{self.name}-messages'
        check_equal(self.publish(topic, 1, self.MESSAGES[1]), 1, 'the number of a repeated message')
        status = self.status(topic)
        check_equal({key: status['retention'][key] for key in self.RETENTION}, self.RETENTION, 'the retention')
        check_equal((status['firstSequence'], status['lastSequence']), (1, 3), 'the retained messages')
        self.check_received(self.read(topic, 'from=oldest', 3), 1)

    def resume(self, build: Build) -> None:
        topic = f'{self.name}-messages'
        self.check_received(self.read(topic, 'durable=reader&acknowledge', 3), 2)
        check_equal(self.publish(topic, 4, 'next'), 4, 'the number of the next message')

    def check_received(self, received: dict[int, str], first: int) -> None:
        for number in range(first, 4):
            message = received.get(number, '')
            check(message == self.MESSAGES[number],
                  f'message {number} has {len(message)} characters, and begins with {message[:50]!r}')


class Consumers(TopicKind):
    """Each consumer has a topic to itself, so that the other cannot keep its messages for it."""

    CONSUMERS = ('durable', 'group')

    def create(self, build: Build) -> None:
        for kind in self.CONSUMERS:
            for number in range(1, 6):
                self.publish(f'{self.name}-{kind}', number, str(number))
            await_true(lambda kind=kind: self.acknowledge_five(kind), f'the {kind} consumer to acknowledge')
            for number in range(6, 11):
                self.publish(f'{self.name}-{kind}', number, str(number))

    def acknowledge_five(self, kind: str) -> bool:
        with Stream(self.ring, f'/v1/topics/{self.name}-{kind}?{kind}=idle&from=oldest&acknowledge') as stream:
            for event in stream:
                if event.get('event') == 'message':
                    stream.acknowledge(event)
                elif self.positions(kind) == [('idle', 5, 0)]:
                    return True
        return False

    def positions(self, kind: str) -> list[tuple[str, int, int]]:
        return [(each['name'], each['offset'], each['lag']) for each in self.status(f'{self.name}-{kind}')[f'{kind}s']]

    def verify(self, build: Build) -> None:
        for kind in self.CONSUMERS:
            topic = f'{self.name}-{kind}'
            if build.keeps_backlogs:
                self.await_hold(topic)
            lag = max(10, self.status(topic)['lastSequence']) - 5
            check_equal(self.positions(kind), [('idle', 5, lag)], f'the name, offset and lag of the {kind} consumer')

    def await_hold(self, topic: str) -> None:
        """Publishes until a tiny quota is full, which shows that the topic keeps a backlog.

        A consumer from format 1 must get its hold unasked. Reading the topic's status would place it, so this is first.
        """
        number = 11

        def is_backlog_full() -> bool:
            nonlocal number
            try:
                self.ring.send('POST', f'/v1/topics/{topic}', str(number), {'Idempotency-Key': str(number)})
            except Unavailable as problem:
                if 'backlog' not in str(problem):
                    raise
                return True
            number += 1
            return False

        self.call('PUT', f'/v1/topics/{topic}/retention?backlog-bytes=1')
        await_true(is_backlog_full, f'{topic} to keep the messages of its idle consumer')
        self.call('PUT', f'/v1/topics/{topic}/retention?backlog-bytes={1 << 30}')

    def resume(self, build: Build) -> None:
        for kind in self.CONSUMERS:
            topic = f'{self.name}-{kind}'
            last = self.outgrow_retention(topic) if build.keeps_backlogs else 10
            check_equal(self.read(topic, f'{kind}=idle&acknowledge', last), {n: str(n) for n in range(6, last + 1)},
                        f'the messages after the position of the {kind} consumer')

    def outgrow_retention(self, topic: str) -> int:
        """Leaves the backlog as the only reason to keep messages, and returns the number of the last."""
        self.call('PUT', f'/v1/topics/{topic}/retention?items=2')
        last = self.status(topic)['lastSequence']
        for number in range(last + 1, last + 11):
            last = self.publish(topic, number, str(number))
        await_true(lambda: self.status(topic)['firstSequence'] > 1, f'{topic} to remove acknowledged messages')
        return last


class DeadLetter(TopicKind):
    def create(self, build: Build) -> None:
        topic = f'{self.name}-poison'
        self.publish(topic, 1, 'poison')

        def ignore_message() -> bool:
            query = 'group=picky&from=oldest&acknowledge&max-attempts=1&ack-timeout=1s&retry-delay=10ms'
            with Stream(self.ring, f'/v1/topics/{topic}?{query}') as stream:
                return any(self.letters() and self.status(topic)['groups'][0]['lag'] == 0 for _ in stream)

        await_true(ignore_message, 'a dead letter')

    def letters(self) -> list[Json]:
        return self.get(f'/v1/topics/{self.name}-poison/groups/picky/dead-letters')['messages']

    def verify(self, build: Build) -> None:
        check_equal([(letter['value'], letter['failure']['sequence'], letter['failure']['attempts'])
                     for letter in self.letters()], [('poison', 1, 1)], 'the dead letters')

    def resume(self, build: Build) -> None:
        topic = f'{self.name}-poison'
        self.call('POST', f'/v1/topics/{topic}/groups/picky/dead-letters?message=1')
        check_equal(self.read(topic, 'group=picky&acknowledge', 2), {2: 'poison'}, 'the republished dead letter')


class Tasks(Kind):
    WAITING = {'delayed': f'&in={DECADE_DAYS}d', 'due': '', 'lane-1': '&lane=ann', 'lane-2': '&lane=ann'}

    def create(self, build: Build) -> None:
        for body in ('done', 'dead'):
            self.saved[body] = self.enqueue(body, '')
        with serving(self.ring, f'/v1/queues/{self.name}/work',
                     lambda task: ('', 'its result') if task['value'] == 'done' else ('?failed&no-retry', 'its fault')):
            for body in ('done', 'dead'):
                self.await_state(body, body)
        # The queue would hand new tasks to the worker until it learns of the disconnect.
        await_true(lambda: self.get(f'/v1/queues/{self.name}')['nodes'] == 0, 'the worker to be gone')
        for body, options in self.WAITING.items():
            self.saved[body] = self.enqueue(body, options)

    def verify(self, build: Build) -> None:
        for body, options in self.WAITING.items():
            task = self.task(body)
            check_equal((task['state'], text_of(task['body'])), ('waiting', body), f'the task {body}')
            check_equal(self.enqueue(body, options), self.saved[body], f'the task with the unique key {body}')
        done, dead = self.task('done'), self.task('dead')
        check_equal((done['state'], text_of(done['result'])), ('done', 'its result'), 'the finished task')
        check_equal(self.enqueue('done', ''), self.saved['done'], 'the task with the unique key done')
        check_equal((dead['state'], text_of(dead['body'])), ('dead', 'dead'), 'the dead task')
        check('its fault' in dead['reason'], f'the reason of the dead task is now {dead["reason"]!r}')
        queue = self.get(f'/v1/queues/{self.name}')
        check_equal((queue['waiting'], queue['running'], queue['dead']), (4, 0, 1), 'waiting, running and dead tasks')

    def resume(self, build: Build) -> None:
        def work(task: Json) -> tuple[str, str]:
            if task['value'] == 'lane-2':
                check_equal(self.task('lane-1')['state'], 'done', 'the earlier task of the lane')
            return '', task['value']

        self.call('POST', f'/v1/queues/{self.name}/tasks/{self.saved["dead"]}/retry', expect=(204, 409))
        with serving(self.ring, f'/v1/queues/{self.name}/work?concurrency=8', work):
            for body in ('due', 'lane-1', 'lane-2', 'dead'):
                self.await_state(body, 'done')
                check_equal(text_of(self.task(body)['result']), body, 'the body that the worker got')
        check_equal(self.task('delayed')['state'], 'waiting', 'the state of the delayed task')

    def enqueue(self, body: str, options: str) -> str:
        return self.call('POST', f'/v1/queues/{self.name}/tasks?unique={body}{options}', body).json()['id']

    def task(self, body: str) -> Json:
        return self.get(f'/v1/queues/{self.name}/tasks/{self.saved[body]}')

    def await_state(self, body: str, state: str) -> None:
        await_true(lambda: self.task(body)['state'] == state, f'the task {body} to be {state}')


class Schedules(Kind):
    def create(self, build: Build) -> None:
        self.call('PUT', f'/v1/queues/{self.name}-ticks/schedules/tick?every=1s&overlaps', 'tick')
        self.call('PUT', f'/v1/queues/{self.name}-ticks/schedules/yearly?cron=30+9+1+1+*&zone=Asia/Tokyo', 'yearly')

    def verify(self, build: Build) -> None:
        path = f'/v1/queues/{self.name}-ticks/schedules'
        times = self.get(f'{path}/yearly')['times']
        check('30 9 1 1 *' in times and 'Asia/Tokyo' in times, f'the times of the yearly schedule are now {times}')
        added = self.get(f'{path}/tick')['added']
        await_true(lambda: self.get(f'{path}/tick')['added'] > added, 'the schedule to add a task')


class Leases(Kind):
    def create(self, build: Build) -> None:
        self.call('PUT', f'/v1/pools/{self.name}-pool/resources/only')
        for name, path in self.paths().items():
            self.saved[name] = self.call('POST', f'{path}?ttl=24h').json()['token']

    def paths(self) -> dict[str, str]:
        return {'lock': f'/v1/leases/{self.name}-lock', 'pool': f'/v1/pools/{self.name}-pool'}

    def verify(self, build: Build) -> None:
        for name, path in self.paths().items():
            renew = f'/v1/leases/{self.name}-{name}/{self.saved[name]}/renew'
            if self.is_restored:
                self.call('POST', renew, expect=(409,))
            else:
                self.call('POST', renew)
                self.call('POST', f'{path}?ttl=1h', expect=(409,))

    def resume(self, build: Build) -> None:
        for name, path in self.paths().items():
            self.call('DELETE', f'/v1/leases/{self.name}-{name}/{self.saved[name]}', expect=(204, 409))
            token = self.call('POST', f'{path}?ttl=1h&wait=20s').json()['token']
            check(token > self.saved[name], f'the fencing token of the {name} went from {self.saved[name]} to {token}')


class Entity(Kind):
    """An account that adds each command to its state, and replies with the sum."""

    # How long an entity promises to remember an idempotency key.
    KEY_SECONDS = 600

    def create(self, build: Build) -> None:
        with self.hosting():
            self.ask(5, 'first')
            self.ask(2, 'second')

    def verify(self, build: Build) -> None:
        [timer] = self.get(f'/v1/entities/{self.name}-account/ann')['timers']
        check_equal((timer['name'], timer['command']['value']), ('interest', '100'), 'the timer')
        check_remaining(timer['remainingMillis'], DECADE_DAYS, 'a timer')
        with self.hosting():
            if time.monotonic() - self.began < self.KEY_SECONDS:
                check_equal(self.ask(5, 'first'), '5', 'the reply to a repeated command')
            else:
                report("warning: the test has outlasted the entity's idempotency key, which is not checked")
            check_equal(self.ask(0, None), '7', 'the state')

    def resume(self, build: Build) -> None:
        with self.hosting():
            check_equal(self.ask(1, 'third'), '8', 'the reply to a new command')

    def hosting(self) -> AbstractContextManager[None]:
        def handle(event: Json) -> tuple[str, str]:
            total = {'value': str(int(text_of(event.get('state', '0'))) + int(text_of(event['command'])))}
            timer = {'name': 'interest', 'delayMillis': DECADE_DAYS * DAY_MILLIS, 'command': {'value': '100'}}
            return '', json.dumps({'state': total, 'reply': total, 'timers': [] if 'state' in event else [timer]})

        return serving(self.ring, f'/v1/entity-types/{self.name}-account/commands', handle)

    def ask(self, amount: int, key: str | None) -> str:
        return call_host(self.ring, f'/v1/entities/{self.name}-account/ann?timeout=25s', str(amount), key)


class ServiceCall(Kind):
    def create(self, build: Build) -> None:
        self.charge('order-1', 'the first response')

    def verify(self, build: Build) -> None:
        check_equal(self.charge('order-1', 'a second response'), 'the first response', 'a repeated call')

    def resume(self, build: Build) -> None:
        check_equal(self.charge('order-2', 'a new response'), 'a new response', 'a new call')

    def charge(self, key: str, response: str) -> str:
        path = f'/v1/services/{self.name}-payments'
        with serving(self.ring, f'{path}?deduplicate=30d', lambda _: ('', response)):
            return call_host(self.ring, f'{path}/ann?timeout=25s', '12', key)


def call_host(ring: Ring, path: str, body: str, key: str | None) -> str:
    """Calls a service or an entity, as soon as the ring knows of its host."""
    def call() -> list[str]:
        response = ring.send('POST', path, body, {'Idempotency-Key': key} if key else {}, expect=(200, 404))
        return [response.text] if response.status == 200 else []

    return await_true(call, f'a response from {path}')[0]


class Saga(Kind):
    def create(self, build: Build) -> None:
        self.run(build, 'begin')

    def verify(self, build: Build) -> None:
        check_equal(self.get(f'/v1/sagas/{self.name}-trip/1')['state'], 'running', 'the state of the saga')

    def resume(self, build: Build) -> None:
        self.run(build, 'finish')
        check_equal(self.get(f'/v1/sagas/{self.name}-trip/1')['state'], 'completed', 'the state of the saga')

    def run(self, build: Build, phase: str) -> None:
        """Saga steps run only in Java."""
        run_logged(['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', build.libraries / '*',
                    Path(__file__).with_name('SagaNode.java'), self.ring.seeds, f'{self.name}-trip', phase],
                   self.ring.work / f'saga-{self.name}-{phase}.log', self.ring.nodes[0].environment)


class Tokens(Kind):
    def create(self, build: Build) -> None:
        self.call('PUT', f'/v1/kv/{self.name}/public/notice', 'open')
        for name in ('reader', 'revoked'):
            token = {'name': f'{self.name}-{name}', 'roles': ['read'], 'keys': [f'{self.name}/public/']}
            created = self.call('POST', '/v1/tokens', json.dumps(token)).json()
            self.saved[name] = created['token']
        self.call('DELETE', f'/v1/tokens/{created["id"]}', expect=(204, 404))

    def verify(self, build: Build) -> None:
        self.call('GET', f'/v1/kv/{self.name}/public/notice', token=self.saved['reader'])
        self.call('GET', f'/v1/kv/{self.name}/counter', token=self.saved['reader'], expect=(403,))
        self.call('GET', f'/v1/kv/{self.name}/public/notice', token=self.saved['revoked'], expect=(401,))


class Blobs(Kind):
    # Up to 4 KiB, the content is stored with the blob's description.
    CONTENTS = {'small': 'a small blob', 'large': compressible(100)}

    def create(self, build: Build) -> None:
        for name, content in self.CONTENTS.items():
            self.call('POST', f'/v1/blobs?name={self.name}-{name}', content, expect=(201,))

    def verify(self, build: Build) -> None:
        for name, content in self.CONTENTS.items():
            check(self.call('GET', f'/v1/blobs/{self.name}-{name}').text == content, f'the {name} blob has changed')


class Cache(Kind):
    def create(self, build: Build) -> None:
        self.call('PUT', f'/v1/caches/{self.name}-prices/apple?ttl={DECADE_DAYS}d&max-bytes=1000000', '5')

    def verify(self, build: Build) -> None:
        check_equal(self.call('GET', f'/v1/caches/{self.name}-prices/apple').text, '5', 'the cached value')
        caches = self.get(f'/v1/caches?prefix={self.name}-')['caches']
        check_equal([(cache['name'], cache['entries']) for cache in caches], [(f'{self.name}-prices', 1)],
                    'the totals of the caches')


class Index(Kind):
    FIRST_FORMAT = 6

    def create(self, build: Build) -> None:
        self.put('before', 10)
        fields = {'fields': [{'path': 'score', 'type': 'number'}]}
        self.call('PUT', f'/v1/indexes/{self.name}-scores/best', json.dumps(fields))
        self.put('after', [9, 11])
        self.put('mismatch', 'high')

    def put(self, key: str, score: object) -> None:
        self.call('PUT', f'/v1/kv/{self.name}-scores/{key}', json.dumps({'score': score}))

    def check_best(self, keys: list[str]) -> None:
        page = self.call('POST', f'/v1/indexes/{self.name}-scores/best/query', '{"descending": true}').json()
        check_equal([record['key'].partition('/')[2] for record in page['records']], keys, 'the best scores')

    def verify(self, build: Build) -> None:
        self.check_best(['after', 'before'])
        found = self.get(f'/v1/indexes/{self.name}-scores/best/mismatches')['mismatches']
        check_equal([each['key'] for each in found], ['mismatch'], 'the mismatches')

    def resume(self, build: Build) -> None:
        self.put('mismatch', 12)
        self.put('after', 1)
        self.check_best(['mismatch', 'before', 'after'])


class WaitingEffects(TopicKind):
    """The messages of committed transactions wait for a full topic."""

    FIRST_FORMAT = 6

    def create(self, build: Build) -> None:
        topic = f'{self.name}-effects'
        self.publish(topic, 1, '1')
        self.read(topic, 'durable=idle&from=oldest&acknowledge', 1)
        await_true(lambda: self.status(topic)['durables'], 'the durable subscription to be stored')
        self.call('PUT', f'/v1/topics/{topic}/retention?backlog-bytes=1')
        for number in range(2, 7):
            operations = [{'put': f'{topic}/{number}', 'value': ''}, {'put': f'{topic}/shared', 'value': ''},
                          {'publish': topic, 'value': str(number)}]
            self.call('POST', '/v1/transactions', json.dumps({'then': operations}))

    def verify(self, build: Build) -> None:
        check(self.status(f'{self.name}-effects')['lastSequence'] < 6, 'no effect waits')

    def resume(self, build: Build) -> None:
        topic = f'{self.name}-effects'
        self.call('PUT', f'/v1/topics/{topic}/retention?backlog-bytes={1 << 30}')
        check_equal(self.read(topic, 'from=oldest', 6), {n: str(n) for n in range(1, 7)}, 'the effects')
        check_equal(self.status(topic)['lastSequence'], 6, 'the number of messages')


KINDS: dict[str, type[Kind]] = {
    'records': Records, 'expiry': Expiry, 'transaction': Transaction, 'messages': Messages, 'consumers': Consumers,
    'dead letter': DeadLetter, 'tasks': Tasks, 'schedules': Schedules, 'leases': Leases, 'entity': Entity,
    'service call': ServiceCall, 'saga': Saga, 'tokens': Tokens, 'blobs': Blobs, 'cache': Cache,
    'index': Index, 'waiting effects': WaitingEffects}


class StoredData:
    """One set of data of every kind. A ring can hold several sets with different names.

    expected is JSON: create fills it, and another process can then check the set with it. If is_restored, the ring was
    filled from a backup with blobs and caches, and must keep what docs/guides/backup.md promises.
    """

    def __init__(self, ring: Ring, name: str, expected: Json | None = None, is_restored: bool = False) -> None:
        self.ring = ring
        self.name = name
        self.expected: Json = {kind: {} for kind in KINDS} if expected is None else expected
        self.is_restored = is_restored
        self.began = time.monotonic()

    def restored_in(self, ring: Ring) -> 'StoredData':
        restored = StoredData(ring, self.name, self.expected, is_restored=True)
        restored.began = self.began
        return restored

    def create(self, build: Build) -> None:
        for name, kind in KINDS.items():
            if kind.FIRST_FORMAT > stated_format(self.ring):
                del self.expected[name]
        self.for_each_kind(lambda kind: kind.create(build))

    def verify(self, build: Build) -> None:
        self.for_each_kind(lambda kind: kind.verify(build))

    def resume(self, build: Build) -> None:
        self.for_each_kind(lambda kind: kind.resume(build))

    def for_each_kind(self, action: Callable[[Kind], None]) -> None:
        """Runs all kinds at once, because most of them wait for timers, and reports every kind that fails."""
        run_all({f'{kind} of the set {self.name}': functools.partial(action, KINDS[kind](self, saved))
                 for kind, saved in self.expected.items()})
