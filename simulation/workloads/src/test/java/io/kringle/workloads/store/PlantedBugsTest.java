package io.kringle.workloads.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.FaultKind;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.workloads.ForgetfulMerge;
import io.kringle.workloads.ForgetfulMerge.Forgotten;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What explorations of the store are worth: each of these bugs is found within 2 000 seeds, and
 * what is found is not there without it. The search begins at a seed that has found it.
 *
 * <p>Two bugs in leases are looked for in a world of their own: rings of three, whose leaders do
 * not notice that they are cut off. In the rings of the others, 600 seeds found neither.
 */
@Tag("long")
class PlantedBugsTest {
  private static final int MAX_SEEDS = 2_000;
  private static final String NONE = "none";
  private static final String LONG_LEASES = "long leases, none forgotten";
  private static final String FORGOTTEN_LEASE = "a lease forgotten in a restart";
  private static final String LEADERS_STAY = "leaders that stay";
  private static final String WRONG_CLOCK = "a clock outside the bound";
  private static final String DOUBLED_INCREMENT = "an increment applied twice";
  private static final String OLD_DISK = "an old disk not recognised";

  /** Named one by one, as a seed is another run when one more kind of fault is drawn from. */
  private static final Set<FaultKind> FAULTS =
      EnumSet.of(
          FaultKind.CRASH,
          FaultKind.DISK_LOSS,
          FaultKind.JOIN,
          FaultKind.LEAVE,
          FaultKind.PAUSE,
          FaultKind.SUSPENSION,
          FaultKind.DRIFT,
          FaultKind.LOSS,
          FaultKind.DUPLICATION,
          FaultKind.REORDERING,
          FaultKind.PARTITION,
          FaultKind.SLOW_DISK,
          FaultKind.FULL_DISK,
          FaultKind.BIT_ROT);

  private static final Set<FaultKind> OF_DISKS =
      EnumSet.of(FaultKind.CRASH, FaultKind.LOSS, FaultKind.DISK_ROLLBACK, FaultKind.LOG_ROT);

  /** The partition is part of the world of these bugs. */
  private static final Set<FaultKind> OF_LEASES = EnumSet.of(FaultKind.CRASH);

  private static WorldFilter filter(String bug, Codec codec) {
    return switch (bug) {
      case "a quorum one short" -> PlantedBugs.quorumOneShort();
      case "a term not compared" -> PlantedBugs.termNotCompared();
      case "a lease kept after a pause" -> PlantedLeaseBugs.leaseKeptAfterAPause();
      case "a lease too long" -> PlantedLeaseBugs.leaseTooLong();
      case LEADERS_STAY -> PlantedLeaseBugs.leadersThatStay();
      case LONG_LEASES -> PlantedLeaseBugs.longLeases();
      case FORGOTTEN_LEASE -> PlantedLeaseBugs.leaseForgottenInARestart();
      case WRONG_CLOCK -> PlantedLeaseBugs.clockOutsideTheBound();
      case "a takeover that skips the read of a majority" -> PlantedBugs.takeoverWithoutALook();
      case "a tombstone collected too early" -> PlantedBugs.tombstoneForgotten(codec);
      case "an operation id forgotten", DOUBLED_INCREMENT ->
          PlantedBugs.operationIdForgotten(codec);
      case "merged before the other half has stopped" -> PlantedBugs.mergedTooEarly(codec);
      case "a record forgotten in a merge" -> new ForgetfulMerge(codec, Forgotten.RECORD);
      case "outcomes forgotten in a merge" -> new ForgetfulMerge(codec, Forgotten.OUTCOMES);
      case "a watch forgotten in a merge" -> PlantedBugs.watchForgottenInAMerge(codec);
      case OLD_DISK -> PlantedBugs.oldDiskNotRecognised();
      case NONE -> WorldFilter.NONE;
      default -> throw new IllegalArgumentException(bug);
    };
  }

  /** The same world without the bug. */
  private static String without(String bug) {
    return switch (bug) {
      case FORGOTTEN_LEASE -> LONG_LEASES;
      case WRONG_CLOCK -> LEADERS_STAY;
      default -> NONE;
    };
  }

  private static RunConfig config(long seed, String bug) {
    return switch (bug) {
      case FORGOTTEN_LEASE -> ofLeases(seed, 40, 8, 3);
      case WRONG_CLOCK -> ofLeases(seed, 40, 4, 3);
      case OLD_DISK -> withoutCounter(seed, OF_DISKS);
      case DOUBLED_INCREMENT ->
          RunConfig.of(seed, FAULTS)
              .with(WorkloadOption.CLIENT_NODES, 0)
              .with(StoreRun.CLIENTS, 1)
              .with(StoreRun.COUNTING_CLIENTS, 8);
      default -> withoutCounter(seed, FAULTS);
    };
  }

  private static RunConfig withoutCounter(long seed, Set<FaultKind> faults) {
    return RunConfig.of(seed, faults)
        .with(WorkloadOption.CLIENT_NODES, 0)
        .with(StoreRun.COUNTING_CLIENTS, 0);
  }

  private static RunConfig ofLeases(long seed, int seconds, int clients, int keys) {
    return withoutCounter(seed, OF_LEASES)
        .with(WorkloadOption.NODES, 3)
        .with(WorkloadOption.SECONDS, seconds)
        .with(StoreRun.CLIENTS, clients)
        .with(StoreRun.KEYS, keys);
  }

  private static Optional<String> wrong(RunConfig config, String bug) {
    Codec codec = new KryoCodec(Schemas.all());
    Optional<String> wrong = new StoreRun(config.with(filter(bug, codec))).run().violation();
    // Voters that keep their word for minutes elect no leader in time, which is as it should be.
    boolean hasLongLeases = bug.equals(FORGOTTEN_LEASE) || bug.equals(LONG_LEASES);
    return wrong
        // The same bug also doubles puts, which must not count for this case.
        .filter(
            found -> !bug.equals(DOUBLED_INCREMENT) || found.contains("key=" + StoreClient.COUNTER))
        .filter(found -> !hasLongLeases || !found.startsWith("the simulated ring still failed"))
        // A history that takes too long to be checked shows nothing.
        .filter(found -> !found.startsWith("not decided"));
  }

  @ParameterizedTest(name = "{0}, by seed {1}")
  @CsvSource({
    "a quorum one short, 3",
    "a term not compared, 36",
    "a lease kept after a pause, 208",
    "a lease too long, 211",
    FORGOTTEN_LEASE + ", 452",
    WRONG_CLOCK + ", 6",
    "a takeover that skips the read of a majority, 33",
    "a tombstone collected too early, 2",
    "an operation id forgotten, 6",
    DOUBLED_INCREMENT + ", 3",
    OLD_DISK + ", 5",
    "merged before the other half has stopped, 188",
    "a record forgotten in a merge, 1",
    "outcomes forgotten in a merge, 742",
    "a watch forgotten in a merge, 28",
  })
  void simulationDetectsPlantedBug(String bug, long first) {
    long seed = first;
    Optional<String> found = wrong(config(seed, bug), bug);
    while (found.isEmpty() && seed < MAX_SEEDS) {
      seed++;
      found = wrong(config(seed, bug), bug);
    }
    System.out.println(bug + " is found by seed " + seed);
    assertThat(found).as("seed %d with it", seed).isPresent();
    assertThat(wrong(config(seed, bug), without(bug))).as("seed %d without it", seed).isEmpty();
  }
}
