package io.kringle.sim.workload;

import java.util.List;

/** The recorded client operations of one simulation run, as text for a consistency checker. */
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
