package io.kringle.replication;

import io.kringle.Names;
import io.kringle.Transaction;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A partial update of a key-value record, such as an increment or a new expiry, carried by a {@link
 * Write}. The leader evaluates it against its latest proposal for the key, so it waits for no
 * earlier write.
 */
public sealed interface Edit {
  /** The maximum time until an alarm. */
  Duration MAX_ALARM = Duration.ofMillis(Ranges.MAX_MILLIS);

  /**
   * Adds to the value, a 64-bit integer in decimal ASCII, and keeps expiry and content type. A key
   * without a value counts as 0, and gets the write's time to live.
   */
  record Increment(long delta) implements Edit {}

  /** Applies the write's time to live, and keeps value and content type. Requires a value. */
  record ExpiryOnly() implements Edit {}

  /** Applies the write's value and content type, and keeps the expiry. */
  record KeepExpiry() implements Edit {}

  /** Only raises the fence to the write's token. The outcome is a conflict, with the version. */
  record RaiseFence() implements Edit {}

  /** Only removes the fence. The outcome is a conflict, with the version. */
  record RemoveFence() implements Edit {}

  /**
   * Applies the write's value, and replaces the record's attachment: data of a feature that changes
   * atomically with the value, but that readers of the store do not see. Other writes keep it. Only
   * members may make this edit. Like the commits of transactions, a backup has exactly the edits
   * that precede one moment.
   *
   * @param data empty to remove the attachment
   * @param alarm the time after which the leader calls the {@link Records.AlarmListener}, until the
   *     attachment is replaced. A record with an alarm is never collected
   */
  record Attach(Bytes data, Optional<Duration> alarm) implements Edit {
    public Attach {
      if (alarm.isPresent() && (alarm.get().isNegative() || alarm.get().compareTo(MAX_ALARM) > 0)) {
        throw new IllegalArgumentException("an alarm is out of range: " + alarm.get());
      }
    }
  }

  /**
   * Stages the write as an intent, which blocks the record until a {@link Settle} removes it. The
   * outcome has the version that the write will create.
   *
   * @param primary the key whose intent holds the decision
   * @param others at the primary, the other keys that the transaction writes; otherwise empty
   * @param keepsExpiry whether the staged write is like {@link KeepExpiry}
   */
  record Prepare(long transaction, String primary, List<String> others, boolean keepsExpiry)
      implements Edit {
    public Prepare {
      others = Ranges.atMost("keys", Transaction.MAX_KEYS - 1, others);
      if (!Names.isName(primary) || !others.stream().allMatch(Names::isName)) {
        throw new IllegalArgumentException("a transaction names an invalid key");
      }
    }
  }

  /**
   * Removes the postings for a destination from the record's outbox, up to that of a transaction,
   * if it is there. The version stays. The outcome is {@link WriteOutcome.Settled}. Only members
   * may make this edit.
   */
  record Sent(long transaction, Effect.Destination to) implements Edit {}

  /**
   * Acts on the intent of a transaction, and has no effect if the record lacks it or the step is
   * out of order. The outcome is {@link WriteOutcome.Settled}.
   */
  record Settle(long transaction, Step step) implements Edit {
    /** The action to take on the intent. */
    public enum Step {
      /** Marks the intent of a primary as committed. */
      COMMIT,
      /** Removes the intent, unless it is marked as committed. */
      ABORT,
      /**
       * Applies the staged write, and removes the intent. A primary with other keys must be marked
       * as committed.
       */
      APPLY
    }
  }
}
