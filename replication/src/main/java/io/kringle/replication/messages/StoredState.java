package io.kringle.replication.messages;

import io.kringle.WriteCondition;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A record as it is stored.
 *
 * <p>Each replica makes one for each write: so lists are walked here without iterators.
 *
 * <p>It remembers the operations that may be tried again, so that each takes effect once.
 * Invariant: of an operation that was carried out here by the entry {@code i},
 *
 * <ul>
 *   <li>the outcome is in {@code done},
 *   <li>or its origin has said that it has ended ({@link #hasEnded}): no caller waits for it,
 *   <li>or {@code i <= forgotten}: a try that may be as old as that is turned away ({@link
 *       #mayForget}).
 * </ul>
 *
 * @param index of the log entry that touched it last; entries up to that one have had their effect
 * @param changed index of the last entry that gave it this version
 * @param version 0 if it was only ever asked for in vain
 * @param value empty: a tombstone
 * @param time of the arc's clock when it was touched last
 * @param expires when its value is to be gone by the arc's clock; 0: never
 * @param done operations with what became of them, oldest first: the latest of each session, and
 *     those that have not ended
 * @param forgotten index of the last operation that is no longer remembered
 * @param contentType of the value; empty: none was said
 */
public record StoredState(
    long index,
    long changed,
    long version,
    Optional<Bytes> value,
    long time,
    long expires,
    List<CompletedOp> done,
    long forgotten,
    @Added Optional<String> contentType)
    implements Stored {
  /** How many operations a record remembers at the most. */
  static final int DEDUP_WINDOW = 16;

  private static final long NEVER = 0;
  private static final long IMMEDIATELY = 1;

  public StoredState {
    done = List.copyOf(done);
    MediaType.check(contentType);
  }

  /** Of a key without a record: it was never written, or its tombstone was collected. */
  public static StoredState absent(TombstoneWatermark watermark) {
    return new StoredState(
        0, 0, 0, Optional.empty(), 0, 0, List.of(), watermark.index(), Optional.empty());
  }

  /**
   * One operation, the entry that carried it, and its outcome.
   *
   * @param endedBefore of its session, the operations with a lower counter have ended
   */
  record CompletedOp(OpId op, long index, WriteOutcome outcome, @Added long endedBefore) {
    boolean isOf(OpId another) {
      return op.session() == another.session();
    }
  }

  /**
   * Whether an operation that began when the log was at {@code born} may have been carried out and
   * forgotten since.
   */
  public boolean mayForget(long born) {
    return forgotten > born;
  }

  /** What became of an operation that was here before. */
  public Optional<WriteOutcome> outcomeOf(OpId op) {
    for (int i = 0; i < done.size(); i++) {
      if (done.get(i).op().equals(op)) {
        return Optional.of(done.get(i).outcome());
      }
    }
    return Optional.empty();
  }

  /** Whether the origin of an operation has said that it waits for it no longer. */
  public boolean hasEnded(OpId op) {
    return op.counter() < endedBefore(op);
  }

  /** The counter below which all operations of the same session have ended, as far as is known. */
  private long endedBefore(OpId op) {
    long ended = 0;
    for (int i = 0; i < done.size(); i++) {
      if (done.get(i).isOf(op)) {
        ended = Math.max(ended, done.get(i).endedBefore());
      }
    }
    return ended;
  }

  public boolean isExpired(long now) {
    return expires != NEVER && expires <= now;
  }

  /** The record as it is at this time: once its own is over it is deleted, by a version. */
  public StoredState asOf(long now, long entryIndex) {
    return isExpired(now)
        ? new StoredState(
            entryIndex,
            entryIndex,
            after(version),
            Optional.empty(),
            now,
            0,
            done,
            forgotten,
            Optional.empty())
        : this;
  }

  /** What a write would come to now. */
  public WriteOutcome evaluate(WriteCondition condition, TombstoneWatermark watermark) {
    boolean met;
    if (condition instanceof WriteCondition.AtVersion at) {
      met = at.version() == version;
    } else if (condition instanceof WriteCondition.Absent) {
      met = value.isEmpty();
    } else if (condition instanceof WriteCondition.Present) {
      met = value.isPresent();
    } else {
      met = true;
    }
    return met
        ? new WriteOutcome.Written(
            after(version == 0 ? watermark.version() : version), value.isEmpty())
        : new WriteOutcome.Conflict(version, value.isPresent());
  }

  /**
   * The record after an operation with this outcome. A conflict is remembered too, or a second try
   * might succeed after the first was answered.
   */
  public StoredState after(long entryIndex, Entry.Put put, WriteOutcome outcome) {
    long ended = Math.max(put.endedBefore(), endedBefore(put.op()));
    List<CompletedOp> remembered = new ArrayList<>(done.size() + 1);
    for (int i = 0; i < done.size(); i++) {
      CompletedOp each = done.get(i);
      if (!each.isOf(put.op()) || each.op().counter() >= ended) {
        remembered.add(each);
      }
    }
    remembered.add(new CompletedOp(put.op(), entryIndex, outcome, ended));
    long lost = remembered.size() > DEDUP_WINDOW ? remembered.remove(0).index() : forgotten;
    if (!(outcome instanceof WriteOutcome.Written written)) {
      return new StoredState(
          entryIndex, changed, version, value, put.time(), expires, remembered, lost, contentType);
    }
    long end = put.write().timeToLive().map(ttl -> end(put.time(), ttl)).orElse(NEVER);
    return new StoredState(
        entryIndex,
        entryIndex,
        written.version(),
        put.write().value(),
        put.time(),
        end,
        remembered,
        lost,
        put.write().value().flatMap(present -> put.write().contentType()));
  }

  /** The version that follows; the last one there is follows itself. */
  private static long after(long version) {
    return version == Long.MAX_VALUE ? version : version + 1;
  }

  /**
   * When a value is to be gone. A log of an older build may hold lives that do not fit the clock:
   * one that is too long never ends, and one that is negative ends at once.
   */
  private static long end(long time, Duration ttl) {
    try {
      return Math.addExact(time, ttl.toMillis());
    } catch (ArithmeticException beyondTheClock) {
      return ttl.isNegative() ? IMMEDIATELY : NEVER;
    }
  }

  public Versioned versioned() {
    return new Versioned(version, value, contentType);
  }
}
