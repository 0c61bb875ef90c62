package io.kringle.workloads.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.FaultKind;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.ForgetfulMerge;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What explorations of topics are worth: each of these bugs is found within 2 000 seeds, as what it
 * is, and what is found is not there without it. The search begins at a seed that has found it.
 */
@Tag("long")
class PlantedTopicBugsTest {
  private static final int MAX_SEEDS = 2_000;

  enum Planted {
    GAP_CHECK_FORGOTTEN(3),
    SEQUENCE_RESTARTED(3),
    CONFIRMED_TOO_EARLY(7),
    ACCEPTOR_NOT_REMEMBERED(3),
    ITEMS_FORGOTTEN_IN_A_MERGE(2);

    private final long first;

    Planted(long first) {
      this.first = first;
    }

    private WorldFilter filter(Codec codec) {
      return switch (this) {
        case GAP_CHECK_FORGOTTEN -> PlantedTopicBugs.gapCheckForgotten();
        case SEQUENCE_RESTARTED -> PlantedTopicBugs.sequenceRestarted(codec);
        case CONFIRMED_TOO_EARLY -> PlantedTopicBugs.confirmedTooEarly();
        case ACCEPTOR_NOT_REMEMBERED -> PlantedTopicBugs.acceptorNotRemembered(codec);
        case ITEMS_FORGOTTEN_IN_A_MERGE -> new ForgetfulMerge(codec, Forgotten.ITEMS);
      };
    }

    private long harmDone(RunResult outcome) {
      return switch (this) {
        case GAP_CHECK_FORGOTTEN, SEQUENCE_RESTARTED ->
            outcome.measurements().count(TopicsChecker.DUPLICATED);
        case CONFIRMED_TOO_EARLY, ITEMS_FORGOTTEN_IN_A_MERGE ->
            outcome.measurements().count(TopicsChecker.LOST);
        case ACCEPTOR_NOT_REMEMBERED -> outcome.measurements().count(TopicsChecker.HANDLED_TWICE);
      };
    }
  }

  private static RunResult run(long seed, WorldFilter filter) {
    return new TopicsRun(
            RunConfig.of(seed, EnumSet.complementOf(EnumSet.of(FaultKind.POISON)))
                .with(WorkloadOption.CLIENT_NODES, 0)
                .with(filter))
        .run();
  }

  private static long harmDone(long seed, Planted bug) {
    Codec codec = new KryoCodec(Schemas.all());
    return bug.harmDone(run(seed, bug.filter(codec)));
  }

  @ParameterizedTest
  @EnumSource
  void simulationDetectsPlantedBug(Planted bug) {
    long seed = bug.first;
    long harm = harmDone(seed, bug);
    while (harm == 0 && seed < MAX_SEEDS) {
      seed++;
      harm = harmDone(seed, bug);
    }
    System.out.println(bug + " is found by seed " + seed);
    assertThat(harm).as("seed %d with it", seed).isPositive();
    RunResult without = run(seed, WorldFilter.NONE);
    assertThat(without.violation()).as("seed %d without it", seed).isEmpty();
  }
}
