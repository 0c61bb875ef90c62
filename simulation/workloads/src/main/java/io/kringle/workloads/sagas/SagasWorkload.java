package io.kringle.workloads.sagas;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/** Checks sagas under simulated faults. */
public final class SagasWorkload implements Workload {
  /** Called by {@link java.util.ServiceLoader}. */
  public SagasWorkload() {}

  @Override
  public String name() {
    return "sagas";
  }

  @Override
  public String description() {
    return "Run sagas whose steps fail and time out under random faults. Check that each ends with"
        + " all effects, with none, or listed as stuck, and that compensations run in"
        + " reverse order.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(WorkloadOption.NODES, WorkloadOption.SECONDS, SagasRun.SAGAS);
  }

  @Override
  public List<Figure> figures() {
    return SagaChecker.FIGURES;
  }

  @Override
  public RunResult run(RunConfig config) {
    return new SagasRun(config).run();
  }
}
