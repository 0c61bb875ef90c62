"""Clients that use the ring throughout the upgrade, and remember what it acknowledged."""
import contextlib
import itertools
import json
import random
import threading

from ring import Failure, Unavailable, await_true, check, check_equal
from streams import acknowledgement

# The number of operations that every client must complete in each phase of the upgrade.
PROGRESS = 30


class Load:
    """Runs one thread per client. A client appends to its list only what the ring has acknowledged or delivered."""

    def __init__(self, ring):
        self.ring = ring
        self.done = {name: [] for name in ('writes', 'increments', 'messages', 'tasks', 'task runs',
                                           'durable deliveries', 'group deliveries')}
        self.increments_sent = 0
        self.failures = []
        self.stop_producing = threading.Event()
        self.stop_consuming = threading.Event()
        self.producers = [threading.Thread(target=self.repeat, args=(step, self.stop_producing), daemon=True)
                          for step in (self.write, self.increment, self.publish, self.enqueue)]
        self.consumers = [threading.Thread(target=self.repeat, args=(step, self.stop_consuming), daemon=True)
                          for step in (self.work, lambda _: self.consume('durable'), lambda _: self.consume('group'))]

    def __enter__(self):
        self.ring.call('PUT', '/v1/topics/load/retention?items=1000000')
        for thread in self.producers + self.consumers:
            thread.start()
        return self

    def __exit__(self, *_):
        self.stop_producing.set()
        self.stop_consuming.set()

    def repeat(self, step, stop):
        try:
            for number in itertools.count():
                with contextlib.suppress(Unavailable):
                    step(str(number))
                if stop.wait(0.02):
                    return
        except Exception as problem:  # Reported by the main thread.
            self.failures.append(problem)

    def write(self, number):
        self.ring.send('PUT', f'/v1/kv/load/{number}', number)
        self.done['writes'].append(number)

    def increment(self, _):
        try:
            self.increments_sent += 1
            self.done['increments'].append(self.ring.send('POST', '/v1/counters/load-counter').json()['value'])
        except Unavailable as problem:
            if isinstance(problem.__cause__, ConnectionRefusedError):
                self.increments_sent -= 1

    def publish(self, number):
        self.ring.send('POST', '/v1/topics/load', number)
        self.done['messages'].append(number)

    def enqueue(self, number):
        self.ring.send('POST', '/v1/queues/load/tasks', number)
        self.done['tasks'].append(number)

    def stream(self, node, path):
        return itertools.takewhile(lambda _: not self.stop_consuming.is_set(), self.ring.events(node, path))

    def work(self, _):
        node = random.choice(self.ring.nodes)
        for event in self.stream(node, '/v1/queues/load/work?concurrency=8'):
            if event.get('event') == 'serving':
                answers = json.loads(event['data'])['answers']
            elif event.get('event') == 'task':
                self.done['task runs'].append(json.loads(event['data'])['value'])
                self.ring.send('POST', f'{answers}/{event["id"]}', node=node, expect=(204, 404))

    def consume(self, kind):
        node = random.choice(self.ring.nodes)
        # Only a new subscription names its start; later ones must find the stored position.
        deliveries = self.done[f'{kind} deliveries']
        start = '' if deliveries else '&from=oldest'
        for event in self.stream(node, f'/v1/topics/load?{kind}=load&acknowledge{start}'):
            if event.get('event') == 'subscribed':
                subscribed = json.loads(event['data'])
            elif event.get('event') == 'message':
                deliveries.append(event['data'])
                self.ring.send('POST', acknowledgement(subscribed, event['id']), node=node, expect=(200, 204, 404))

    def await_clients(self, condition, what):
        def holds():
            if self.failures:
                raise Failure(f'a client failed: {self.failures[0]!r}')
            return condition()

        await_true(holds, what)

    def await_progress(self):
        """Waits until every client has done more work, so that no phase passes without load."""
        targets = {name: len(done) + PROGRESS for name, done in self.done.items()}
        for name, target in targets.items():
            self.await_clients(lambda: len(self.done[name]) >= target, f'{PROGRESS} more {name}')
        return self.summary()

    def summary(self):
        return ', '.join(f'{len(self.done[name])} {name}' for name in ('writes', 'increments', 'messages', 'tasks'))

    def finish(self):
        """Stops the producers, and checks that the consumers receive everything."""
        self.stop_producing.set()
        self.await_clients(lambda: not any(thread.is_alive() for thread in self.producers), 'the producers to stop')
        for sent, received in (('tasks', 'task runs'), ('messages', 'durable deliveries'),
                               ('messages', 'group deliveries')):
            self.await_clients(lambda: set(self.done[sent]) <= set(self.done[received]),
                               f'all acknowledged {sent} to be among the {received}')

        def is_drained():
            queue = self.ring.send('GET', '/v1/queues/load').json()
            check_equal(queue['dead'], 0, 'dead tasks')
            return queue['waiting'] == queue['running'] == 0

        self.await_clients(is_drained, 'the queue to drain')

    def verify(self):
        for number in self.done['writes']:
            check_equal(self.ring.call('GET', f'/v1/kv/load/{number}').text, number, f'the record load/{number}')
        values = self.done['increments']
        check(all(a < b for a, b in zip(values, values[1:])), 'the counter went backwards')
        counter = int(self.ring.call('GET', '/v1/kv/load-counter').text)
        check(values[-1] <= counter <= self.increments_sent,
              f'the counter is {counter} after {self.increments_sent} increments, of which one returned {values[-1]}')
