"""Numbered peer messages, writes and topic messages between two nodes, and checks that none is lost or repeated."""
import itertools
import threading
import time

from hosts import await_true, check

INTERVAL = 0.025
# Enough consecutive keys to touch every arc.
ROUNDS = 10
NAMES = (f'traffic-{number}' for number in itertools.count(1))


class RetriedCall:
    """An idempotent operation that is repeated until it is acknowledged."""

    def __init__(self, node, *operation):
        self.begin = lambda: node.begin(*operation)
        self.call = self.begin()
        self.retried = False

    def is_acknowledged(self):
        done = self.call.done()
        if done and self.call.exception():
            self.call = self.begin()
            self.retried = True
            return False
        return done


class Traffic:
    """Sends rounds of one operation of each kind, without waiting for responses, while a with block runs.

    Leaving the block waits for all operations, and verifies what the receiver got.
    """

    def __init__(self, sender, receiver):
        self.name = next(NAMES)
        self.sender = sender
        self.receiver = receiver
        self.sends, self.writes, self.publishes = [], [], []
        self.rounds = 0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def __enter__(self):
        self.receiver.call('subscribe', self.name)
        self.thread.start()
        self.await_rounds()
        return self

    def __exit__(self, failure, *_):
        try:
            if not failure:
                self.await_rounds()
        finally:
            self.stopping.set()
            self.thread.join()
        if not failure:
            self.verify()

    def text(self, number):
        return f'{self.name}/{number}'

    def run(self):
        while not self.stopping.wait(INTERVAL):
            unacknowledged = sum(not each.is_acknowledged() for each in self.writes + self.publishes)
            # A slow machine must not build up a backlog that it cannot clear.
            if unacknowledged < 200 and sum(not send.done() for send in self.sends) < 100:
                text = self.text(self.rounds)
                self.sends.append(self.sender.begin('send', self.receiver.id, text))
                self.writes.append(RetriedCall(self.sender, 'put', text, text))
                self.publishes.append(RetriedCall(self.sender, 'publish', self.name, text))
                self.rounds += 1

    def await_rounds(self):
        """Waits for the next rounds, and returns the seconds until each kind of operation had completed in all."""
        began = time.monotonic()
        numbers = range(self.rounds, self.rounds + ROUNDS)
        await_true(lambda: self.rounds >= numbers.stop, 'earlier operations to complete')
        sends, writes = self.sends[numbers.start:numbers.stop], self.writes[numbers.start:numbers.stop]
        for send in sends:
            send.wait()
        await_true(lambda: all(write.call.done() and not write.call.exception() for write in writes), 'writes')
        texts = {self.text(number) for number in numbers}
        deliveries = self.receiver.host.received[self.name]
        await_true(lambda: texts <= {text for _, text in deliveries}, 'topic messages')
        return {'peer messages': max(send.ended for send in sends) - began,
                'writes': max(write.call.ended for write in writes) - began,
                'topic messages': max(at for at, text in deliveries if text in texts) - began}

    def verify(self):
        expected = [self.text(number) for number in range(self.rounds)]
        for send in self.sends:
            send.wait()
        # The receiver has printed every message by now. Its response follows them in the same pipe, so they are read too.
        self.receiver.call('paths')
        stream = self.receiver.host.received[f'{self.sender.id}>{self.receiver.id}']
        compare([text for _, text in stream if text.startswith(f'{self.name}/')], expected, 'peer message')

        await_true(lambda: all([each.is_acknowledged() for each in self.writes + self.publishes]), 'acknowledgements')
        reads = [self.receiver.begin('get', key) for key in expected]
        compare([read.wait() for read in reads], expected, 'acknowledged write')

        deliveries = self.receiver.host.received[self.name]
        await_true(lambda: {text for _, text in deliveries} >= set(expected), 'all acknowledged topic messages')
        delivered = [text for _, text in deliveries]
        compare(sorted(delivered), sorted(expected), 'topic message')
        # A publish that failed and was repeated has no place in the order.
        repeated = {text for text, publish in zip(expected, self.publishes) if publish.retried}
        compare([text for text in delivered if text not in repeated],
                [text for text in expected if text not in repeated], 'topic message')


def compare(actual, expected, what):
    for found, wanted in itertools.zip_longest(actual, expected):
        check(found == wanted, f'expected the {what} {wanted}, but found {found}')
