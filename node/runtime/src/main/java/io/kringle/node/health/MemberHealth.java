package io.kringle.node.health;

import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.Layers;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Backups;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.Suspension;
import io.kringle.replication.Transactions;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines the health and readiness of a node that stores data (a member). A member is ready when
 * it has joined its ring, votes in all arcs that belong on it, and each of them has an established
 * leader with a majority. After that, an arc may be leaderless for the duration of an election.
 */
public final class MemberHealth extends HealthCheck implements RingListener {

  /** The size of the smallest group that keeps a majority without one of its voters. */
  private static final int MIN_VOTERS = 3;

  /** Names no arc, so that the status of the ring can merge the lines of all leaders. */
  private static final String POSSIBLE_LOSS =
      "acknowledged writes may have been lost, because arcs were recovered without all their data."
          + " Unless a power failure alone caused that, revoked tokens may have come back. Check"
          + " your data and 'kringle token list', and then run 'kringle arc dismiss-loss'";

  private final Ring ring;
  private final Replication replication;
  private final RememberedPeers remembered;
  private final int replicas;

  /** Whether this instance has reached a peer. */
  private boolean hasMetPeers;

  /** Whether all arcs have been served at one time since the start. */
  private boolean hasSettled;

  private MemberHealth(
      Ring ring, Replication replication, RememberedPeers remembered, int replicas) {
    super(ring);
    this.replication = replication;
    this.ring = ring;
    this.remembered = remembered;
    this.replicas = replicas;
  }

  /** Returns a check that listens to the ring; {@code replicas} is the setting. */
  public static MemberHealth follow(
      Ring ring, Replication replication, RememberedPeers remembered, int replicas) {
    MemberHealth health = new MemberHealth(ring, replication, remembered, replicas);
    ring.listen(health);
    return health;
  }

  @Override
  public void met(Peer peer) {
    hasMetPeers = true;
  }

  /** A failed storage hides all else, which is mostly its effect. */
  @Override
  public Health check(Layers layers) {
    Optional<String> storageFailure = replication.storageFailure();
    if (storageFailure.isPresent()) {
      return storageFailed(storageFailure.get());
    }
    return replication.slowCommits().filter(HealthCheck::isStalled).isPresent()
        ? notLive(STALLED_DISK)
        : super.check(layers);
  }

  @Override
  void addObstacles(Layers layers, HealthReport report) {
    checkArcs(report);
    ring.claim()
        .filter(any -> isOutnumbered())
        .ifPresent(text -> report.problem(Finding.OTHER_RING, text));
    if (!hasSettled && !report.hasProblems()) {
      layers
          .ask(Layer::pendingStart)
          .forEach(what ->
              report.problem(Finding.NODE_STARTING, "the node does not yet hold its " + what));
    }
    hasSettled |= !report.hasProblems();
  }

  /** One forgotten node of an earlier ring must not take a ring of three out of service. */
  private boolean isOutnumbered() {
    return ring.leafSet().peers().size() < 2;
  }

  @Override
  void addFindings(HealthReport report) {
    // Not a reason to be unready: the node may serve its own arcs alone.
    missed().ifPresent(text -> report.problem(Finding.PEERS_UNREACHABLE, text));
    checkRisks(report);
    checkRedundancy(report);
    checkSpace(replication.stats().space(), report);
    replication.slowDisk().ifPresent(symptom -> report.warning(Finding.DISK_SLOW, slow(symptom)));
    replication.spaceWarning().ifPresent(text -> report.action(Finding.TOKEN_NEAR_SHARE, text));
    checkIntents(report);
    ring.otherRings().forEach(text -> report.problem(Finding.OTHER_RING, text));
    ring.refusingSeeds().forEach(text -> report.problem(Finding.SEED_REFUSES, text));
    ring.claim()
        .filter(any -> !isOutnumbered())
        .ifPresent(text -> report.problem(Finding.OTHER_RING, text));
    replication
        .collections()
        .storage()
        .memory()
        .warning()
        .ifPresent(text -> report.action(Finding.LEADER_MEMORY_LOW, text));
    replication
        .backups()
        .setAside()
        .forEach((number, kept) -> report.action(Finding.DATA_SET_ASIDE, setAside(number, kept)));
    if (replication.arcsWithPossibleLoss() > 0) {
      report.action(Finding.POSSIBLE_LOSS, POSSIBLE_LOSS);
    }
    if (replication.stats().restoring() > 0) {
      // Not a reason to be unready: the restore itself must reach the node.
      report.warning(
          Finding.RESTORE_UNFINISHED,
          "the ring is closed to clients until a restore from a backup is finished");
    }
  }

  /** Warns of failures that the ring tolerates, but after which it may not tolerate another. */
  private void checkRedundancy(HealthReport report) {
    for (Peer dead : ring.recentlyDead()) {
      report.warning(
          Finding.NODE_DOWN, "node %s at %s is dead".formatted(dead.id().brief(), dead.endpoint()));
    }
    List<ArcHealth> arcs = replication.arcHealth();
    List<ArcHealth> degraded =
        arcs.stream().filter(arc -> arc.state() == ArcHealth.State.DEGRADED).toList();
    if (!degraded.isEmpty()) {
      String causes =
          degraded.stream()
              .flatMap(arc -> arc.problems().stream())
              .distinct()
              .limit(NAMED)
              .collect(Collectors.joining("; "));
      report.warning(
          Finding.ARC_DEGRADED,
          "%d of the %d arcs on this node are degraded: %s"
              .formatted(degraded.size(), arcs.size(), causes));
    }
    for (String zone : replication.stats().criticalZones()) {
      report.warning(
          Finding.ZONE_CRITICAL,
          ("some keys would be unavailable if zone %s failed, because it holds too many of their"
                  + " replicas: add nodes in another zone, or correct kringle.zone")
              .formatted(zone));
    }
  }

  private Optional<String> missed() {
    return hasMetPeers || remembered.size() == 0 || isOnlyReplicaOfAllKeys()
        ? Optional.empty()
        : Optional.of(
            "none of the %d peers that this node remembers is reachable: %s"
                .formatted(remembered.size(), named()));
  }

  /** Whether no key depends on another node, as after the recovery of all arcs on this one. */
  private boolean isOnlyReplicaOfAllKeys() {
    List<Arc> own =
        replication.records().arcs().stream()
            .filter(arc -> arc.members().stream().map(Peer::id).allMatch(ring.self().id()::equals))
            .filter(arc -> arc.leader().isPresent())
            .map(ArcStatus::arc)
            .toList();
    return Arc.CIRCLE.firstOutside(own).isEmpty();
  }

  private String named() {
    String first =
        remembered.snapshot().stream()
            .limit(NAMED)
            .map(each -> each.peer().endpoint().toString())
            .collect(Collectors.joining(", "));
    return remembered.size() > NAMED ? first + ", ..." : first;
  }

  private void checkArcs(HealthReport report) {
    replication.diskProblem().ifPresent(text -> report.problem(Finding.DISK_UNVERIFIED, text));
    if (!replication.hasReplicas()) {
      report.problem(
          Finding.NODE_STARTING,
          "the node stores no data yet: it has not been added as a replica of any arc (key range)");
    } else if (replication.isFounding()) {
      report.problem(
          Finding.NODE_STARTING,
          "the ring is new, and takes no write until the expected nodes (kringle.expect) hold its"
              + " replicas");
    } else if (!replication.hasInitialReplicas()) {
      report.problem(
          Finding.NODE_STARTING,
          "the node does not yet hold all the arcs (key ranges) that belong on it");
    } else if (replication.lacksRecords()) {
      // A rolling update that trusts readiness must not stop a second replica now.
      report.problem(
          Finding.REPLICAS_CATCHING_UP,
          "a replica on this node is being copied again, so its keys have one copy fewer");
    }
    replication.unavailableArcs().stream()
        .filter(arc -> arc.isOverdue() || !hasSettled)
        .forEach(arc -> report.problem(Finding.ARC_UNAVAILABLE, line(arc)));
  }

  private String line(UnavailableArc arc) {
    return "arc %016x, %s to %s, has had no established leader for %d s: %s%s"
        .formatted(
            arc.number(),
            arc.arc().from().brief(),
            arc.arc().to().brief(),
            arc.duration().toSeconds(),
            arc.members().stream().map(this::line).collect(Collectors.joining(", ")),
            arc.isBlocked() ? "; " + UnavailableArc.remedy() : "");
  }

  /** A replica is not merely unreachable if a live node has taken its address. */
  private String absence(Peer replica) {
    boolean isReplaced =
        Stream.concat(Stream.of(ring.self()), ring.leafSet().peers().stream())
            .anyMatch(live -> live.endpoint().equals(replica.endpoint()) && !live.equals(replica));
    return isReplaced
        ? "has lost its data (a node has started there without it, as after a replaced disk)"
        : "is unreachable";
  }

  private String line(UnavailableArc.Member member) {
    Peer peer = member.peer();
    String state =
        peer.equals(ring.self())
            ? "is this node"
            : member.isReachable() ? "is reachable" : absence(peer);
    return "%s at %s %s%s"
        .formatted(
            peer.id().brief(),
            peer.endpoint(),
            state,
            member.isBarred() ? " and " + UnavailableArc.BARRED : "");
  }

  static String setAside(long number, Backups.SetAside kept) {
    return ("this node has set aside its data of %s to %s, because that range has continued"
            + " without it, and may lack some of its writes:"
            + " on this node, save it with 'kringle backup FILE --set-aside %3$016x', and"
            + " delete it with 'kringle arc discard %3$016x'."
            + " Back up the ring before you merge that file, which overwrites newer values%4$s")
        .formatted(
            kept.range().from().brief(),
            kept.range().to().brief(),
            number,
            kept.hasGaps()
                ? ". Some of that data was unreadable or not yet copied, and is missing in the"
                    + " backup"
                : "");
  }

  /**
   * Reports whether the arcs that this node leads can lose a replica. The lines name no numbers of
   * arcs, so that the status of the ring can merge those of all leaders.
   */
  private void checkRisks(HealthReport report) {
    Optional<Id> self = Optional.of(ring.self().id());
    List<ArcStatus> led =
        replication.records().arcs().stream().filter(arc -> arc.leader().equals(self)).toList();
    int fewest = led.stream().mapToInt(arc -> arc.members().size()).min().orElse(Integer.MAX_VALUE);
    boolean canGrow = Math.min(replicas, ring.leafSet().peers().size() + 1) >= MIN_VOTERS;
    if (fewest < MIN_VOTERS && !canGrow) {
      String loss =
          fewest == 1
              ? "keys have only one replica, and are lost with its node: "
              : "keys have only two replicas, and are unavailable if either fails: ";
      report.lastingRisk(
          Finding.TOO_FEW_REPLICAS,
          loss
              + (replicas < MIN_VOTERS ? "set kringle.replicas to 3" : "run at least three nodes"));
    } else if (led.stream().anyMatch(arc -> arc.health().state() != ArcHealth.State.OK)) {
      report.risk(Finding.REPLICAS_CATCHING_UP, "replicas are missing or catching up");
    } else if (fewest < replicas) {
      report.warning(
          Finding.TOO_FEW_REPLICAS,
          "keys have %d replicas, but kringle.replicas is %d: add nodes"
              .formatted(fewest, replicas));
    }
  }

  /** Not a reason to be unready: the cause lies in another arc. */
  private void checkIntents(HealthReport report) {
    List<Transactions.StuckIntent> stuck = replication.records().transactions().stuckIntents();
    for (Transactions.StuckIntent intent : stuck.subList(0, Math.min(NAMED, stuck.size()))) {
      report.problem(
          Finding.KEY_LOCKED,
          ("an unfinished transaction has locked the key '%s' for %d s; it ends when the arcs of"
                  + " all its keys are available")
              .formatted(intent.key(), intent.age().toSeconds()));
    }
    if (stuck.size() > NAMED) {
      report.problem(
          Finding.KEY_LOCKED,
          "unfinished transactions have locked %d more keys".formatted(stuck.size() - NAMED));
    }
  }

  private static String slow(String symptom) {
    return ("the disk is slow (%s), so the node leaves the leadership to replicas with faster"
            + " disks: find what else uses the disk, or replace it")
        .formatted(symptom);
  }

  private static void checkSpace(StorageSpace space, HealthReport report) {
    if (space.level() != SpaceLevel.OK) {
      boolean isMemory = space instanceof StorageSpace.Memory;
      String subject = isMemory ? "the data has " : "the disk is nearly full, with ";
      report.problem(
          isMemory ? Finding.MEMORY_FULL : Finding.DISK_NEARLY_FULL,
          subject + space.describeLimit() + ": writes are rejected, reads and deletes continue");
    }
    if (space instanceof StorageSpace.Memory memory && memory.isLow()) {
      report.action(
          Finding.MEMORY_LOW,
          "the data uses %s of the memory limit of %s (store.memory-share): delete data, or increase the heap"
              .formatted(
                  StorageSpace.format(memory.usedBytes()),
                  StorageSpace.format(memory.limitBytes())));
    }
  }

  /**
   * Runs after the layers, whose checks may suspend a collection. A suspension is no reason to be
   * unready: every other leader would fail in the same way.
   */
  @Override
  void addLateFindings(HealthReport report) {
    for (Suspension.State state : Suspension.State.values()) {
      Consumer<String> finding =
          state == Suspension.State.SUSPENDED
              ? text -> report.problem(Finding.COLLECTION_SUSPENDED, text)
              : text -> report.warning(Finding.COLLECTION_RESUMED, text);
      List<Suspension> all =
          replication.suspended().list().stream().filter(each -> each.state() == state).toList();
      all.stream().limit(NAMED).map(Suspension::message).forEach(finding);
      if (all.size() > NAMED) {
        finding.accept(all.size() - NAMED + " more collections have failed; see the log");
      }
    }
  }
}
