package io.kringle.ring.membership;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireTime;

import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/**
 * Settings for how a node joins the ring and monitors its neighbours. All nodes of a ring should
 * agree on {@code leafSetSize} and {@code heartbeat}.
 *
 * @param leafSetSize Pastry's l: the leaves of both sides together; even, 2 to 64
 * @param heartbeat the maximum interval between two messages to the predecessor
 * @param probeTimeout the time between two probes of a silent peer; a late reply also counts
 * @param joinTimeout how long a node tries to join
 * @param resumeAlone how long a restarted node searches for its ring before it serves alone
 * @param partitionHealing the interval of the search for partitions after many leaves were lost
 * @param optional whether a client starts although it reaches no member
 * @param zone the zone that this node declares; empty for its host
 */
public record RingConfig(
    int leafSetSize,
    Duration heartbeat,
    Duration probeTimeout,
    Duration joinTimeout,
    Duration resumeAlone,
    Duration partitionHealing,
    boolean optional,
    String zone) {
  /** The number of probes after which a silent peer counts as dead. */
  static final int PROBE_TRIES = 6;

  /** The number of probes of a peer that another node has found dead. */
  static final int PROBE_TRIES_IN_DOUBT = 2;

  /** The time for which gossip about a dead peer is ignored; longer than others need to notice. */
  static final Duration REMEMBER_DEAD = Duration.ofSeconds(20);

  private static final int MAX_LEAF_SET = 64;

  /** The allowed delay of a heartbeat, as a multiple of {@link #probeTimeout}. */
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
    requireTime("probe-timeout", probeTimeout);
    requireTime("partition-healing", partitionHealing);
  }

  public RingConfig withJoinTimeout(Duration timeout) {
    return new RingConfig(
        leafSetSize,
        heartbeat,
        probeTimeout,
        timeout,
        resumeAlone,
        partitionHealing,
        optional,
        zone);
  }

  public RingConfig withResumeAlone(Duration time) {
    return new RingConfig(
        leafSetSize, heartbeat, probeTimeout, joinTimeout, time, partitionHealing, optional, zone);
  }

  public RingConfig withZone(String name) {
    return new RingConfig(
        leafSetSize,
        heartbeat,
        probeTimeout,
        joinTimeout,
        resumeAlone,
        partitionHealing,
        optional,
        name);
  }

  /** Returns how long a successor may be silent before it is probed. */
  Duration silence() {
    return heartbeat.plus(probeTimeout.multipliedBy(LATE));
  }

  /** Returns the shortest stall after which peers may have declared this node dead. */
  Duration standstill() {
    return probeTimeout.multipliedBy(PROBE_TRIES / 2);
  }

  /** Returns the maximum time until a predecessor detects a death. */
  Duration detection() {
    return silence().plus(probeTimeout.multipliedBy(PROBE_TRIES));
  }
}
