package io.kringle.pubsub;

import static io.kringle.common.SettingRules.requirePositive;
import static io.kringle.common.SettingRules.requireTime;

import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/**
 * A node's topic settings. The last three components are not in {@code reference.conf}: only tests
 * and simulations change them.
 *
 * @param fanOut the maximum number of children per topic; further joins are pushed down
 * @param publishTimeout the timeout of a publish, and of any access to a topic's ledger
 * @param maxTopics the maximum number of topics that the node takes part in
 * @param maxSubscribers the maximum number of local subscribers per topic, including unconfirmed
 *     ones
 * @param maxPending the maximum number of anycasts in flight
 * @param maxAnycasts the maximum number of remembered anycasts; further anycasts are declined
 * @param historyMessages the maximum number of messages in the in-memory history of a topic, from
 *     which subscribers catch up
 */
public record TopicsConfig(
    int fanOut,
    Duration publishTimeout,
    int maxTopics,
    int maxSubscribers,
    int maxPending,
    int maxAnycasts,
    int historyMessages) {
  /** The maximum payload of one network message. Larger messages are stored in chunks. */
  public static final int MAX_PAYLOAD_BYTES = 900 << 10;

  /** The maximum size of the in-memory history of a topic. */
  public static final int HISTORY_BYTES = 1 << 20;

  /** The interval between a parent's heartbeats on a busy topic, and between timeout checks. */
  public static final Duration BEAT = Duration.ofSeconds(1);

  /** The interval between a child's refreshes. A link that is silent for three is dropped. */
  public static final Duration REFRESH = Duration.ofSeconds(10);

  /** The delay before an unanswered join is resent. */
  public static final Duration JOIN_RETRY = Duration.ofSeconds(1);

  /** The timeout for confirming a subscription. */
  public static final Duration SUBSCRIBE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The time after which an anycast skips an unresponsive node, and an idempotent anycast tries
   * another subscriber beside an undecided one.
   */
  public static final Duration OFFER_TIMEOUT = Duration.ofSeconds(2);

  /** The time for which an anycast is remembered after its timeout. */
  public static final Duration ANYCAST_RETENTION = Duration.ofSeconds(30);

  private static final int MAX_PENDING = 10_000;

  /** The defaults of {@code reference.conf}. */
  public static final TopicsConfig DEFAULT =
      SettingsReader.defaults("topics.", TopicsConfig.class, MAX_PENDING, 65_536, 4_096);

  public TopicsConfig {
    requirePositive("fan-out", fanOut);
    requireTime("publish-timeout", publishTimeout);
    requirePositive("max-topics", maxTopics);
    requirePositive("max-subscribers", maxSubscribers);
  }

  public TopicsConfig withFanOut(int children) {
    return new TopicsConfig(
        children,
        publishTimeout,
        maxTopics,
        maxSubscribers,
        maxPending,
        maxAnycasts,
        historyMessages);
  }

  public TopicsConfig withHistory(int messages) {
    return new TopicsConfig(
        fanOut, publishTimeout, maxTopics, maxSubscribers, maxPending, maxAnycasts, messages);
  }
}
