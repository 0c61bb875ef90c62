package io.kringle.store.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Effect;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The logic of a transaction, which runs once for each attempt.
 *
 * @param <T> the result of a run
 */
@FunctionalInterface
public interface TransactionBody<T> {
  /** Reads as needed, and then calls {@code done} once, within a step. */
  void run(Reader reader, Consumer<Decision<T>> done);

  /** Reads for one attempt. Call it within a step. */
  interface Reader {
    /**
     * Reads valid keys that the attempt has not read yet. A failure ends the transaction.
     *
     * @param done receives the entries in order
     */
    void read(List<String> keys, Consumer<Result<List<KeyValues.Entry>>> done);
  }

  /**
   * The writes and the result of a run. They count only if the reads of the run are valid.
   *
   * @param writes valid, and with distinct keys; empty if the result is a failure
   * @param effects its messages and tasks; likewise
   */
  record Decision<T>(List<Write> writes, List<Effect> effects, Result<T> result) {
    public Decision(List<Write> writes, Result<T> result) {
      this(writes, List.of(), result);
    }

    /** Whether its commit changes nothing. */
    public boolean isReadOnly() {
      return writes.isEmpty() && effects.isEmpty();
    }

    public static <T> Decision<T> failed(Failure failure) {
      return new Decision<>(List.of(), Result.failed(failure));
    }
  }

  /** The result of the committed run, and the outcomes of its writes by key. */
  record Committed<T>(T result, Map<String, WriteOutcome.Written> writes) {}
}
