package io.kringle.sim.workload;

import java.util.List;

/** The client operations of one run, in the format of the checkers for its workload. */
@FunctionalInterface
public interface HistoryText {
  /** The history of a workload that records none. */
  HistoryText NONE = firstLine -> List.of();

  /**
   * Returns the lines, without line breaks.
   *
   * @param firstLine the number of lines that other runs have written to the same file
   */
  List<String> lines(long firstLine);
}
