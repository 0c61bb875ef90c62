package io.kringle.sim.workload;

import io.kringle.sim.Figure;
import java.util.List;
import java.util.function.Function;

/**
 * A randomized test that runs once per seed on a simulated ring under faults. It is a subcommand of
 * {@code kringle sim}.
 *
 * @param name the name of the subcommand
 * @param description the help text of the subcommand
 * @param options the options that a run reads from its configuration
 * @param figures the figures of the report, in the order in which they are printed
 * @param recordsHistory whether the results have a {@linkplain RunResult#history() history}
 * @param runner runs one seed. Seeds run concurrently, and a result must depend on nothing but the
 *     configuration
 */
public record Workload(
    String name,
    String description,
    List<WorkloadOption> options,
    List<Figure> figures,
    boolean recordsHistory,
    Function<RunConfig, RunResult> runner) {

  /** Creates a workload that records no history. */
  public Workload(
      String name,
      String description,
      List<WorkloadOption> options,
      List<Figure> figures,
      Function<RunConfig, RunResult> runner) {
    this(name, description, options, figures, false, runner);
  }

  /** Runs one seed. */
  public RunResult run(RunConfig config) {
    return runner.apply(config);
  }
}
