"""Checks what docs/guides/nat.md promises, on real processes with certificates.

Wrong behaviour raises Failure. A missed time is only reported, because it may be the fault of a busy machine.
"""
import contextlib
import json
import subprocess
import sys
import time

from hosts import MEMBER_HOSTS, PORT, TIMEOUT, Failure, OperationError, await_true, check
from network import ADDRESSES
from traffic import Traffic

MIB = 1 << 20
# Low enough that even a slow machine can exceed it.
RELAY_RATE = MIB
MEMBER_SETTINGS = {'expect': 3, 'relay.rate': RELAY_RATE}
HTTP = '127.0.0.1:7070'
UNRELAYED = ('direct', 'punched')
# Presents a ticket that no relay has issued, in the format of io.kringle.transport.tcp.path.Preamble.
FORGED_TICKET = f'''
import socket, sys
relay = socket.create_connection(('{ADDRESSES["p1"]}', {PORT}), {TIMEOUT})
relay.sendall(bytes([0xf4, *range(20), 0xf0, *range(20)]))
print(relay.makefile('rb').read())
'''


def say(text):
    print(f'    {text}', flush=True)


def refusal_of(call, fault):
    """Returns the error of a call that must fail."""
    try:
        call.wait()
    except OperationError as error:
        return str(error)
    raise Failure(fault)


class Marks:
    """The scenarios. Each starts its own clients, and leaves a ring of three behind."""

    def __init__(self, lab):
        self.lab = lab
        self.network = lab.network
        self.missed = 0
        for host in (*MEMBER_HOSTS, 'a1', 'a2', 'b1'):
            lab.host(host)
        self.members = {host: lab.admit(host, prefix, client=False) for host, prefix in zip(MEMBER_HOSTS, '27c')}
        self.clients = 0
        self.stops = []
        self.start_members(*MEMBER_HOSTS)
        lab.token = self.members['p1'].call('token')

    def start_members(self, *hosts):
        for start in [self.members[host].start_member(host, MEMBER_SETTINGS) for host in hosts]:
            start.wait()

        def is_whole(arcs):
            return len(arcs) >= 3 and all(len(replicas) == 3 for replicas in arcs)

        await_true(lambda: is_whole(self.members['p3'].call('arcs')), 'three replicas of every arc')

    def admit(self, **options):
        """Returns a node whose id is closest to that of p1, and next closest to that of p2."""
        self.clients += 1
        return self.lab.admit(f'node-{self.clients}', f'3{self.clients:02}', **options)

    @contextlib.contextmanager
    def clients_on(self, *hosts, nat=('cone', 'cone'), settings=None, tokens=True):
        for router, nat_type in zip('ab', nat):
            self.network.set_nat(router, nat_type)
        nodes = [self.admit(client=tokens) for _ in hosts]
        for start in [node.start_client(host, settings) for node, host in zip(nodes, hosts)]:
            start.wait()
        yield nodes
        # Closing may take seconds, so it overlaps with the next scenario.
        for stop in self.stops:
            stop.wait()
        self.stops = [node.begin('stop') for node in nodes]

    def mark(self, what, seconds, limit):
        self.missed += seconds > limit
        say(f'{what:52}{seconds:5.2f} s   mark {limit} s: {"met" if seconds <= limit else "MISSED"}')

    def first_message(self, sender, receiver):
        began = time.monotonic()
        sender.call('connect', receiver.id)
        sender.call('send', receiver.id, 'hello')
        self.mark('first message', time.monotonic() - began, 3)

    def await_path(self, one, other, paths):
        await_true(lambda: one.path_to(other) in paths and other.path_to(one) in paths,
                   f'a {" or ".join(paths)} path between {one.name} and {other.name}')

    def resumes(self, fault, traffic):
        for kind, seconds in traffic.await_rounds().items():
            self.mark(f'{fault}: {kind} resume', seconds, 5)

    def upgrade(self, sender, receiver, paths):
        """Sends numbered messages while a new path is upgraded."""
        self.first_message(sender, receiver)
        began = time.monotonic()
        sent = ['hello']

        def send_and_check():
            for _ in range(10):
                sent.append(str(len(sent)))
                sender.begin('send', receiver.id, sent[-1])
            return sender.path_to(receiver) in paths

        await_true(send_and_check, f'a {" or ".join(paths)} path')
        self.mark(f'{sender.path_to(receiver)} after the first message', time.monotonic() - began, 2)
        sender.call('send', receiver.id, 'end')
        # The response follows the printed messages in the receiver's pipe, so they are read too.
        receiver.call('paths')
        received = [text for _, text in receiver.host.received[f'{sender.id}>{receiver.id}']]
        check(received == [*sent, 'end'], f'sent {len(sent) + 1} messages during the upgrade, but received {received}')

    def cone(self):
        """cone NAT on both sides"""
        with self.clients_on('a1', 'b1', settings={'http': HTTP}) as (alice, bob):
            self.upgrade(alice, bob, ['punched'])
            command = self.lab.java('a1', 'io.kringle.cli.Main', 'peers', '--json')
            listing = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
            check(listing.returncode == 0, f'kringle peers failed: {listing.stderr}')
            paths = {peer['id']: peer['path'] for peer in json.loads(listing.stdout)['peers']}
            check(paths.get(bob.id) == 'punched', f'kringle peers shows {paths}')
            with Traffic(alice, bob) as traffic:
                self.network.flush('a')
                self.resumes('NAT table flushed', traffic)
            say(f'nothing lost, repeated or reordered; the path is now {alice.path_to(bob)}')

    def shared(self):
        """two nodes behind one NAT"""
        with self.clients_on('a1', 'a2', nat=('symmetric', 'cone')) as (alice, bob):
            self.upgrade(alice, bob, UNRELAYED)

    def one_symmetric(self):
        """symmetric NAT on one side"""
        with self.clients_on('a1', 'b1', nat=('cone', 'symmetric')) as (alice, bob):
            self.first_message(alice, bob)
            bob.call('connect', alice.id)
            with Traffic(alice, bob), Traffic(bob, alice):
                self.await_path(alice, bob, ['relayed'])
            say('relayed; store, topics and peer messages work in both directions')

    def two_symmetric(self):
        """symmetric NAT on both sides"""
        with self.clients_on('a1', 'b1', nat=('symmetric', 'symmetric')) as (alice, bob):
            self.first_message(alice, bob)
            with Traffic(alice, bob) as traffic:
                self.await_path(alice, bob, ['relayed'])
                relay = await_true(self.only_relay, 'exactly one member with a circuit')
                self.members[relay].host.kill()
                self.resumes('relay killed', traffic)
                self.start_members(relay)
                self.network.flush('a')
                self.network.flush('b')
                self.resumes('both NAT tables flushed', traffic)
                self.await_path(alice, bob, ['relayed'])
            say('relayed; nothing lost, repeated or reordered')

    def only_relay(self):
        relays = [host for host, member in self.members.items() if member.metric('kringle_relay_circuits') > 0]
        return relays[0] if len(relays) == 1 else None

    def liar(self):
        """hostile: a member reports a false public address"""
        with self.network.disguised('p1'), self.clients_on('a1', 'b1') as (alice, bob):
            self.upgrade(alice, bob, ['punched'])

    def stranger(self):
        """hostile: strangers, and a token of another ring"""
        forger = subprocess.run(self.network.command('b1', sys.executable, '-c', FORGED_TICKET), capture_output=True,
                                text=True)
        check('ticket is unknown' in forger.stdout, f'the response to a forged ticket: {forger.stdout}{forger.stderr}')
        say('a forged relay ticket is refused with a reason')

        start = self.admit().start_client('b1', {'token': 'kringle_0123456789abcdef_' + 's' * 43})
        error = refusal_of(start, 'a client of another ring was admitted')
        check('belongs to another ring' in error, f'the refusal of a token does not name the cause: {error}')
        say('a client of another ring is refused because of its token')

    def flood(self):
        """hostile: a client floods its relay"""
        with self.clients_on('a2', 'b1', 'a1', 'b1', nat=('symmetric', 'symmetric')) as (flooder, sink, alice, bob):
            flooder.call('connect', sink.id)
            alice.call('connect', bob.id)
            with Traffic(alice, bob) as traffic:
                size, count = MIB // 4, 12
                flood = [flooder.begin('request', sink.id, size) for _ in range(count)]
                self.mark('ten rounds of traffic of two other clients', max(traffic.await_rounds().values()), 1)
                for request in flood:
                    request.wait()
            rate = size * count / (flood[-1].ended - flood[0].began)
            # The relay allows a burst of a quarter of a second.
            check(rate < 1.25 * RELAY_RATE, f'the relay forwarded {rate / MIB:.2f} MiB/s')
            say(f'the flood is slowed to {rate / MIB:.2f} MiB/s; the limit is {RELAY_RATE / MIB:g} MiB/s')

    def unreachable(self):
        """a node that cannot be dialled is started as a member"""
        self.network.set_nat('a', 'cone')
        fallback, storing = self.admit(client=False), self.admit(client=False)
        starts = [fallback.start_member('a1'), storing.start_member('a2', {'nat.when-unreachable': 'member'})]
        starts[0].wait()
        check(fallback.id not in [member['id'] for member in self.members['p1'].call('members')],
              'a node that cannot be dialled has become a member')
        health = fallback.call('health')
        check('client' in health, f'the health report does not say that the node is a client: {health}')
        say(f'by default it joins as a client after {starts[0].ended - starts[0].began:.1f} s, and says so')

        starts[1].wait()
        await_true(lambda: any(storing.id in replicas for replicas in self.members['p1'].call('arcs')),
                   'a replica on the member behind NAT')
        fallback.call('connect', storing.id)
        with Traffic(fallback, storing):
            say('if configured, it joins as a member and keeps replicas')
        fallback.call('stop')
        storing.call('leave')

    def ring_down(self):
        """two clients restart while the ring is down, one at a new address"""
        # With tokens, they would need a member to verify each other.
        with self.clients_on('a1', 'a2', tokens=False) as (alice, bob):
            self.upgrade(alice, bob, UNRELAYED)
            alice.call('remember', bob.id)
            bob.call('remember', alice.id)
            for member in self.members.values():
                member.host.kill()
            alice.call('stop')
            bob.call('stop')
            began = time.monotonic()
            for start in [alice.start_client('a1'), bob.start_client('a1')]:
                start.wait()
            # Only the node that moved knows a valid address, so it has to connect without being asked.
            alice.call('connect', bob.id)
            alice.call('send', bob.id, 'again')
            self.mark('restart and first message', time.monotonic() - began, 2)


# ring_down is last, because it ends the ring.
SCENARIOS = {scenario.__name__.replace('_', '-'): scenario for scenario in (
    Marks.cone, Marks.shared, Marks.one_symmetric, Marks.two_symmetric, Marks.liar, Marks.stranger, Marks.flood,
    Marks.unreachable, Marks.ring_down)}
