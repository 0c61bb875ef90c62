package io.kringle.replication;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requirePositive;
import static io.kringle.common.SettingRules.requireTime;
import static io.kringle.common.SettingRules.requireTimeOrZero;

import io.kringle.common.Ranges;
import io.kringle.common.settings.SettingsReader;
import java.time.Duration;

/**
 * The replication settings of a node. Only tests and simulations change {@code auditEvery}, {@code
 * log} and the concurrency of transfers, which are not in {@code reference.conf}.
 *
 * @param replicas the replication factor, 1 to {@link #MAX_REPLICAS}; odd numbers use nodes best
 * @param stop the settings of a graceful stop
 * @param replaceAfter how long a member must be dead before another node replaces it
 * @param readLease how long a leader serves reads without contacting the members, 0 (no lease) to
 *     500 ms; a failover waits for the lease to end
 * @param tombstoneAge the minimum lifetime of a tombstone; at most 100 years
 * @param auditEvery the mean interval between comparisons of an arc's replicas
 * @param mergeAfter how long the arcs of a node that has left or failed stay separate before they
 *     merge with their neighbours; zero disables merging
 * @param log the log retention for lagging members
 * @param transfer the limits of snapshot transfers
 * @param expect the number of nodes that found the ring together; 0 if one may do so alone
 */
public record ReplicationConfig(
    int replicas,
    Stop stop,
    Duration replaceAfter,
    Duration readLease,
    Duration tombstoneAge,
    Duration auditEvery,
    Duration mergeAfter,
    Log log,
    Transfer transfer,
    int expect) {
  /** The maximum replication factor. Each write travels to all replicas. */
  public static final int MAX_REPLICAS = 9;

  /** The maximum size of key and value together, in bytes. It fits a frame of 1 MiB. */
  public static final int MAX_RECORD_BYTES = 950 * 1024;

  /** The most by which a crash sets back the clock of an arc that waits for a deadline. */
  public static final Duration MAX_CLOCK_LOSS = Duration.ofSeconds(5);

  /** The maximum lease. A restarted voter assumes that it is bound for this long. */
  public static final Duration MAX_LEASE = Duration.ofMillis(500);

  /** The time for which a busy leader continues without replies from a majority. */
  public static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(2);

  /** The defaults of {@code reference.conf}. */
  public static final ReplicationConfig DEFAULT =
      SettingsReader.defaults(
          "replication.",
          ReplicationConfig.class,
          SettingsReader.REFERENCE.getInt("replicas"),
          Stop.DEFAULT,
          Duration.ofMinutes(10),
          new Log(4_096, 4 << 20),
          Transfer.DEFAULT,
          0);

  public ReplicationConfig {
    Ranges.within("replicas", replicas, 1, MAX_REPLICAS);
    requireTime("replace-after", replaceAfter);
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
    requireTimeOrZero("merge-after", mergeAfter);
  }

  /**
   * Limits the applied log that is retained for lagging members. The first limit reached applies.
   *
   * @param entries the maximum number of entries
   * @param bytes their maximum total size
   */
  public record Log(int entries, int bytes) {}

  /**
   * Limits the snapshots that a node sends to members that cannot catch up from the log.
   *
   * @param bytesPerSecond the maximum rate of all transfers together
   * @param chunkBytes the size of a chunk, which holds at least one record
   * @param concurrency the maximum number of concurrent transfers; others wait in a queue
   */
  public record Transfer(long bytesPerSecond, int chunkBytes, int concurrency) {
    private static final Transfer DEFAULT =
        SettingsReader.defaults("replication.transfer.", Transfer.class, 16);

    public Transfer {
      requirePositive("bytes-per-second", bytesPerSecond);
      requirePositive("chunk-bytes", chunkBytes);
    }
  }

  /**
   * The settings of a graceful stop, in which a node transfers leadership but stays a member.
   *
   * @param within the timeout for transferring leadership; not negative
   * @param keepPlace how long the node may be absent before it is replaced; a second to a day
   */
  public record Stop(Duration within, Duration keepPlace) {
    /** The maximum of {@code keepPlace}. */
    public static final Duration MAX_KEEP_PLACE = Duration.ofDays(1);

    private static final Duration MIN_KEEP_PLACE = Duration.ofSeconds(1);

    /** The defaults of {@code reference.conf}. */
    public static final Stop DEFAULT =
        new Stop(
            SettingsReader.REFERENCE.getDuration("stop-timeout"),
            SettingsReader.REFERENCE.getDuration("keep-place"));

    public Stop {
      require(!within.isNegative(), "within", "must not be negative", within);
      require(
          keepPlace.compareTo(MIN_KEEP_PLACE) >= 0 && keepPlace.compareTo(MAX_KEEP_PLACE) <= 0,
          "keep-place",
          "must be between 1s and 24h",
          keepPlace);
    }
  }

  /** Returns how often a leader should look for obsolete rows: four times in a tombstone's life. */
  public Duration sweepInterval() {
    return tombstoneAge.dividedBy(4);
  }

  /** Returns a copy with another replication factor and other stop settings. */
  public ReplicationConfig with(int count, Stop way) {
    return new ReplicationConfig(
        count,
        way,
        replaceAfter,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer,
        expect);
  }

  /** Returns a copy with another {@code expect}. */
  public ReplicationConfig withExpect(int nodes) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer,
        nodes);
  }

  /** Returns a copy with other stop settings. */
  public ReplicationConfig withStop(Stop way) {
    return with(replicas, way);
  }

  /** Returns a copy with another {@code replaceAfter}. */
  public ReplicationConfig withReplaceAfter(Duration timeout) {
    return new ReplicationConfig(
        replicas,
        stop,
        timeout,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer,
        expect);
  }

  /** Returns a copy with another {@code readLease}. */
  public ReplicationConfig withReadLease(Duration lease) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        lease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        transfer,
        expect);
  }

  /** Returns a copy with another {@code tombstoneAge}. */
  public ReplicationConfig withTombstoneAge(Duration age) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        readLease,
        age,
        auditEvery,
        mergeAfter,
        log,
        transfer,
        expect);
  }

  /** Returns a copy with another {@code auditEvery}. */
  public ReplicationConfig withAuditEvery(Duration time) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        readLease,
        tombstoneAge,
        time,
        mergeAfter,
        log,
        transfer,
        expect);
  }

  /** Returns a copy with another {@code mergeAfter}. */
  public ReplicationConfig withMergeAfter(Duration time) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        readLease,
        tombstoneAge,
        auditEvery,
        time,
        log,
        transfer,
        expect);
  }

  /** Returns a copy with other log limits. */
  public ReplicationConfig withLog(int entries, int bytes) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        new Log(entries, bytes),
        transfer,
        expect);
  }

  /** Returns a copy with other limits on snapshot transfers. */
  public ReplicationConfig withTransfer(Transfer limits) {
    return new ReplicationConfig(
        replicas,
        stop,
        replaceAfter,
        readLease,
        tombstoneAge,
        auditEvery,
        mergeAfter,
        log,
        limits,
        expect);
  }
}
