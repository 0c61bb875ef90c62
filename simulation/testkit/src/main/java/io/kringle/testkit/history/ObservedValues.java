package io.kringle.testkit.history;

import io.kringle.testkit.history.Operation.GetStale;
import io.kringle.testkit.history.Operation.Increment;
import io.kringle.testkit.history.Operation.Incremented;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.Write;
import io.kringle.testkit.history.Operation.Written;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the values that clients read in a recorded test history, even in stale reads. Each version
 * of a key has one value, and a stale read returns only values whose write was requested before the
 * read returned. The values of a key that is incremented are not known in advance, so only the
 * first rule applies.
 */
public final class ObservedValues {
  private final Map<Sighted, Optional<String>> values = new HashMap<>();
  private final Map<Sighted, Operation> first = new HashMap<>();

  private record Sighted(String key, long version) {}

  private record Wanted(String key, String value) {}

  private ObservedValues() {}

  /** Describes a violation in the history, or returns empty. */
  public static Optional<String> contradiction(List<Operation> history) {
    ObservedValues sightings = new ObservedValues();
    return history.stream()
        .flatMap(operation -> sightings.seen(operation).stream())
        .findFirst()
        .or(() -> outOfNothing(history));
  }

  private Optional<String> seen(Operation operation) {
    if (operation.outcome() instanceof Read read && read.version() > 0) {
      return seen(operation, read.version(), read.value());
    }
    if (operation.outcome() instanceof Incremented sum && sum.version() > 0) {
      return seen(operation, sum.version(), Optional.of(Long.toString(sum.value())));
    }
    return operation.outcome() instanceof Written written && operation.call() instanceof Write write
        ? seen(operation, written.version(), write.value())
        : Optional.empty();
  }

  private Optional<String> seen(Operation operation, long version, Optional<String> value) {
    Sighted sighted = new Sighted(operation.key(), version);
    if (values.putIfAbsent(sighted, value) == null) {
      first.put(sighted, operation);
      return Optional.empty();
    }
    return value.equals(values.get(sighted))
        ? Optional.empty()
        : Optional.of(
            "two operations saw different values for the same version of a key: "
                + first.get(sighted)
                + " and "
                + operation);
  }

  private static Optional<String> outOfNothing(List<Operation> history) {
    Map<Wanted, Long> wanted = new HashMap<>();
    Set<Wanted> refused = new HashSet<>();
    Set<String> counters = new HashSet<>();
    for (Operation operation : history) {
      if (operation.call() instanceof Increment) {
        counters.add(operation.key());
      }
      if (operation.call() instanceof Write write && write.value().isPresent()) {
        Wanted value = new Wanted(operation.key(), write.value().get());
        if (isRefused(operation.outcome())) {
          refused.add(value);
        } else {
          wanted.merge(value, operation.invoked(), Math::min);
        }
      }
    }
    return history.stream()
        .filter(operation ->
            operation.call() instanceof GetStale && !counters.contains(operation.key()))
        .filter(operation -> operation.outcome() instanceof Read)
        .filter(operation -> !isWanted(operation, (Read) operation.outcome(), wanted))
        .findFirst()
        .map(operation ->
            "a stale read gives a value that was never written: "
                + operation
                + (isAmong(operation, refused)
                    ? ", and the write of that value was rejected"
                    : ""));
  }

  private static boolean isRefused(Operation.Outcome outcome) {
    return outcome instanceof Operation.Failed || outcome instanceof Operation.Conflict;
  }

  private static boolean isWanted(Operation operation, Read read, Map<Wanted, Long> wanted) {
    if (read.value().isEmpty()) {
      return true;
    }
    Long since = wanted.get(new Wanted(operation.key(), read.value().get()));
    return read.version() > 0 && since != null && since <= operation.returned();
  }

  private static boolean isAmong(Operation operation, Set<Wanted> values) {
    return operation.outcome() instanceof Read read
        && read.value().filter(it -> values.contains(new Wanted(operation.key(), it))).isPresent();
  }
}
