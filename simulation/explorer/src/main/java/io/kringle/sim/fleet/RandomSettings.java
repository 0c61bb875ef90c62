package io.kringle.sim.fleet;

import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Peer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import java.time.Duration;
import java.util.List;

/**
 * Chooses random replication settings for one simulation run. They make rare events frequent:
 * members that fall behind the log, tombstones that expire while a client or replica still knows
 * the key, and audits during other activity.
 *
 * @param zones the number of zones; 0 if each node is in its own
 * @param durability the setting of that name
 */
public record RandomSettings(ReplicationConfig replication, int zones, String durability) {
  private static final List<Integer> LOG_ENTRIES = List.of(2, 16, 128, 4_096);
  private static final List<Duration> TOMBSTONE_AGES =
      List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofHours(1));
  private static final List<Duration> AUDIT_INTERVALS =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(20));
  private static final List<Duration> REPLACE_DELAYS =
      List.of(Duration.ofSeconds(1), Duration.ofSeconds(10));
  private static final List<Duration> READ_LEASES =
      List.of(Duration.ZERO, Duration.ofMillis(100), ReplicationConfig.MAX_LEASE);
  private static final List<Duration> MERGE_DELAYS =
      List.of(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(5));

  /**
   * The time to keep a stopped member, as a multiple of the time to keep a dead one. It is shorter
   * than a run waits for healing, because the member may have lost its disk and its id.
   */
  private static final int KEEP_PLACE_FACTOR = 6;

  /** Slower than the default, so that transfers overlap with more faults. */
  private static final ReplicationConfig.Transfer TRANSFER =
      new ReplicationConfig.Transfer(4 << 20, 64 << 10, 16);

  private static final int ZONED_INTERVAL = 4;

  /** Draws the settings. Every fourth seed has zones. */
  public static RandomSettings draw(RunContext context) {
    SeededRandom random = context.random();
    Duration replaceAfter = random.pick(REPLACE_DELAYS);
    ReplicationConfig replication =
        ReplicationConfig.DEFAULT
            .withLog(random.pick(LOG_ENTRIES), ReplicationConfig.DEFAULT.log().bytes())
            .withTransfer(TRANSFER)
            .withTombstoneAge(random.pick(TOMBSTONE_AGES))
            .withAuditEvery(random.pick(AUDIT_INTERVALS))
            .withReplaceAfter(replaceAfter)
            .withReadLease(random.pick(READ_LEASES))
            .withMergeAfter(random.pick(MERGE_DELAYS))
            .withStop(
                new ReplicationConfig.Stop(
                    ReplicationConfig.Stop.DEFAULT.within(),
                    replaceAfter.multipliedBy(KEEP_PLACE_FACTOR)));
    boolean hasZones = context.simulation().seed() % ZONED_INTERVAL == ZONED_INTERVAL - 1;
    RandomSettings settings =
        new RandomSettings(
            replication, hasZones ? random.between(2, 4) : 0, random.chance(0.4) ? "os" : "fsync");
    context.log(settings.toString());
    return settings;
  }

  /** Returns the zone of a node, which follows from its address. */
  public String zoneOf(Peer peer) {
    return zones > 0 ? "zone-" + Math.floorMod(peer.endpoint().host().hashCode(), zones) : "";
  }
}
