package io.kringle.workloads.caches;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the values that the reads of one cache return in a simulation. A value must belong to its
 * key, must not be older than a write that had completed when the read began, and must not have
 * expired.
 */
final class ValueChecker {
  private static final long NEVER = Long.MAX_VALUE;

  /** Covers the drift of a clock during a time to live or the staleness of a near cache. */
  private static final long DRIFT_NANOS = Duration.ofMillis(200).toNanos();

  /** The clock of an arc stops while its majority is down, and a crash sets it back. */
  private static final long MAX_CLOCK_LOSS_NANOS = Duration.ofMinutes(1).toNanos();

  private final RingContext context;
  private final Stability stability;
  private final String cache;
  private final Duration ttl;
  private final Map<String, Origin> origins = new HashMap<>();
  private final Map<String, List<Write>> writes = new HashMap<>();
  private final List<Write> clears = new ArrayList<>();
  private int values;

  /** A put or a load, and its unique value. */
  static final class Origin {
    final String key;
    final String name;

    /** A write that begins after this time replaces the value. */
    private long supersededFrom = NEVER;

    private long loadedNanos;
    private long firstSeenNanos = NEVER;

    private Origin(String key, String name) {
      this.key = key;
      this.name = name;
    }

    String value(int padding) {
      return name + ":" + ".".repeat(padding);
    }
  }

  private record Write(String what, Application node, long beganNanos, long endedNanos) {}

  ValueChecker(RingContext context, Stability stability, String cache, Duration ttl) {
    this.context = context;
    this.stability = stability;
    this.cache = cache;
    this.ttl = ttl;
  }

  Origin putBegins(String key) {
    Origin origin = new Origin(key, cache + " value " + ++values);
    origins.put(origin.name, origin);
    return origin;
  }

  Origin loadBegins(String key) {
    Origin origin = putBegins(key);
    origin.supersededFrom = context.now();
    return origin;
  }

  void loadEnded(Origin load) {
    load.loadedNanos = context.now();
  }

  void stored(Origin put, Application node, long beganNanos) {
    seen(put);
    invalidated(put.key, "the put of " + put.name, node, beganNanos);
  }

  void notStored(Origin put) {
    origins.remove(put.name);
    if (put.firstSeenNanos != NEVER) {
      context.fail("the put of %s was refused, but a read has returned it".formatted(put.name));
    }
  }

  void invalidated(String key, String what, Application node, long beganNanos) {
    writes
        .computeIfAbsent(key, first -> new ArrayList<>())
        .add(new Write(what, node, beganNanos, context.now()));
  }

  void cleared(Application node, long beganNanos) {
    clears.add(new Write("a clear", node, beganNanos, context.now()));
  }

  /** A backup has no cache entries, so a restored ring must return no earlier value. */
  void ringDestroyed() {
    origins.clear();
    writes.clear();
  }

  private void seen(Origin origin) {
    origin.supersededFrom = Math.min(origin.supersededFrom, context.now());
    origin.firstSeenNanos = Math.min(origin.firstSeenNanos, context.now());
  }

  /** Checks the result of a read, whose handle may miss the latest writes of other nodes. */
  void returned(Application node, String key, String value, long beganNanos, Duration staleness) {
    String name = value.substring(0, value.indexOf(':'));
    String read = "a read of '%s' on %s returned %s".formatted(key, node, name);
    Origin origin = origins.get(name);
    if (origin == null || !origin.key.equals(key)) {
      context.fail(read + ", which this ring has never stored under that key");
      return;
    }
    seen(origin);
    long lag = staleness.isZero() ? 0 : staleness.toNanos() + DRIFT_NANOS;
    for (List<Write> some : List.of(writes.getOrDefault(key, List.of()), clears)) {
      for (Write write : some) {
        // A write during a load also counts for the reads that were already waiting.
        long visibleUntil =
            Math.max(origin.loadedNanos, beganNanos - (write.node().equals(node) ? 0 : lag));
        if (write.beganNanos() > origin.supersededFrom && write.endedNanos() < visibleUntil) {
          context.fail(
              "%s, which is stale since %s at %d ms"
                  .formatted(read, write.what(), write.endedNanos() / 1_000_000));
        }
      }
    }
    long overdue = beganNanos - origin.firstSeenNanos - ttl.toNanos();
    if (overdue > MAX_CLOCK_LOSS_NANOS
        || (overdue > DRIFT_NANOS && stability.holdsSince(origin.firstSeenNanos))) {
      context.fail("%s, %d ms after its time to live".formatted(read, overdue / 1_000_000));
    }
  }
}
