package io.kringle.replication.raft;

import io.kringle.replication.messages.stored.Entry;
import java.time.Duration;
import java.util.Optional;

/**
 * Shortens a Raft log when disk space is low. {@link Compaction} is driven by new entries, so it
 * stops when writes are rejected, and the log would keep its copies of deleted values forever.
 *
 * <p>A member that accepts no data cannot advance past the next value in the log, so it never sees
 * the deletes that would free its space. The leader therefore truncates past such a member after a
 * delete. The member is then sent a snapshot, which begins by dropping its records. That costs a
 * large arc a replica for minutes, so the leader first waits for the disk to get space, unless the
 * arc is rejecting writes.
 */
final class LogTrimmer {
  /** An entry is kept this long after it was applied, for watches and for a change of leader. */
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** Bounds how often a member without space has to restart its snapshot. */
  private static final long RESYNC_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  /** The leader waits a second for this much stored data, but no longer than for a restart. */
  private static final long BYTES_PER_SECOND_OF_WAIT = 1 << 20;

  private final Replica replica;

  /** The last applied entry with keys or values; later entries are not worth removing. */
  private long lastData;

  /** Index of the last applied entry that may have freed space. */
  private long lastDelete;

  /** The value of {@link #lastData} at the previous run. */
  private long trimmable;

  private long lastRunAt;
  private long lastResyncAt;

  /** When every member could last reach the deletes. */
  private long unblockedAt;

  LogTrimmer(Replica replica) {
    this.replica = replica;
    // The recovered part of the log is not inspected: it may hold both data and deletes.
    this.lastData = Long.MAX_VALUE;
    this.lastDelete = Long.MAX_VALUE;
    this.lastRunAt = replica.node.world.now();
    this.lastResyncAt = lastRunAt;
    this.unblockedAt = lastRunAt;
  }

  void applied(long index, Entry entry) {
    if (entry.changesRecords()) {
      lastData = index;
    }
    if (entry instanceof Entry.Rows rows && rows.isDelete()) {
      lastDelete = index;
    }
  }

  /** Truncates the log if that is due; {@code members} is present at the leader. */
  void run(Optional<Quorum> members) {
    long now = replica.node.world.now();
    lastData = Math.min(lastData, replica.applied());
    lastDelete = Math.min(lastDelete, replica.applied());
    if (now - lastRunAt < INTERVAL_NANOS || !replica.hasAllRecords()) {
      return;
    }
    lastRunAt = now;
    long target = replica.node.isSpaceLow() ? Math.min(trimmable, lastData) : 0;
    trimmable = lastData;
    if (members.filter(this::isBlocked).isEmpty()) {
      unblockedAt = now;
    } else if (now - lastResyncAt >= RESYNC_INTERVAL_NANOS
        && (!members.get().haveSpace() || now - unblockedAt >= waitNanos())) {
      lastResyncAt = now;
      target = Math.max(target, lastDelete);
    }
    target = Math.min(target, members.map(this::minReplicatedIndex).orElse(Long.MAX_VALUE));
    replica.writeBack.compactLog(target);
  }

  private boolean isBlocked(Quorum members) {
    return lastDelete > replica.log.base()
        && members.others().stream().anyMatch(each -> each.exhausted && each.match < lastDelete);
  }

  private long waitNanos() {
    long seconds = replica.node.storage.storedBytes().orElse(0) / BYTES_PER_SECOND_OF_WAIT;
    return Math.min(
        Duration.ofSeconds(seconds).toNanos(), replica.node.config.stop().keepPlace().toNanos());
  }

  /** Returns the highest index that no member able to catch up from the log still needs. */
  private long minReplicatedIndex(Quorum members) {
    return members.others().stream()
        .filter(each -> !each.exhausted && !replica.node.isGone(each.peer))
        .mapToLong(this::replicatedIndex)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private long replicatedIndex(MemberProgress member) {
    return member.snapshot.map(each -> each.needed(replica.log.base())).orElse(member.match);
  }
}
