package io.kringle.sim.explore;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/** Checks that membership and routing recover from simulated faults; see {@link ExploreRun}. */
public final class ExploreWorkload implements Workload {
  /** Called by {@link java.util.ServiceLoader}. */
  public ExploreWorkload() {}

  @Override
  public String name() {
    return "explore";
  }

  @Override
  public String description() {
    return "Inject random faults into a small ring. Check that all live nodes then agree on one"
        + " ring and find every key.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(ExploreRun.NODES, ExploreRun.MINUTES);
  }

  @Override
  public List<Figure> figures() {
    return ExploreRun.FIGURES;
  }

  @Override
  public RunResult run(RunConfig config) {
    return new ExploreRun(config).run();
  }
}
