package io.kringle.sim.stack;

import io.kringle.node.config.StackConfig;
import io.kringle.replication.ReplicationConfig;
import io.kringle.sim.SeededRandom;
import java.time.Duration;
import java.util.List;

/**
 * Random node settings for a simulation run. They make rare events frequent: members that fall
 * behind the log, tombstones that expire while a client or replica still knows the key, and audits
 * during other activity.
 *
 * @param stack the settings of every node
 * @param longestRest the maximum pause of a client between two requests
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

  /** The time to keep a stopped member, as a multiple of the time to keep a dead one. */
  private static final int MEMBERSHIP_RETENTION_FACTOR = 6;

  /** Slower than the default, so that transfers overlap with more faults. */
  private static final ReplicationConfig.Transfer TRANSFER =
      new ReplicationConfig.Transfer(4 << 20, 64 << 10, 16);

  public static StackSettings draw(SeededRandom random) {
    ReplicationConfig replication =
        ReplicationConfig.DEFAULT
            .withLog(random.pick(LOG_ENTRIES), ReplicationConfig.DEFAULT.log().bytes())
            .withTransfer(TRANSFER)
            .withTombstoneAge(random.pick(TOMBSTONE_AGES))
            .withAuditEvery(random.pick(AUDIT_INTERVAL))
            .withReplaceAfter(random.pick(TIMEOUT))
            .withReadLease(random.pick(READ_LEASES))
            .withMergeAfter(random.pick(BEFORE_MERGES));
    replication = replication.withStop(stopConfig(replication.replaceAfter()));

    return new StackSettings(StackConfig.DEFAULT.withReplication(replication), random.pick(RESTS));
  }

  /**
   * Keeps a stopped member for less time than a run waits for healing, because the member may have
   * lost its disk and its id.
   */
  private static ReplicationConfig.Stop stopConfig(Duration replaceAfter) {
    return new ReplicationConfig.Stop(
        ReplicationConfig.Stop.DEFAULT.within(),
        replaceAfter.multipliedBy(MEMBERSHIP_RETENTION_FACTOR));
  }

  @Override
  public String toString() {
    ReplicationConfig replication = stack.replication();
    return "Raft logs keep %d entries; deleted keys are remembered for %d ms; replicas are compared every %d ms; a dead replica is replaced after %d ms; read leases last %d ms; key ranges merge after %d ms; clients pause for at most %d ms"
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
