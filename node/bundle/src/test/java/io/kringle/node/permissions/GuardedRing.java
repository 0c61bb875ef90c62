package io.kringle.node.permissions;

import io.kringle.Kringle;
import io.kringle.blobs.runtime.MemoryEngine;
import io.kringle.blobs.runtime.MemoryEngine.Disk;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.Schemas;
import io.kringle.replication.service.collections.CollectionMessage;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.Refusal;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import io.kringle.testkit.SimulatedNode;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A simulated member with all features, and clients with tokens whose messages are recorded. */
final class GuardedRing implements AutoCloseable {
  static final Schema SCHEMA = Schemas.all();
  static final Duration LIMIT = Duration.ofSeconds(30);
  private final KryoCodec codec = new KryoCodec(SCHEMA);

  /** A message of a client, without its envelopes. */
  record Sent(Peer client, Optional<Id> collection, Message message) {}

  final SimulatedRing<Kringle> ring;
  final List<Sent> sent = new ArrayList<>();

  /** The client of each denial. */
  final List<Id> denials = new ArrayList<>();

  private final Simulation simulation =
      new Simulation(1, message -> codec.decodeSent(codec.encode(message)));
  private final Map<String, Disk> disks = new HashMap<>();

  GuardedRing() {
    this(UnaryOperator.identity());
  }

  GuardedRing(UnaryOperator<SimulatedRingBuilder<Kringle>> settings) {
    ring =
        settings
            .apply(SimulatedRing.builder())
            .nodes(1)
            .inlineHandlers()
            .beforeJoin(this::installBlobs)
            .startIn(simulation);
    simulation.watch((now, from, to, message) -> observe(from, to, message));
    member().peers().onRequest(request -> request.payload());
  }

  private void installBlobs(Kringle node) {
    Disk disk = disks.computeIfAbsent(node.members().self().id(), id -> new Disk());
    MemoryEngine.install(
        node, disk, Duration.ofMillis(100), id -> Optional.ofNullable(disks.get(id)));
  }

  /** Observes all messages, instead of recording those of clients. */
  void watch(Simulation.Watcher watcher) {
    simulation.watch(watcher);
  }

  Disk disk(Kringle node) {
    return disks.get(node.members().self().id());
  }

  private void observe(Peer from, Peer to, Message message) {
    if (from.isClient()) {
      record(from, Optional.empty(), message);
    } else if (message instanceof Refusal refusal
        && refusal.kind() == Failure.Kind.PERMISSION_DENIED) {
      denials.add(to.id());
    }
  }

  private void record(Peer from, Optional<Id> collection, Message message) {
    if (message instanceof Hop hop) {
      record(from, collection, decode(hop.body()));
    } else if (message instanceof Reply reply) {
      record(from, collection, decode(reply.body()));
    } else if (message instanceof CollectionRequest request) {
      record(from, Optional.of(request.collection()), decode(request.request()));
    } else if (!SCHEMA.isAllowedFromAllClients(message.getClass())) {
      sent.add(new Sent(from, collection, message));
    }
  }

  Message decode(Bytes body) {
    return codec.decode(body.array());
  }

  Bytes encode(Message message) {
    return Bytes.of(codec.encode(message));
  }

  static Grant grant(Set<Role> roles, List<String> keys, List<String> topics) {
    return new Grant("0123456789abcdef", "app", roles, keys, topics, Optional.empty());
  }

  /** Returns a grant of one role for the keys and names with a prefix. */
  static Grant grant(Role role, String prefix) {
    return grant(Set.of(role), List.of(prefix), List.of(prefix));
  }

  Kringle member() {
    return ring.node(0);
  }

  Kringle client(Grant grant) {
    return get(ring.joined(ring.addClient(grant)));
  }

  /** Changes the permissions of a client, as the replacement of its token does. */
  void setGrant(Kringle client, Grant grant) {
    simulation.setGrant(Id.ofHex(client.id()), grant);
  }

  /** Drops the messages of the member to a client, until {@link #heal}. */
  void loseResponses(Kringle client) {
    simulation.network().cut(Id.ofHex(member().id()), Id.ofHex(client.id()));
  }

  void heal() {
    simulation.network().heal();
  }

  void run(Duration time) {
    simulation.run(time);
  }

  <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }

  /** Connects a client without a protocol stack. */
  Liar liar(Grant grant) {
    Id id = Id.ofKey("liar " + simulation.live().size());
    simulation.setGrant(id, grant);
    Peer member =
        simulation.live().stream()
            .map(SimulatedNode::peer)
            .filter(peer -> !peer.isClient())
            .findFirst()
            .orElseThrow();
    Liar liar = new Liar(new Peer(id, Endpoint.ofClient(id), 1), member);
    simulation.start(liar.self, liar::connect);
    return liar;
  }

  /** Sends the requests that a test makes up. */
  final class Liar implements Inbound {
    final Peer self;
    private final Peer member;
    private final Map<Long, CompletableFuture<Result<Message>>> requests = new HashMap<>();
    private World world;

    private Liar(Peer self, Peer member) {
      this.self = self;
      this.member = member;
    }

    private Inbound connect(World connected) {
      world = connected;
      return this;
    }

    Result<Message> ask(Message request) {
      return get(send(request));
    }

    CompletableFuture<Result<Message>> send(Message request) {
      return send(world, 0, request);
    }

    /** Lets another member forward a request, as it would to one that accepts no connections. */
    Result<Message> askThroughAMember(Message request) {
      Id id = Id.ofKey("forwarder " + simulation.live().size());
      Liar silent = new Liar(new Peer(id, new Endpoint("forwarder", 1), 1), member);
      simulation.start(silent.self, silent::connect);
      return get(send(silent.world, 2, request));
    }

    private CompletableFuture<Result<Message>> send(World from, int hops, Message request) {
      long number = requests.size() + 1L;
      requests.put(number, new CompletableFuture<>());
      RoutingMessage.Kind kind = hops == 0 ? RoutingMessage.Kind.DIRECT : RoutingMessage.Kind.ASK;
      from.send(member, new Hop(number, kind, member.id(), self, number, hops, encode(request)));
      return requests.get(number);
    }

    /** Returns the response of a collection's handler, or the rejection as a failure. */
    Result<Message> ask(Id collection, Message request) {
      return ask(new CollectionRequest(
              collection, encode(request), true, Optional.empty(), FairShare.ANONYMOUS))
          .then(reply ->
              reply instanceof CollectionMessage.CollectionRejected rejected
                  ? Result.failed(rejected.kind(), rejected.reason())
                  : Result.ok(decode(((CollectionMessage.CollectionReply) reply).answer())));
    }

    @Override
    public void received(Peer from, Message message) {
      if (message instanceof Reply reply) {
        requests.get(reply.request()).complete(Result.ok(decode(reply.body())));
      } else if (message instanceof Refusal refusal) {
        requests.get(refusal.request()).complete(Result.failed(refusal.kind(), refusal.text()));
      }
    }

    @Override
    public void unreachable(Peer peer, String reason) {}

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {}
  }

  /** Stops the member first, whose invariants forbid the violations that a liar has caused. */
  void closeAfterLies() {
    ring.crash(0);
    close();
  }

  @Override
  public void close() {
    ring.close();
  }
}
