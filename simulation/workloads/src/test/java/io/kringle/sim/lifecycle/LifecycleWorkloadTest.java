package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.FaultKind;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.Volume;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.testkit.TestSize;
import io.kringle.workloads.Workloads;
import io.kringle.workloads.blobs.BlobsDriver;
import io.kringle.workloads.store.StoreDriver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The documented procedures lose nothing, and the simulation would notice if they did. */
final class LifecycleWorkloadTest {
  private final Run workload = Run.withProcedures(Workloads.DRIVERS);

  private static RunConfig only(Procedure procedure) {
    return only(procedure, 0);
  }

  private static RunConfig only(Procedure procedure, int round) {
    List<Procedure> all = List.of(Procedure.values());
    return RunConfig.of(all.indexOf(procedure) + (long) round * all.size(), FaultKind.parse("all"))
        .with(Procedures.COUNT, 1)
        .with(Procedures.NODES, Operator.REPLICAS + round % 3);
  }

  @Test
  @Tag("integration")
  void aRollingUpdateLosesNoDataOfAnyFeature() {
    // The run is short, so not every seed lets each feature do some work.
    RunResult result = workload.run(only(Procedure.UPDATE_WITH_EXTRA_NODE, 3));

    assertThat(result.violation()).isEmpty();
    assertThat(Workloads.DRIVERS)
        .allSatisfy(each -> assertThat(result.measurements().count(each.figure())).isPositive());
  }

  @Test
  @Tag("long")
  void sameSeedReproducesRun() {
    RunResult first = workload.run(only(Procedure.RESTORE));
    RunResult second = workload.run(only(Procedure.RESTORE));

    assertThat(first.violation()).isEmpty();
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("long")
  void restoredRingHasOneMomentAndRevivesNothing(int round) {
    Workload lifecycle =
        Workloads.ALL.stream()
            .filter(each -> each.name().equals("lifecycle"))
            .findAny()
            .orElseThrow();

    assertThat(lifecycle.run(only(Procedure.RESTORE, round)).violation()).isEmpty();
  }

  /** In small tests, the features other than blobs and the store take turns. */
  private static List<Driver.Provider> drivers(Procedure procedure) {
    List<Driver.Provider> all = Workloads.DRIVERS;
    Driver.Provider turn = all.get(List.of(Procedure.values()).indexOf(procedure) % all.size());
    return Stream.concat(
            Stream.of(BlobsDriver.PROVIDER, StoreDriver.PROVIDER, turn),
            all.stream().limit(TestSize.of(0, all.size())))
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void noOperatorProcedureLosesData(Procedure procedure) {
    for (int round = 0; round < TestSize.of(1, 10); round++) {
      RunResult result = Run.withProcedures(drivers(procedure)).run(only(procedure, round));

      assertThat(result.violation()).as("round %d", round).isEmpty();
      if (procedure == Procedure.REPLACE_DISKS) {
        assertThat(result.measurements().count(Operator.DESTROYED)).isPositive();
      }
    }
  }

  @Test
  @Tag("long")
  void detectsLossOfUnreplicatedData() {
    Driver.Provider careless = new Driver.Provider(Figure.total("files", "files"), SingleCopy::new);

    RunResult result = Run.withProcedures(List.of(careless)).run(only(Procedure.REPLACE_DISKS));

    assertThat(result.violation().orElseThrow())
        .startsWith("the file is lost")
        .contains("== replace disks", "destroy node0 and its disk");
  }

  /** Keeps a file on the first node only. */
  private static final class SingleCopy implements Driver {
    private final RingContext context;
    private Optional<Volume> place = Optional.empty();

    SingleCopy(RingContext context) {
      this.context = context;
    }

    @Override
    public void install(Application node) {
      place = place.or(() -> Optional.of(node.volume()));
    }

    @Override
    public void act(Application node) {}

    @Override
    public Duration interval() {
      return Duration.ofSeconds(1);
    }

    @Override
    public void check() {
      place.filter(volume -> !volume.exists()).ifPresent(gone -> context.fail("the file is lost"));
    }
  }
}
