package io.kringle.workloads.transactions;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.store.protocol.KeyValues.Entry;
import io.kringle.store.protocol.Store;
import io.kringle.store.protocol.TransactionBody;
import io.kringle.store.protocol.TransactionBody.Decision;
import io.kringle.store.runtime.StoreLayer;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One call of a simulated client, at one instance of a node. It may consist of several requests.
 */
final class Call {
  static final Figure OK = Figure.total("ok", "calls that succeeded");
  static final Figure ABORTED = Figure.total("aborted", "calls that failed without effect");
  static final Figure UNKNOWN = Figure.total("unknown", "calls with an unknown outcome");

  private static final Duration MIN_PAUSE = Duration.ofMillis(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final RunContext context;
  private final SimulatedProcess<StackNode> process;
  private final StackNode node;
  private Optional<Outcome> outcome = Optional.empty();

  Call(RunContext context, SimulatedProcess<StackNode> process) {
    this.context = context;
    this.process = process;
    this.node = process.runningNode();
    // The outcome stays unknown if the node dies.
    context.count(UNKNOWN);
  }

  static Outcome outcomeOf(Result<?> result) {
    return result.fold(
        value -> Outcome.COMMITTED,
        failure ->
            failure.kind() == Failure.Kind.OUTCOME_UNKNOWN ? Outcome.UNKNOWN : Outcome.FAILED);
  }

  Store store() {
    return node.layer(StoreLayer.class).store();
  }

  /** Whether a response may still arrive. */
  boolean isOpen() {
    return outcome.isEmpty() && process.runs(node);
  }

  boolean hasSucceeded() {
    return outcome.equals(Optional.of(Outcome.COMMITTED));
  }

  /** Records the response. A second response is a violation. */
  void end(Result<?> result) {
    if (outcome.isPresent()) {
      context.fail("a call at %s got a second response: %s".formatted(process, result));
    }
    outcome = Optional.of(outcomeOf(result));
    if (outcome.get() != Outcome.UNKNOWN) {
      context.count(UNKNOWN, -1);
      context.count(result.isOk() ? OK : ABORTED);
    }
  }

  /**
   * Runs a transaction that reads keys, in random portions and sometimes slowly, and then decides.
   *
   * @param function gets the entries in the order of the keys
   */
  <T> void transact(
      List<String> keys, Function<List<Entry>, Decision<T>> function, Consumer<Result<T>> done) {
    TransactionBody<T> body =
        (reader, decided) ->
            read(
                reader,
                keys,
                List.of(),
                read -> decided.accept(read.fold(function, Decision::failed)));
    store().transact(body, result -> done.accept(result.map(TransactionBody.Committed::result)));
  }

  private void read(
      TransactionBody.Reader reader,
      List<String> keys,
      List<Entry> before,
      Consumer<Result<List<Entry>>> done) {
    if (before.size() == keys.size()) {
      done.accept(Result.ok(before));
      return;
    }
    SeededRandom random = context.random();
    int end = random.chance(0.5) ? keys.size() : random.between(before.size() + 1, keys.size());
    Duration pause = random.chance(0.1) ? random.between(MIN_PAUSE, MAX_PAUSE) : Duration.ZERO;
    Consumer<List<Entry>> next =
        more -> {
          List<Entry> all = Stream.concat(before.stream(), more.stream()).toList();
          node.after(pause, () -> read(reader, keys, all, done));
        };
    reader.read(keys.subList(before.size(), end), result -> result.proceed(done, next));
  }
}
