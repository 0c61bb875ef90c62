package io.kringle.peers;

import io.kringle.common.SettingRules;
import java.time.Duration;

/**
 * The settings of messages between peers, below {@code kringle.peers}.
 *
 * @param connectTimeout how long opening a channel may take
 * @param channelTimeout how long the other end of a channel may be silent
 * @param maxBufferBytes the memory for incoming messages
 * @param maxRemembered the maximum number of remembered peers
 * @param forgetAfter how long an unused peer stays remembered, unless it is pinned
 */
public record PeersConfig(
    Duration connectTimeout,
    Duration channelTimeout,
    long maxBufferBytes,
    int maxRemembered,
    Duration forgetAfter) {

  /** The maximum number of channels in each direction. */
  public static final int MAX_CHANNELS = 4096;

  private static final int MAX_REMEMBERED = 4096;

  /** Validates the settings. */
  public PeersConfig {
    SettingRules.requireTime("connect-timeout", connectTimeout);
    SettingRules.require(
        channelTimeout.toSeconds() >= 5 && channelTimeout.compareTo(Duration.ofDays(365)) <= 0,
        "channel-timeout",
        "must be between 5 s and 365 d",
        channelTimeout);
    SettingRules.requirePositive("max-buffer", maxBufferBytes);
    SettingRules.requireBetween("max-remembered", maxRemembered, 0, MAX_REMEMBERED);
    SettingRules.requireTime("forget-after", forgetAfter);
  }
}
