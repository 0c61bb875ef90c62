package io.kringle.replication.transactions;

import io.kringle.Names;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Edit.Settle.Step;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Transactions.Observation;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.WriteOutcome.Written;
import io.kringle.replication.records.RecordWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Coordinates the commit of one transaction with several keys. It prepares the first written key,
 * the primary, and then the others. It validates the keys that were only read, and commits the
 * primary's intent, which is the commit point. The intents are applied after the response.
 *
 * <p>All written keys are locked before any read is validated, so there is a moment at which every
 * record is as the transaction has read it. The transaction takes effect as of that moment.
 */
final class AtomicCommit {
  private final Requests requests;
  private final long id;
  private final long turn;
  private final Duration timeout;
  private final List<Write> writes;
  private final List<Observation> onlyRead;
  private final Consumer<Result<Optional<List<Written>>>> done;
  private final Runnable finished;
  private final Map<String, Written> outcomes = new HashMap<>();

  /** The keys that may have an intent of this transaction. */
  private final List<String> prepared = new ArrayList<>();

  /** The means by which a commit reaches the leaders. */
  record Requests(RecordWrites writes, IntentRequests intents, Validator validator) {}

  /** Reports whether all records are unchanged and without intents. */
  interface Validator {
    void validate(
        List<Observation> reads, long turn, Duration timeout, Consumer<Result<Boolean>> done);
  }

  /**
   * The writes to commit, and the reads to validate.
   *
   * @param writes at least one; each requires the version that was read, if any
   */
  record Plan(long id, long turn, List<Write> writes, List<Observation> onlyRead) {}

  /** {@code finished} runs when the coordinator has nothing left to do. */
  AtomicCommit(
      Requests requests,
      Plan plan,
      Duration timeout,
      Consumer<Result<Optional<List<Written>>>> done,
      Runnable finished) {
    this.requests = requests;
    this.id = plan.id();
    this.turn = plan.turn();
    this.writes = plan.writes();
    this.onlyRead = plan.onlyRead();
    this.timeout = timeout;
    this.done = done;
    this.finished = finished;
  }

  void begin() {
    prepare(writes.subList(0, 1), () -> prepare(writes.subList(1, writes.size()), this::validate));
  }

  private String primary() {
    return writes.get(0).key();
  }

  private List<String> others() {
    return writes.stream().skip(1).map(Write::key).toList();
  }

  private void prepare(List<Write> some, Runnable next) {
    Callbacks.<Write, Result<Boolean>>gather(
        some,
        this::prepare,
        results -> proceed(Result.all(results).map(all -> !all.contains(false)), next));
  }

  private void prepare(Write write, Consumer<Result<Boolean>> answered) {
    List<String> others = write.key().equals(primary()) ? others() : List.of();
    Edit edit = new Edit.Prepare(id, primary(), others, write.is(Edit.KeepExpiry.class));
    requests
        .writes()
        .send(
            write.with(write.condition(), Optional.of(edit)),
            turn,
            timeout,
            result -> {
              if (result.fold(Written.class::isInstance, AtomicCommit::isInDoubt)) {
                prepared.add(write.key());
              }
              answered.accept(result.then(outcome -> onPrepared(write.key(), outcome)));
            });
  }

  private Result<Boolean> onPrepared(String key, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.TooLarge record) {
      String reason =
          "the current and the new value of %s, with the keys that the transaction writes, have %d"
              + " bytes together; the maximum is %d, so write this key outside a transaction";
      return Result.failed(
          Failure.Kind.TOO_LARGE,
          reason.formatted(
              Names.abbreviate(key), record.bytes(), ReplicationConfig.MAX_RECORD_BYTES));
    }
    if (outcome instanceof Written written) {
      outcomes.put(key, written);
    }
    return Result.ok(outcome instanceof Written);
  }

  private void validate() {
    requests.validator().validate(onlyRead, turn, timeout, valid -> proceed(valid, this::commit));
  }

  /** No other key depends on a sole intent, so applying it commits it. */
  private void commit() {
    Step step = writes.size() == 1 ? Step.APPLY : Step.COMMIT;
    requests
        .intents()
        .settle(
            primary(),
            id,
            step,
            timeout,
            result -> {
              if (result instanceof Result.Failed<Boolean> failed && isInDoubt(failed.failure())) {
                done.accept(
                    Result.failed(Failure.Kind.OUTCOME_UNKNOWN, failed.failure().message()));
                finished.run();
              } else {
                proceed(result, this::committed);
              }
            });
  }

  private void committed() {
    if (writes.size() > 1) {
      requests.intents().finish(id, primary(), others(), applied -> finished.run());
    }
    done.accept(
        Result.ok(Optional.of(writes.stream().map(Write::key).map(outcomes::get).toList())));
    if (writes.size() == 1) {
      finished.run();
    }
  }

  /** Continues after a phase, or aborts. Only this object commits, so an abort is certain. */
  private void proceed(Result<Boolean> phase, Runnable next) {
    if (phase.fold(isPassed -> isPassed, failure -> false)) {
      next.run();
      return;
    }
    requests.intents().settleAll(prepared, id, Step.ABORT, aborted -> finished.run());
    done.accept(
        phase.fold(
            conflict -> Result.ok(Optional.empty()), failure -> Result.failed(certain(failure))));
  }

  private static boolean isInDoubt(Failure failure) {
    return failure.kind() == Failure.Kind.OUTCOME_UNKNOWN || failure.kind() == Failure.Kind.REFUSED;
  }

  private static Failure certain(Failure failure) {
    return isInDoubt(failure)
        ? Failure.of(Failure.Kind.UNAVAILABLE, "the transaction was aborted: " + failure.message())
        : failure;
  }
}
