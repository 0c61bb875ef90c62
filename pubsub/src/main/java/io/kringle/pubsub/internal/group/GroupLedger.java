package io.kringle.pubsub.internal.group;

import io.kringle.Retention;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Result;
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
 * A group's place, and its ledger, in which the last few places are kept.
 *
 * <p>A place is only ever written after the last one that its writer knows. Where that is not the
 * last any more, another node has become dispatcher and written: then this writer is dispatcher no
 * more, writes nothing further, and confirms nothing as recorded.
 *
 * <p>Invariants: {@link #written} is never above {@link #low}; a caller that waits for something to
 * be written is told once that it is, or that it may not be. One place is written at a time, and
 * not more often than every {@link #MIN_WRITE_INTERVAL}; so what is acknowledged meanwhile goes
 * together.
 */
final class GroupLedger {
  private static final Duration MIN_WRITE_INTERVAL = Duration.ofMillis(20);

  /** A group that has no members for years is still where it was. */
  private static final Retention RETENTION = new Retention(8, 1 << 20, Retention.MAX_AGE);

  private static final Result<Long> STALE =
      Result.failed(Failure.Kind.UNAVAILABLE, "another dispatcher has written its place");

  private final TopicsContext context;
  private final Id ledger;
  private final TreeSet<Long> done = new TreeSet<>();

  /** What failed and is not acknowledged, with how often; the place passes it over. */
  private final TreeMap<Long, Integer> aside = new TreeMap<>();

  private List<Consumer<Result<Long>>> waiting = new ArrayList<>();

  /** What the topic does not keep any more: first and last number. */
  private final TreeMap<Long, Long> gaps = new TreeMap<>();

  /** The number of the ledger's last item, as far as this node has written it or read it. */
  private long sequence;

  private long low;
  private long written;
  private boolean isStale;
  private boolean isDirty;
  private boolean isWriting;

  GroupLedger(TopicsContext context, GroupName name) {
    this.context = context;
    this.ledger = name.ledger();
  }

  /**
   * Reads the last place.
   *
   * @return a failure if the replica here is damaged, or the place is of a form that is not known
   *     here; else the place, if there is one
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
    Optional<CommittedOffset> place = last.flatMap(CommittedOffset::of);
    boolean isRead = page.filter(some -> sequence == some.last()).isPresent();
    if (!isRead || place.isEmpty() && sequence > 0) {
      return Result.failed(Failure.Kind.UNAVAILABLE, "the place of a group cannot be read");
    }
    place.ifPresent(this::restore);
    return Result.ok(place);
  }

  private void restore(CommittedOffset place) {
    low = place.low();
    written = low;
    done.addAll(place.done());
    aside.putAll(place.aside());
    advance();
  }

  /** Sets how much is kept, before anything is. */
  void create(Consumer<Result<Retention>> created) {
    context.ledgers().retain(ledger, RETENTION, context.config().timeouts().publish(), created);
  }

  /** A new group begins after this number. */
  void begin(long after) {
    low = after;
    isDirty = true;
  }

  /** The next place that is written says that members may have messages in hand. */
  void reopen() {
    isDirty = true;
  }

  long low() {
    return low;
  }

  /**
   * Whether a message may be handed to a member: the next dispatcher must find it within the
   * written place.
   */
  boolean isInWindow(long sequence) {
    return sequence <= written + CommittedOffset.WINDOW;
  }

  boolean isDone(long sequence) {
    return sequence <= low && !aside.containsKey(sequence) || done.contains(sequence);
  }

  /**
   * The message is acknowledged, or can't be handed to any member; returns whether that is news.
   */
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
   * A message has failed so often. The place passes it over and keeps it in mind, so that what
   * comes after it goes on; if so many are kept in mind already, it is waited for.
   *
   * @return whether it is kept in mind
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

  /** What is kept in mind, with how often it failed. */
  SortedMap<Long, Integer> aside() {
    return Collections.unmodifiableSortedMap(aside);
  }

  /** These are not kept any more, and will not come. */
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

  /** Sees to it that all of this is written; {@code told} is called in this step or a later one. */
  void write(boolean isQuiet, Consumer<Result<Long>> told) {
    if (isStale) {
      told.accept(STALE);
    } else if (isDirty || isWriting || isQuiet) {
      isDirty = true;
      waiting.add(told);
      append(isQuiet);
    } else {
      told.accept(Result.ok(sequence));
    }
  }

  private void append(boolean isQuiet) {
    if (isWriting) {
      return;
    }
    isWriting = true;
    isDirty = false;
    List<Consumer<Result<Long>>> told = waiting;
    waiting = new ArrayList<>();
    CommittedOffset place = new CommittedOffset(low, List.copyOf(done), aside, isQuiet);
    context
        .ledgers()
        .appendAt(
            ledger,
            sequence + 1,
            place.toBytes(),
            context.config().timeouts().publish(),
            result -> appended(place, result, told));
  }

  private void appended(
      CommittedOffset place, Result<Ledgers.Appended> result, List<Consumer<Result<Long>>> told) {
    if (result.isOk()) {
      sequence++;
      written = Math.max(written, place.low());
    } else {
      isDirty = true;
      isStale = isRefused(result);
    }
    context.world().after(MIN_WRITE_INTERVAL, this::again);
    Result<Long> outcome = isStale ? STALE : result.map(Ledgers.Appended::sequence);
    told.forEach(each -> each.accept(outcome));
  }

  /**
   * The append came too late: another node is dispatcher, or was; or an earlier append of this node
   * did take effect, though its outcome was unknown.
   */
  private static boolean isRefused(Result<?> result) {
    return result instanceof Result.Failed<?> failed
        && failed.failure().kind() == Failure.Kind.REFUSED;
  }

  /** Whether this node is not the dispatcher any more, or has to find the place anew. */
  boolean isStale() {
    return isStale || !context.ledgers().leads(ledger);
  }

  private void again() {
    isWriting = false;
    if (isStale) {
      List<Consumer<Result<Long>>> told = waiting;
      waiting = new ArrayList<>();
      told.forEach(each -> each.accept(STALE));
    } else if (!waiting.isEmpty()) {
      append(false);
    }
  }

  void checkInvariants() {
    if (written > low
        || done.size() > CommittedOffset.WINDOW
        || aside.size() > CommittedOffset.MAX_ASIDE) {
      throw new IllegalStateException(
          "written " + written + ", done up to " + low + ", then " + done);
    }
  }
}
