package io.kringle.sim.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Codec;
import io.kringle.sim.DirectoryCopy;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.SimulationLog;
import io.kringle.sim.WorldFilter;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The simulator recovers an arc only where health asks for it. */
final class SimulatedOperatorTest {
  private final Codec codec = new KryoCodec(Schemas.all());
  private final Simulation simulation = RunContext.newSimulation(1, codec);
  private final RunContext stage =
      new RunContext(
          simulation, new SeededRandom(1), WorldFilter.NONE, new SimulationLog(simulation));
  private final StackHarness exploration =
      new StackHarness(
          stage,
          new StackNodeFactory(codec, StackConfig.DEFAULT, WorldFilter.NONE, node -> {}),
          3,
          Duration.ofSeconds(1));

  @Test
  void arcsThatDependOnAnOldCopyAreRecovered() {
    assertThat(exploration.grow(3)).isEmpty();
    List<SimulatedProcess<StackNode>> nodes = exploration.ring().processes();
    SimulatedProcess<StackNode> restored = nodes.get(1);
    DirectoryCopy copy = restored.copyWithout(10, restored.runningNode().arcs());
    simulation.run(Duration.ofSeconds(15));
    nodes.get(2).kill();
    restored.kill();
    new SimulatedOperator(stage, exploration.ring()).begin();
    simulation.run(Duration.ofMinutes(1));
    assertThat(stage.log().lines()).noneMatch(line -> line.contains("operator"));

    restored.putBack(copy);
    restored.startIfDown();
    simulation.run(Duration.ofSeconds(10));

    assertThat(exploration.within(Duration.ofMinutes(2), exploration::unhealed)).isEmpty();
    assertThat(stage.log().lines()).anyMatch(line -> line.contains("operator recovers"));
  }
}
