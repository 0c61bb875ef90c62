package io.kringle.workloads.transactions;

import java.util.List;

/**
 * One recorded transaction of a simulation that reads lists and appends to them. A call for a
 * single key is a transaction too.
 *
 * @param steps in their order; the reads have their results only if it was committed
 * @param invoked the position of the call among all calls and responses
 * @param completed the position of the response, or {@link #NEVER}
 */
record ListTransaction(List<Step> steps, Outcome outcome, long invoked, long completed) {
  static final long NEVER = Long.MAX_VALUE;

  /** The outcome as reported to the caller. */
  enum Outcome {
    COMMITTED,
    FAILED,
    UNKNOWN
  }

  /** An access to one list. */
  sealed interface Step {
    int key();
  }

  /** Appends an element that no other step appends. */
  record Append(int key, int element) implements Step {
    @Override
    public String toString() {
      return "append %d to list %d".formatted(element, key);
    }
  }

  /** Reads a whole list. A key without a value is an empty list. */
  record Read(int key, List<Integer> elements) implements Step {
    @Override
    public String toString() {
      return "read list %d as %s".formatted(key, elements);
    }
  }

  List<Append> appends() {
    return steps.stream().filter(Append.class::isInstance).map(Append.class::cast).toList();
  }

  /** Returns the reads that have results. */
  List<Read> reads() {
    return outcome == Outcome.COMMITTED
        ? steps.stream().filter(Read.class::isInstance).map(Read.class::cast).toList()
        : List.of();
  }

  @Override
  public String toString() {
    return outcome == Outcome.COMMITTED
        ? "T%d %s".formatted(invoked, steps)
        : "T%d %s %s".formatted(invoked, outcome, appends());
  }
}
