package io.kringle.routing;

import java.time.Duration;

/**
 * The limits of a router. Nodes use {@link #DEFAULT}; tests use smaller ones.
 *
 * @param maxBodyBytes the maximum encoded size of an application message; a larger request fails
 *     with {@code TOO_LARGE}
 * @param maxInFlight the maximum number of outstanding requests; one more fails with {@code
 *     OVERLOADED}. Twice as many hops may be unacknowledged; one more is lost
 */
public record RouterConfig(int maxBodyBytes, int maxInFlight, Replies replies) {
  /** The limits of a node. */
  public static final RouterConfig DEFAULT =
      new RouterConfig(
          1_000_000,
          100_000,
          new Replies(65_536, 65_536, 16 << 20, 64 << 10, Duration.ofMinutes(1)));

  /** The time for which an acknowledgement waits for a reply to carry it. */
  static final Duration ACK_DELAY = Duration.ofMillis(10);

  /** The maximum silence of a table entry before it is pinged; shorter under churn. */
  static final Duration TABLE_SILENCE = Duration.ofMinutes(30);

  /**
   * Limits of the cache that deduplicates requests and keeps their replies. Eviction is oldest
   * first, and an evicted reply leaves its id in the cache.
   *
   * @param ids the maximum number of request ids
   * @param count the maximum number of replies
   * @param bytes the maximum total size of replies
   * @param maxReplyBytes the maximum size of a cached reply
   * @param keep how long a reply is cached; longer than a node retransmits
   */
  public record Replies(int ids, int count, long bytes, int maxReplyBytes, Duration keep) {}
}
