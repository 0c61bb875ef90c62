package io.kringle.workloads.pubsub;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.ForgetfulMerge;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import io.kringle.workloads.SeedSearch;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What explorations of topics are worth: each of these bugs is found within a few seeds, as what it
 * is, and what is found is not there without it. The search begins at a seed that has found it.
 */
@Tag("long")
class PlantedTopicBugsTest {

  enum Planted {
    GAP_CHECK_FORGOTTEN(2, ""),
    SEQUENCE_RESTARTED(1, "crash"),
    CONFIRMED_TOO_EARLY(1, "crash"),
    ACCEPTOR_NOT_REMEMBERED(1, ""),
    BACKLOG_NOT_HELD(1, ""),
    KEY_RELEASED_TOO_EARLY(1, ""),
    MATCH_FILTERED_OUT(1, ""),
    ITEMS_FORGOTTEN_IN_A_MERGE(1, "drain");

    private final long first;
    private final String faults;

    Planted(long first, String faults) {
      this.faults = faults;
      this.first = first;
    }

    private WorldFilter filter(Codec codec) {
      return switch (this) {
        case GAP_CHECK_FORGOTTEN -> PlantedTopicBugs.gapCheckForgotten();
        case SEQUENCE_RESTARTED -> PlantedTopicBugs.sequenceRestarted(codec);
        case CONFIRMED_TOO_EARLY -> PlantedTopicBugs.confirmedTooEarly();
        case ACCEPTOR_NOT_REMEMBERED -> PlantedTopicBugs.acceptorNotRemembered(codec);
        case BACKLOG_NOT_HELD -> PlantedTopicBugs.backlogNotHeld(codec);
        case KEY_RELEASED_TOO_EARLY -> PlantedTopicBugs.keyReleasedTooEarly(codec);
        case MATCH_FILTERED_OUT -> PlantedTopicBugs.matchFilteredOut();
        case ITEMS_FORGOTTEN_IN_A_MERGE -> new ForgetfulMerge(codec, Forgotten.ITEMS);
      };
    }

    private long harmDone(RunResult outcome) {
      return switch (this) {
        case GAP_CHECK_FORGOTTEN, SEQUENCE_RESTARTED ->
            outcome.measurements().count(TopicsChecker.DUPLICATED);
        case CONFIRMED_TOO_EARLY,
            BACKLOG_NOT_HELD,
            MATCH_FILTERED_OUT,
            ITEMS_FORGOTTEN_IN_A_MERGE ->
            outcome.measurements().count(TopicsChecker.LOST);
        case KEY_RELEASED_TOO_EARLY -> outcome.measurements().count(TopicsChecker.OVERTAKEN);
        case ACCEPTOR_NOT_REMEMBERED -> outcome.measurements().count(TopicsChecker.HANDLED_TWICE);
      };
    }
  }

  private static RunResult run(long seed, Planted bug, WorldFilter filter) {
    // Only a client has its messages filtered by another node.
    int clients = bug == Planted.MATCH_FILTERED_OUT ? 2 : 0;
    return TopicsDriver.WORKLOAD.run(
        SeedSearch.hectic(seed, bug.faults, 5, 12)
            .with(WorkloadOption.CLIENT_NODES, clients)
            .with(filter));
  }

  @ParameterizedTest
  @EnumSource
  void simulationDetectsPlantedBug(Planted bug) {
    Codec codec = new KryoCodec(Schemas.all());
    SeedSearch.assertFound(
        bug,
        bug.first,
        seed ->
            Optional.of(run(seed, bug, bug.filter(codec)))
                .filter(result -> bug.harmDone(result) > 0)
                .flatMap(RunResult::violation),
        seed -> run(seed, bug, WorldFilter.NONE).violation());
  }
}
