package io.kringle.replication;

import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The place of a message in the outbox of a record, by which its receiver takes it exactly once.
 * The receiver stores one {@link Cursor} for each sender, together with the message.
 *
 * <p>A sender passes on the oldest {@value #MAX_MESSAGES} messages for a receiver in order, each
 * after the previous one was taken, and removes only the oldest. In the same or a later version of
 * the outbox, the message of the cursor is therefore among those, or has left with all before it.
 * That needs no assumption about time, or about the other senders.
 *
 * @param version the committed version of the record from which the outbox was read
 * @param messages the random ids of this message and of the rest of those messages
 */
public record OutboxPosition(Id sender, long version, List<Long> messages) {
  /** The number of messages that a sender may pass on before it removes the first. */
  public static final int MAX_MESSAGES = 64;

  /** The cursor of a sender that is silent for this long is removed, since it may be gone. */
  public static final Duration CURSOR_LIFETIME = Duration.ofDays(365);

  /** Checks the ranges. */
  public OutboxPosition {
    Ranges.notNegative("a version", version);
    Ranges.within("the number of messages", messages.size(), 1, MAX_MESSAGES);
    messages = List.copyOf(messages);
  }

  /** The last message that a receiver has taken from a sender. */
  public record Cursor(long version, long message) {
    /** Returns a copy for a restored ring, whose versions are unrelated. */
    public Cursor restored() {
      return new Cursor(0, message);
    }
  }

  /** The position of the message with this number within a batch. */
  public record InBatch(int item, OutboxPosition position) {
    /** Returns the position of a message, if it has one. */
    public static Optional<OutboxPosition> find(List<InBatch> all, int item) {
      return all.stream().filter(each -> each.item == item).findFirst().map(InBatch::position);
    }
  }

  /** The result of deduplicating a message at its receiver. */
  public enum Verdict {
    /** Takes it, and stores its {@link #cursor}. */
    NEW,
    /** Acknowledges it. */
    DUPLICATE,
    /** Rejects it, because only a later version of the outbox can tell. */
    STALE
  }

  /** Compares this position with the stored cursor of its sender. */
  public Verdict after(Cursor stored) {
    if (messages.contains(stored.message())) {
      return Verdict.DUPLICATE;
    }
    return version < stored.version() ? Verdict.STALE : Verdict.NEW;
  }

  /** Returns the cursor of a receiver that has taken the message. */
  public Cursor cursor() {
    return new Cursor(version, messages.get(0));
  }

  /** Returns an upper bound of the encoded size. */
  public int bytes() {
    return 64 + 10 * messages.size();
  }
}
