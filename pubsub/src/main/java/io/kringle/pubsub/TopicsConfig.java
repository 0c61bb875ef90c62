package io.kringle.pubsub;

import static io.kringle.common.SettingRules.requirePositive;
import static io.kringle.common.SettingRules.requireTime;

import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/** A node's topic settings. {@code kringle.topics} in {@code reference.conf} has the defaults. */
public record TopicsConfig(
    Tree tree, Timeouts timeouts, Limits limits, HistorySize history, Anycasts anycasts) {
  /** The maximum payload of one network message. Larger messages are stored in chunks. */
  public static final int MAX_PAYLOAD_BYTES = 900 << 10;

  /** The defaults of {@code reference.conf}. */
  public static final TopicsConfig DEFAULT = SettingsReader.defaults("topics.", TopicsConfig.class);

  /**
   * Settings of multicast trees.
   *
   * @param fanOut the maximum number of children per topic; further joins are pushed down
   * @param beat the interval between a parent's heartbeats on a busy topic, and between timeout
   *     checks
   * @param refresh the interval between a child's refreshes; a parent or child that is silent for
   *     three intervals is dropped
   * @param joinRetry the delay before an unanswered join is resent
   */
  public record Tree(int fanOut, Duration beat, Duration refresh, Duration joinRetry) {

    public Tree {
      requirePositive("fan-out", fanOut);
      requireTime("beat", beat);
      requireTime("refresh", refresh);
      requireTime("join-retry", joinRetry);
    }
  }

  /**
   * Timeouts of topic operations.
   *
   * @param subscribe for confirming a subscription
   * @param publish for a publish, and for any access to a topic's ledger
   * @param offer after which an anycast skips an unresponsive node, and an idempotent anycast skips
   *     an undecided subscriber
   */
  public record Timeouts(Duration subscribe, Duration publish, Duration offer) {

    public Timeouts {
      requireTime("subscribe", subscribe);
      requireTime("publish", publish);
      requireTime("offer", offer);
    }
  }

  /**
   * Per-node limits, beyond which requests are rejected.
   *
   * @param topics the maximum number of topics that the node takes part in
   * @param subscribers the maximum number of local subscribers per topic, including unconfirmed
   *     ones
   * @param pending the maximum number of anycasts in flight
   */
  public record Limits(int topics, int subscribers, int pending) {

    public Limits {
      requirePositive("topics", topics);
      requirePositive("subscribers", subscribers);
      requirePositive("pending", pending);
    }
  }

  /** The maximum size of the in-memory history of each topic, from which subscribers catch up. */
  public record HistorySize(int messages, int bytes) {

    public HistorySize {
      requirePositive("messages", messages);
      requirePositive("bytes", bytes);
    }
  }

  /**
   * Settings for the deduplication of anycast offers.
   *
   * @param remembered the maximum number of remembered anycasts; further anycasts are declined
   * @param rememberedFor the time for which an anycast is remembered after its timeout
   */
  public record Anycasts(int remembered, Duration rememberedFor) {

    public Anycasts {
      requirePositive("remembered", remembered);
      requireTime("remembered-for", rememberedFor);
    }
  }

  public TopicsConfig withFanOut(int children) {
    Tree other = new Tree(children, tree.beat(), tree.refresh(), tree.joinRetry());
    return new TopicsConfig(other, timeouts, limits, history, anycasts);
  }

  public TopicsConfig withHistory(HistorySize other) {
    return new TopicsConfig(tree, timeouts, limits, other, anycasts);
  }
}
