#!/usr/bin/python3
"""A peer of the flooding mesh: prints each flood once, and floods each line of its input.

Usage: peer.py HOST:PORT [NEIGHBOUR...]. docs/guides/gateways.md shows how to generate the stubs.
"""
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import grpc
import node_pb2 as pb
import node_pb2_grpc as rpc


class Peer(rpc.NodeServicer):
    def __init__(self):
        self.lock = threading.Lock()
        self.neighbours = {}
        self.seen = set()  # A peer that runs for long must bound this set and the queues.

    def add(self, address):
        with self.lock:
            if address not in self.neighbours:
                # A thread for each neighbour, so that a silent one delays no other.
                stub = rpc.NodeStub(grpc.insecure_channel(address))
                self.neighbours[address] = stub, ThreadPoolExecutor(1)
            return self.neighbours[address][0]

    def connect(self, request, context):
        self.add(request.neighbor)
        return pb.ConnectResponse()

    def flood(self, request, context):
        if request.HasField("ttl") and request.ttl < int(time.time()):
            return pb.FloodResponse(status=False)
        key = request.uid or (request.source, request.message)
        with self.lock:
            if key not in self.seen:
                self.seen.add(key)
                print(request.message, flush=True)
                for address, (stub, sender) in self.neighbours.items():
                    if address != request.source:
                        sender.submit(stub.flood, request, timeout=10)
        return pb.FloodResponse(status=True)


me, peer = sys.argv[1], Peer()
server = grpc.server(ThreadPoolExecutor(4))
rpc.add_NodeServicer_to_server(peer, server)
server.add_insecure_port(me)
server.start()
for seed in sys.argv[2:]:
    peer.add(seed).connect(pb.ConnectRequest(neighbor=me), timeout=60, wait_for_ready=True)
print("ready", file=sys.stderr, flush=True)
for line in sys.stdin:
    uid, deadline = str(uuid.uuid4()), int(time.time()) + 600
    peer.flood(pb.FloodRequest(source=me, uid=uid, ttl=deadline, message=line.rstrip("\n")), None)
server.wait_for_termination()
