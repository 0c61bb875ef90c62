package io.kringle.replication.protocol;

import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.arcs.Decommission;
import io.kringle.replication.arcs.PlannedAbsence;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Takes a node out of its Raft groups: for a restart, or for good. */
public final class Handover {
  /** A disk that fails or hangs must not keep the node from stopping. */
  private static final Duration CHECKPOINT_TIMEOUT = Duration.ofSeconds(1);

  private static final Failure UNSAVED = Failure.of(Failure.Kind.TIMEOUT, "clocks are not saved");

  final PlannedAbsence plannedAbsence;
  final Decommission decommission;
  private final ReplicationContext node;
  private final RaftGroups groups;

  Handover(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
    this.plannedAbsence = new PlannedAbsence(node, groups.byArc());
    this.decommission = new Decommission(node, groups.byArc());
  }

  /**
   * Prepares a temporary stop: transfers leadership, asks the groups to keep this member for {@link
   * ReplicationConfig.Stop#keepPlace}, and persists the arcs' clocks. If a group is too small to
   * continue without this node, the node gives up its memberships as in {@link #handOver}.
   *
   * @param done called once, when the groups are ready or the stop timeout has passed
   */
  public void prepareRestart(Runnable done) {
    decommission.cancel();
    Runnable thenSaveClocks = () -> finishStop(done);
    if (plannedAbsence.isTooFew()) {
      handOver(thenSaveClocks);
    } else {
      plannedAbsence.begin(thenSaveClocks);
    }
  }

  /**
   * Hands all replicas over before this node leaves the ring, as far as other nodes can take them.
   *
   * @param done called once, when no replica is left or the stop timeout has passed
   */
  public void handOver(Runnable done) {
    decommission.cancel();
    decommission.beginStop(done);
  }

  /**
   * Renews the notice of an absence, which may have expired, and persists the arcs' clocks, so that
   * none falls back. Calls {@code done} once: when they are durable, or after a second.
   */
  public void finishStop(Runnable done) {
    plannedAbsence.renew();
    List<Replica> alive =
        groups.all().stream().map(group -> group.replica).filter(Replica::isAlive).toList();
    Consumer<Result<List<Replica>>> once =
        Callbacks.within(node.world, CHECKPOINT_TIMEOUT, UNSAVED, result -> done.run());
    Callbacks.<Replica, Replica>gather(alive, this::saveClock, all -> once.accept(Result.ok(all)));
  }

  private void saveClock(Replica replica, Consumer<Replica> saved) {
    replica.saveClock();
    replica.whenSaved(() -> node.world.after(Duration.ZERO, () -> saved.accept(replica)));
  }

  /**
   * Describes what the arcs lose if this node stops now, in one line for each kind of risk; none
   * for the arcs of a ring of one.
   *
   * @param leaves whether the node should have handed all its replicas over
   */
  public List<String> stopRisks(boolean leaves) {
    boolean alone = node.ring.leafSet().peers().isEmpty();
    List<Configuration> shared =
        groups.all().stream()
            .map(group -> group.replica.configuration())
            .filter(now -> now.votes(node.self()) && (now.voters().size() > 1 || !alone))
            .toList();
    long exposed =
        shared.stream().filter(now -> node.countOthersStaying(now) < now.majority()).count();
    List<String> risks = new ArrayList<>();
    if (exposed > 0) {
      risks.add(
          ("%d arcs (key ranges) have no majority without this node, and are unavailable until"
                  + " stopped replicas return with their data")
              .formatted(exposed));
    }
    long lagging =
        groups.all().stream()
            .filter(plannedAbsence::hasTimedOutIn)
            .map(group -> group.replica.configuration())
            .filter(now -> node.countOthersStaying(now) >= now.majority())
            .count();
    if (lagging > 0) {
      risks.add(
          ("%d arcs (key ranges) have no up-to-date majority without this node, and are unavailable"
                  + " until another replica has caught up")
              .formatted(lagging));
    }
    if (leaves && shared.size() > exposed) {
      risks.add(
          "%d arcs (key ranges) were not handed over, and lack a replica until it is replaced"
              .formatted(shared.size() - exposed));
    }
    return risks;
  }

  /** Whether a nearby node is alive, and neither stopping nor leaving. */
  public boolean hasStayingPeer() {
    return node.hasStayingPeer();
  }

  /**
   * Decommissions this node: other nodes catch up first, then take over its replicas.
   *
   * @param forced whether to leave even if arcs would have too few replicas
   * @param within the positive timeout, after which the node stays
   * @param obstacle why the node must still wait although it has no replica left, if it must
   * @param done the number of replicas that no other node can take; or {@code TIMEOUT}, {@code
   *     REFUSED} if too few nodes remain, {@code CLOSED} after {@link #cancelLeave}, {@code
   *     OVERLOADED} if the node is already leaving
   */
  public void leave(
      boolean forced,
      Duration within,
      Supplier<Optional<String>> obstacle,
      Consumer<Result<Integer>> done) {
    if (decommission.isInFlight()) {
      done.accept(Result.failed(Failure.Kind.OVERLOADED, "the node is already leaving"));
    } else {
      decommission.begin(forced, within, obstacle, done);
    }
  }

  /** Cancels a running {@link #leave}. Replicas that were handed over return eventually. */
  public void cancelLeave() {
    decommission.cancel();
  }

  /** Lists the reasons against leaving permanently; empty if enough nodes remain. */
  public List<String> obstaclesToLeaving() {
    return decommission.obstacles();
  }
}
