package io.kringle.replication;

import io.kringle.Names;
import io.kringle.Transaction;
import io.kringle.common.Ranges;
import java.util.List;

/**
 * A partial update of a key-value record, such as an increment or a new expiry, carried by a {@link
 * Write}. An edit is evaluated when its log entry is applied, so the leader appends it without
 * waiting for earlier writes to the same key.
 */
public sealed interface Edit {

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
   * Acts on the intent of a transaction, and has no effect if the record lacks it. The outcome is
   * {@link WriteOutcome.Settled}.
   */
  record Settle(long transaction, Step step) implements Edit {
    /** What happens to the intent. */
    public enum Step {
      /** Marks the intent of a primary as committed. */
      COMMIT,
      /** Removes the intent, unless it is marked as committed. */
      ABORT,
      /** Applies the staged write, and removes the intent. */
      APPLY
    }
  }
}
