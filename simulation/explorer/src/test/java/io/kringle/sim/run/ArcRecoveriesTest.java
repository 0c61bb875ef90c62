package io.kringle.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.fleet.Traffic;
import io.kringle.sim.workload.RunConfig;
import io.kringle.testing.DirectoryBackup;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator recovers an arc only where health asks for it. */
final class ArcRecoveriesTest {
  private final RingContext context = RingContext.of(RunConfig.of(1, Set.of()), false, false);
  private final Fleet fleet = context.fleet();

  @Test
  @Tag("integration")
  void arcsThatDependOnAnOldCopyAreRecovered() {
    fleet.limit(3, 3);
    new Traffic(context, List.of()).begin(SimulatedRing.builder(), Optional.empty());
    SimulatedMachine restored = fleet.add(false);
    SimulatedMachine lost = fleet.add(false);
    awaitHealing();
    DirectoryBackup copy = restored.copyWithout(10);
    context.sleep(Duration.ofSeconds(15));
    lost.kill();
    fleet.retire(lost);
    restored.kill();
    new ArcRecoveries(context).begin();
    context.sleep(Duration.ofMinutes(1));
    assertThat(context.logLines()).noneMatch(line -> line.contains("operator"));

    copy.putBack();
    restored.startIfDown();
    context.sleep(Duration.ofSeconds(10));

    awaitHealing();
    assertThat(context.logLines()).anyMatch(line -> line.contains("operator recovers"));
  }

  private void awaitHealing() {
    context.await(() -> fleet.disagreement().or(context.replicas()::disagreement));
  }
}
