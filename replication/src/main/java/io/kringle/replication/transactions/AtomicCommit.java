package io.kringle.replication.transactions;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.Edit.Settle.Step;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Transactions.Observation;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.WriteOutcome.Written;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Located;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.requests.LeaderCache;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.transactions.TransactionMessage.AtomicReply;
import io.kringle.replication.transactions.TransactionMessage.AtomicReply.Verdict;
import io.kringle.replication.transactions.TransactionMessage.Validate;
import io.kringle.replication.transactions.TransactionMessage.WriteAtomically;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Coordinates the commit of one transaction with several keys. If they lie in one arc, that takes
 * one request. Otherwise it prepares the first written key, the primary, with the keys in its arc,
 * and then the others. It validates the keys that were only read, and commits the primary's intent,
 * which is the commit point. The intents are applied after the response.
 *
 * <p>All written keys are locked before any read is validated, so there is a moment at which every
 * record is as the transaction has read it. The transaction takes effect as of that moment.
 */
final class AtomicCommit {
  /** The size of the writes and reads in one request. */
  private static final int MAX_REQUEST_BYTES = 512 * 1024;

  /** An upper bound of a write or a read without its keys and value. */
  private static final int ENVELOPE_BYTES = 512;

  private final IntentRequests requests;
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

  /**
   * The writes to commit, and the reads to validate.
   *
   * @param writes at least one; each requires the version that was read, if any
   */
  record Plan(long id, long turn, List<Write> writes, List<Observation> onlyRead) {}

  /** {@code finished} runs when the coordinator has nothing left to do. */
  AtomicCommit(
      IntentRequests requests,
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
    Id first = Id.ofKey(primary());
    Optional<LeaderCache.Known> known = requests.client().known(first);
    if (known.isPresent()) {
      begin(known.get().arc());
      return;
    }
    ClientMessage locate = new ClientMessage.Locate(first, Optional.empty());
    Consumer<Failure> abort = failure -> proceed(Result.failed(failure), () -> {});
    Consumer<Result<Arc>> next = arc -> arc.ifOkOrElse(this::begin, abort);
    requests.client().call(first, locate, timeout, Located.class, at -> at.status().arc(), next);
  }

  private void begin(Arc arc) {
    List<String> keys =
        Stream.concat(writes.stream().map(Write::key), onlyRead.stream().map(Observation::key))
            .toList();
    long bytes =
        writes.stream().mapToLong(AtomicCommit::bytes).sum()
            + onlyRead.stream()
                .mapToLong(read -> ENVELOPE_BYTES + FieldRanges.bytes(read.key()))
                .sum();
    if (bytes <= MAX_REQUEST_BYTES && keys.stream().allMatch(key -> arc.contains(Id.ofKey(key)))) {
      commitAtOnce();
      return;
    }
    List<Write> near = new ArrayList<>();
    List<Write> far = new ArrayList<>();
    long room = MAX_REQUEST_BYTES;
    for (Write write : prepares()) {
      boolean isNear =
          near.isEmpty() || (bytes(write) <= room && arc.contains(Id.ofKey(write.key())));
      room -= isNear ? bytes(write) : 0;
      (isNear ? near : far).add(write);
    }
    if (near.size() == 1) {
      prepareSeparately();
    } else {
      prepareTogether(near, far);
    }
  }

  private static long bytes(Write write) {
    return (long) ENVELOPE_BYTES + FieldRanges.bytes(write);
  }

  private void commitAtOnce() {
    List<Validate> reads = onlyRead.stream().map(read -> Validate.of(read, turn)).toList();
    writeAtomically(
        writes,
        reads,
        result -> {
          done.accept(
              result.fold(
                  reply -> Result.ok(Optional.of(reply.outcomes()).filter(all -> !all.isEmpty())),
                  failure -> Result.failed(isInDoubt(failure) ? unknown(failure) : failure)));
          finished.run();
        });
  }

  /** No other intent may exist without the primary's, so these are created atomically. */
  private void prepareTogether(List<Write> near, List<Write> far) {
    writeAtomically(
        near,
        List.of(),
        result -> {
          if (result.fold(reply -> reply.verdict() == Verdict.WRITTEN, AtomicCommit::isInDoubt)) {
            near.forEach(write -> prepared.add(write.key()));
          }
          List<Written> written = result.fold(AtomicReply::outcomes, failure -> List.of());
          for (int i = 0; i < written.size(); i++) {
            outcomes.put(near.get(i).key(), written.get(i));
          }
          proceed(
              result.map(reply -> reply.verdict() == Verdict.WRITTEN),
              () -> prepare(far, this::validate));
        });
  }

  /**
   * Yields one outcome for each write if all were made, and otherwise none. Scattered writes yield
   * nothing, and are prepared separately.
   */
  private void writeAtomically(
      List<Write> some, List<Validate> reads, Consumer<Result<AtomicReply>> answered) {
    Consumer<Result<ClientMessage.Reply>> onReply =
        result -> {
          Result<AtomicReply> atomic =
              result
                  .then(reply -> OperationClient.as(AtomicReply.class, same -> same, reply))
                  .then(reply -> checked(reply, some.size()));
          if (atomic.fold(reply -> reply.verdict() == Verdict.SCATTERED, failure -> false)) {
            prepareSeparately();
          } else {
            answered.accept(atomic);
          }
        };
    Function<WriteRequest, WriteAtomically> request =
        first -> new WriteAtomically(first, some.subList(1, some.size()), reads);
    requests.writes().sendWithin(some.get(0), turn, request::apply, timeout, onReply);
  }

  private Result<AtomicReply> checked(AtomicReply reply, int count) {
    if (reply.verdict() == Verdict.SCATTERED) {
      requests.client().leaders.forget(Id.ofKey(primary()));
    }
    return reply.outcomes().size() == (reply.verdict() == Verdict.WRITTEN ? count : 0)
        ? Result.ok(reply)
        : Result.failed(
            Failure.Kind.OUTCOME_UNKNOWN,
            "the leader no longer knows the versions that the transaction has written");
  }

  private void prepareSeparately() {
    List<Write> all = prepares();
    prepare(all.subList(0, 1), () -> prepare(all.subList(1, all.size()), this::validate));
  }

  private List<Write> prepares() {
    return writes.stream()
        .map(write -> {
          List<String> others = write.key().equals(primary()) ? others() : List.of();
          Edit edit = new Edit.Prepare(id, primary(), others, write.is(Edit.KeepExpiry.class));
          return write.with(write.condition(), Optional.of(edit));
        })
        .toList();
  }

  private String primary() {
    return writes.get(0).key();
  }

  private List<String> others() {
    return writes.stream().skip(1).map(Write::key).toList();
  }

  private void prepare(List<Write> some, Runnable next) {
    Consumer<List<Result<WriteOutcome>>> onResults =
        results -> {
          List<Result<Boolean>> passed = new ArrayList<>();
          for (int i = 0; i < some.size(); i++) {
            String key = some.get(i).key();
            if (results.get(i).fold(Written.class::isInstance, AtomicCommit::isInDoubt)) {
              prepared.add(key);
            }
            passed.add(results.get(i).then(outcome -> onPrepared(key, outcome)));
          }
          proceed(Result.all(passed).map(all -> !all.contains(false)), next);
        };
    requests.writes().sendAll(some, turn, timeout, onResults);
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
    requests.validate(onlyRead, turn, timeout, valid -> proceed(valid, this::commit));
  }

  /** No other key depends on a sole intent, so applying it commits it. */
  private void commit() {
    Step step = writes.size() == 1 ? Step.APPLY : Step.COMMIT;
    requests.settle(
        primary(),
        id,
        step,
        timeout,
        result -> {
          if (result instanceof Result.Failed<Boolean> failed && isInDoubt(failed.failure())) {
            done.accept(Result.failed(unknown(failed.failure())));
            finished.run();
          } else {
            proceed(result, this::committed);
          }
        });
  }

  private void committed() {
    if (writes.size() > 1) {
      requests.finish(id, primary(), others(), applied -> finished.run());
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
    requests.settleAll(prepared, id, Step.ABORT, aborted -> finished.run());
    done.accept(
        phase.fold(
            conflict -> Result.ok(Optional.empty()), failure -> Result.failed(certain(failure))));
  }

  private static boolean isInDoubt(Failure failure) {
    return failure.kind() == Failure.Kind.OUTCOME_UNKNOWN || failure.kind() == Failure.Kind.REFUSED;
  }

  private static Failure unknown(Failure failure) {
    return Failure.of(Failure.Kind.OUTCOME_UNKNOWN, failure.message());
  }

  private static Failure certain(Failure failure) {
    return isInDoubt(failure)
        ? Failure.of(Failure.Kind.UNAVAILABLE, "the transaction was aborted: " + failure.message())
        : failure;
  }
}
