package io.kringle.testkit;

import io.kringle.common.access.Grant;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs many nodes deterministically, in one thread and in virtual time. The same seed and the same
 * calls produce the same run.
 *
 * <p>A node is any protocol stack that is passed to {@link #start}. It sees the same {@link World}
 * and {@link Inbound} as a real node. Time advances only in {@link #run} and {@link #runUntil}.
 */
public final class Simulation {
  /** The time of day at which every simulation begins. */
  public static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

  private final long seed;
  private final SimulatedNetwork network;
  private final SimulatedDns dns;
  private final SimulatedBalancer balancer = new SimulatedBalancer(this);
  private final UnaryOperator<Message> wire;
  private final EventCalendar events = new EventCalendar();
  private final Map<Id, SimulatedNode> nodes = new LinkedHashMap<>();
  private boolean monitorsClocks;
  private final Map<Endpoint, SimulatedNode> listening = new LinkedHashMap<>();
  private final TraceHash trace = new TraceHash();
  private final Map<Id, Clock> clocks = new LinkedHashMap<>();

  /** The offset of each node's time of day in milliseconds. */
  private final Map<Id, Long> ahead = new LinkedHashMap<>();

  private final Map<Id, Grant> grants = new LinkedHashMap<>();
  private final Map<Id, Long> tokenVersions = new LinkedHashMap<>();
  private final Map<Id, Integer> connectionLimits = new LinkedHashMap<>();
  private final Map<Id, Integer> places = new LinkedHashMap<>();
  private final Set<Endpoint> gone = new LinkedHashSet<>();
  private final SimulatedNode outside;
  private Optional<Consumer<RuntimeException>> contained = Optional.empty();
  private Watcher watcher = (at, from, to, message) -> {};
  private long messages;
  private long now;

  /**
   * Creates a simulation without nodes, with latencies of up to 20 ms.
   *
   * @param wire transforms each message in transit; usually encodes and decodes it, to expose codec
   *     bugs
   */
  public Simulation(long seed, UnaryOperator<Message> wire) {
    this(seed, Optional.empty(), wire);
  }

  /** Creates a simulation without nodes, with the given latencies. */
  public Simulation(long seed, Latencies latencies, UnaryOperator<Message> wire) {
    this(seed, Optional.of(latencies), wire);
  }

  private Simulation(long seed, Optional<Latencies> latencies, UnaryOperator<Message> wire) {
    this.seed = seed;
    this.wire = wire;
    this.dns = new SimulatedDns(this::now, seed);
    this.network =
        new SimulatedNetwork(
            new SplittableRandom(seed),
            (from, to) ->
                latencies
                    .map(between -> between.oneWay(place(from), place(to)))
                    .orElseGet(() -> SimulatedNetwork.near(from, to)));
    this.outside =
        new SimulatedNode(
            this,
            new Peer(Id.ZERO, new Endpoint("outside", 1), 0),
            new Clock(),
            new SplittableRandom(seed));
  }

  /** Returns the location of a node. All ids that were never started share one location. */
  private int place(Id id) {
    return places.getOrDefault(id, 0);
  }

  /** Returns the minimum latency between two nodes in nanoseconds. */
  public long direct(Id from, Id to) {
    return network.latency(from, to);
  }

  /** Returns the number of messages sent by all nodes. */
  public long messages() {
    return messages;
  }

  /** Observes the delivery of messages. */
  @FunctionalInterface
  public interface Watcher {
    /** Called before a message is handled. {@code now} is in virtual nanoseconds. */
    void delivered(long now, Peer from, Peer to, Message message);
  }

  /** Sets the observer of all deliveries, replacing the previous one. */
  public void watch(Watcher observer) {
    watcher = observer;
  }

  /** Schedules a task that belongs to no node. */
  public void at(Duration fromNow, Runnable task) {
    schedule(fromNow.toNanos(), outside, task);
  }

  /** Pauses a node. It handles the events of that period afterwards, in order. */
  public void pause(Id id, Duration lasts) {
    SimulatedNode node = nodes.get(id);
    if (node != null && node.isUp()) {
      node.pauseUntil(now + lasts.toNanos());
    }
  }

  /** Makes the clock and timers of a node faster by this fraction, or slower if it is negative. */
  public void drift(Id id, double rate) {
    clock(id).drift(now, rate);
  }

  /** Sets the permissions that other nodes see for a client. Default: {@link Grant#OPEN}. */
  public void setGrant(Id client, Grant grant) {
    grants.put(client, grant);
    tokenVersions.merge(client, 1L, Long::sum);
  }

  long tokenVersion(Id client) {
    return tokenVersions.getOrDefault(client, 0L);
  }

  /** Limits a node's connections with members from its next start. Default: no limit. */
  public void limitConnections(Id id, int max) {
    connectionLimits.put(id, max);
  }

  Grant grant(Peer peer) {
    return peer.isClient() ? grants.getOrDefault(peer.id(), Grant.OPEN) : Grant.OPEN;
  }

  /** Sets the offset of a node's time of day. */
  public void setTimeOfDay(Id id, Duration aheadOfTrue) {
    ahead.put(id, aheadOfTrue.toMillis());
  }

  /** Makes the nodes compare their clocks from now on. Until then, a run is spared that traffic. */
  public void monitorClocks() {
    if (!monitorsClocks) {
      monitorsClocks = true;
      nodes.values().stream().filter(SimulatedNode::isUp).forEach(SimulatedNode::startClockMonitor);
    }
  }

  boolean monitorsClocks() {
    return monitorsClocks;
  }

  /** Returns a node's time of day in milliseconds since 1970. */
  long timeOfDay(Id id) {
    return BEGIN.toEpochMilli() + now / 1_000_000 + ahead.getOrDefault(id, 0L);
  }

  /** Gives a new id the location, the clocks and the cut links of a node that changes its id. */
  public void rename(Id from, Id to) {
    clocks.put(to, clock(from));
    ahead.put(to, ahead.getOrDefault(from, 0L));
    places.put(to, place(from));
    network.rename(from, to);
  }

  private Clock clock(Id id) {
    return clocks.computeIfAbsent(id, _ -> new Clock());
  }

  /** Returns the network, to inject faults. */
  public SimulatedNetwork network() {
    return network;
  }

  /** Returns the name service, to publish names. */
  public SimulatedDns dns() {
    return dns;
  }

  /** Returns the load balancer, to put clients behind it. */
  public SimulatedBalancer balancer() {
    return balancer;
  }

  public long seed() {
    return seed;
  }

  /** Returns the virtual nanoseconds since the start. */
  public long now() {
    return now;
  }

  /** Returns a digest of all deliveries in their order. Equal runs have equal digests. */
  public long traceHash() {
    return trace.value();
  }

  /**
   * Starts or restarts a node.
   *
   * @param assemble creates the node's stack from its world; called immediately, as the node's
   *     first step
   */
  public SimulatedNode start(Peer peer, Function<World, Inbound> assemble) {
    SimulatedNode before = nodes.get(peer.id());
    if (before != null && before.isUp()) {
      throw new IllegalStateException(peer + " is up");
    }
    SimulatedNode node =
        new SimulatedNode(
            this,
            peer,
            clock(peer.id()),
            new SplittableRandom(seed ^ peer.id().hashCode() * 0x9E3779B97F4A7C15L ^ now));
    Optional.ofNullable(connectionLimits.get(peer.id())).ifPresent(node::limitConnections);
    balancer.started(peer.id());
    nodes.put(peer.id(), node);
    places.putIfAbsent(peer.id(), places.size());
    gone.remove(peer.endpoint());
    listening.put(peer.endpoint(), node);
    node.assemble(assemble);
    return node;
  }

  /** Returns the running nodes in the order of their first start. */
  public Collection<SimulatedNode> live() {
    return nodes.values().stream().filter(SimulatedNode::isUp).toList();
  }

  /** Kills a node as {@code kill -9} does. Its peers notice the broken connections. */
  public void kill(Id id) {
    SimulatedNode node = halt(id);
    balancer.stopped(node, false);
    for (Peer peer : node.connections()) {
      SimulatedNode other = nodes.get(peer.id());
      if (other != null && network.passes(id, peer.id()) && !balancer.connects(node.peer(), peer)) {
        schedule(
            network.latency(id, peer.id()),
            other,
            () -> other.connectionLost(node.peer(), "connection reset"));
      }
    }
  }

  /** Stops a node as a power cut does, without notice to its peers. */
  public void vanish(Id id) {
    SimulatedNode node = halt(id);
    gone.add(node.peer().endpoint());
    balancer.stopped(node, true);
  }

  private SimulatedNode halt(Id id) {
    SimulatedNode node = nodes.get(id);
    if (node == null || !node.isUp()) {
      throw new IllegalStateException(id.brief() + " is not up");
    }
    node.halt();
    listening.remove(node.peer().endpoint(), node);
    return node;
  }

  /**
   * Passes each exception that a node {@linkplain World#contain contains} to a listener. Without a
   * listener, the simulation throws the exception after the current step.
   */
  public void onContained(Consumer<RuntimeException> listener) {
    contained = Optional.of(listener);
  }

  /** Throws in a step of its own, where no protocol can catch the exception again. */
  void contain(RuntimeException fault) {
    contained.ifPresentOrElse(
        listener -> listener.accept(fault),
        () ->
            at(
                Duration.ZERO,
                () -> {
                  throw fault;
                }));
  }

  /** Advances virtual time. */
  public void run(Duration duration) {
    long end = now + duration.toNanos();
    while (events.nextAt() <= end) {
      step();
    }
    now = end;
  }

  /**
   * Advances time until the condition holds or the limit has passed, and returns whether it holds.
   */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long end = now + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (events.nextAt() > end) {
        now = end;
        return condition.getAsBoolean();
      }
      step();
    }
    return true;
  }

  private void step() {
    EventCalendar.Event event = events.take();
    now = event.at();
    if (event.node().wakesAt() > now) {
      events.postpone(event, event.node().wakesAt());
    } else if (event.node().isUp()) {
      event.task().run();
    }
  }

  EventCalendar.Event schedule(long delayNanos, SimulatedNode node, Runnable task) {
    return events.add(now + Math.max(0, delayNanos), node, task);
  }

  void cancel(EventCalendar.Event event) {
    events.cancel(event);
  }

  void transmit(SimulatedNode from, Peer to, Message message) {
    messages++;
    if (balancer.connects(from.peer(), to)) {
      balancer.send(
          from, to, Optional.ofNullable(nodes.get(to.id())).filter(SimulatedNode::isUp), message);
      return;
    }
    SimulatedNode target = find(from, to);
    if (target == null) {
      from.useConnection(to, null);
      refuse(from, to);
    } else if (!deliver(from, target, message)) {
      afterSilence(from, () -> fellSilent(from, to));
    }
  }

  /** Returns the node that a dial would reach, if any. */
  @Nullable SimulatedNode reach(SimulatedNode from, Peer to) {
    return network.passes(from.peer().id(), to.id()) ? find(from, to) : null;
  }

  /** Returns the node at the address of {@code to}, if it has that identity. */
  private @Nullable SimulatedNode find(SimulatedNode from, Peer to) {
    SimulatedNode connected = from.connected(to.id());
    if (connected != null
        && connected.isUp()
        && connected.peer().endpoint().equals(to.endpoint())) {
      return connected;
    }
    SimulatedNode target = listening.get(to.endpoint());
    return target == null || !target.peer().id().equals(to.id()) ? null : target;
  }

  void transmit(SimulatedNode from, Endpoint to, Message message) {
    messages++;
    SimulatedNode target = listening.get(to);
    if (balancer.confines(from.peer().endpoint())) {
      balancer.contact(from, to, message);
    } else if (target != null) {
      if (!deliver(from, target, message)) {
        afterSilence(from, () -> from.stack().contactFailed(to, "no answer"));
      }
    } else if (gone.contains(to)) {
      afterSilence(from, () -> from.stack().contactFailed(to, "no answer"));
    } else {
      schedule(
          network.latency(from.peer().id(), Id.ZERO),
          from,
          () -> from.stack().contactFailed(to, "connection refused"));
    }
  }

  private void refuse(SimulatedNode from, Peer to) {
    Id source = from.peer().id();
    if (network.passes(source, to.id()) && !gone.contains(to.endpoint())) {
      schedule(
          2 * network.latency(source, to.id()),
          from,
          () -> from.connectionLost(to, "connection refused"));
    } else {
      afterSilence(from, () -> fellSilent(from, to));
    }
  }

  /** Fails a connection over a cut link, unless the link was restored meanwhile. */
  private void fellSilent(SimulatedNode from, Peer to) {
    if (!listening.containsKey(to.endpoint()) || !network.passes(from.peer().id(), to.id())) {
      from.connectionLost(to, "fell silent");
    }
  }

  private void afterSilence(SimulatedNode from, Runnable notice) {
    schedule(SimulatedNetwork.SILENCE_NOTICED_AFTER.toNanos(), from, notice);
  }

  /** Returns false if the link is cut. */
  private boolean deliver(SimulatedNode from, SimulatedNode target, Message message) {
    SimulatedLink link = from.link(target);
    boolean passes = network.passes(from.peer().id(), target.peer().id());
    from.useConnection(target.peer(), passes ? target : null);
    if (!passes) {
      return false;
    }
    link.answer(from);
    Message received = wire.apply(message);
    long admitted = network.admit(now, target.peer().id());
    scheduleArrivals(
        network.arrival(admitted, link, received),
        target,
        () -> arrive(from.peer(), target, received));
    return true;
  }

  /** Delivers a message if the node in the middle runs and the tunnel is still open by then. */
  void deliverThrough(
      SimulatedNode from,
      SimulatedNode entry,
      SimulatedNode target,
      Message message,
      BooleanSupplier isOpen) {
    Message received = wire.apply(message);
    Runnable passOn =
        () -> {
          if (isOpen.getAsBoolean()) {
            schedule(0, target, () -> arrive(from.peer(), target, received));
          }
        };
    scheduleArrivals(
        network.arrival(now, from.link(target), received), entry == from ? target : entry, passOn);
  }

  private void scheduleArrivals(long first, SimulatedNode at, Runnable arrive) {
    long second = network.duplicateArrival(first);
    if (first != SimulatedNetwork.NEVER) {
      schedule(first - now, at, arrive);
    }
    if (second != SimulatedNetwork.NEVER) {
      schedule(second - now, at, arrive);
    }
  }

  private void arrive(Peer from, SimulatedNode at, Message message) {
    trace.add(now, from.id(), at.peer().id());
    watcher.delivered(now, from, at.peer(), message);
    at.stack().received(from, message);
  }
}
