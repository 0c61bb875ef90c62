package io.kringle.transport.nat;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireBetween;
import static io.kringle.common.SettingRules.requireTime;

import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/**
 * Settings for reaching nodes that accept no connections, such as those behind a NAT.
 *
 * @param requestTimeout how long a node waits for a member's response
 * @param connectTimeout how long a node looks for a path to a peer
 * @param pathTimeout the silence after which a connection of such a node is given up
 * @param whenUnreachable what a node does if the members cannot dial its address
 * @param punchAttempts the attempts to replace a relayed path; 0 to 10
 */
public record NatConfig(
    Duration requestTimeout,
    Duration connectTimeout,
    Duration pathTimeout,
    String whenUnreachable,
    int punchAttempts) {

  /** The mean interval at which a node renews new reservations, which last three times as long. */
  public static final Duration RENEWAL = Duration.ofSeconds(10);

  /** The defaults of {@code reference.conf}. */
  public static final NatConfig DEFAULT = SettingsReader.defaults("nat.", NatConfig.class);

  public NatConfig {
    requireTime("path-timeout", pathTimeout);
    require(
        whenUnreachable.matches("auto|client|member|fail"),
        "when-unreachable",
        "must be auto, client, member or fail",
        whenUnreachable);
    requireTime("request-timeout", requestTimeout);
    requireTime("connect-timeout", connectTimeout);
    requireBetween("punch-attempts", punchAttempts, 0, 10);
  }
}
