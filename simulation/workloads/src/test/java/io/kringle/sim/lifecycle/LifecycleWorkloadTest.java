package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Figure;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.testkit.TestSize;
import io.kringle.workloads.Workloads;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The documented procedures lose nothing, and the simulation would notice if they did. */
final class LifecycleWorkloadTest {
  private final Workload workload = LifecycleRun.workload(Workloads.ACTIVITIES);

  private static RunConfig only(Procedure procedure) {
    return only(procedure, 0);
  }

  private static RunConfig only(Procedure procedure, int round) {
    List<Procedure> all = List.of(Procedure.values());
    return RunConfig.of(all.indexOf(procedure) + (long) round * all.size(), FaultKind.parse("all"))
        .with(LifecycleRun.PROCEDURES, 1);
  }

  @Test
  void aRollingUpdateLosesNoDataOfAnyFeature() {
    RunResult result = workload.run(only(Procedure.UPDATE_WITH_EXTRA_NODE));

    assertThat(result.violation()).isEmpty();
    assertThat(Workloads.ACTIVITIES)
        .allSatisfy(each -> assertThat(result.measurements().count(each.figure())).isPositive());
  }

  @Test
  void sameSeedReproducesRun() {
    RunResult first = workload.run(only(Procedure.RESTORE));
    RunResult second = workload.run(only(Procedure.RESTORE));

    assertThat(first.violation()).isEmpty();
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void noOperatorProcedureLosesData(Procedure procedure) {
    for (int round = 0; round < TestSize.of(1, 10); round++) {
      RunResult result = workload.run(only(procedure, round));

      assertThat(result.violation()).as("round %d", round).isEmpty();
      if (procedure == Procedure.REPLACE_DISKS) {
        assertThat(result.measurements().count(Operator.DESTROYED)).isPositive();
      }
    }
  }

  @Test
  void detectsLossOfUnreplicatedData() {
    Activity.Provider careless =
        new Activity.Provider(Figure.total("files", "files"), SingleCopy::new);

    RunResult result = new LifecycleRun(only(Procedure.REPLACE_DISKS), List.of(careless)).run();

    assertThat(result.violation().orElseThrow())
        .startsWith("the file is lost")
        .contains("== replace disks", "destroy node0 and its disk");
  }

  /** Keeps a file on the first node only. */
  private static final class SingleCopy implements Activity {
    private final LifecycleContext context;
    private Optional<Volume> place = Optional.empty();

    SingleCopy(LifecycleContext context) {
      this.context = context;
    }

    @Override
    public void install(Application node) {
      place = place.or(() -> Optional.of(node.volume()));
    }

    @Override
    public void act(Application node) {}

    @Override
    public void ringDestroyed(long backupNanos) {}

    @Override
    public Optional<String> audit(Application node) {
      return Optional.empty();
    }

    @Override
    public void check() {
      place.filter(volume -> !volume.exists()).ifPresent(gone -> context.fail("the file is lost"));
    }
  }
}
