package io.kringle.testkit.history;

import java.util.Optional;

/**
 * One recorded client operation, read from a file that is to be checked for linearizability.
 *
 * @param seed identifies the run; empty in a file with one run. Runs are independent of each other
 * @param operation the request and its outcome
 */
public record HistoryLine(Optional<Long> seed, Operation operation) {
  /** Returns the line as ASCII JSON, without a line break. */
  public String toJson() {
    return HistoryJson.write(this);
  }
}
