package io.kringle.workloads.transactions;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.Transaction;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Cancellations;
import io.kringle.sim.fleet.RingContext;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** One call of a simulated client, on one process. It may consist of several requests. */
final class ClientCall {
  static final Figure OK = Figure.total("ok", "calls that succeeded");
  static final Figure ABORTED = Figure.total("aborted", "calls that failed without effect");
  static final Figure UNKNOWN = Figure.total("unknown", "calls with an unknown outcome");

  private static final Duration MIN_PAUSE = Duration.ofMillis(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final RingContext context;
  private final Application node;
  private Optional<Outcome> outcome = Optional.empty();

  ClientCall(RingContext context, Application node) {
    this.context = context;
    this.node = node;
    // The outcome stays unknown if the node dies.
    context.count(UNKNOWN);
  }

  static Outcome outcomeOf(KringleException failure) {
    return failure.kind() == KringleException.Kind.OUTCOME_UNKNOWN
        ? Outcome.UNKNOWN
        : Outcome.FAILED;
  }

  KringleStore store() {
    return node.kringle().store();
  }

  /** Whether a response may still arrive. */
  boolean isOpen() {
    return outcome.isEmpty() && node.isRunning();
  }

  boolean hasSucceeded() {
    return outcome.equals(Optional.of(Outcome.COMMITTED));
  }

  /** Ends the call with the outcome of its last request. */
  <T> void follow(
      KringleFuture<T> request, Consumer<T> succeeded, Consumer<KringleException> failed) {
    context.follow(
        node,
        "a transaction",
        Cancellations.sometimes(context, node, request),
        succeeded.andThen(value -> end(Outcome.COMMITTED)),
        failed.andThen(failure -> end(outcomeOf(failure))));
  }

  private void end(Outcome known) {
    outcome = Optional.of(known);
    if (known != Outcome.UNKNOWN) {
      context.count(UNKNOWN, -1);
      context.count(known == Outcome.COMMITTED ? OK : ABORTED);
    }
  }

  /**
   * Runs a transaction that reads keys, in random portions and sometimes slowly, and then decides.
   *
   * @param function gets the entries in the order of the keys
   */
  <T> KringleFuture<T> transact(
      List<String> keys, BiFunction<Transaction, List<StoreEntry>, T> function) {
    return store()
        .transactAndGet(transaction -> function.apply(transaction, read(transaction, keys)));
  }

  private List<StoreEntry> read(Transaction transaction, List<String> keys) {
    SeededRandom random = context.random();
    List<StoreEntry> entries = new ArrayList<>();
    while (entries.size() < keys.size()) {
      int end = random.chance(0.5) ? keys.size() : random.between(entries.size() + 1, keys.size());
      entries.addAll(transaction.getAll(keys.subList(entries.size(), end)));
      if (random.chance(0.1)) {
        node.kringle().clock().sleep(random.between(MIN_PAUSE, MAX_PAUSE));
      }
    }
    return entries;
  }
}
