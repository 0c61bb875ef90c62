package io.kringle.replication;

import static io.kringle.ring.SettingRules.require;
import static io.kringle.ring.SettingRules.requirePositive;
import static io.kringle.ring.SettingRules.requireTime;
import static io.kringle.ring.SettingRules.requireTimeOrZero;

import io.kringle.ring.Ranges;
import java.time.Duration;

/**
 * How replication behaves on this node.
 *
 * @param replicas how many nodes keep each arc where there are as many, 1 to {@link #MAX_REPLICAS};
 *     odd numbers use their nodes best
 * @param stop how a node stops in order
 * @param replaceAfter how long a member must have been dead before another node takes its place
 * @param quorumTimeout how long a leader with work to do goes on without hearing from a majority
 * @param readLease for how long a leader answers reads without asking the members again, 0 to 500
 *     ms; 0: it asks each time. Such a lease has to end before another member takes over
 * @param tombstoneAge how long at the least a deleted record leaves a trace; at most 100 years
 * @param auditEvery how often, in the mean, the replicas of an arc are compared
 * @param mergeAfter how long two neighbouring arcs must have had the same leader, and rested,
 *     before they are merged; zero: never
 * @param log how much of an arc's log is kept for members that lag behind
 * @param transfer how members are filled that the log does not reach
 */
public record ReplicationConfig(
    int replicas,
    Stop stop,
    Duration replaceAfter,
    Duration quorumTimeout,
    Duration readLease,
    Duration tombstoneAge,
    Duration auditEvery,
    Duration mergeAfter,
    Log log,
    Transfer transfer) {
  /** The most nodes that may keep an arc: each write travels to all of them. */
  public static final int MAX_REPLICAS = 9;

  /** The largest key and value together, in bytes: a frame of 1 MiB has room for it. */
  public static final int MAX_RECORD_BYTES = 950 * 1024;

  /**
   * The longest lease, and for how long a voter that has started anew may still be bound by one.
   */
  public static final Duration MAX_LEASE = Duration.ofMillis(500);

  /** What suits most rings. */
  public static final ReplicationConfig DEFAULT =
      new ReplicationConfig(
          3,
          Stop.DEFAULT,
          Duration.ofSeconds(10),
          Duration.ofSeconds(2),
          Duration.ofMillis(100),
          Duration.ofHours(1),
          Duration.ofMinutes(10),
          Duration.ofMinutes(1),
          Log.DEFAULT,
          Transfer.DEFAULT);

  /** Checks the ranges. */
  public ReplicationConfig {
    Ranges.within("replicas", replicas, 1, MAX_REPLICAS);
    requireTime("replace-after", replaceAfter);
    requireTime("quorum-timeout", quorumTimeout);
    require(
        !readLease.isNegative() && readLease.compareTo(MAX_LEASE) <= 0,
        "read-lease",
        "must be between 0s and 500ms",
        readLease);
    require(
        !tombstoneAge.isNegative() && tombstoneAge.compareTo(Records.MAX_TTL) <= 0,
        "tombstone-age",
        "must be between 0s and 100 years",
        tombstoneAge);
    requireTime("audit-every", auditEvery);
    requireTimeOrZero("merge-after", mergeAfter);
  }

  /**
   * How much of an arc's log is kept after it was applied, for members that lag behind. The limit
   * that is met first counts.
   *
   * @param entries at the most
   * @param bytes of them together at the most
   */
  public record Log(int entries, int bytes) {
    /** As in {@code reference.conf}. */
    public static final Log DEFAULT = new Log(4_096, 8 * 1024 * 1024);

    /** Checks the ranges. */
    public Log {
      requirePositive("entries", entries);
      requirePositive("bytes", bytes);
    }
  }

  /**
   * How a node fills members that the log does not reach.
   *
   * @param bytesPerSecond that it sends at the most for that, over all transfers
   * @param chunkBytes how much it reads and sends at a time; one record at least
   * @param concurrency how many transfers it has under way; the others wait in line
   */
  public record Transfer(long bytesPerSecond, int chunkBytes, int concurrency) {
    /**
     * As in {@code reference.conf}. With two at once, the round trips of small arcs would be what a
     * ring that grows fast waits for.
     */
    public static final Transfer DEFAULT = new Transfer(4L * 1024 * 1024, 64 * 1024, 16);

    /** Checks the ranges. */
    public Transfer {
      requirePositive("bytes-per-second", bytesPerSecond);
      requirePositive("chunk-bytes", chunkBytes);
      requirePositive("concurrency", concurrency);
    }
  }

  /**
   * How a node stops in order: others take over what it leads, and keep its place for a while.
   *
   * @param within how long it waits for others to take over; not negative
   * @param keepPlace how long it is expected back; a second to a day. Then another node takes its
   *     place
   */
  public record Stop(Duration within, Duration keepPlace) {
    /** The longest time for which a place is kept. */
    public static final Duration MAX_KEEP_PLACE = Duration.ofDays(1);

    private static final Duration MIN_KEEP_PLACE = Duration.ofSeconds(1);

    /** Ten seconds to hand over, and as long to come back as in {@code reference.conf}. */
    public static final Stop DEFAULT = new Stop(Duration.ofSeconds(10), Duration.ofMinutes(5));

    /** Checks the ranges. */
    public Stop {
      require(!within.isNegative(), "within", "must not be negative", within);
      require(
          keepPlace.compareTo(MIN_KEEP_PLACE) >= 0 && keepPlace.compareTo(MAX_KEEP_PLACE) <= 0,
          "keep-place",
          "must be between 1s and 24h",
          keepPlace);
    }
  }

  /** With another number of replicas, and another way to stop. */
  public ReplicationConfig with(int count, Stop way) {
    return new ReplicationConfig(
        count,
        way,
        replaceAfter,
        quorumTimeout,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer);
  }

  /** With another way to stop. */
  public ReplicationConfig withStop(Stop way) {
    return with(replicas, way);
  }

  /** With another patience towards dead members. */
  public ReplicationConfig withReplaceAfter(Duration timeout) {
    return new ReplicationConfig(
        replicas,
        stop,
        timeout,
        quorumTimeout,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer);
  }

  /** With another lease of leaders. */
  public ReplicationConfig withReadLease(Duration lease) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        quorumTimeout,
        lease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer);
  }

  /** With another age of tombstones. */
  public ReplicationConfig withTombstoneAge(Duration age) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        quorumTimeout,
        readLease,
        age,
        auditEvery,
        mergeAfter,
        log,
        transfer);
  }

  /** With another time between audits. */
  public ReplicationConfig withAuditEvery(Duration time) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        quorumTimeout,
        readLease,
        tombstoneAge,
        time,
        mergeAfter,
        log,
        transfer);
  }

  /** With another rest of arcs before they are merged. */
  public ReplicationConfig withMergeAfter(Duration time) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        quorumTimeout,
        readLease,
        tombstoneAge,
        auditEvery,
        time,
        log,
        transfer);
  }

  /** With another length of log kept behind. */
  public ReplicationConfig withLog(int entries, int bytes) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        quorumTimeout,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        new Log(entries, bytes),
        transfer);
  }
}
