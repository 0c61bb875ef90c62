package io.kringle.replication.transactions;

import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Edit.Settle.Step;
import io.kringle.replication.Transactions;
import io.kringle.replication.Transactions.Observation;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.records.RecordWrites;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.transactions.TransactionMessage.Validate;
import io.kringle.replication.transactions.TransactionMessage.Validated;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends the requests that validate, commit or abort a transaction, and then apply or drop its
 * staged writes. All may be repeated.
 */
record IntentRequests(OperationClient client, RecordWrites writes) {
  /** After this time, the leaders of the keys take over. */
  private static final Duration TIMEOUT = Transactions.INTENT_TIMEOUT;

  /** Reports whether all records are unchanged and without intents. */
  void validate(
      List<Observation> reads, long turn, Duration timeout, Consumer<Result<Boolean>> done) {
    Callbacks.<Observation, Result<Boolean>>gather(
        reads,
        (read, checked) -> {
          Validate request = Validate.of(read, turn);
          Id id = Id.ofKey(read.key());
          client.call(id, request, timeout, Validated.class, Validated::isUnchanged, checked);
        },
        results -> done.accept(Result.all(results).map(all -> !all.contains(false))));
  }

  /** Takes one step at a key, and reports whether it had the intent and that is committed. */
  void settle(
      String key, long transaction, Step step, Duration timeout, Consumer<Result<Boolean>> done) {
    writes.send(
        Write.of(key, new Edit.Settle(transaction, step)),
        0,
        timeout,
        result -> done.accept(result.map(IntentRequests::isCommitted)));
  }

  /** Takes one step at several keys concurrently. */
  void settleAll(
      List<String> keys, long transaction, Step step, Consumer<Result<List<Boolean>>> done) {
    writes.sendAll(
        keys.stream().map(key -> Write.of(key, new Edit.Settle(transaction, step))).toList(),
        0,
        TIMEOUT,
        results ->
            done.accept(
                Result.all(results)
                    .map(all -> all.stream().map(IntentRequests::isCommitted).toList())));
  }

  private static boolean isCommitted(WriteOutcome outcome) {
    return ((WriteOutcome.Settled) outcome).isCommitted();
  }

  /**
   * Applies a committed transaction. The primary keeps the decision until no other key needs it.
   */
  void finish(
      long transaction, String primary, List<String> others, Consumer<Result<List<Boolean>>> done) {
    Consumer<List<Boolean>> last =
        all -> settleAll(List.of(primary), transaction, Step.APPLY, done);
    settleAll(others, transaction, Step.APPLY, applied -> applied.proceed(done, last));
  }
}
