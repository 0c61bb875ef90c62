package io.kringle.node.nat;

import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.transport.nat.NatTraversal;
import io.kringle.transport.nat.PathSockets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Models the transport of one node: a link to each peer, which finds a path when it needs one. */
final class ModelHost implements PathSockets {
  static final int PORT = 7400;

  final Peer peer;
  final Endpoint address;
  final ModelNat nat;

  /** The one-way delay between this host and the core of the network: 1 to 25 ms. */
  final long latencyNanos;

  final List<Endpoint> dialled = new ArrayList<>();
  final List<Message> received = new ArrayList<>();
  final List<Event> events = new ArrayList<>();

  /** Changes what this node sends, to make it hostile. */
  UnaryOperator<Message> forge = UnaryOperator.identity();

  NodeStack stack;
  World world;
  boolean up = true;
  boolean silent;
  private final ModelInternet internet;
  private final Map<Id, Link> links = new LinkedHashMap<>();
  private int lastPort = 40_000;

  private static final class Link {
    final List<Message> queue = new ArrayList<>();
    ModelConnection current;
    Endpoint remote;
    long lastArrival;
    boolean connecting;
  }

  ModelHost(ModelInternet internet, Peer peer, Endpoint address, ModelNat nat, StackConfig config) {
    this.internet = internet;
    this.peer = peer;
    this.address = address;
    this.nat = nat;
    this.latencyNanos = internet.random.nextLong(1_000_000, 25_000_000);
    internet.simulation.start(
        peer,
        simulated -> {
          world = new Sockets(simulated);
          MemoryStorage storage = new MemoryStorage(task -> after(Duration.ZERO, task), 1L << 30);
          stack =
              new NodeStack(world, internet.codec, peer, config, storage, new RememberedPeers());
          stack.nat().attach(this);
          return stack;
        });
  }

  NatTraversal nat() {
    return stack.nat();
  }

  Optional<PathKind> pathTo(ModelHost other) {
    return path(other.peer.id()).map(Path::kind);
  }

  void after(Duration delay, Runnable task) {
    world.after(delay, task);
  }

  int newPort() {
    return ++lastPort;
  }

  private Link link(Id id) {
    return links.computeIfAbsent(id, _ -> new Link());
  }

  private final class Sockets extends ForwardingWorld {
    Sockets(World simulated) {
      super(simulated);
    }

    @Override
    public boolean send(Peer to, Message message) {
      Link link = link(to.id());
      link.queue.add(forge.apply(message));
      if (link.current != null) {
        flush(internet.host(to.id()), link);
      } else if (!link.connecting) {
        link.connecting = true;
        after(Duration.ZERO, () -> connect(to, link));
      }
      return true;
    }

    @Override
    public void contact(Endpoint to, Message message) {
      internet.dial(
          ModelHost.this,
          to,
          host -> send(host.peer, message),
          reason -> stack.contactFailed(to, reason));
    }

    @Override
    public void report(Event event) {
      events.add(event);
    }
  }

  private void connect(Peer to, Link link) {
    Consumer<String> failed =
        reason -> {
          if (link.connecting) {
            link.connecting = false;
            link.queue.clear();
            stack.unreachable(to, reason);
          }
        };
    if (link.current == null && to.endpoint().isDialable()) {
      internet.dial(this, to.endpoint(), host -> {}, failed);
    } else if (link.current == null) {
      nat()
          .connect(
              to,
              List.of(),
              result -> {
                if (result instanceof Result.Failed<PathKind> error) {
                  failed.accept(error.failure().message());
                }
              });
    }
  }

  /** Keeps the order across a change of the connection, as the real transport does. */
  private void flush(ModelHost target, Link link) {
    ModelConnection connection = link.current;
    long now = internet.simulation.now();
    link.lastArrival = Math.max(link.lastArrival, now + connection.latencyNanos);
    for (Message message : link.queue) {
      Message copy = internet.codec.decode(internet.codec.encode(message));
      target.after(
          Duration.ofNanos(link.lastArrival - now),
          () -> {
            if (!connection.broken) {
              target.receive(peer, copy);
            }
          });
    }
    link.queue.clear();
  }

  private void receive(Peer from, Message message) {
    received.add(message);
    stack.received(from, message);
    nat().checkInvariants();
  }

  void opened(ModelHost other, ModelConnection connection, Endpoint remote) {
    Link link = link(other.peer.id());
    ModelConnection old = link.current;
    if (old != null && !old.broken) {
      if (old.kind != PathKind.RELAYED || connection.kind == PathKind.RELAYED) {
        connection.whenBroken.run();
        return;
      }
      old.whenBroken.run();
    }
    link.current = connection;
    link.remote = remote;
    link.connecting = false;
    after(
        Duration.ZERO,
        () -> {
          if (old != null && old.broken) {
            stack.unreachable(other.peer, "replaced");
          }
          nat().pathOpened(other.peer, connection.kind);
        });
    flush(other, link);
  }

  void lost(Peer other, ModelConnection connection) {
    Link link = link(other.id());
    if (link.current == connection) {
      link.current = null;
      stack.unreachable(other, "the connection was lost");
    }
  }

  @Override
  public Optional<Path> path(Id id) {
    return Optional.ofNullable(links.get(id))
        .filter(link -> link.current != null)
        .map(link ->
            new Path(link.current.kind, link.remote, internet.host(id).stack.ringId().isPresent()));
  }

  @Override
  public List<Endpoint> localAddresses() {
    return List.of(address);
  }

  @Override
  public void dial(Id id, Endpoint to, Consumer<String> failed) {
    internet.dial(this, to, host -> {}, failed);
  }

  @Override
  public void punch(Id id, Endpoint to, Duration timeout) {
    internet.dial(this, to, PathKind.PUNCHED, timeout, host -> {}, reason -> {});
  }

  @Override
  public void joinCircuit(Id id, Endpoint relay, Id ticket, Consumer<String> failed) {
    internet.joinCircuit(this, relay, ticket, failed);
  }

  @Override
  public void dialBack(Id id, Endpoint to, Consumer<Boolean> reached) {
    internet.syn(
        this,
        newPort(),
        to,
        Duration.ofSeconds(3),
        (host, source) -> reached.accept(host.peer.id().equals(id)),
        reason -> reached.accept(false));
  }

  @Override
  public Id newTicket() {
    return Id.random(internet.random);
  }
}
