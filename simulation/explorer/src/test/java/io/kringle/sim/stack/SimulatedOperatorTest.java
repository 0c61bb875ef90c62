package io.kringle.sim.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.config.StackConfig;
import io.kringle.sim.DirectoryCopy;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The simulator recovers an arc only where health asks for it. */
final class SimulatedOperatorTest {
  private final RunConfig config = RunConfig.of(1, Set.of()).with(WorkloadOption.NODES, 3);
  private final RunContext stage = config.newContext();
  private final Simulation simulation = stage.simulation();
  private final StackHarness exploration =
      new StackHarness(
          config,
          stage,
          new StackNodeFactory(stage.codec(), StackConfig.DEFAULT, WorldFilter.NONE),
          Duration.ofSeconds(1));

  @Test
  void arcsThatDependOnAnOldCopyAreRecovered() {
    assertThat(exploration.grow()).isEmpty();
    List<SimulatedProcess<StackNode>> nodes = exploration.ring().members();
    SimulatedProcess<StackNode> restored = nodes.get(1);
    DirectoryCopy copy = restored.copyWithout(10, restored.runningNode().arcs());
    simulation.run(Duration.ofSeconds(15));
    nodes.get(2).kill();
    restored.kill();
    new SimulatedOperator(stage, exploration.ring()).begin();
    simulation.run(Duration.ofMinutes(1));
    assertThat(stage.logLines()).noneMatch(line -> line.contains("operator"));

    restored.putBack(copy);
    restored.startIfDown();
    simulation.run(Duration.ofSeconds(10));

    assertThat(exploration.within(Duration.ofMinutes(2), exploration::unhealed)).isEmpty();
    assertThat(stage.logLines()).anyMatch(line -> line.contains("operator recovers"));
  }
}
