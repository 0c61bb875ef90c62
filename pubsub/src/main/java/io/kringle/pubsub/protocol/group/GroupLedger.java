package io.kringle.pubsub.protocol.group;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tracks the offset of a consumer group, and commits it to the group's ledger (a replicated log).
 *
 * <p>Each commit is conditional on the last entry that the writer knows. If the condition fails,
 * another node has become the dispatcher, and this writer commits and confirms nothing further.
 *
 * <p>Invariants: {@link #written} never exceeds {@link #low}, and each caller of {@link #write} is
 * notified once. One commit is in flight at a time, at most every {@link #MIN_WRITE_INTERVAL}, so
 * acknowledgements are batched.
 */
final class GroupLedger {
  private static final Duration MIN_WRITE_INTERVAL = Duration.ofMillis(20);

  /** A group keeps its offset even after years without members. */
  private static final Retention RETENTION = new Retention(8, 1 << 20, Retention.MAX_AGE);

  private static final Result<Long> STALE =
      Result.failed(
          Failure.Kind.UNAVAILABLE,
          "this node's copy of the consumer group's offset is out of date, because another node has"
              + " committed one since");

  private final TopicsContext context;
  private final LedgerName name;
  private final Id ledger;
  private final TreeSet<Long> done = new TreeSet<>();

  /** The failure counts of failed, unacknowledged messages. The offset skips these messages. */
  private final TreeMap<Long, Integer> aside = new TreeMap<>();

  private List<Consumer<Result<Long>>> waiting = new ArrayList<>();

  /** The first and last sequence numbers of ranges that the topic no longer retains. */
  private final TreeMap<Long, Long> gaps = new TreeMap<>();

  /** The sequence number of the last ledger entry that this node has read or written. */
  private long sequence;

  private long low;
  private long written;
  private int epoch;
  private boolean isStale;
  private boolean isDirty;
  private boolean isWriting;

  GroupLedger(TopicsContext context, GroupName group) {
    this.context = context;
    this.name = group.ledgerName();
    this.ledger = name.id();
  }

  /**
   * Reads the committed offset, if any. Fails if the local replica is damaged or the format is
   * unknown.
   */
  Result<Optional<CommittedOffset>> read() {
    Optional<Bytes> last = Optional.empty();
    Optional<Ledgers.Page> page = context.ledgers().readLocal(ledger, sequence);
    while (page.filter(some -> !some.items().isEmpty()).isPresent()) {
      for (Ledgers.Item item : page.get().items()) {
        sequence = item.sequence();
        last = Optional.of(item.payload());
      }
      page = context.ledgers().readLocal(ledger, sequence);
    }
    Optional<CommittedOffset> offset = last.flatMap(CommittedOffset::of);
    boolean isRead = page.filter(some -> sequence == some.last()).isPresent();
    boolean isAbsent = sequence == 0 || last.equals(Optional.of(CommittedOffset.DELETED));
    if (!isRead || offset.isEmpty() && !isAbsent) {
      return Result.failed(Failure.Kind.UNAVAILABLE, "cannot read the group's committed offset");
    }
    offset.ifPresent(this::restore);
    return Result.ok(offset);
  }

  private void restore(CommittedOffset offset) {
    low = offset.low();
    written = low;
    epoch = offset.epoch();
    done.clear();
    done.addAll(offset.done());
    aside.clear();
    aside.putAll(offset.aside());
    advance();
  }

  /** Returns the topic's epoch, to which all numbers refer. */
  int epoch() {
    return epoch;
  }

  /** Moves the offset that was read to the topic's latest epoch. */
  void enter(LedgerEpochs epochs) {
    restore(offset(false).in(epochs));
  }

  private CommittedOffset offset(boolean isQuiet) {
    return new CommittedOffset(low, List.copyOf(done), aside, isQuiet, epoch);
  }

  void create(Consumer<Result<Retention>> created) {
    context.retain(name, RETENTION).start(created);
  }

  void begin(long after) {
    low = after;
    isDirty = true;
  }

  /** Forces the next commit, which records that messages may be in flight. */
  void reopen() {
    isDirty = true;
  }

  long low() {
    return low;
  }

  /** Returns whether a message may be delivered: the next dispatcher must find it in its window. */
  boolean isInWindow(long sequence) {
    return sequence <= written + CommittedOffset.WINDOW;
  }

  boolean isDone(long sequence) {
    return sequence <= low && !aside.containsKey(sequence) || done.contains(sequence);
  }

  /** Marks a message as acknowledged or undeliverable. Returns whether that changed anything. */
  boolean done(long sequence) {
    if (isDone(sequence) || sequence > low + CommittedOffset.WINDOW) {
      return false;
    }
    aside.remove(sequence);
    if (sequence > low) {
      done.add(sequence);
    }
    isDirty = true;
    advance();
    return true;
  }

  /**
   * Records a failed message, so that the offset can pass it. Returns false if too many are set
   * aside already; the offset then waits for the message.
   */
  boolean setAside(long sequence, int failures) {
    if (isDone(sequence)
        || aside.size() >= CommittedOffset.MAX_ASIDE && !aside.containsKey(sequence)) {
      return false;
    }
    aside.put(sequence, failures);
    isDirty = true;
    advance();
    return true;
  }

  SortedMap<Long, Integer> aside() {
    return Collections.unmodifiableSortedMap(aside);
  }

  /** Skips messages that the topic no longer retains. */
  void skip(long from, long upTo) {
    gaps.put(from, upTo);
    isDirty = true;
    advance();
  }

  private void advance() {
    boolean proceeds = true;
    while (proceeds) {
      Map.Entry<Long, Long> gap = gaps.firstEntry();
      if (gap != null && gap.getKey() <= low + 1) {
        gaps.pollFirstEntry();
        low = Math.max(low, gap.getValue());
      } else {
        proceeds = done.contains(low + 1) || aside.containsKey(low + 1);
        low += proceeds ? 1 : 0;
      }
      done.headSet(low, true).clear();
    }
  }

  void write(boolean isQuiet, Consumer<Result<Long>> callback) {
    if (isStale) {
      callback.accept(STALE);
    } else if (isDirty || isWriting || isQuiet) {
      isDirty = true;
      waiting.add(callback);
      append(isQuiet);
    } else {
      callback.accept(Result.ok(sequence));
    }
  }

  private void append(boolean isQuiet) {
    if (isWriting) {
      return;
    }
    isWriting = true;
    isDirty = false;
    List<Consumer<Result<Long>>> callbacks = waiting;
    waiting = new ArrayList<>();
    CommittedOffset offset = offset(isQuiet);
    context
        .ledgers()
        .appendAt(
            name,
            sequence + 1,
            offset.toBytes(),
            context.ledgerTimeout(),
            result -> appended(offset, result, callbacks));
  }

  private void appended(
      CommittedOffset offset,
      Result<Ledgers.Appended> result,
      List<Consumer<Result<Long>>> callbacks) {
    if (result.isOk()) {
      sequence++;
      written = Math.max(written, offset.low());
    } else {
      isDirty = true;
      isStale = isRefused(result);
    }
    context.after(MIN_WRITE_INTERVAL, this::again);
    Result<Long> outcome = isStale ? STALE : result.map(Ledgers.Appended::sequence);
    callbacks.forEach(each -> each.accept(outcome));
  }

  /**
   * The append lost a race: against another dispatcher, or against an earlier append of this node
   * whose outcome was unknown.
   */
  private static boolean isRefused(Result<?> result) {
    return result instanceof Result.Failed<?> failed
        && failed.failure().kind() == Failure.Kind.REFUSED;
  }

  /** Returns whether this node is no longer the dispatcher, or must read the offset again. */
  boolean isStale() {
    return isStale || !context.ledgers().leads(ledger);
  }

  private void again() {
    isWriting = false;
    if (isStale) {
      List<Consumer<Result<Long>>> callbacks = waiting;
      waiting = new ArrayList<>();
      callbacks.forEach(each -> each.accept(STALE));
    } else if (!waiting.isEmpty()) {
      append(false);
    }
  }

  void checkInvariants() {
    Invariant.holds(written <= low, "a group's stored offset is ahead of its work", written, low);
    boolean fits =
        done.size() <= CommittedOffset.WINDOW && aside.size() <= CommittedOffset.MAX_ASIDE;
    Invariant.holds(fits, "a group's offset lists too many messages", done, aside);
  }
}
