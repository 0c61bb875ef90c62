package io.kringle.workloads.leases;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/** Checks leases and pools under simulated faults; see {@link LeasesRun}. */
public final class LeasesWorkload implements Workload {

  /** Called by {@link java.util.ServiceLoader}. */
  public LeasesWorkload() {}

  @Override
  public String name() {
    return "leases";
  }

  @Override
  public String description() {
    return "Compete for leases, pool resources and singleton slots under random faults. Check that"
        + " no two holders overlap in true time, that tokens rise, that no guarded write follows a"
        + " newer one, that waiters are served in order, that a dead holder's lease passes on in"
        + " time, and that a singleton never has too many instances.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(WorkloadOption.NODES, WorkloadOption.SECONDS);
  }

  @Override
  public List<Figure> figures() {
    return LeaseChecker.FIGURES;
  }

  @Override
  public RunResult run(RunConfig config) {
    return new LeasesRun(config).run();
  }
}
