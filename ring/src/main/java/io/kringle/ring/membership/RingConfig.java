package io.kringle.ring.membership;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireNotShorter;
import static io.kringle.common.SettingRules.requireTime;

import io.kringle.common.Ranges;
import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/**
 * Settings for how a node joins the ring and monitors its neighbours. All nodes of a ring should
 * agree on {@code leafSetSize} and {@code heartbeat}.
 *
 * @param leafSetSize Pastry's l: the leaves of both sides together; even, 2 to 64
 * @param heartbeat the maximum interval between two messages to the predecessor
 * @param joinTimeout how long a node tries to join
 * @param resumeAlone how long a restarted node searches for its ring before it serves alone
 * @param zone the zone that this node declares; empty for its host
 */
public record RingConfig(
    int leafSetSize,
    Duration heartbeat,
    Probe probe,
    Duration joinTimeout,
    Duration resumeAlone,
    PartitionHealing partitionHealing,
    String zone) {
  private static final int MAX_LEAF_SET = 64;

  /** The allowed delay of a heartbeat, as a multiple of {@link Probe#timeout}. */
  private static final int LATE = 4;

  /** The defaults of {@code reference.conf}. */
  public static final RingConfig DEFAULT =
      SettingsReader.defaults(
          "ring.", RingConfig.class, SettingsReader.REFERENCE.getDuration("start-timeout"), "");

  public RingConfig {
    require(
        leafSetSize >= 2 && leafSetSize <= MAX_LEAF_SET && leafSetSize % 2 == 0,
        "leaf-set-size",
        "must be an even number between 2 and " + MAX_LEAF_SET,
        leafSetSize);
    requireTime("heartbeat", heartbeat);
    requireTime("join-timeout", joinTimeout);
    requireTime("resume-alone", resumeAlone);
  }

  /**
   * Settings for probing a silent peer.
   *
   * @param timeout the time between two tries; a late reply to an earlier try also counts
   * @param tries 1 to 10
   * @param rememberDead how long gossip about a dead peer is ignored
   */
  public record Probe(Duration timeout, int tries, Duration rememberDead) {
    private static final int MAX_TRIES = 10;

    public Probe {
      requireTime("timeout", timeout);
      Ranges.within("tries", tries, 1, MAX_TRIES);
      requireTime("remember-dead", rememberDead);
    }

    /** Returns the number of tries for a peer that another node has found dead. */
    int triesInDoubt() {
      return Math.max(1, tries / 3);
    }
  }

  /**
   * The intervals of the search for partitions.
   *
   * @param shortest applies after many leaves were lost together
   * @param longest applies in a healthy ring; grows with the ring, so that the total rate is
   *     constant
   */
  public record PartitionHealing(Duration shortest, Duration longest) {

    public PartitionHealing {
      requireTime("shortest", shortest);
      requireTime("longest", longest);
      requireNotShorter("longest", longest, "shortest", shortest);
    }
  }

  public RingConfig withJoinTimeout(Duration timeout) {
    return new RingConfig(
        leafSetSize, heartbeat, probe, timeout, resumeAlone, partitionHealing, zone);
  }

  public RingConfig withResumeAlone(Duration time) {
    return new RingConfig(leafSetSize, heartbeat, probe, joinTimeout, time, partitionHealing, zone);
  }

  public RingConfig withZone(String name) {
    return new RingConfig(
        leafSetSize, heartbeat, probe, joinTimeout, resumeAlone, partitionHealing, name);
  }

  /** Returns how long a successor may be silent before it is probed. */
  Duration silence() {
    return heartbeat.plus(probe.timeout().multipliedBy(LATE));
  }

  /** Returns the shortest stall after which peers may have declared this node dead. */
  Duration standstill() {
    return probe.timeout().multipliedBy(Math.max(1, probe.tries() / 2));
  }

  /** Returns the maximum time until a predecessor detects a death. */
  Duration detection() {
    return silence().plus(probe.timeout().multipliedBy(probe.tries()));
  }
}
