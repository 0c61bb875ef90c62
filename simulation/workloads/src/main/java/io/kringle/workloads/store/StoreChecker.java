package io.kringle.workloads.store;

import io.kringle.testkit.history.Linearizability;
import io.kringle.testkit.history.Linearizability.Counting;
import io.kringle.testkit.history.ObservedValues;
import io.kringle.testkit.history.Operation;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.Unknown;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.testkit.history.Operation.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the recorded operations of a simulation for linearizability and lost writes. */
public final class StoreChecker {
  private static final int MAX_STEPS = 500_000;

  private StoreChecker() {}

  /** Describes why no correct store could produce the history, or returns empty. */
  public static Optional<String> contradiction(List<Operation> history) {
    return ObservedValues.contradiction(history).or(() -> unordered(history));
  }

  private static Optional<String> unordered(List<Operation> history) {
    Linearizability.Verdict verdict =
        new Linearizability(MAX_STEPS, Counting.STEP_BY_STEP).check(history);
    return verdict instanceof Linearizability.Holds
        ? Optional.empty()
        : Optional.of(words(verdict));
  }

  private static String words(Linearizability.Verdict verdict) {
    if (verdict instanceof Linearizability.Broken broken) {
      List<Operation> left = new ArrayList<>(broken.operations());
      left.removeAll(broken.reached());
      return "not linearizable: of the %d operations on key '%s', the longest valid order ends with %s, and none of the remaining operations %s can come next"
          .formatted(
              broken.operations().size(),
              broken.key(),
              broken.reached().isEmpty()
                  ? "none"
                  : broken.reached().get(broken.reached().size() - 1),
              left.subList(0, Math.min(left.size(), 3)));
    }
    return "not decided: " + verdict;
  }

  /**
   * Returns whether the final read misses the last acknowledged write of a key. A key may read as
   * never written if that write was a delete or had a time to live, or if a delete with an unknown
   * outcome may have followed, because tombstones expire.
   */
  static boolean isLost(List<Operation> ofKey, Read last) {
    long acknowledged = 0;
    boolean mayBeGone = true;
    for (Operation operation : ofKey) {
      if (operation.outcome() instanceof Written written && written.version() > acknowledged) {
        acknowledged = written.version();
        mayBeGone = operation.call() instanceof Write write && isPassing(write);
      }
    }
    boolean isForgotten = last.version() == 0 && last.value().isEmpty();
    return last.version() < acknowledged
        && !(isForgotten && (mayBeGone || ofKey.stream().anyMatch(StoreChecker::mayHaveDeleted)));
  }

  private static boolean isPassing(Write write) {
    return write.value().filter(value -> !StoreCalls.isLimited(value)).isEmpty();
  }

  private static boolean mayHaveDeleted(Operation operation) {
    return operation.outcome() instanceof Unknown
        && operation.call() instanceof Write write
        && isPassing(write);
  }
}
