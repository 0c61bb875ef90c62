package io.kringle.replication.arcs;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes this node from its Raft groups permanently. It repeatedly announces the departure to all
 * members and leaves, and the leaders replace it, arc by arc. An announcement expires after the
 * stop timeout, so a cancellation needs no message.
 *
 * <p>Invariant: a decommission ends once: without replicas, at its deadline, or by cancellation.
 * After a success the node creates no new replica: it stays in the ring for a moment, and would
 * take away a vote that a leader counts on.
 */
public final class Decommission {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** How long a stopping node waits for voters that have fallen silent, if it needs them. */
  private static final long SILENT_VOTER_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private Optional<Consumer<Result<Integer>>> done = Optional.empty();
  private Supplier<Optional<String>> obstacle = Optional::empty;
  private boolean forced;
  private boolean hasLeft;
  private long deadline;
  private boolean isStopping;

  /** When a stopping node last saw a chance to hand a replica over. */
  private long possibleAt;

  public Decommission(ReplicationContext node, Map<Long, RaftGroup> groups) {
    this.node = node;
    this.groups = groups;
  }

  public boolean isInFlight() {
    return done.isPresent();
  }

  boolean hasLeft() {
    return hasLeft;
  }

  /**
   * Starts the decommission.
   *
   * @param force whether to continue when too few other nodes remain. Each replica is still handed
   *     over, so the last node of a ring cannot leave
   * @param other why the node must still wait although it has no replica left, if it must
   * @param whenDone the number of replicas that no other node could take; {@code TIMEOUT}, or
   *     {@code REFUSED} if too few nodes remain
   */
  public void begin(
      boolean force,
      Duration within,
      Supplier<Optional<String>> other,
      Consumer<Result<Integer>> whenDone) {
    obstacle = other;
    isStopping = false;
    start(force, within, whenDone);
  }

  /**
   * Starts the decommission of a node that stops whatever the outcome. It ends early if no other
   * node can take the remaining replicas, as when the whole ring stops.
   */
  public void beginStop(Runnable whenDone) {
    isStopping = true;
    obstacle = Optional::empty;
    possibleAt = node.world.now();
    start(true, node.config.stop().within(), result -> whenDone.run());
  }

  private void start(boolean force, Duration within, Consumer<Result<Integer>> whenDone) {
    done = Optional.of(whenDone);
    forced = force;
    deadline = node.world.now() + within.toNanos();
    if (groups.isEmpty()) {
      // A leader may have added this node as a learner already, and would expect it back.
      announceToAll();
    }
    poll();
  }

  /** Cancels the decommission, as the node stays or stops in another way. */
  public void cancel() {
    end(Result.failed(Failure.Kind.CLOSED, "leaving was cancelled"));
  }

  private void end(Result<Integer> result) {
    Optional<Consumer<Result<Integer>>> callback = done;
    done = Optional.empty();
    hasLeft |= result.isOk();
    if (callback.isPresent() && !result.isOk()) {
      node.leavingPeers.remove(node.self());
    }
    callback.ifPresent(each -> each.accept(result));
  }

  private void refuse(String reason) {
    end(Result.failed(Failure.Kind.REFUSED, reason));
  }

  private void poll() {
    if (!isInFlight()) {
      return;
    }
    if (isStopping && canHandOver()) {
      possibleAt = node.world.now();
    }
    boolean alone = node.ring.leafSet().peers().isEmpty();
    Optional<String> tooFew = forced ? Optional.empty() : tooFew(this::staysLonger);
    if (!isStopping && node.replicas.hasSetAside()) {
      refuse(
          "Cannot leave: this node has set data aside, of which it may have the only copy. Save"
              + " it and discard it, as 'kringle status' describes.");
    } else if (groups.isEmpty() && obstacle.get().isEmpty()) {
      end(Result.ok(0));
    } else if (alone && groups.values().stream().allMatch(this::isOnlyMember)) {
      refuse(
          "Cannot leave: this is the only node, so all records would be lost. Add a node, or"
              + " stop this one instead.");
    } else if (tooFew.isPresent()) {
      refuse("Cannot leave: " + tooFew.get() + ". Add a node or use --force.");
    } else if (isStopping && !canHandOver() && !awaitsSilentVoter()) {
      announceToAll();
      refuse("no other node can take the replicas over");
    } else if (node.world.now() >= deadline) {
      String arcs =
          groups.size()
              + " arcs (key ranges) were not yet handed over to other nodes"
              + (alone ? ", of which none is reachable." : ".");
      String reason = groups.isEmpty() ? obstacle.get().orElse(arcs) : arcs;
      end(Result.failed(Failure.Kind.TIMEOUT, "Timed out while leaving the ring: " + reason));
    } else {
      node.leavingPeers.add(node.self(), node.world.now());
      announceToAll();
      for (RaftGroup group : List.copyOf(groups.values())) {
        group.leadership().ifPresent(Leadership::reconcile);
      }
      long pause = Math.min(POLL_INTERVAL.toNanos(), deadline - node.world.now());
      node.world.after(Duration.ofNanos(pause), this::poll);
    }
  }

  private boolean isOnlyMember(RaftGroup group) {
    return group.replica.configuration().members().stream().allMatch(node::isSelf);
  }

  private boolean canHandOver() {
    return node.hasStayingPeer()
        && groups.values().stream()
            .anyMatch(group -> node.hasMajority(group.replica.configuration()));
  }

  private boolean awaitsSilentVoter() {
    return node.world.now() - possibleAt < SILENT_VOTER_TIMEOUT_NANOS
        && groups.values().stream()
            .flatMap(group -> group.replica.configuration().voters().stream())
            .anyMatch(voter -> !node.isPresent(voter) && !node.isDeparting(voter));
  }

  /**
   * Notifies every member, as any of them may lead next. The leaves that share no group with this
   * node, or no longer do, would otherwise add it to the arcs that they lead.
   */
  private void announceToAll() {
    for (RaftGroup group : groups.values()) {
      Replica replica = group.replica;
      node.sendToOthers(
          replica.configuration().members(),
          new MemberMessage.Leave(replica.arc, replica.generation(), replica.term()));
    }
    node.sendToOtherLeaves(new MemberMessage.Leave(MemberMessage.NO_ARC, 0, 0));
  }

  /** Lists the reasons why arcs would have too few replicas, or could not be handed over. */
  public List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    tooFew(this::stays).ifPresent(obstacles::add);
    long withoutQuorum = groups.values().stream().filter(this::lacksQuorum).count();
    if (withoutQuorum > 0) {
      obstacles.add(
          "%d arcs (key ranges) on this node have lost the majority of their replicas"
              .formatted(withoutQuorum));
    }
    return obstacles;
  }

  private Optional<String> tooFew(Predicate<Peer> stays) {
    int others = (int) node.ring.leafSet().peers().stream().filter(stays).count();
    int needed = node.replicaCounts.neededAfterLeaving(node.ring.leafSet().peers());
    if (others >= needed) {
      return Optional.empty();
    }
    return Optional.of(
        others == 0
            ? "this is the only node, so all records would be lost"
            : "only %d %s would remain, but each record needs %d replicas"
                .formatted(others, others == 1 ? "node" : "nodes", needed));
  }

  private boolean stays(Peer leaf) {
    return !node.isGone(leaf) && !node.isDeparting(leaf);
  }

  /** Breaks ties: if not all simultaneously leaving nodes can go, the lower ids do. */
  private boolean staysLonger(Peer leaf) {
    return stays(leaf)
        || (!node.isGone(leaf)
            && node.isLeaving(leaf)
            && leaf.id().compareTo(node.self().id()) > 0);
  }

  private boolean lacksQuorum(RaftGroup group) {
    Configuration now = group.replica.configuration();
    return now.voters().stream().filter(voter -> !node.isGone(voter)).count() < now.majority();
  }
}
