package io.kringle.ring.membership;

import static io.kringle.ring.SettingRules.require;
import static io.kringle.ring.SettingRules.requireNotShorter;
import static io.kringle.ring.SettingRules.requireTime;

import io.kringle.ring.Ranges;
import java.time.Duration;

/**
 * How a node keeps its place in the ring. All nodes of a ring should agree on {@code leafSetSize}
 * and {@code heartbeat}.
 *
 * @param leafSetSize Pastry's l: the leaves of both sides together; even, 2 to 64
 * @param heartbeat how often a node is heard from by its predecessor at least
 * @param probe how a node finds out whether a silent peer lives
 * @param joinTimeout how long a node tries to find its way into a ring
 * @param resumeAlone how long a node that returns with its data looks for the others before it
 *     serves alone
 * @param partitionHealing how often a node looks for parts of the ring that it does not see
 */
public record RingConfig(
    int leafSetSize,
    Duration heartbeat,
    Probe probe,
    Duration joinTimeout,
    Duration resumeAlone,
    Reunion partitionHealing) {
  private static final int MAX_LEAF_SET = 64;

  /** By how many times {@link Probe#timeout} a heartbeat may be late. */
  private static final int LATE = 4;

  /**
   * What suits most rings: a neighbour that falls silent is noticed and dropped within twenty
   * seconds if no node sends to it, and within two and a half seconds of the first message that it
   * does not acknowledge.
   */
  public static final RingConfig DEFAULT =
      new RingConfig(
          16,
          Duration.ofSeconds(15),
          Probe.DEFAULT,
          Duration.ofSeconds(30),
          Duration.ofSeconds(3),
          Reunion.DEFAULT);

  /** Checks the ranges. */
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
   * How a node finds out whether a silent peer lives.
   *
   * @param timeout how long each try waits for an answer before there is another; an answer to an
   *     earlier try counts as well, so the way there and back may take longer than this
   * @param tries how many tries there are, 1 to 10
   * @param rememberDead how long a dead peer is remembered, and not probed again because another
   *     node names it
   */
  public record Probe(Duration timeout, int tries, Duration rememberDead) {
    private static final int MAX_TRIES = 10;

    /**
     * As in {@code reference.conf}. Six tries make one wrong verdict in a million when one message
     * in twenty is lost.
     */
    public static final Probe DEFAULT =
        new Probe(Duration.ofMillis(400), 6, Duration.ofSeconds(20));

    /** Checks the ranges. */
    public Probe {
      requireTime("timeout", timeout);
      Ranges.within("tries", tries, 1, MAX_TRIES);
      requireTime("remember-dead", rememberDead);
    }

    /** How many tries a peer gets that another node has found dead by all of them. */
    int triesInDoubt() {
      return Math.max(1, tries / 3);
    }
  }

  /**
   * How often a node looks for parts of the ring that it does not see.
   *
   * @param shortest how soon after it lost many of its leaves at once
   * @param longest how often when all is well; in a ring of more than a few nodes each does so more
   *     rarely, so that the ring as a whole looks about as often whatever its size
   */
  public record Reunion(Duration shortest, Duration longest) {
    /** As in {@code reference.conf}. */
    public static final Reunion DEFAULT =
        new Reunion(Duration.ofSeconds(5), Duration.ofSeconds(30));

    /** Checks the ranges. */
    public Reunion {
      requireTime("shortest", shortest);
      requireTime("longest", longest);
      requireNotShorter("longest", longest, "shortest", shortest);
    }
  }

  /** The same with another patience on the way into a ring. */
  public RingConfig withJoinTimeout(Duration timeout) {
    return new RingConfig(leafSetSize, heartbeat, probe, timeout, resumeAlone, partitionHealing);
  }

  /** The same for a node that looks for others so long when it returns. */
  public RingConfig withResumeAlone(Duration time) {
    return new RingConfig(leafSetSize, heartbeat, probe, joinTimeout, time, partitionHealing);
  }

  /** How long a successor may be silent before it is probed: a heartbeat may be a little late. */
  Duration silence() {
    return heartbeat.plus(probe.timeout().multipliedBy(LATE));
  }

  /**
   * A node that stands still for this long may be taken for dead, as a probe may have begun before.
   */
  Duration standstill() {
    return probe.timeout().multipliedBy(Math.max(1, probe.tries() / 2));
  }

  /** How long it takes at most, from a death, until the predecessor has noticed it. */
  Duration detection() {
    return silence().plus(probe.timeout().multipliedBy(probe.tries()));
  }
}
