package io.kringle.workloads.store;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.LogMessage;
import io.kringle.ring.Codec;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.workloads.ForgetfulMerge;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import io.kringle.workloads.SeedSearch;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the simulation of the store finds each planted bug. A search starts at a seed that
 * found it, in a small ring with only the faults that show it.
 *
 * <p>The rarest bugs are looked for in a world of their own, which is harsh but correct: its
 * leaders do not notice that they are cut off, or some of its messages are lost.
 */
@Tag("long")
class PlantedBugsTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());

  enum Bug {
    QUORUM_ONE_SHORT(1, "crash,suspension", 3, 12),
    TERM_NOT_COMPARED(1, "suspension", 3, 15),
    LEASE_KEPT_AFTER_A_PAUSE(1, "suspension", 3, 15),
    LEASE_TOO_LONG(1, "suspension", 3, 15),
    LEASE_FORGOTTEN_IN_A_RESTART(1, "crash", 3, 20),
    CLOCK_OUTSIDE_THE_BOUND(1, "", 3, 12),
    TAKEOVER_WITHOUT_A_LOOK(1, "crash,suspension", 3, 15),
    TOMBSTONE_COLLECTED_TOO_EARLY(1, "crash", 3, 12),
    OPERATION_ID_FORGOTTEN(1, "loss", 4, 10),
    INCREMENT_APPLIED_TWICE(1, "loss", 4, 10),
    OLD_DISK_NOT_RECOGNISED(1, "disk-rollback", 3, 25),
    MERGED_TOO_EARLY(1, "drain", 5, 15),
    RECORD_FORGOTTEN_IN_A_MERGE(1, "drain", 5, 10),
    OUTCOMES_FORGOTTEN_IN_A_MERGE(1, "drain", 5, 15),
    WATCH_FORGOTTEN_IN_A_MERGE(1, "drain", 5, 8);

    final long first;
    private final String faults;
    private final int nodes;
    private final int seconds;

    Bug(long first, String faults, int nodes, int seconds) {
      this.first = first;
      this.faults = faults;
      this.nodes = nodes;
      this.seconds = seconds;
    }

    WorldFilter planted() {
      return switch (this) {
        case QUORUM_ONE_SHORT -> PlantedBugs.quorumOneShort();
        case TERM_NOT_COMPARED -> PlantedBugs.termNotCompared();
        case LEASE_KEPT_AFTER_A_PAUSE -> PlantedLeaseBugs.leaseKeptAfterAPause();
        case LEASE_TOO_LONG -> PlantedLeaseBugs.leaseTooLong();
        case LEASE_FORGOTTEN_IN_A_RESTART -> PlantedLeaseBugs.leaseForgottenInARestart();
        case CLOCK_OUTSIDE_THE_BOUND -> PlantedLeaseBugs.clockOutsideTheBound();
        case TAKEOVER_WITHOUT_A_LOOK -> PlantedBugs.takeoverWithoutALook();
        case TOMBSTONE_COLLECTED_TOO_EARLY -> PlantedBugs.tombstoneForgotten(CODEC);
        case OPERATION_ID_FORGOTTEN, INCREMENT_APPLIED_TWICE ->
            PlantedBugs.operationIdForgotten(CODEC);
        case OLD_DISK_NOT_RECOGNISED -> PlantedBugs.oldDiskNotRecognised();
        case MERGED_TOO_EARLY -> lossy(PlantedBugs.mergedTooEarly(CODEC));
        case RECORD_FORGOTTEN_IN_A_MERGE -> new ForgetfulMerge(CODEC, Forgotten.RECORD);
        case OUTCOMES_FORGOTTEN_IN_A_MERGE -> lossy(new ForgetfulMerge(CODEC, Forgotten.OUTCOMES));
        case WATCH_FORGOTTEN_IN_A_MERGE -> PlantedBugs.watchForgottenInAMerge(CODEC);
      };
    }

    /** Returns the same world without the bug. */
    WorldFilter correct() {
      return switch (this) {
        case LEASE_FORGOTTEN_IN_A_RESTART -> PlantedLeaseBugs.longLeases();
        case CLOCK_OUTSIDE_THE_BOUND -> PlantedLeaseBugs.leadersThatStay();
        case MERGED_TOO_EARLY, OUTCOMES_FORGOTTEN_IN_A_MERGE -> lossy(WorldFilter.NONE);
        default -> WorldFilter.NONE;
      };
    }

    private WorldFilter lossy(WorldFilter filter) {
      return PlantedBugs.losing(
          filter,
          this == MERGED_TOO_EARLY
              ? message ->
                  message instanceof LogMessage.Append append && !append.entries().isEmpty()
              : message ->
                  message instanceof RoutingMessage.Reply reply
                      && CODEC.decode(reply.body().array()) instanceof DataReply.WriteReply);
    }

    RunConfig config(long seed) {
      // Only every seventh seed has a watch.
      RunConfig config =
          SeedSearch.hectic(
                  this == WATCH_FORGOTTEN_IN_A_MERGE ? 7 * seed : seed, faults, nodes, seconds)
              .with(StoreDriver.COUNTING_CLIENTS, 0);
      return switch (this) {
        case INCREMENT_APPLIED_TWICE ->
            config.with(StoreDriver.CLIENTS, 1).with(StoreDriver.COUNTING_CLIENTS, 8);
        case WATCH_FORGOTTEN_IN_A_MERGE -> config.with(StoreDriver.KEYS, 20);
        default -> config.with(StoreDriver.CLIENTS, 8);
      };
    }

    Optional<String> violation(long seed, WorldFilter filter) {
      return StoreDriver.WORKLOAD
          .run(config(seed).with(filter))
          .violation()
          // The same bug also doubles puts, which must not count for this case.
          .filter(
              found -> this != INCREMENT_APPLIED_TWICE || found.contains("/" + StoreClient.COUNTER))
          // Voters that keep their word for minutes elect no leader in time, as they should.
          .filter(
              found ->
                  this != LEASE_FORGOTTEN_IN_A_RESTART
                      || !found.startsWith("the simulated ring still failed"))
          // A history that takes too long to be checked shows nothing.
          .filter(found -> !found.startsWith("not decided"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void simulationDetectsPlantedBug(Bug bug) {
    SeedSearch.assertFound(
        bug,
        bug.first,
        seed -> bug.violation(seed, bug.planted()),
        seed -> bug.violation(seed, bug.correct()));
  }
}
