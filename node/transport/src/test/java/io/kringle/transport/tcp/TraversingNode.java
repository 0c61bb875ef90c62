package io.kringle.transport.tcp;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.nat.NatConfig;
import io.kringle.transport.nat.NatMessage;
import io.kringle.transport.nat.NatTraversal;
import io.kringle.transport.nat.RelayConfig;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A transport with NAT traversal, in a fixed ring. It behaves as if behind a NAT: it tells the
 * relay no address, and holds its punches back until the test releases them.
 */
final class TraversingNode implements World, RingView {
  /** A busy machine must not look like a dead path, except to a node without patience. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  final TestNode node;
  final NatTraversal nat;
  final SideConnections sides = new SideConnections();
  private final RandomGenerator random = new SplittableRandom(1);
  private final List<RingListener> listeners = new ArrayList<>();
  private final List<Runnable> punches = new ArrayList<>();
  private boolean punching;

  /** The delay of a request to dial this node. */
  volatile Duration callDelay = Duration.ZERO;

  TraversingNode(EventLoop loop, Function<Id, Endpoint> advertised, List<Peer> members) {
    this(loop, advertised, members, PATIENCE);
  }

  TraversingNode(
      EventLoop loop, Function<Id, Endpoint> advertised, List<Peer> members, Duration pathTimeout) {
    PeerAuthenticator proof = TestNode.open();
    Id id = proof.credentials().id();
    node =
        TestNode.start(
            loop,
            new TcpIdentity(id, 1, Optional.of(advertised.apply(id)), proof),
            Optional.of(TestNode.RING));
    NatConfig config = new NatConfig(PATIENCE, PATIENCE, pathTimeout, "auto", 10);
    nat = new NatTraversal(this, this, () -> members, config, RelayConfig.DEFAULT);
    node.on(transport -> {
      node.nat = nat;
      transport.traverse(nat, config, loop);
      sides.attach(transport);
      listeners.forEach(RingListener::joined);
      return true;
    });
  }

  boolean has(Message message) {
    return node.received.stream().anyMatch(each -> each.message().equals(message));
  }

  Optional<PathKind> pathTo(TraversingNode other) {
    return node.on(transport -> transport.links().to(other.self().id()).map(Links.Link::path));
  }

  void releasePunches() {
    node.on(transport -> {
      punching = true;
      punches.forEach(Runnable::run);
      return true;
    });
  }

  @Override
  public boolean send(Peer to, Message message) {
    if (message instanceof NatMessage.PunchOffer && !punching) {
      punches.add(() -> send(to, message));
    } else if (message instanceof NatMessage.Incoming && !callDelay.isZero()) {
      after(callDelay, () -> node.within(transport -> transport.send(to, message)));
    } else if (message instanceof NatMessage.Reserve reserve) {
      Message hidden = new NatMessage.Reserve(reserve.request(), reserve.millis(), List.of());
      node.within(transport -> transport.send(to, hidden));
    } else {
      node.within(transport -> transport.send(to, message));
    }
    return true;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    Future<?> scheduled = node.loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public long clock() {
    return now();
  }

  @Override
  public long wallClock() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void contact(Endpoint to, Message message) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Peer self() {
    return node.self();
  }

  @Override
  public boolean isActive() {
    return true;
  }

  @Override
  public LeafSet leafSet() {
    return LeafSet.alone(self(), 8);
  }

  @Override
  public Optional<Peer> find(Id id) {
    return Optional.empty();
  }

  @Override
  public boolean isFailed(Id peer) {
    return false;
  }

  @Override
  public void suspect(Peer peer) {}

  @Override
  public void listen(RingListener listener) {
    listeners.add(listener);
  }
}
