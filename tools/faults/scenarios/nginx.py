"""Every event stream delivers behind nginx with default settings, also after a minute of silence."""
import contextlib
import json
import queue
import threading
import time

from proxy import Proxy
from ring import Unavailable, await_true, check, check_equal

# nginx closes a response after 60 s without data.
SILENCE = 65

# For each route: its streams, each with the request that causes an event. The console uses these routes too.
STREAMS = {
    '/v1/watch': [('/v1/watch?key=k', 'PUT', '/v1/kv/k')],
    '/v1/topics/{topic}': [('/v1/topics/plain', 'POST', '/v1/topics/plain'),
                           ('/v1/topics/durable?durable=d', 'POST', '/v1/topics/durable'),
                           ('/v1/topics/shared?group=g', 'POST', '/v1/topics/shared')],
    '/v1/queues/{queue}/work': [('/v1/queues/q/work?concurrency=4', 'POST', '/v1/queues/q/tasks')],
}
SERVICE = '/v1/services/{service}'
ENTITY = '/v1/entity-types/{type}/commands'
ANYCAST = '/v1/topics/{topic}/anycast'
PUSH = '/v1/blobs/{blob}/push'
WEBRTC = '/v1/webrtc/events'
SHARED = '/v1/streams'


class Stream:
    """Reads the events of a stream in a thread."""

    def __init__(self, ring, proxy, path):
        self.path = path
        self.limit = 10 * ring.slowdown
        self.events = queue.SimpleQueue()
        self.ack_path = None
        self.changes_path = None
        threading.Thread(target=self.read, args=[ring.events(proxy, path)], daemon=True).start()
        self.expect(lambda event: True, 'sign of life')

    def read(self, events):
        with contextlib.suppress(Unavailable):
            for event in events:
                if event.get('event') == 'subscribed':
                    self.ack_path = json.loads(event['data']).get('answers')
                if event.get('event') == 'sharing':
                    self.changes_path = json.loads(event['data'])['changes']
                self.events.put(event)

    def expect(self, condition, what):
        deadline = time.monotonic() + self.limit
        while time.monotonic() < deadline:
            with contextlib.suppress(queue.Empty):
                event = self.events.get(timeout=0.2)
                if condition(event):
                    return event
        check(False, f'{self.path} delivered no {what} through nginx')

    def expect_data(self, text):
        return self.expect(lambda event: text in event.get('data', ''), f'event with "{text}"')


def call_service(ring, proxy, text):
    """Tries keys until one belongs to the node with the handler. Nobody responds, so that call times out."""
    with contextlib.suppress(Unavailable):
        for key in range(100):
            ring.send('POST', f'/v1/services/s/{key}?timeout={2 * ring.slowdown:.0f}s', text, node=proxy, expect=(404,))


def ask_entity(ring, proxy, text):
    """Nobody responds, so the call times out. An entity handles one command at a time, so each text has its own."""
    with contextlib.suppress(Unavailable):
        ring.send('POST', f'/v1/entities/e/{text}?timeout={5 * ring.slowdown:.0f}s', text, node=proxy)


def run(ring):
    ring.nodes[0].environment['KRINGLE_WEBRTC_ENABLED'] = 'true'
    ring.start()
    proxy = Proxy(ring, ring.nodes[:1])
    paths = ring.call('GET', '/v1/openapi.json', node=proxy).json()['paths']
    check_equal({path for path, operations in paths.items() if 'text/event-stream' in str(operations)},
                {*STREAMS, SERVICE, ENTITY, ANYCAST, PUSH, WEBRTC, SHARED}, 'the routes with event streams')

    streams = [(Stream(ring, proxy, path), method, cause) for each in STREAMS.values() for path, method, cause in each]
    shared = Stream(ring, proxy, SHARED)
    await_true(lambda: shared.changes_path, 'the shared stream to open')
    change = {'changes': [{'stream': 1, 'open': '/v1/watch?key=carried'}]}
    ring.call('POST', shared.changes_path, json.dumps(change), node=proxy)
    streams.append((shared, 'PUT', '/v1/kv/carried'))
    # The node itself ends this stream unless a browser answers the challenge.
    Stream(ring, proxy, WEBRTC).expect_data('challenge')
    service = Stream(ring, proxy, '/v1/services/s?concurrency=4')
    entity = Stream(ring, proxy, '/v1/entity-types/e/commands?concurrency=4')
    acceptor = Stream(ring, proxy, '/v1/topics/a/anycast?concurrency=4')

    def deliver(text):
        for stream, method, cause in streams:
            ring.call(method, cause, text, node=proxy)
            event = stream.expect_data(text)
            if stream.ack_path:
                ring.call('POST', f'{stream.ack_path}/{event["id"]}', node=proxy)
        call_service(ring, proxy, text)
        service.expect_data(text)
        ask_entity(ring, proxy, text)
        entity.expect_data(text)
        with contextlib.suppress(Unavailable):
            ring.send('POST', f'/v1/topics/a/anycast?timeout={2 * ring.slowdown:.0f}s', text, node=proxy)
        acceptor.expect_data(text)

    deliver('before')
    time.sleep(SILENCE)
    deliver('after')

    ring.call('POST', '/v1/blobs?name=b', 'content', node=proxy)
    check('event: done' in ring.call('POST', '/v1/blobs/b/push', node=proxy).text, 'a push has no result')
