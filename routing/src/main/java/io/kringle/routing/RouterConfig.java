package io.kringle.routing;

import static io.kringle.ring.SettingRules.require;
import static io.kringle.ring.SettingRules.requireNotNegative;
import static io.kringle.ring.SettingRules.requirePositive;
import static io.kringle.ring.SettingRules.requireTime;
import static io.kringle.ring.SettingRules.requireTimeOrZero;

import java.time.Duration;

/**
 * How a router behaves.
 *
 * @param maxBodyBytes the largest encoded application message, in bytes; a larger one fails as
 *     {@code TOO_LARGE}
 * @param maxInFlight requests that may wait for their answers; one more fails as {@code
 *     OVERLOADED}. Hops that wait for their acknowledgement have twice the room; one more is lost
 * @param ackDelay how long an acknowledgement waits for the reply that could carry it; at most a
 *     second
 * @param tableSilence how long an entry of the routing table may be silent at most before it is
 *     asked whether it lives; less where peers die often
 * @param replies how requests are remembered once they were handled here
 */
public record RouterConfig(
    int maxBodyBytes, int maxInFlight, Duration ackDelay, Duration tableSilence, Replies replies) {

  private static final Duration MAX_ACK_DELAY = Duration.ofSeconds(1);

  /** As in {@code reference.conf}; a megabyte in a body. */
  public static final RouterConfig DEFAULT =
      new RouterConfig(
          1_000_000, 100_000, Duration.ofMillis(10), Duration.ofMinutes(30), Replies.DEFAULT);

  /** Checks the ranges. */
  public RouterConfig {
    requirePositive("max-body-bytes", maxBodyBytes);
    requirePositive("max-in-flight", maxInFlight);
    require(
        !ackDelay.isNegative() && ackDelay.compareTo(MAX_ACK_DELAY) <= 0,
        "ack-delay",
        "must be between 0s and 1s",
        ackDelay);
    requireTime("table-silence", tableSilence);
  }

  /**
   * How many of the requests that were handled here are remembered, so that they are not handled
   * twice, and how long their answers are kept.
   *
   * @param ids names that are remembered; the oldest goes first
   * @param count answers that are kept to be given again; the oldest goes first, its id stays
   * @param bytes of all kept answers together
   * @param maxReplyBytes a larger answer is not kept, only the id
   * @param keep after which an answer is dropped; its id stays
   */
  public record Replies(int ids, int count, long bytes, int maxReplyBytes, Duration keep) {

    /** As in {@code reference.conf}. */
    public static final Replies DEFAULT =
        new Replies(65_536, 65_536, 16L << 20, 64 << 10, Duration.ofMinutes(1));

    /** Checks the ranges. */
    public Replies {
      requirePositive("ids", ids);
      requireNotNegative("count", count);
      requireNotNegative("bytes", bytes);
      requireNotNegative("max-reply", maxReplyBytes);
      requireTimeOrZero("keep", keep);
    }
  }
}
