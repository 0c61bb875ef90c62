package io.kringle.replication.messages.stored;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.Edit;
import io.kringle.replication.Posting;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.WriteOutcome.Written;
import io.kringle.ring.Added;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The form in which a replica stores a key-value record. The leader creates one per write, so the
 * code avoids iterators.
 *
 * <p>It remembers the operations that may be retried, so that each takes effect once. Invariant:
 * for an operation that entry {@code i} executed here,
 *
 * <ul>
 *   <li>the outcome is in {@code done},
 *   <li>or its origin has declared it ended ({@link #hasEnded}), so no caller waits for it,
 *   <li>or {@code i <= forgotten}, and an attempt that may be that old is rejected ({@link
 *       #mayForget}).
 * </ul>
 *
 * @param index log index of the last entry that touched it
 * @param changed log index of the entry that created this version
 * @param version 0 if all writes so far failed their condition
 * @param value empty for a tombstone
 * @param time the arc's time when it was last touched
 * @param expires the arc's time at which the value expires; 0: never
 * @param done outcomes, oldest first: the latest of each session, and those that have not ended
 * @param forgotten log index of the last forgotten operation
 * @param fence the newest fencing token seen; 0: none. It outlives the value, so a tombstone with a
 *     fence is never collected
 * @param intent the staged write of a transaction
 * @param attachment see {@link Edit.Attach}
 * @param outbox what committed transactions have yet to send, oldest first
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
    Optional<String> contentType,
    long fence,
    Optional<Intent> intent,
    @Added Optional<Attachment> attachment,
    @Added List<Posting> outbox)
    implements Stored {
  /** The maximum number of operations that a record remembers. */
  static final int DEDUP_WINDOW = 16;

  /**
   * The same after an increment. Many increments of one key are in flight at once, and all of them
   * are retried after a leader change. The value is small, so the record still fits a message.
   */
  static final int COUNTER_DEDUP_WINDOW = 256;

  private static final long NEVER = 0;
  private static final long IMMEDIATELY = 1;

  public StoredState {
    done = List.copyOf(done);
    outbox = List.copyOf(outbox);
    MediaType.check(contentType);
  }

  /** Returns the state of a key that was never written, or whose tombstone was collected. */
  public static StoredState absent(ArcMarks marks) {
    return new StoredState(
        0,
        0,
        0,
        Optional.empty(),
        0,
        0,
        List.of(),
        marks.purgedIndex(),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** An operation, its log index and outcome, and its session's {@code endedBefore}. */
  public record CompletedOp(OpId op, long index, WriteOutcome outcome, long endedBefore) {
    boolean isOf(OpId another) {
      return op.session() == another.session();
    }
  }

  /** Whether an operation that started at log index {@code born} may be executed and forgotten. */
  public boolean mayForget(long born) {
    return forgotten > born;
  }

  /** Returns the outcome of a remembered operation. */
  public Optional<WriteOutcome> outcomeOf(OpId op) {
    for (int i = 0; i < done.size(); i++) {
      if (done.get(i).op().equals(op)) {
        return Optional.of(done.get(i).outcome());
      }
    }
    return Optional.empty();
  }

  /** Whether the origin has declared that it no longer waits for an operation. */
  public boolean hasEnded(OpId op) {
    return op.counter() < endedBefore(op);
  }

  /** Returns the counter below which all operations of the session are known to have ended. */
  private long endedBefore(OpId op) {
    long ended = 0;
    for (int i = 0; i < done.size(); i++) {
      if (done.get(i).isOf(op)) {
        ended = Math.max(ended, done.get(i).endedBefore());
      }
    }
    return ended;
  }

  /** Whether the key has a value or may be about to get one, so that a scan must visit it. */
  public boolean isIndexed() {
    return value.isPresent() || intent.isPresent();
  }

  /** Whether the record matters even without a value, and so is neither collected nor omitted. */
  public boolean isPinned() {
    return fence > 0 || hasAlarm() || !outbox.isEmpty();
  }

  private boolean hasAlarm() {
    return attachment.isPresent() && attachment.get().alarm().isPresent();
  }

  /** Whether the key index has the key, which a scan with alarms needs even without a value. */
  @Override
  public boolean isInKeyIndex() {
    return isIndexed() || hasAlarm();
  }

  /** A transaction that replaces one permanent value by another does not concern the index. */
  @Override
  public long indexedUntil() {
    boolean mayVanish =
        intent.isPresent()
            && intent
                .get()
                .write()
                .filter(staged -> staged.value().isPresent() && staged.timeToLive().isEmpty())
                .isEmpty();
    return value.isEmpty() || mayVanish ? UNCERTAIN : expires;
  }

  @Override
  public boolean needsSweep() {
    return value.isEmpty()
        || expires != NEVER
        || intent.isPresent()
        || hasAlarm()
        || !outbox.isEmpty();
  }

  /** Returns the size of the attachment and the outbox. */
  public int attachedBytes() {
    return (attachment.isEmpty() ? 0 : attachment.get().data().size()) + Posting.bytes(outbox);
  }

  /** Returns the log index of the last entry that a watch must hear of. */
  public long announced() {
    return intent.isPresent() ? index : changed;
  }

  public boolean isExpired(long now) {
    return expires != NEVER && expires <= now && intent.isEmpty();
  }

  /** Returns the state at this time. Expiry deletes the value, and increments the version. */
  public StoredState asOf(long now, long entryIndex, ArcMarks marks) {
    return isExpired(now)
        ? touched(entryIndex, now, done, forgotten, fence)
            .next(after(marks.lastVersion(version)), Optional.empty(), NEVER, Optional.empty())
        : this;
  }

  /** Returns the outcome that a write would have now, if it need not wait for an intent. */
  public WriteOutcome evaluate(Write write, ArcMarks marks) {
    if (write.edit().orElse(null) instanceof Edit.Settle settle) {
      boolean isAbort = settle.step() == Edit.Settle.Step.ABORT;
      return new WriteOutcome.Settled(
          intentOf(settle.transaction())
              .filter(own -> isAbort ? own.isCommitted() : own.permits(settle.step(), write.key()))
              .isPresent());
    }
    if (write.is(Edit.Sent.class)) {
      return new WriteOutcome.Settled(true);
    }
    if (write.token() > 0 && write.token() < fence) {
      return new WriteOutcome.Fenced(fence);
    }
    WriteOutcome outcome = evaluate(write.condition(), marks);
    int bytes = outcome instanceof Written ? combinedBytes(write) : 0;
    if (bytes > ReplicationConfig.MAX_RECORD_BYTES) {
      return new WriteOutcome.TooLarge(bytes);
    }
    if (write.edit().isEmpty() || !(outcome instanceof Written written)) {
      return outcome;
    }
    if (write.edit().get() instanceof Edit.Increment increment) {
      return CounterValue.add(value, increment.delta(), written.version());
    }
    return write.isFenceOnly() || (write.is(Edit.ExpiryOnly.class) && value.isEmpty())
        ? new WriteOutcome.Conflict(version, value.isPresent())
        : outcome;
  }

  /** Returns the size of a write plus what the record keeps beside it; 0 if it keeps nothing. */
  private int combinedBytes(Write write) {
    if (write.is(Edit.Prepare.class)) {
      return FieldRanges.bytes(write) + value.map(Bytes::size).orElse(0) + attachedBytes();
    }
    int kept = write.is(Edit.Attach.class) ? Posting.bytes(outbox) : attachedBytes();
    return kept == 0 || write.value().isEmpty() ? 0 : FieldRanges.bytes(write) + kept;
  }

  /** Returns the outcome that a write with this condition would have now. */
  WriteOutcome evaluate(WriteCondition condition, ArcMarks marks) {
    boolean met =
        switch (condition) {
          case WriteCondition.AtVersion at -> at.version() == version;
          case WriteCondition.Absent _ -> value.isEmpty();
          case WriteCondition.Present _ -> value.isPresent();
          default -> true;
        };
    return met
        ? new Written(after(marks.lastVersion(version)), value.isEmpty())
        : new WriteOutcome.Conflict(version, value.isPresent());
  }

  /**
   * Returns the state after an operation. A conflict is remembered too, or a retry might succeed
   * after the first attempt was answered.
   */
  public StoredState after(
      long entryIndex, long now, OpId op, long endedBefore, Write write, WriteOutcome outcome) {
    long ended = Math.max(endedBefore, endedBefore(op));
    List<CompletedOp> remembered = new ArrayList<>(done.size() + 1);
    for (int i = 0; i < done.size(); i++) {
      CompletedOp each = done.get(i);
      if (!each.isOf(op) || each.op().counter() >= ended) {
        remembered.add(each);
      }
    }
    remembered.add(new CompletedOp(op, entryIndex, outcome, ended));
    long lost = forgotten;
    int window = window(write, outcome);
    while (remembered.size() > window) {
      lost = remembered.remove(0).index();
    }

    StoredState touched = touched(entryIndex, now, remembered, lost, fenceAfter(write, outcome));
    if (outcome instanceof WriteOutcome.Incremented sum) {
      Optional<Bytes> counter = Optional.of(CounterValue.encode(sum.value()));
      long end = value.isPresent() ? expires : end(write, now);
      return touched.next(sum.version(), counter, end, contentType);
    }
    Edit edit = write.edit().orElse(null);
    if (edit instanceof Edit.Settle settle) {
      return touched.settled(write.key(), settle, now);
    }
    if (edit instanceof Edit.Sent sent) {
      return touched.withOutbox(outboxAfter(sent));
    }
    if (!(outcome instanceof Written written)) {
      return touched;
    }
    if (edit instanceof Edit.Attach attach) {
      return touched.written(write, written.version(), now).attached(Attachment.of(attach, now));
    }
    return edit instanceof Edit.Prepare prepare
        ? touched.with(Optional.of(Intent.of(prepare, write, now, written.version())))
        : touched.written(write, written.version(), now);
  }

  private StoredState written(Write write, long number, long now) {
    long end =
        write.is(Edit.KeepExpiry.class) && write.value().isPresent() ? expires : end(write, now);
    Optional<String> type = write.value().flatMap(present -> write.contentType());
    StoredState next =
        write.is(Edit.ExpiryOnly.class)
            ? next(number, value, end, contentType)
            : write.isFenceOnly() ? this : next(number, write.value(), end, type);
    return write.postings().isEmpty()
        ? next
        : next.withOutbox(
            Stream.concat(outbox.stream(), write.postings().stream().map(it -> it.at(number)))
                .toList());
  }

  private List<Posting> outboxAfter(Edit.Sent sent) {
    List<Posting> kept = new ArrayList<>();
    boolean isReached = false;
    for (Posting each : outbox.reversed()) {
      boolean isOwn = each.to().equals(sent.to());
      isReached |= isOwn && each.transaction() == sent.transaction();
      if (!isOwn || !isReached) {
        kept.add(each);
      }
    }
    return kept.reversed();
  }

  /** Returns the same state with another outbox. */
  public StoredState withOutbox(List<Posting> other) {
    return new StoredState(
        index,
        changed,
        version,
        value,
        time,
        expires,
        done,
        forgotten,
        contentType,
        fence,
        intent,
        attachment,
        other);
  }

  /** Returns the same state, as an entry stores it again. */
  public StoredState rewrittenIn(long entry) {
    return touched(entry, time, done, forgotten, fence);
  }

  /** Returns the intent, if it belongs to this transaction. */
  public Optional<Intent> intentOf(long transaction) {
    return intent.filter(each -> each.transaction() == transaction);
  }

  /** Returns the state of a key after a step, if that is in order, at the arc's time. */
  public StoredState settled(String key, Edit.Settle settle, long now) {
    Intent own = intentOf(settle.transaction()).orElse(null);
    if (own == null || !own.permits(settle.step(), key)) {
      return this;
    }
    StoredState free = with(Optional.empty());
    return switch (settle.step()) {
      case COMMIT -> with(Optional.of(own.committed()));
      case ABORT -> free;
      case APPLY -> own.write().map(write -> free.written(write, own.version(), now)).orElse(free);
    };
  }

  /** Returns the same state with another intent, or none. */
  public StoredState with(Optional<Intent> other) {
    return with(value, other, attachment);
  }

  StoredState with(Optional<Bytes> bytes, Optional<Intent> staged, Optional<Attachment> kept) {
    return new StoredState(
        index,
        changed,
        version,
        bytes,
        time,
        expires,
        done,
        forgotten,
        contentType,
        fence,
        staged,
        kept,
        outbox);
  }

  /** Returns the same state with another attachment, or none. */
  public StoredState attached(Optional<Attachment> other) {
    return with(value, intent, other);
  }

  /** Returns the same version, after an entry at a time has touched the record. */
  private StoredState touched(
      long entry, long at, List<CompletedOp> ops, long lost, long newFence) {
    return new StoredState(
        entry,
        changed,
        version,
        value,
        at,
        expires,
        ops,
        lost,
        contentType,
        newFence,
        intent,
        attachment,
        outbox);
  }

  /** Returns a new version, created by the entry that has last touched the record. */
  private StoredState next(long number, Optional<Bytes> bytes, long end, Optional<String> type) {
    Optional<Attachment> kept =
        value.isPresent() && bytes.isEmpty()
            ? attachment.map(Attachment::outlivingValue)
            : attachment;
    return new StoredState(
        index, index, number, bytes, time, end, done, forgotten, type, fence, intent, kept, outbox);
  }

  /**
   * Returns the fence after a write. A failed condition raises it too: the writer has learned the
   * state of the record, which an earlier holder must not change afterwards.
   */
  private long fenceAfter(Write write, WriteOutcome outcome) {
    boolean isRemoved =
        write.is(Edit.RemoveFence.class) && !(outcome instanceof WriteOutcome.Fenced);
    return isRemoved ? 0 : Math.max(fence, write.token());
  }

  /** Returns how many outcomes to keep. A counter keeps its outcomes until a value replaces it. */
  private int window(Write write, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Incremented) {
      return COUNTER_DEDUP_WINDOW;
    }
    boolean isReplaced =
        outcome instanceof Written && write.value().isPresent() && !write.is(Edit.Prepare.class);
    return isReplaced ? DEDUP_WINDOW : Math.max(DEDUP_WINDOW, done.size());
  }

  /** Returns a copy for a backup or restore, without references to the log of its arc. */
  public StoredState detached(long newVersion, long newTime, long newExpires) {
    return absent(ArcMarks.NONE)
        .touched(0, newTime, List.of(), 0, fence)
        .next(newVersion, value, newExpires, contentType)
        .attached(attachment)
        .withOutbox(outbox);
  }

  /**
   * Returns the state after a restore has replaced it. Neither version nor fence goes back, and a
   * value is neither removed nor made to expire sooner. A transaction with an intent here comes
   * first, so the restored value supersedes its write. A merge skips no versions of a key that has
   * reached {@code mergedFrom}, as in the ring that made the backup: a later restore must be able
   * to exceed them.
   */
  public StoredState replacedBy(
      long entryIndex, StoredState restored, long mergedFrom, ArcMarks marks) {
    StoredState touched =
        touched(entryIndex, restored.time, done, forgotten, Math.max(fence, restored.fence));
    if (restored.value.isEmpty() && (restored.attachment.isEmpty() || isIndexed())) {
      return touched;
    }
    boolean isPermanent = restored.expires == NEVER || (value.isPresent() && expires == NEVER);
    long last = intent.map(Intent::version).orElseGet(() -> marks.lastVersion(version));
    return touched
        .with(intent.map(Intent::superseded))
        .attached(restored.attachment)
        .next(
            Math.max(mergedFrom > 0 && last >= mergedFrom ? 0 : restored.version, after(last)),
            restored.value,
            isPermanent ? NEVER : Math.max(expires, restored.expires),
            restored.contentType);
  }

  /** Returns the next version; it saturates. */
  private static long after(long version) {
    return version == Long.MAX_VALUE ? version : version + 1;
  }

  /** Returns the expiry time that a write asks for. */
  private static long end(Write write, long now) {
    return write.timeToLive().map(ttl -> end(now, ttl)).orElse(NEVER);
  }

  /**
   * Returns the expiry time. On overflow, a positive duration never ends, and a negative one ends
   * immediately.
   */
  private static long end(long time, Duration ttl) {
    try {
      return Math.addExact(time, ttl.toMillis());
    } catch (ArithmeticException beyondTheClock) {
      return ttl.isNegative() ? IMMEDIATELY : NEVER;
    }
  }

  /** Returns the remaining time to live at the arc's time {@code now}, within the valid range. */
  public Optional<Duration> timeToLive(long now) {
    if (expires == NEVER || value.isEmpty()) {
      return Optional.empty();
    }
    long left = expires <= now ? 1 : Math.min(expires - now, Records.MAX_TTL.toMillis());
    return Optional.of(Duration.ofMillis(left));
  }

  /** Returns the record as a reader sees it at the arc's time {@code now}. */
  public Versioned versioned(long now) {
    return new Versioned(version, value, contentType, timeToLive(now), fence);
  }
}
