package io.kringle.workloads.tasks;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/** Checks task queues and admission control under simulated faults. */
public final class ServicesWorkload implements Workload {
  /** Called by {@link java.util.ServiceLoader}. */
  public ServicesWorkload() {}

  @Override
  public String name() {
    return "services";
  }

  @Override
  public String description() {
    return "Enqueue and run tasks under random faults, then overload a ring with calls. Check that"
        + " each acknowledged task has one outcome, that no task starts too early or too"
        + " often or is enqueued twice, that retry policies and heartbeats are obeyed, and"
        + " that no node exceeds its capacity.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(
        WorkloadOption.NODES, WorkloadOption.CLIENT_NODES, WorkloadOption.SECONDS, TasksRun.TASKS);
  }

  @Override
  public List<Figure> figures() {
    return TaskChecker.FIGURES;
  }

  @Override
  public RunResult run(RunConfig config) {
    AdmissionRun admission =
        new AdmissionRun(config.seed(), config.faults(), AdmissionRun.CAPACITY);
    return new TasksRun(config).run().and(admission::violation);
  }
}
