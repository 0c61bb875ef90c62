package io.kringle.sim.stack;

import io.kringle.node.config.StackConfig;
import io.kringle.replication.ReplicationConfig;
import io.kringle.sim.SeededRandom;
import java.time.Duration;
import java.util.List;

/**
 * How the nodes of one exploration are set up, and how busy the clients are. Drawn from its seed,
 * so that what is rare with the default settings happens often: members that the log no longer
 * reaches, tombstones that go while a client or replica still remembers the key, audits in the
 * middle of everything.
 *
 * @param stack of every node
 * @param longestRest of a client between two questions
 */
public record StackSettings(StackConfig stack, Duration longestRest) {
  private static final List<Integer> LOG_ENTRIES = List.of(2, 16, 128, 4_096);
  private static final List<Duration> TOMBSTONE_AGES =
      List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofHours(1));
  private static final List<Duration> AUDIT_INTERVAL =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(20));
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(10));
  private static final List<Duration> READ_LEASES =
      List.of(Duration.ZERO, Duration.ofMillis(100), ReplicationConfig.MAX_LEASE);
  private static final List<Duration> BEFORE_MERGES =
      List.of(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(5));
  private static final List<Duration> RESTS =
      List.of(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(1));

  /** So many times as long as the place of a dead one. */
  private static final int MEMBERSHIP_RETENTION_FACTOR = 6;

  /** Draws the settings of one exploration. */
  public static StackSettings draw(SeededRandom random) {
    ReplicationConfig replication =
        ReplicationConfig.DEFAULT
            .withLog(random.pick(LOG_ENTRIES), ReplicationConfig.DEFAULT.log().bytes())
            .withTombstoneAge(random.pick(TOMBSTONE_AGES))
            .withAuditEvery(random.pick(AUDIT_INTERVAL))
            .withReplaceAfter(random.pick(TIMEOUT))
            .withReadLease(random.pick(READ_LEASES))
            .withMergeAfter(random.pick(BEFORE_MERGES));
    replication = replication.withStop(stopConfig(replication.replaceAfter()));

    return new StackSettings(StackConfig.DEFAULT.withReplication(replication), random.pick(RESTS));
  }

  /**
   * A node that has stopped in order may be expected in vain: its disk may be lost, and its id with
   * it. So the place of one is not kept for longer than a run waits for its ring to be whole.
   */
  private static ReplicationConfig.Stop stopConfig(Duration replaceAfter) {
    return new ReplicationConfig.Stop(
        ReplicationConfig.Stop.DEFAULT.within(),
        replaceAfter.multipliedBy(MEMBERSHIP_RETENTION_FACTOR));
  }

  @Override
  public String toString() {
    ReplicationConfig replication = stack.replication();
    return "the log keeps %d entries, tombstones live for %d ms, audits come every %d ms, the dead are replaced after %d ms, leaders read for %d ms without asking, arcs are merged after %d ms, clients rest for up to %d ms"
        .formatted(
            replication.log().entries(),
            replication.tombstoneAge().toMillis(),
            replication.auditEvery().toMillis(),
            replication.replaceAfter().toMillis(),
            replication.readLease().toMillis(),
            replication.mergeAfter().toMillis(),
            longestRest.toMillis());
  }
}
