package io.kringle.pubsub.protocol.group;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.FailedMessage;
import io.kringle.pubsub.messages.ConsumerMessage.ParkedKey;
import io.kringle.pubsub.protocol.support.BacklogHold;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.ServiceContext;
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
import java.util.function.LongSupplier;

/**
 * Tracks which messages a consumer group has acknowledged, and commits that as the group's offset.
 *
 * <p>Invariants: {@link #written} never exceeds {@link #low}, and nothing is written after {@link
 * #close}, because the offset then belongs to the next dispatcher. One commit is in flight at a
 * time, at most every {@link #MIN_WRITE_INTERVAL}, so acknowledgements are batched.
 */
final class GroupProgress {
  private static final Duration MIN_WRITE_INTERVAL = Duration.ofMillis(20);

  private final ServiceContext context;
  private final BacklogHold hold;
  private final TreeSet<Long> done = new TreeSet<>();

  /** The failed, unacknowledged messages. The offset skips these messages. */
  private final TreeMap<Long, FailedMessage> aside = new TreeMap<>();

  /** The keys whose unacknowledged messages the offset passes, by their hashes. */
  private final Map<Long, ParkedKey> parked = new TreeMap<>();

  private List<Consumer<Optional<Failure>>> waiting = new ArrayList<>();

  /** The first and last sequence numbers of ranges that the topic no longer retains. */
  private final TreeMap<Long, Long> gaps = new TreeMap<>();

  private long low;
  private long written;
  private int epoch;
  private long seek;
  private final String keyPrefix;

  /** Supplies the number up to which a filter has left no message that the offset must await. */
  private LongSupplier filtered = () -> 0;

  private boolean isNew;
  private boolean isClosed;
  private boolean isDirty = true;
  private boolean isWriting;
  private boolean isWidening;

  GroupProgress(ServiceContext context, BacklogHold hold, String keyPrefix) {
    this.keyPrefix = keyPrefix;
    this.hold = hold;
    this.context = context;
  }

  void restore(CommittedOffset stored) {
    CommittedOffset offset = stored.passed();
    parked.clear();
    stored.parkedKeys().forEach(key -> parked.put(key.key(), key));
    low = offset.low();
    written = low;
    epoch = offset.epoch();
    seek = offset.seek();
    done.clear();
    done.addAll(offset.done());
    aside.clear();
    offset.aside().forEach(message -> aside.put(message.sequence(), message));
    advance();
  }

  /** Moves the offset that was read to the topic's latest epoch. */
  void enter(LedgerEpochs epochs) {
    restore(offset(false).in(epochs));
  }

  private CommittedOffset offset(boolean isQuiet) {
    return new CommittedOffset(low, List.copyOf(done), List.copyOf(aside.values()), isQuiet, epoch)
        .following(seek, keyPrefix)
        .with(storable());
  }

  /** Leaves out the reasons for dead letters that the stored item has no room for. */
  private List<ParkedKey> storable() {
    List<ParkedKey> keys = new ArrayList<>(parked.size());
    int room = CommittedOffset.MAX_ASIDE - aside.size();
    for (ParkedKey key : parked.values()) {
      keys.add(key.first().last().isEmpty() || --room >= 0 ? key : key.withoutReason());
    }
    return keys;
  }

  /** Starts a new group after a message. */
  void begin(long after) {
    low = after;
    isNew = true;
  }

  int epoch() {
    return epoch;
  }

  String keyPrefix() {
    return keyPrefix;
  }

  boolean isFiltered() {
    return !keyPrefix.isEmpty();
  }

  /**
   * Lets a filtered offset pass the other messages. The window of the subscription, which counts
   * only matches, then bounds the acknowledged messages above {@link #low}.
   */
  void followFilter(LongSupplier upTo) {
    filtered = isFiltered() ? upTo : filtered;
  }

  long seek() {
    return seek;
  }

  long low() {
    return low;
  }

  /** Returns the number up to which all messages are acknowledged. */
  long settled() {
    long before = aside.isEmpty() ? low : Math.min(low, aside.firstKey() - 1);
    return parked.values().stream()
        .mapToLong(key -> key.first().sequence() - 1)
        .reduce(before, Math::min);
  }

  /** Commits the offset if messages wait for that alone, as behind those of a parked key. */
  void widenWindow(Runnable then) {
    if (low > written && isDirty && !isWidening) {
      isWidening = true;
      write(refusal -> {
        isWidening = false;
        if (refusal.isEmpty()) {
          then.run();
        }
      });
    }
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
    if (isDone(sequence) || !canPass(sequence)) {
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
  boolean setAside(FailedMessage message) {
    long sequence = message.sequence();
    if (isDone(sequence)
        || aside.size() >= CommittedOffset.MAX_ASIDE && !aside.containsKey(sequence)) {
      return false;
    }
    aside.put(sequence, message);
    isDirty = true;
    advance();
    return true;
  }

  int parkedCount() {
    return parked.size();
  }

  /** Returns whether a message can be marked as {@link #done}. */
  boolean canPass(long sequence) {
    return isFiltered() || sequence <= low + CommittedOffset.WINDOW;
  }

  List<ParkedKey> parked() {
    return List.copyOf(parked.values());
  }

  /** Records a key whose messages are, or are about to be, marked as done without being so. */
  void park(ParkedKey key) {
    parked.put(key.key(), key);
    isDirty = true;
  }

  void unpark(long key) {
    parked.remove(key);
    isDirty = true;
  }

  SortedMap<Long, FailedMessage> aside() {
    return Collections.unmodifiableSortedMap(aside);
  }

  /**
   * Skips messages that the topic no longer retains, including those that an earlier dispatcher had
   * set aside.
   */
  void skip(long from, long upTo) {
    aside.subMap(from, true, upTo, true).clear();
    gaps.put(from, upTo);
    isDirty = true;
    advance();
  }

  private void advance() {
    long passable = filtered.getAsLong();
    isDirty |= passable > low;
    low = Math.max(low, passable);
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

  /**
   * Commits what has changed, and the first time also that messages may be in flight.
   *
   * @param callback receives the reason for a rejection; it is not called if the term ends first
   */
  void write(Consumer<Optional<Failure>> callback) {
    waiting.add(callback);
    flush();
  }

  private void flush() {
    if (isWriting || isClosed || waiting.isEmpty()) {
      return;
    }
    List<Consumer<Optional<Failure>>> callbacks = waiting;
    waiting = new ArrayList<>();
    advance();
    if (!isDirty) {
      callbacks.forEach(each -> each.accept(Optional.empty()));
      return;
    }
    long proposed = low;
    Optional<Failure> refusal = store(false);
    isWriting = true;
    isDirty = refusal.isPresent();
    context
        .items()
        .whenCommitted(() -> {
          written = refusal.isEmpty() ? proposed : written;
          context.after(MIN_WRITE_INTERVAL, this::again);
          callbacks.forEach(each -> each.accept(refusal));
        });
  }

  private Optional<Failure> store(boolean isQuiet) {
    CollectionView.WriteBatch batch = context.items().batch();
    batch.put(CommittedOffset.KEY, offset(isQuiet));
    if (isNew) {
      batch.markAddsStoredData();
    }
    Optional<Failure> refusal = context.items().change(batch);
    isNew &= refusal.isPresent();
    hold.advance();
    return refusal;
  }

  private void again() {
    isWriting = false;
    flush();
  }

  /** Commits that no message is in flight. If that is rejected, the next dispatcher waits. */
  void writeLast() {
    advance();
    store(true);
  }

  /** Stops writing, and fails the callers that wait for the next commit. */
  void close(Failure reason) {
    isClosed = true;
    List<Consumer<Optional<Failure>>> callbacks = waiting;
    waiting = new ArrayList<>();
    callbacks.forEach(each -> each.accept(Optional.of(reason)));
  }

  void checkInvariants() {
    Invariant.holds(written <= low, "a group's stored offset is ahead of its work", written, low);
    boolean fits =
        done.size() <= CommittedOffset.WINDOW
            && aside.size() <= CommittedOffset.MAX_ASIDE
            && parked.size() <= CommittedOffset.MAX_PARKED;
    Invariant.holds(fits, "a group's offset lists too many messages", done, aside);
  }
}
