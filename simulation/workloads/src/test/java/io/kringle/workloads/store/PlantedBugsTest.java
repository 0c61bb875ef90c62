package io.kringle.workloads.store;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.RepairMessage.AuditReport;
import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.ForgetfulMerge;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import io.kringle.workloads.SeedSearch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the simulation of the store finds each planted bug, in a small ring. */
@Tag("long")
class PlantedBugsTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());

  /** The results without a bug. One seed often finds several bugs. */
  private static final Map<List<Object>, Optional<String>> WITHOUT_BUG = new ConcurrentHashMap<>();

  /** The conditions under which most seeds show a bug. */
  enum Stage {
    SUSPENDED_LEADER,
    RETURNING_LEADER,
    LAGGARD,
    RESTARTED_VOTERS,
    SLOW_CLOCK,
    MERGE,
    LOSS_AFTER_MERGE,
    MERGE_WITH_LOST_RESPONSES,
    LOST_INCREMENTS,
    ABANDONED_PROPOSALS,
    COLLECTED_TOMBSTONES,
    POWER_CUTS,
    OPEN_AUDIT,
    OLD_DISKS;

    RunResult run(long seed, WorldFilter bug, boolean isPlanted) {
      RunConfig oneKey = quiet(seed, 3).with(StoreDriver.KEYS, 1).with(bug);
      RunConfig manyKeys = quiet(seed, 4).with(StoreDriver.KEYS, 8).with(bug);
      return switch (this) {
        case SUSPENDED_LEADER -> StagedFaults.run(oneKey, stage -> stage.suspendLeader(false));
        case RETURNING_LEADER -> StagedFaults.run(oneKey, stage -> stage.suspendLeader(true));
        case LAGGARD -> StagedFaults.run(oneKey, StagedFaults::killLeaderAheadOfAFollower);
        case RESTARTED_VOTERS ->
            StagedFaults.run(
                isPlanted ? oneKey : oneKey.with(PlantedLeaseBugs.longLeases()),
                StagedFaults::restartVotersOfIsolatedLeader);
        case SLOW_CLOCK ->
            StagedFaults.run(
                oneKey, stage -> stage.slowClockOfIsolatedLeader(isPlanted ? 0.99 : 0.05));
        case MERGE -> merge(manyKeys, message -> false);
        case LOSS_AFTER_MERGE ->
            StagedFaults.run(
                manyKeys.with(WorkloadOption.NODES, 5), StagedFaults::loseLeaderAfterMerge);
        case MERGE_WITH_LOST_RESPONSES -> merge(manyKeys, Stage::isResponseToWrite);
        case LOST_INCREMENTS ->
            merge(
                manyKeys.with(StoreDriver.CLIENTS, 1).with(StoreDriver.COUNTING_CLIENTS, 8),
                Stage::isResponseToWrite);
        case ABANDONED_PROPOSALS ->
            StagedFaults.run(oneKey.with(StoreDriver.KEYS, 12), StagedFaults::abandonProposals);
        case COLLECTED_TOMBSTONES ->
            StagedFaults.run(
                oneKey.with(StoreDriver.KEYS, 8), StagedFaults::killEachAfterCollection);
        case POWER_CUTS -> StagedFaults.run(oneKey, StagedFaults::killAllAfterWrites);
        case OPEN_AUDIT ->
            losing(
                oneKey, AuditReport.class::isInstance, StagedFaults::restartFollowersDuringAudit);
        case OLD_DISKS ->
            StoreDriver.WORKLOAD.run(
                SeedSearch.hectic(seed, "disk-rollback", 3, 20)
                    .with(StoreDriver.CLIENTS, 3)
                    .with(StoreDriver.COUNTING_CLIENTS, 0)
                    .with(bug));
      };
    }

    /** So many clients that each operation of a burst finds an idle one. */
    private static RunConfig quiet(long seed, int nodes) {
      return SeedSearch.hectic(seed, "", nodes, 1)
          .with(StoreDriver.CLIENTS, 100)
          .with(StoreDriver.COUNTING_CLIENTS, 0);
    }

    private static RunResult merge(RunConfig config, Predicate<Message> isLost) {
      return losing(config, isLost, StagedFaults::merge);
    }

    /** Runs a script that decides with a flag when some messages are lost. */
    private static RunResult losing(
        RunConfig config,
        Predicate<Message> isLost,
        BiConsumer<StagedFaults, AtomicBoolean> script) {
      AtomicBoolean isLosing = new AtomicBoolean();
      WorldFilter lossy =
          PlantedBugs.losing(config.filter(), message -> isLosing.get() && isLost.test(message));
      return StagedFaults.run(config.with(lossy), stage -> script.accept(stage, isLosing));
    }

    private static boolean isResponseToWrite(Message message) {
      return message instanceof RoutingMessage.Reply reply
          && CODEC.decode(reply.body().array()) instanceof DataReply.WriteReply;
    }
  }

  enum Bug {
    QUORUM_ONE_SHORT(Stage.SUSPENDED_LEADER, 2),
    TERM_NOT_COMPARED(Stage.RETURNING_LEADER, 4),
    LEASE_KEPT_AFTER_A_PAUSE(Stage.SUSPENDED_LEADER, 1),
    LEASE_TOO_LONG(Stage.SUSPENDED_LEADER, 3),
    LEASE_FORGOTTEN_IN_A_RESTART(Stage.RESTARTED_VOTERS, 2),
    CLOCK_OUTSIDE_THE_BOUND(Stage.SLOW_CLOCK, 2),
    TAKEOVER_WITHOUT_A_LOOK(Stage.LAGGARD, 1),
    VOTE_FOR_EVERY_CANDIDATE(Stage.LAGGARD, 1),
    TOMBSTONE_COLLECTED_TOO_EARLY(Stage.COLLECTED_TOMBSTONES, 1),
    OPERATION_ID_FORGOTTEN(Stage.MERGE_WITH_LOST_RESPONSES, 1),
    INCREMENT_APPLIED_TWICE(Stage.LOST_INCREMENTS, 1),
    OLD_DISK_NOT_RECOGNISED(Stage.OLD_DISKS, 1),
    MERGED_TOO_EARLY(Stage.LOSS_AFTER_MERGE, 1),
    RECORD_FORGOTTEN_IN_A_MERGE(Stage.MERGE, 1),
    OUTCOMES_FORGOTTEN_IN_A_MERGE(Stage.MERGE_WITH_LOST_RESPONSES, 1),
    WATCH_FORGOTTEN_IN_A_MERGE(Stage.MERGE, 1),
    CONFLICT_FROM_UNCOMMITTED_ROW(Stage.ABANDONED_PROPOSALS, 1),
    OVERLAY_SURVIVES_ITS_TERM(Stage.ABANDONED_PROPOSALS, 2),
    LOG_TRUNCATED_AHEAD_OF_WRITE_BACK(Stage.POWER_CUTS, 2),
    AUDIT_DURING_REPLAY(Stage.OPEN_AUDIT, 1);

    final Stage stage;
    final long first;

    Bug(Stage stage, long first) {
      this.stage = stage;
      this.first = first;
    }

    WorldFilter filter() {
      return switch (this) {
        case QUORUM_ONE_SHORT -> PlantedBugs.quorumOneShort();
        case TERM_NOT_COMPARED -> PlantedBugs.termNotCompared();
        case LEASE_KEPT_AFTER_A_PAUSE -> PlantedLeaseBugs.leaseKeptAfterAPause();
        case LEASE_TOO_LONG -> PlantedLeaseBugs.leaseTooLong();
        case LEASE_FORGOTTEN_IN_A_RESTART -> PlantedLeaseBugs.leaseForgottenInARestart();
        // The stage slows the clock.
        case CLOCK_OUTSIDE_THE_BOUND -> WorldFilter.NONE;
        case TAKEOVER_WITHOUT_A_LOOK -> PlantedBugs.takeoverWithoutALook();
        case VOTE_FOR_EVERY_CANDIDATE -> PlantedBugs.voteForEveryCandidate();
        case TOMBSTONE_COLLECTED_TOO_EARLY -> PlantedBugs.tombstoneForgotten(CODEC);
        case OPERATION_ID_FORGOTTEN, INCREMENT_APPLIED_TWICE ->
            PlantedBugs.operationIdForgotten(CODEC);
        case OLD_DISK_NOT_RECOGNISED -> PlantedBugs.oldDiskNotRecognised();
        case MERGED_TOO_EARLY -> PlantedBugs.mergedTooEarly(CODEC);
        case RECORD_FORGOTTEN_IN_A_MERGE -> new ForgetfulMerge(CODEC, Forgotten.RECORD);
        case OUTCOMES_FORGOTTEN_IN_A_MERGE -> new ForgetfulMerge(CODEC, Forgotten.OUTCOMES);
        case WATCH_FORGOTTEN_IN_A_MERGE -> PlantedBugs.watchForgottenInAMerge(CODEC);
        case CONFLICT_FROM_UNCOMMITTED_ROW ->
            PlantedWritePathBugs.conflictFromUncommittedRow(CODEC);
        case OVERLAY_SURVIVES_ITS_TERM -> PlantedWritePathBugs.overlaySurvivesItsTerm(CODEC);
        case LOG_TRUNCATED_AHEAD_OF_WRITE_BACK ->
            PlantedWritePathBugs.logTruncatedAheadOfWriteBack();
        case AUDIT_DURING_REPLAY -> PlantedWritePathBugs.auditDuringReplay(CODEC);
      };
    }

    /** Only every seventh seed has a watch. */
    long seed(long number) {
      return this == WATCH_FORGOTTEN_IN_A_MERGE ? 7 * number : number;
    }

    boolean explains(String violation) {
      return switch (this) {
        // The same bug also doubles puts.
        case INCREMENT_APPLIED_TWICE -> violation.contains("/" + StoreClient.COUNTER);
        // Voters that keep their word for minutes elect no leader in time, as they should.
        case LEASE_FORGOTTEN_IN_A_RESTART ->
            !violation.startsWith("the simulated ring still failed");
        case AUDIT_DURING_REPLAY -> violation.contains("no fault has damaged");
        default -> true;
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void simulationDetectsPlantedBug(Bug bug) {
    SeedSearch.assertFound(
        bug,
        bug.first,
        // A history that takes too long to be checked shows nothing.
        number ->
            bug.stage
                .run(bug.seed(number), bug.filter(), true)
                .violation()
                .filter(bug::explains)
                .filter(found -> !found.startsWith("not decided")),
        number ->
            WITHOUT_BUG
                .computeIfAbsent(
                    List.of(bug.stage, bug.seed(number)),
                    any -> bug.stage.run(bug.seed(number), WorldFilter.NONE, false).violation())
                .filter(bug::explains));
  }
}
