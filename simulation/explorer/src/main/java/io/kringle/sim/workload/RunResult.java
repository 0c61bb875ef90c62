package io.kringle.sim.workload;

import io.kringle.sim.Figure;
import io.kringle.sim.Measurements;
import io.kringle.sim.RunContext;
import io.kringle.testkit.Simulation;
import java.util.List;
import java.util.Optional;

/**
 * Reports whether one run of a simulation test passed, and what it measured.
 *
 * @param seed the seed of the run
 * @param violation the first violation; empty if the run passed
 * @param measurements the values for the workload's figures
 * @param traceHash a digest of all deliveries in their order
 * @param log the faults and other events, one per line
 * @param history the client operations, if the workload records them
 */
public record RunResult(
    long seed,
    Optional<String> violation,
    Measurements measurements,
    long traceHash,
    List<String> log,
    HistoryText history) {
  /** Returns the result of a finished run that has no history. */
  public static RunResult of(RunContext context) {
    Simulation simulation = context.simulation();
    context.count(Figure.MESSAGES, simulation.messages());
    return new RunResult(
        simulation.seed(),
        context.violation(),
        context.measured(),
        simulation.traceHash(),
        context.logLines(),
        HistoryText.NONE);
  }

  public RunResult withHistory(HistoryText operations) {
    return new RunResult(seed, violation, measurements, traceHash, log, operations);
  }

  /** Returns a copy whose violation, if it has one, is followed by more lines. */
  public RunResult withDetails(String lines) {
    return new RunResult(
        seed,
        violation.map(reason -> reason + "\n" + lines),
        measurements,
        traceHash,
        log,
        history);
  }
}
