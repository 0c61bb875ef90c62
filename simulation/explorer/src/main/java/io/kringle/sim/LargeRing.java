package io.kringle.sim;

import io.kringle.common.Result;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A simulated ring of up to many thousand nodes, in which a simulation measures something. Each
 * node joins through a few live seeds, which it also uses later to find lost parts of the ring.
 *
 * <p>Invariant: {@code members} and {@code byId} hold the same nodes, those that have joined and
 * are alive.
 *
 * @param <N> the type of the nodes
 */
public final class LargeRing<N extends NodeUnderTest> {
  /** The maximum time from the last start until the ring has formed. */
  public static final Duration MAX_FORMING = Duration.ofMinutes(3);

  /** The time between the starts of two nodes. */
  private static final Duration JOIN_INTERVAL = Duration.ofMillis(20);

  private static final int MAX_FULLY_SERIALIZED = 200;
  private static final int SAMPLE_INTERVAL = 64;
  private static final int CONTACT_POINTS = 3;

  private final Codec codec;
  private final Simulation simulation;
  private final SplittableRandom random;
  private final List<N> members = new ArrayList<>();
  private final TreeMap<Id, N> byId = new TreeMap<>();
  private final List<Double> joinMillis = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private Consumer<Message> observer = message -> {};
  private Id ringId = Id.ZERO;
  private int hosts;
  private long sent;

  /**
   * Creates a ring without nodes.
   *
   * @param latencies a matrix of round-trip times; if empty, nodes are points in a square
   * @throws IOException if the latencies cannot be read
   */
  public LargeRing(long seed, Optional<Path> latencies, Codec codec) throws IOException {
    this.codec = codec;
    Latencies network =
        latencies.isPresent() ? Latencies.matrix(latencies.get()) : Latencies.euclid(seed);
    simulation = new Simulation(seed, network, this::inTransit);
    random = new SplittableRandom(seed);
  }

  /** Serializes all messages of a small ring, and a sample of a large one's. */
  private Message inTransit(Message message) {
    observer.accept(message);
    return ++sent % SAMPLE_INTERVAL == 0 || members.size() <= MAX_FULLY_SERIALIZED
        ? codec.decodeSent(codec.encode(message))
        : message;
  }

  /** Sets the observer of all messages that enter the network, replacing the previous one. */
  public void onSend(Consumer<Message> next) {
    observer = next;
  }

  public Simulation simulation() {
    return simulation;
  }

  /** Returns the source of all choices that are not those of a node. */
  public SplittableRandom random() {
    return random;
  }

  /** Returns an identity with a random id and the next host name. */
  public Peer newPeer() {
    return new Peer(Id.random(random), new Endpoint("node-" + hosts++, 7400), 1);
  }

  /** Starts nodes one by one, and reports the number of members to {@code progress}. */
  public void grow(int nodes, IntConsumer start, LongConsumer progress) {
    for (int i = 0; i < nodes; i++) {
      start.accept(i);
      simulation.run(JOIN_INTERVAL);
      progress.accept(size());
    }
  }

  /**
   * Starts nodes as {@link #grow} does, waits until all have joined, and lets the ring settle.
   *
   * @throws IllegalStateException if a node fails to join
   */
  public void form(int nodes, IntConsumer start, Duration settling, LongConsumer progress) {
    grow(nodes, start, progress);
    if (!simulation.runUntil(() -> size() == nodes, MAX_FORMING)) {
      throw new IllegalStateException(nodes - size() + " nodes failed to join");
    }
    progress.accept(nodes);
    simulation.run(settling);
  }

  /**
   * Lets a new node join, or create the ring if it is empty, and returns the node. A refused join
   * is retried through other seeds.
   */
  public N enter(N node, Runnable joined) {
    long begun = simulation.now();
    Runnable add =
        () -> {
          members.add(node);
          byId.put(node.id(), node);
          joinMillis.add((simulation.now() - begun) / 1e6);
          joined.run();
        };
    if (members.isEmpty()) {
      ringId = Id.random(random);
      node.create(ringId);
      add.run();
    } else {
      join(node, add);
    }
    return node;
  }

  private void join(N node, Runnable joined) {
    node.join(
        contactPoints(),
        result -> {
          if (result instanceof Result.Failed<Id> failed) {
            refusals.add(node.ring().self() + ": " + failed.failure());
            join(node, joined);
          } else {
            joined.run();
          }
        });
  }

  /** Returns a few random seeds for a join. */
  public List<Endpoint> contactPoints() {
    return Stream.generate(() -> any().ring().self().endpoint())
        .limit(Math.min(CONTACT_POINTS, size()))
        .toList();
  }

  /** Stops a node without notice to its peers, whether it has joined or not. */
  public void vanish(N node) {
    simulation.vanish(node.id());
    if (byId.remove(node.id(), node)) {
      members.remove(node);
    }
  }

  /** Returns the durations of all completed joins, oldest first. */
  public List<Double> joinMillis() {
    return List.copyOf(joinMillis);
  }

  /** Describes the refused joins, oldest first. */
  public List<String> refusals() {
    return List.copyOf(refusals);
  }

  /** Returns the id of the ring that the first node created. */
  public Id ringId() {
    return ringId;
  }

  /** Returns the number of members. */
  public int size() {
    return members.size();
  }

  public boolean contains(Id id) {
    return byId.containsKey(id);
  }

  /** Returns all members in the order in which they joined. */
  public List<N> members() {
    return List.copyOf(members);
  }

  /** Returns a random member. There must be one. */
  public N any() {
    return members.get(random.nextInt(members.size()));
  }

  /** Returns the member that is closest to a key. */
  public N owner(Id key) {
    var below = Optional.ofNullable(byId.floorEntry(key)).orElseGet(byId::lastEntry);
    var above = Optional.ofNullable(byId.ceilingEntry(key)).orElseGet(byId::firstEntry);
    return (key.isCloserTo(below.getKey(), above.getKey()) ? below : above).getValue();
  }
}
