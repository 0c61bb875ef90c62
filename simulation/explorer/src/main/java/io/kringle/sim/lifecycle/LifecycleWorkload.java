package io.kringle.sim.lifecycle;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the documented procedures lose no data of any feature; see {@link Activity}. */
public final class LifecycleWorkload implements Workload {

  /** Called by {@link java.util.ServiceLoader}. */
  public LifecycleWorkload() {}

  @Override
  public String name() {
    return "lifecycle";
  }

  @Override
  public String description() {
    return "Run all features while an operator restarts, replaces, scales, rebalances, backs up and"
        + " restores the ring, and waits only for readiness and status. Check that nothing"
        + " acknowledged is lost, that there is one ring, that no lease has two holders, that no"
        + " version is issued twice, and that any one node can be lost whenever status says ok."
        + " Of the faults, it injects crash, disk-loss, pause, drift, loss, duplication,"
        + " reordering, partition and slow-disk.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(LifecycleRun.NODES, LifecycleRun.PROCEDURES);
  }

  @Override
  public List<Figure> figures() {
    return Stream.of(
            Stream.of(LifecycleRun.COMPLETED, Operator.DESTROYED, UnplannedFaults.FAULTS),
            Activity.Provider.all().stream().map(Activity.Provider::figure),
            Stream.of(Figure.MESSAGES))
        .flatMap(figures -> figures)
        .toList();
  }

  @Override
  public RunResult run(RunConfig config) {
    return new LifecycleRun(config, Activity.Provider.all()).run();
  }
}
