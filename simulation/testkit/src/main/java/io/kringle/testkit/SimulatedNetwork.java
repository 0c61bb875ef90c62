package io.kringle.testkit;

import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/**
 * Simulates the links between nodes. Without faults, each link delivers every message once and in
 * order, after its latency plus jitter.
 */
public final class SimulatedNetwork {
  /** The time after which a sender treats a connection over a cut link as lost. */
  static final Duration SILENCE_NOTICED_AFTER = Duration.ofSeconds(10);

  private static final double NANOS = 1e9;

  /** The arrival time of a message that never arrives. */
  static final long NEVER = -1;

  private static final long MIN_LATENCY = Duration.ofMillis(1).toNanos();
  private static final long MAX_LATENCY = Duration.ofMillis(20).toNanos();

  private final RandomGenerator random;
  private final ToLongBiFunction<Id, Id> distance;
  private final Set<Direction> cut = new HashSet<>();
  private ToLongFunction<Message> nanosOf = message -> 0;
  private final Map<Id, Long> busyUntil = new HashMap<>();
  private long receiveNanos;
  private double loss;
  private double duplication;
  private double reordering;

  /**
   * Creates a network without faults. {@code distance} gives the one-way latency in nanoseconds.
   */
  SimulatedNetwork(RandomGenerator random, ToLongBiFunction<Id, Id> distance) {
    this.random = random;
    this.distance = distance;
  }

  /** Loses each message with this probability, 0 to 1. */
  public void lose(double probability) {
    loss = probability;
  }

  /** Delivers each message twice with this probability, 0 to 1. */
  public void duplicate(double probability) {
    duplication = probability;
  }

  /** Delays each message past later ones with this probability, 0 to 1. */
  public void reorder(double probability) {
    reordering = probability;
  }

  /**
   * Limits the bandwidth of each direction of each link. By default it is unlimited.
   *
   * @param size returns the size of a message in bytes
   */
  public void limit(long bytesPerSecond, ToLongFunction<Message> size) {
    if (bytesPerSecond <= 0) {
      throw new IllegalArgumentException(
          "the bandwidth of a link must be positive, was " + bytesPerSecond);
    }
    nanosOf = message -> (long) (size.applyAsLong(message) * NANOS / bytesPerSecond);
  }

  /** Limits the messages that each node receives from all others together. */
  public void limitReceivers(long messagesPerSecond) {
    receiveNanos = (long) (NANOS / messagesPerSecond);
  }

  /** Returns when a message that is sent now has passed the queue of its receiver. */
  long admit(long now, Id receiver) {
    return receiveNanos == 0
        ? now
        : busyUntil.compute(
            receiver, (id, busy) -> (busy == null ? now : Math.max(busy, now)) + receiveNanos);
  }

  /** Cuts one direction of a link. */
  public void cut(Id from, Id to) {
    cut.add(new Direction(from, to));
  }

  /** Restores one direction of a link. */
  public void join(Id from, Id to) {
    cut.remove(new Direction(from, to));
  }

  /** Cuts every link between the two sides, in both directions. */
  public void partition(Collection<Id> oneSide, Collection<Id> otherSide) {
    for (Id one : oneSide) {
      for (Id other : otherSide) {
        cut(one, other);
        cut(other, one);
      }
    }
  }

  void rename(Id from, Id to) {
    for (Direction link : List.copyOf(cut)) {
      cut(link.from.equals(from) ? to : link.from, link.to.equals(from) ? to : link.to);
    }
  }

  /** Restores all cut links. */
  public void heal() {
    cut.clear();
  }

  /** Returns whether one direction of a link is intact. */
  public boolean passes(Id from, Id to) {
    return cut.isEmpty() || !cut.contains(new Direction(from, to));
  }

  long latency(Id from, Id to) {
    return distance.applyAsLong(from, to);
  }

  /** Returns a symmetric latency of up to 20 ms that depends only on the two ends. */
  static long near(Id from, Id to) {
    long mix = (from.high() ^ to.high()) * 0x9E3779B97F4A7C15L;
    return MIN_LATENCY + Math.floorMod(mix ^ mix >>> 32, MAX_LATENCY - MIN_LATENCY);
  }

  /** Returns the arrival time of a message that is sent now, or {@link #NEVER}. */
  long arrival(long now, Link link, Message message) {
    long sent = link.through(now, nanosOf.applyAsLong(message));
    if (loss > 0 && random.nextDouble() < loss) {
      return NEVER;
    }
    long arrival = sent + link.latency() + random.nextLong(MIN_LATENCY);
    return reordering == 0 || random.nextDouble() >= reordering ? link.inOrder(arrival) : arrival;
  }

  /** Returns the arrival time of a message's duplicate, or {@link #NEVER}. */
  long duplicateArrival(long arrival) {
    boolean twice = arrival != NEVER && duplication > 0 && random.nextDouble() < duplication;
    return twice ? arrival + random.nextLong(MAX_LATENCY) : NEVER;
  }

  /** The timing of one direction of a connection. */
  interface Link {
    /** Returns the nanoseconds one way, without jitter. */
    long latency();

    /**
     * Returns when a message that takes {@code nanos} to transmit has left, after all earlier
     * messages.
     */
    long through(long now, long nanos);

    /** Returns the arrival time, no sooner than {@code earliest} and after all earlier messages. */
    long inOrder(long earliest);
  }

  private record Direction(Id from, Id to) {}
}
