package io.kringle.store.protocol;

import io.kringle.DurationText;
import io.kringle.common.Bytes;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.Effect;
import io.kringle.replication.Transactions;
import io.kringle.replication.Transactions.Observation;
import io.kringle.replication.Transactions.TurnRequest;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome.Written;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.store.protocol.KeyValues.Entry;
import io.kringle.store.protocol.TransactionBody.Committed;
import io.kringle.store.protocol.TransactionBody.Decision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs the body of one transaction, commits what it decides, and repeats both after a conflict.
 * Each repetition first asks for a {@link TurnRequest} at the keys of the attempt before, and so
 * waits for older transactions instead of backing off.
 *
 * <p>Invariant: only the current attempt has an effect, and none once {@code done} has been called.
 */
final class OptimisticTransaction<T> {
  private static final int MAX_ATTEMPTS = 100;
  private static final Failure ENDED =
      Failure.of(Failure.Kind.UNAVAILABLE, "the transaction has ended");

  /** Each attempt's turn is this much longer, beyond twice the time that the one before needed. */
  private static final Duration TURN_STEP = Duration.ofMillis(100);

  /**
   * A transaction is {@linkplain TurnRequest#isOverdue overdue} this long after its first conflict,
   * or after half of its attempts.
   */
  private static final Duration OVERDUE_AFTER = Duration.ofMillis(TurnRequest.MAX_MILLIS);

  private final Store store;
  private final Transactions records;
  private final TransactionLoad load;
  private final TransactionBody<T> body;
  private final Consumer<Result<Committed<T>>> done;
  private final long startedAt;

  /** The keys at which this transaction may have a turn. */
  private final Set<String> turns = new LinkedHashSet<>();

  private Optional<KeyQueues<Void>.Place> place = Optional.empty();
  private long turnId;
  private long ticket;
  private long turnMillis;
  private long firstConflictAt;
  private int attempts;

  OptimisticTransaction(Store store, TransactionBody<T> body, Consumer<Result<Committed<T>>> done) {
    this.store = store;
    this.records = store.records.transactions();
    this.load = store.transactions;
    this.body = body;
    this.done = done;
    this.startedAt = store.world.now();
  }

  void begin() {
    load.running++;
    new Attempt().run();
  }

  private final class Attempt implements TransactionBody.Reader {
    /** The records that came with the turns, which the body may or may not read. */
    private final Map<String, Observation> granted = new LinkedHashMap<>();

    private final Map<String, Observation> reads = new LinkedHashMap<>();
    private final Timer timeout = store.world.after(store.timeLeft(startedAt), this::timedOut);
    private Timer slow = Timer.NONE;
    private long runningSince;
    private long bytes;
    private boolean isDecided;
    private boolean hasEnded;

    void takeTurns() {
      ticket = ticket == 0 ? records.nextTicket() : ticket;
      boolean isLate =
          store.since(firstConflictAt).compareTo(OVERDUE_AFTER) >= 0
              || attempts >= MAX_ATTEMPTS / 2;
      TurnRequest turn = new TurnRequest(turnId, ticket, turnMillis, isLate && load.mayWrite);
      fetch(
          List.copyOf(turns),
          Optional.of(turn),
          granted,
          result -> {
            if (result.isOk()) {
              run();
            }
          });
    }

    void run() {
      attempts++;
      runningSince = store.world.now();
      if (place.isPresent()) {
        // A function that blocks must not hold up the node's other transactions.
        slow =
            store.world.after(
                Duration.ofMillis(turnMillis), OptimisticTransaction.this::leaveQueues);
      }
      body.run(this, this::decided);
    }

    @Override
    public void read(List<String> keys, Consumer<Result<List<Entry>>> answered) {
      List<String> missing = new ArrayList<>(keys.size());
      for (String key : keys) {
        if (granted.containsKey(key)) {
          reads.put(key, granted.remove(key));
        } else if (!reads.containsKey(key)) {
          missing.add(key);
        }
      }
      fetch(
          missing,
          Optional.empty(),
          reads,
          result -> answered.accept(result.map(count -> entries(keys))));
    }

    private List<Entry> entries(List<String> keys) {
      List<Entry> entries = new ArrayList<>(keys.size());
      keys.forEach(
          key -> entries.add(Store.entry(key, Objects.requireNonNull(reads.get(key)).record())));
      return entries;
    }

    private void fetch(
        List<String> keys,
        Optional<TurnRequest> turn,
        Map<String, Observation> into,
        Consumer<Result<Integer>> answered) {
      if (isDecided || hasEnded) {
        answered.accept(Result.failed(ENDED));
        return;
      }
      Duration limit = turn.map(OptimisticTransaction.this::waitFor).orElse(store.timeout);
      long askedAt = store.world.now();
      Callbacks.<String, Result<Observation>>gather(
          keys,
          (key, read) ->
              records.read(key, turn, limit, result -> read.accept(result.then(this::counted))),
          results -> {
            Result<List<Observation>> all = Result.all(results);
            if (!all.isOk()
                && turn.isPresent()
                && !hasEnded
                && store.since(askedAt).compareTo(limit) >= 0) {
              close();
              new Attempt().takeTurns();
              return;
            }
            all.proceed(this::end, found -> found.forEach(each -> into.put(each.key(), each)));
            answered.accept(
                all.then(found -> hasEnded ? Result.failed(ENDED) : Result.ok(found.size())));
          });
    }

    private Result<Observation> counted(Observation read) {
      return take(read.record().value().map(Bytes::size).orElse(0))
          .<Result<Observation>>map(Result::failed)
          .orElseGet(() -> Result.ok(read));
    }

    private Optional<Failure> take(long more) {
      if (hasEnded) {
        return Optional.empty();
      }
      if (load.bytes + more > HeapShares.TRANSACTIONS.of(store.world.maxHeapBytes())) {
        String reason = "running transactions already hold %d bytes of values; retry later";
        return Optional.of(Failure.of(Failure.Kind.OVERLOADED, reason.formatted(load.bytes)));
      }
      bytes += more;
      load.bytes += more;
      return Optional.empty();
    }

    private void decided(Decision<T> decision) {
      if (isDecided || hasEnded) {
        return;
      }
      isDecided = true;
      slow.cancel();
      timeout.cancel();
      Optional<Failure> violation = Optional.empty();
      long written = decision.effects().stream().mapToLong(Effect::bytes).sum();
      for (Write write : decision.writes()) {
        violation = violation.isPresent() ? violation : store.violation(write);
        written += FieldRanges.bytes(write);
      }
      (violation.isPresent() ? violation : take(written))
          .ifPresentOrElse(
              failure -> end(Result.failed(failure)), () -> commitIfSupported(decision));
    }

    private void commitIfSupported(Decision<T> decision) {
      if (decision.effects().isEmpty()) {
        commit(decision);
      } else {
        store.format.start(result -> result.proceed(this::end, _ -> commit(decision)));
      }
    }

    private void commit(Decision<T> decision) {
      Set<String> keys = new LinkedHashSet<>(reads.keySet());
      decision.writes().stream()
          .filter(write -> !write.isSpare())
          .forEach(write -> keys.add(write.key()));
      for (String key : turns) {
        if (!keys.contains(key)) {
          records.release(key, turnId);
        }
      }
      turns.retainAll(keys);
      Consumer<Optional<List<Written>>> onOutcome =
          outcomes ->
              outcomes.ifPresentOrElse(
                  written -> committed(decision, written), () -> conflicted(decision, keys));
      records.commit(
          List.copyOf(reads.values()),
          Postings.attach(decision.writes(), decision.effects(), store.world.random()),
          turnId,
          store.timeout,
          result -> result.proceed(this::end, onOutcome));
    }

    private void committed(Decision<T> decision, List<Written> outcomes) {
      Map<String, Written> byKey = new LinkedHashMap<>();
      for (int i = 0; i < decision.writes().size(); i++) {
        byKey.put(decision.writes().get(i).key(), outcomes.get(i));
      }
      turns.clear();
      load.commits += decision.result().isOk() ? 1 : 0;
      end(decision.result().map(result -> new Committed<>(result, byKey)));
    }

    private void conflicted(Decision<T> decision, Set<String> keys) {
      load.conflicts++;
      load.mayWrite |= !decision.writes().isEmpty();
      firstConflictAt = attempts == 1 ? store.world.now() : firstConflictAt;
      if (attempts == MAX_ATTEMPTS) {
        String reason =
            "retries exhausted: %d attempts of the transaction conflicted with other writes";
        end(Result.failed(Failure.Kind.RETRIES_EXHAUSTED, reason.formatted(attempts)));
        return;
      }
      close();
      turns.addAll(keys);
      turnId = turnId == 0 ? 1 + store.world.random().nextLong(Long.MAX_VALUE) : turnId;
      Duration length =
          store.since(runningSince).multipliedBy(2).plus(TURN_STEP.multipliedBy(attempts));
      turnMillis = Math.min(TurnRequest.MAX_MILLIS, length.toMillis());
      Attempt next = new Attempt();
      if (place.filter(own -> own.covers(keys)).isPresent()) {
        next.takeTurns();
      } else {
        leaveQueues();
        place = Optional.of(store.repetitions.join(keys, none -> next.takeTurns()));
      }
    }

    private void timedOut() {
      String reason =
          "the transaction has outlasted its time limit of %s in attempt %d, and wrote nothing";
      end(
          Result.failed(
              Failure.Kind.UNAVAILABLE,
              reason.formatted(DurationText.of(store.timeLimit()), attempts)));
    }

    private void close() {
      hasEnded = true;
      slow.cancel();
      timeout.cancel();
      load.bytes -= bytes;
    }

    private void end(Result<Committed<T>> result) {
      if (!hasEnded) {
        close();
        turns.forEach(key -> records.release(key, turnId));
        leaveQueues();
        load.running--;
        done.accept(result);
      }
    }
  }

  /** Returns the time after which a request for a turn is replaced by one that may be overdue. */
  private Duration waitFor(TurnRequest turn) {
    if (turn.isOverdue()) {
      // Many older transactions may be in line.
      return store.timeLimit();
    }
    Duration left = OVERDUE_AFTER.minus(store.since(firstConflictAt));
    return left.compareTo(Duration.ZERO) > 0 ? left : OVERDUE_AFTER;
  }

  private void leaveQueues() {
    place.ifPresent(own -> own.leave(Optional.empty()));
  }
}
