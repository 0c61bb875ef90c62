package io.kringle.workloads.pubsub;

import io.kringle.sim.workload.Figure;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.util.List;

/**
 * Checks that topics deliver each message once and in order under simulated faults; see {@link
 * TopicsRun}.
 */
public final class TopicsWorkload implements Workload {
  /** Called by {@link java.util.ServiceLoader}. */
  public TopicsWorkload() {}

  @Override
  public String name() {
    return "topics";
  }

  @Override
  public String description() {
    return "Publish and anycast messages on a few topics under random faults. Check that"
        + " subscribers receive each message once and in order, that durable subscribers and"
        + " groups catch up, that a message that always fails is dead-lettered once, that an"
        + " anycast is handled by no more subscribers than its sender allowed, and that"
        + " retention limits hold.";
  }

  @Override
  public List<WorkloadOption> options() {
    return List.of(
        WorkloadOption.NODES,
        WorkloadOption.CLIENT_NODES,
        WorkloadOption.SECONDS,
        TopicsRun.SUBSCRIBERS,
        TopicsRun.TOPICS,
        TopicsRun.MESSAGES);
  }

  @Override
  public List<Figure> figures() {
    return TopicsChecker.FIGURES;
  }

  @Override
  public RunResult run(RunConfig config) {
    return new TopicsRun(config).run();
  }
}
