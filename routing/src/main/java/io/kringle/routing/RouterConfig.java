package io.kringle.routing;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireNotNegative;
import static io.kringle.common.SettingRules.requirePositive;
import static io.kringle.common.SettingRules.requireTime;
import static io.kringle.common.SettingRules.requireTimeOrZero;

import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/**
 * Settings for how a node routes messages to the owners of their keys.
 *
 * @param maxBodyBytes the maximum encoded size of an application message; a larger request fails
 *     with {@code TOO_LARGE}
 * @param maxInFlight the maximum number of outstanding requests; one more fails with {@code
 *     OVERLOADED}. Twice as many hops may be unacknowledged; one more is lost
 * @param ackDelay how long an acknowledgement waits for a reply to carry it; at most a second
 * @param tableSilence the maximum silence of a table entry before it is pinged; shorter under churn
 */
public record RouterConfig(
    int maxBodyBytes, int maxInFlight, Duration ackDelay, Duration tableSilence, Replies replies) {

  private static final Duration MAX_ACK_DELAY = Duration.ofSeconds(1);

  /** The defaults of {@code reference.conf}. */
  public static final RouterConfig DEFAULT =
      SettingsReader.defaults("routing.", RouterConfig.class, 1_000_000);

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
   * Limits of the cache that deduplicates requests and keeps their replies. Eviction is oldest
   * first, and an evicted reply leaves its id in the cache.
   *
   * @param ids the maximum number of request ids
   * @param count the maximum number of replies
   * @param bytes the maximum total size of replies
   * @param maxReplyBytes the maximum size of a cached reply
   * @param keep how long a reply is cached
   */
  public record Replies(int ids, int count, long bytes, int maxReplyBytes, Duration keep) {

    public Replies {
      requirePositive("ids", ids);
      requireNotNegative("count", count);
      requireNotNegative("bytes", bytes);
      requireNotNegative("max-reply", maxReplyBytes);
      requireTimeOrZero("keep", keep);
    }
  }
}
