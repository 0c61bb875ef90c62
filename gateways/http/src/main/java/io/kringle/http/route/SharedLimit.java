package io.kringle.http.route;

import io.kringle.common.access.Grant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits a resource that all callers share, so that no token can take all of it. A token may hold
 * three times as much as it leaves free: three quarters if it is alone, and less as others take
 * their part. Callers of a node that requires no tokens cannot be told apart, and have no such
 * share. Thread-safe.
 */
public final class SharedLimit {
  private static final int HELD_PER_FREE = 3;

  private final long max;
  private final String resource;
  private final String exhausted;

  /** The positive amounts that are held, by token id. Guarded by this, like their sum. */
  private final Map<String, Long> held = new HashMap<>();

  private long total;

  /**
   * Creates a limit.
   *
   * @param resource what is limited, such as "uploads"
   * @param exhausted the reason to give when too little is left for anyone
   */
  public SharedLimit(long max, String resource, String exhausted) {
    this.max = max;
    this.resource = resource;
    this.exhausted = exhausted;
  }

  /**
   * Takes a positive amount. A sole amount may exceed the maximum, unless that is zero.
   *
   * @return the reason why nothing was taken; empty if the caller must {@link #release} the amount
   */
  public synchronized Optional<String> take(Grant caller, long amount) {
    long free = max - total - amount;
    if (free < 0 && (total > 0 || max == 0)) {
      return Optional.of(exhausted);
    }
    long before = held.getOrDefault(caller.id(), 0L);
    if (before > 0 && before + amount > HELD_PER_FREE * free && !caller.equals(Grant.OPEN)) {
      return Optional.of(
          "the token '%s' has used up its share of this node's %s; retry later, or use another node"
              .formatted(caller.name(), resource));
    }
    held.put(caller.id(), before + amount);
    total += amount;
    return Optional.empty();
  }

  /** Returns an amount that the caller has taken. */
  public synchronized void release(Grant caller, long amount) {
    held.computeIfPresent(caller.id(), (id, before) -> before == amount ? null : before - amount);
    total -= amount;
  }
}
