package io.kringle.pubsub.protocol.group;

import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.FailedMessage;
import io.kringle.pubsub.messages.ConsumerMessage.ParkedKey;
import io.kringle.pubsub.protocol.group.PendingMessages.Pending;
import io.kringle.replication.Ledgers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a consumer group deliver only the first unacknowledged message of each ordering key.
 *
 * <p>A key that would hold up the others is <em>parked</em>: the offset passes its messages, and
 * stores only the range in which they lie. A {@link KeyScan} finds them in the topic again, a few
 * at a time. So a stuck key takes the same memory with any number of messages.
 *
 * <p>Invariants: a line has the unacknowledged messages of its key in order, all of them up to
 * {@link Line#scanned}. Only its first is unblocked. The offset passes a message of a key only in a
 * commit that has the key as parked, or after its acknowledgement.
 */
final class KeyOrder {
  /** The most messages that a parked key keeps in memory. */
  static final int MAX_LOADED = 16;

  /** The parked keys share this many, so each of thousands loads only two. */
  private static final int SHARED_LOADED = 2 * CommittedOffset.MAX_PARKED;

  private final GroupProgress progress;
  private final PendingMessages pending;
  private final Runnable scan;
  private final Map<Long, Line> lines = new LinkedHashMap<>();
  private final Set<Line> starved = new LinkedHashSet<>();

  /** The unacknowledged messages of one key. */
  static final class Line {
    final long key;

    /** The number up to which the key has no other messages, and that of its last one. */
    long scanned;

    long last;
    private final Deque<Pending> loaded = new ArrayDeque<>(2);
    private long count;
    private boolean isParked;

    /** The failures of the first message, as stored by an earlier dispatcher. */
    private @Nullable FailedMessage restored;

    private Line(long key) {
      this.key = key;
    }

    private @Nullable FailedMessage earlier(long sequence) {
      return restored != null && restored.sequence() == sequence ? restored : null;
    }

    private FailedMessage first() {
      return loaded.isEmpty()
          ? Optional.ofNullable(earlier(scanned + 1))
              .orElseGet(() -> new FailedMessage(scanned + 1, 0, Optional.empty(), 0, false))
          : loaded.getFirst().asFailed();
    }
  }

  /**
   * Creates the order of a group; {@code scan} runs when a line is {@linkplain #starved starved}.
   */
  KeyOrder(GroupProgress progress, PendingMessages pending, Runnable scan) {
    this.progress = progress;
    this.pending = pending;
    this.scan = scan;
  }

  /** Resumes the parked keys of the committed offset. */
  void restore() {
    for (ParkedKey parked : progress.parked()) {
      Line line = new Line(parked.key());
      line.isParked = true;
      line.restored = parked.first();
      line.scanned = parked.first().sequence() - 1;
      line.last = parked.last();
      line.count = parked.count();
      lines.put(line.key, line);
      proceed(line);
    }
  }

  /**
   * Adds the topic's next message, which the offset {@linkplain GroupProgress#canPass can pass}.
   */
  void add(Ledgers.Item item, long key, Runnable release) {
    Line line = lines.computeIfAbsent(key, Line::new);
    boolean isLoaded = !line.isParked || (line.scanned >= line.last && !isFull(line));
    line.last = item.sequence();
    line.count++;
    if (line.isParked) {
      if (isLoaded) {
        loadParked(line, item);
      }
      store(line);
      progress.done(item.sequence());
      release.run();
    } else {
      load(line, pending.add(item, key, release, null));
    }
  }

  private int quota() {
    return Math.min(MAX_LOADED, SHARED_LOADED / Math.max(1, progress.parkedCount()));
  }

  private boolean isFull(Line line) {
    return line.loaded.size() >= quota();
  }

  /** Returns the parked lines that have further messages, but none in memory. */
  Collection<Line> starved() {
    return Collections.unmodifiableSet(starved);
  }

  /** Lets each parked line take its next messages from these, which follow a number. */
  void offer(long after, List<KeyScan.Keyed> messages) {
    long end = messages.isEmpty() ? after : messages.getLast().item().sequence();
    Map<Long, Line> takers = new LinkedHashMap<>();
    for (Line line : lines.values()) {
      if (line.scanned >= after && line.scanned < Math.min(end, line.last)) {
        takers.put(line.key, line);
      }
    }
    List<Line> waiting = takers.values().stream().filter(starved::contains).toList();
    for (KeyScan.Keyed message : messages) {
      Line line = takers.get(message.key());
      long sequence = message.item().sequence();
      if (line != null && sequence > line.scanned && sequence <= line.last) {
        if (isFull(line)) {
          takers.remove(line.key);
        } else {
          loadParked(line, message.item());
        }
      }
    }
    takers.values().forEach(line -> line.scanned = Math.min(end, line.last));
    waiting.forEach(this::proceed);
  }

  /** Lets a starved line pass the messages up to a number, which the topic no longer has. */
  void skip(Line line, long upTo) {
    if (starved.contains(line)) {
      line.scanned = Math.clamp(upTo, line.scanned, line.last);
      proceed(line);
    }
  }

  /** Adds a message that the offset has passed, and that follows those of its line. */
  private void loadParked(Line line, Ledgers.Item item) {
    Pending message = pending.add(item, line.key, () -> {}, line.earlier(item.sequence()));
    message.isParked = true;
    pending.setAside(message);
    load(line, message);
  }

  private void load(Line line, Pending message) {
    line.scanned = message.sequence;
    line.loaded.add(message);
    pending.unblock(line.loaded.getFirst());
  }

  /** Removes a message that is acknowledged, dead-lettered or no longer retained. */
  void remove(Pending message) {
    Line line = lines.get(message.key);
    if (line != null && line.loaded.remove(message)) {
      line.count = Math.max(0, line.count - 1);
      proceed(line);
    }
  }

  /** Goes on with the first message of a line, after that has changed. */
  private void proceed(Line line) {
    starved.remove(line);
    if (line.loaded.isEmpty() && line.scanned >= line.last) {
      lines.remove(line.key);
      if (line.isParked) {
        progress.unpark(line.key);
      }
      return;
    }
    store(line);
    if (line.loaded.isEmpty()) {
      starved.add(line);
      scan.run();
    } else {
      pending.unblock(line.loaded.getFirst());
    }
  }

  /** Parks the key of a message that has failed, and stores its failures, if there is room. */
  void failed(Pending message) {
    Optional.ofNullable(lines.get(message.key)).ifPresent(this::park);
  }

  /** Parks the keys whose first message has at most this number, while there is room. */
  void parkUpTo(long sequence) {
    lines.values().stream()
        .filter(line -> !line.isParked && line.loaded.getFirst().sequence <= sequence)
        .toList()
        .forEach(this::park);
  }

  private void park(Line line) {
    if (line.isParked || progress.parkedCount() >= CommittedOffset.MAX_PARKED) {
      store(line);
      return;
    }
    line.isParked = true;
    List<Pending> all = new ArrayList<>(line.loaded);
    while (line.loaded.size() > quota()) {
      line.loaded.removeLast();
    }
    line.scanned = line.loaded.getLast().sequence;
    store(line);
    for (Pending message : all) {
      message.isParked = true;
      progress.done(message.sequence);
    }
    // Each of these lets the cursor deliver further messages, so the line is complete by now.
    long kept = line.scanned;
    for (Pending message : all) {
      if (message.sequence <= kept) {
        pending.setAside(message);
      } else {
        pending.remove(message.sequence);
      }
    }
  }

  private void store(Line line) {
    if (line.isParked) {
      progress.park(new ParkedKey(line.key, line.first(), line.last, line.count));
    }
  }

  void clear() {
    lines.clear();
    starved.clear();
  }

  void checkInvariants() {
    for (Line line : lines.values()) {
      boolean isWhole =
          line.isParked ? line.loaded.size() <= MAX_LOADED : line.scanned == line.last;
      Invariant.holds(isWhole, "the line of an ordering key has the wrong messages", line.key);
      Invariant.holds(
          line.loaded.stream().allMatch(pending::contains),
          "a line has a message that is not pending",
          line.key);
    }
  }
}
