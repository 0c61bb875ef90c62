package io.kringle.workloads.store;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/**
 * Checks that the store is linearizable and loses no write under simulated faults; see {@link
 * StoreRun}.
 */
public final class StoreWorkload implements Workload {
  /** Called by {@link java.util.ServiceLoader}. */
  public StoreWorkload() {}

  @Override
  public String name() {
    return "store";
  }

  @Override
  public String description() {
    return "Run clients that read, write and increment a few keys under random faults. Check that"
        + " no acknowledged write is lost, that all replicas are equal, and that the history"
        + " is linearizable.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(
        WorkloadOption.NODES,
        WorkloadOption.CLIENT_NODES,
        WorkloadOption.SECONDS,
        StoreRun.CLIENTS,
        StoreRun.KEYS,
        StoreRun.COUNTING_CLIENTS);
  }

  @Override
  public List<Figure> figures() {
    return StoreHistory.FIGURES;
  }

  @Override
  public boolean recordsHistory() {
    return true;
  }

  @Override
  public RunResult run(RunConfig config) {
    return new StoreRun(config).run();
  }
}
