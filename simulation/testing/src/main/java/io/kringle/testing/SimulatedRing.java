package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.common.access.Grant;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Runs an application on a ring of simulated nodes in virtual time, for tests. The nodes have all
 * the layers of real nodes, but the test controls their network, disks and time.
 *
 * <pre>{@code
 * try (SimulatedRing<TicketService> ring =
 *     SimulatedRing.builder().nodes(50).seed(7).service(TicketService::new).start()) {
 *   ring.cutInHalf();
 *   ring.run(Duration.ofMinutes(1));
 *   ring.heal();
 *   ring.await(ring::isWhole, Duration.ofMinutes(1));
 *   int ticket = ring.service(3).next("bread").await();
 * }
 * }</pre>
 *
 * <p>Nodes are numbered from 0 in the order in which they were added, and keep their numbers across
 * restarts. Time advances only while the test waits: in {@link #run}, {@link #await} and {@link
 * #get}, in {@link KringleFuture#await} and {@link io.kringle.KringleClock#sleep}. Without a
 * timeout, the test waits for a future for at most ten minutes of virtual time. Not thread-safe.
 *
 * <p>Handlers may block as on a real node, but only on the futures and the clock of a node. They
 * run on their own threads, one at a time and in an order that the seed determines, and the ring
 * runs while they wait. A handler that blocks on anything else fails the test (see {@link
 * SimulatedRingBuilder#stallTimeout}). When a node goes down, an {@link Error} unwinds its waiting
 * handlers.
 *
 * <p>Faults last until the test reverts them. Failure messages name the seed; the same seed and the
 * same calls produce the same run.
 *
 * @param <S> the type of the service on each node
 */
public final class SimulatedRing<S> implements AutoCloseable {
  private static final Duration FORMING = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final double MAX_DRIFT = 0.1;

  private final SimulatedHost host;
  private final Simulation simulation;
  private final Lockstep lockstep;
  private final Function<Kringle, S> application;
  private final SplittableRandom random;
  private final List<SimulatedMember<S>> members = new ArrayList<>();
  private final SimulatedSeeds seeds;

  /** The offset of the wall clock from its default. */
  private Duration ahead = Duration.ZERO;

  SimulatedRing(SimulatedHost host, Function<Kringle, S> application, boolean hasSeedName) {
    this.host = host;
    this.application = application;
    simulation = host.simulation;
    lockstep = host.lockstep;
    seeds = new SimulatedSeeds(members, simulation, hasSeedName);
    random = new SplittableRandom(~simulation.seed());
  }

  /**
   * Returns a builder. Without {@link SimulatedRingBuilder#service}, the nodes run no application
   * code.
   */
  public static SimulatedRingBuilder<Kringle> builder() {
    return SimulatedRingBuilder.create();
  }

  void form(int nodes) {
    boolean formed = false;
    try {
      for (int i = 0; i < nodes; i++) {
        get(joined(add()), FORMING);
      }
      await(this::isWhole, FORMING);
      formed = true;
    } finally {
      if (!formed) {
        lockstep.close();
      }
    }
  }

  /** Returns the number of nodes, including those that are down. */
  public int size() {
    return members.size();
  }

  /** Returns whether a node is running. */
  public boolean isUp(int node) {
    return member(node).isUp();
  }

  /**
   * Returns the API of a node. A restart creates a new object.
   *
   * @throws IllegalStateException if the node is down
   */
  public Kringle node(int node) {
    return up(node).kringle();
  }

  /**
   * Returns the service of a node. A restart creates a new object.
   *
   * @throws IllegalStateException if the node is down, or has not joined the ring yet
   */
  public S service(int node) {
    CompletableFuture<S> service = up(node).service().toCompletableFuture();
    if (!service.isDone()) {
      throw new IllegalStateException("node " + node + " has not joined the ring yet: " + this);
    }
    return service.join();
  }

  /**
   * Returns a stage that completes with a node's service once the node has joined, or fails if it
   * cannot join.
   */
  public KringleFuture<S> joined(int node) {
    return member(node).service();
  }

  /** Starts a new node that joins the ring, and returns its number. */
  public int add() {
    return add(Map.of());
  }

  /**
   * Starts a new node with its own settings, such as {@code name} and {@code tags}, and returns its
   * number. The settings override those of {@link SimulatedRingBuilder#set}, also after a restart.
   *
   * @throws IllegalArgumentException if a setting is unknown or out of range
   */
  public int add(Map<String, ?> settings) {
    return add(settings, newDirectory());
  }

  private SimulatedDirectory newDirectory() {
    return new SimulatedDirectory(Id.random(random), random.split());
  }

  private int add(Map<String, ?> settings, SimulatedDirectory directory) {
    Map<String, Object> named = new LinkedHashMap<>(settings);
    if (String.valueOf(settings.get("client")).equals("true")) {
      // The default, the host name, would make the messages differ between machines.
      named.putIfAbsent("name", "client" + members.size());
    }
    NodeConfig config = host.config(named);
    simulation.setTimeOfDay(directory.id(), ahead);
    members.add(
        new SimulatedMember<>(
            members.size(),
            config,
            directory,
            host,
            seeds.ofNew(config, directory.id()),
            application));
    return members.size() - 1;
  }

  /**
   * Starts a new {@linkplain io.kringle.KringleBuilder#client client}, and returns its number. Its
   * seeds are the first three running members. All faults apply to it as to any node.
   */
  public int addClient() {
    return add(Map.of("client", true));
  }

  /** Starts a new client whose access token has these permissions, and returns its number. */
  public int addClient(Grant grant) {
    int client = addClient();
    simulation.setGrant(member(client).id(), grant);
    return client;
  }

  /**
   * Starts a new client that can dial only a load balancer before the members, and returns its
   * number. Each of its connections breaks when the member that it passes through goes down.
   */
  public int addClientWithOneAddress() {
    SimulatedDirectory directory = newDirectory();
    simulation.balancer().confine(Endpoint.ofClient(directory.id()));
    return add(Map.of("client", true), directory);
  }

  /** Kills a node as {@code kill -9} does. Its peers notice, and its durable data survives. */
  public void crash(int node) {
    up(node).end("crashes", simulation::kill);
    lockstep.unwind();
  }

  /** Kills a node, and erases its disk. */
  public void crashAndLoseDisk(int node) {
    crash(node);
    loseDisk(node);
  }

  /**
   * Erases the disk of a node that is down. The node keeps its id, as if a setting fixed it.
   *
   * @throws IllegalStateException if the node is running
   */
  public void loseDisk(int node) {
    down(node).directory().lose();
  }

  /**
   * Erases the disk of a node that is down, and gives the node a new id at its address.
   *
   * @throws IllegalStateException if the node is running
   */
  public void loseDiskAndId(int node) {
    Id id = Id.random(random);
    simulation.rename(down(node).id(), id);
    down(node).directory().replace(id);
  }

  /** Stops a node as a power cut does, without notice to its peers. Its durable data survives. */
  public void vanish(int node) {
    up(node).end("vanishes", simulation::vanish);
    lockstep.unwind();
  }

  /**
   * Makes a node leave the ring permanently. The stage completes when the node is down. If the node
   * restarts, it has no records.
   */
  public KringleFuture<Void> leave(int node) {
    return up(node).kringle().leave();
  }

  /**
   * Stops a node gracefully. The stage completes when the node is down. The other nodes wait a
   * while for its return.
   */
  public KringleFuture<Void> stop(int node) {
    return up(node).kringle().stop();
  }

  /**
   * Restarts a node from its disk. {@link #joined} completes when the node is in the ring.
   *
   * @throws IllegalStateException if the node is running
   */
  public void restart(int node) {
    SimulatedMember<S> member = down(node);
    member.restart(host, seeds.prepareRestart(member), application);
  }

  /** Replaces the {@linkplain #add(Map) own settings} of a node that is down. */
  public void configure(int node, Map<String, ?> settings) {
    down(node).configure(host.config(settings));
  }

  /**
   * Pauses a node, as a long garbage collection does. Afterwards it handles the waiting events in
   * order.
   */
  public void pause(int node, Duration lasts) {
    simulation.pause(up(node).id(), lasts);
  }

  /**
   * Makes a node's clock and timers run faster or slower, across restarts.
   *
   * @param rate -0.1 to 0.1; 0.01 is one percent faster, and 0 ends the drift
   */
  public void drift(int node, double rate) {
    if (!(Math.abs(rate) <= MAX_DRIFT)) {
      throw new IllegalArgumentException(
          "the drift of a clock must be between -"
              + MAX_DRIFT
              + " and "
              + MAX_DRIFT
              + ", was "
              + rate);
    }
    simulation.drift(member(node).id(), rate);
  }

  /**
   * Sets the time of day of all nodes, which starts at {@code 2026-01-01T00:00Z}. Only schedules
   * and {@link io.kringle.KringleClock#now} depend on it. After a call of {@link #skew}, the nodes
   * follow only after five minutes, as real nodes do.
   */
  public void timeOfDay(Instant time) {
    ahead = Duration.between(Simulation.BEGIN.plusNanos(simulation.now()), time);
    for (int node = 0; node < size(); node++) {
      simulation.setTimeOfDay(member(node).id(), ahead);
    }
  }

  /** Sets how far a node's system clock is ahead of the time of day. Zero corrects the clock. */
  public void skew(int node, Duration offset) {
    simulation.monitorClocks();
    simulation.setTimeOfDay(member(node).id(), ahead.plus(offset));
  }

  /** Sets the commit latency of a node's disk. Default: 1 ms. */
  public void slowDisk(int node, Duration time) {
    member(node).directory().records().delay(time);
  }

  /**
   * Sets whether a node's disk is full, so that all writes fail. The node then recovers by itself.
   */
  public void fullDisk(int node, boolean full) {
    member(node).directory().records().full(full);
  }

  /** Partitions the nodes with the lower half of the numbers from those with the upper half. */
  public void cutInHalf() {
    int half = size() / 2;
    partition(
        IntStream.range(0, half).boxed().toList(), IntStream.range(half, size()).boxed().toList());
  }

  /** Cuts every link between the two sides, in both directions. */
  public void partition(Collection<Integer> oneSide, Collection<Integer> otherSide) {
    simulation.network().partition(ids(oneSide), ids(otherSide));
  }

  /** Cuts one direction of one link: nothing that {@code from} sends reaches {@code to}. */
  public void cut(int from, int to) {
    simulation.network().cut(member(from).id(), member(to).id());
  }

  /** Restores all cut links. */
  public void heal() {
    simulation.network().heal();
  }

  /** Loses each message with this probability, 0 to 1. */
  public void lose(double probability) {
    simulation.network().lose(probability);
  }

  /** Delivers each message twice with this probability, 0 to 1. */
  public void duplicate(double probability) {
    simulation.network().duplicate(probability);
  }

  /** Delays each message past later ones with this probability, 0 to 1. */
  public void reorder(double probability) {
    simulation.network().reorder(probability);
  }

  /** Advances virtual time. */
  public void run(Duration duration) {
    lockstep.advance(() -> {
      simulation.run(duration);
      return true;
    });
  }

  /**
   * Advances time until the condition holds. The condition is checked every 10 ms.
   *
   * @throws AssertionError if it does not hold within {@code limit}
   */
  public void await(BooleanSupplier condition, Duration limit) {
    long end = simulation.now() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (simulation.now() >= end) {
        throw new AssertionError("the condition did not hold within " + limit + ": " + this);
      }
      run(POLL_INTERVAL);
    }
  }

  /**
   * Advances time until a stage completes, and returns its value.
   *
   * @throws KringleException if the stage fails with one
   * @throws CompletionException if the stage fails otherwise
   * @throws AssertionError if the stage does not complete within {@code limit}
   */
  public <T> T get(CompletionStage<T> stage, Duration limit) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    if (!lockstep.advance(() -> simulation.runUntil(future::isDone, limit))) {
      throw new AssertionError("the stage did not complete within " + limit + ": " + this);
    }
    try {
      return future.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof ServiceException expected) {
        throw expected.withCurrentStack();
      }
      throw failed.getCause() instanceof KringleException known
          ? new KringleException(known.kind(), known.getMessage() + ": " + this, known)
          : new CompletionException(failed.getMessage() + ": " + this, failed.getCause());
    }
  }

  /** Returns the virtual time since the start, including the time to form the ring. */
  public Duration now() {
    return Duration.ofNanos(simulation.now());
  }

  /** Returns whether all running members are in one ring, and each knows both of its neighbours. */
  public boolean isWhole() {
    return SimulatedMember.formOneRing(members);
  }

  /**
   * Returns the recent messages of a node, across restarts: one line per event with its virtual
   * time, oldest first.
   */
  public List<String> log(int node) {
    return member(node).log().lines();
  }

  public long seed() {
    return simulation.seed();
  }

  /** Returns a digest of all deliveries in their order. Equal runs have equal digests. */
  public long traceHash() {
    return simulation.traceHash();
  }

  /**
   * Checks the invariants of every node one last time, and ends all waiting handlers and their
   * threads.
   */
  @Override
  public void close() {
    try {
      if (lockstep.isUsable()) {
        lockstep.advance(() -> {
          members.forEach(SimulatedMember::checkInvariants);
          return true;
        });
      }
    } finally {
      lockstep.close();
    }
  }

  /** Returns the seed and the state of the run, for assertion messages. */
  @Override
  public String toString() {
    return host.toString();
  }

  private Collection<Id> ids(Collection<Integer> nodes) {
    return nodes.stream().map(node -> member(node).id()).toList();
  }

  Simulation simulation() {
    return simulation;
  }

  SimulatedMember<S> member(int node) {
    return members.get(node);
  }

  private SimulatedMember<S> down(int node) {
    SimulatedMember<S> member = member(node);
    if (member.isUp()) {
      throw new IllegalStateException("node " + node + " is up: " + this);
    }
    return member;
  }

  SimulatedMember<S> up(int node) {
    SimulatedMember<S> member = member(node);
    if (!member.isUp()) {
      throw new IllegalStateException("node " + node + " is down: " + this);
    }
    return member;
  }
}
