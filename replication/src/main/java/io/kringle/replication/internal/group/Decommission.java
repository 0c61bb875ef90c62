package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Leadership;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.ring.Failure;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * How this node leaves its groups for good: it announces that to all members again and again, and
 * the leaders fill other nodes and remove this one, one arc after the other. A member forgets an
 * announcement that is not repeated for as long as a hand-over may take, so that there is nothing
 * to take back when the node stays after all.
 *
 * <p>Invariant: a departure that is under way ends once: without replicas, when its time is over,
 * or when it is taken back. Once it has succeeded, the node begins no replica again: it is still in
 * the ring for a moment, and would take along a vote that a leader counts on.
 */
public final class Decommission {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private Optional<Consumer<Result<Integer>>> done = Optional.empty();
  private boolean forced;
  private boolean hasLeft;
  private long deadline;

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
   * Begins.
   *
   * @param force whether it goes on when too few others are there meanwhile
   * @param whenDone how many replicas are left, of which this node is the last to know; {@code
   *     TIMEOUT} if others did not take all that they could within the time, {@code REFUSED} if too
   *     few others are there
   */
  public void begin(boolean force, Duration within, Consumer<Result<Integer>> whenDone) {
    done = Optional.of(whenDone);
    forced = force;
    deadline = node.world.now() + within.toNanos();
    poll();
  }

  /** The node stays, or stops in another way. */
  public void cancel() {
    end(Result.failed(Failure.Kind.CLOSED, "leaving was taken back"));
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

  private void poll() {
    if (!isInFlight()) {
      return;
    }
    boolean alone = node.ring.leafSet().peers().isEmpty();
    Optional<String> tooFew = forced ? Optional.empty() : tooFew(this::staysLonger);
    if (groups.isEmpty()) {
      end(Result.ok(0));
    } else if (tooFew.isPresent()) {
      end(Result.failed(Failure.Kind.REFUSED, tooFew.get()));
    } else if (alone) {
      end(Result.ok(groups.size()));
    } else if (node.world.now() >= deadline) {
      end(
          Result.failed(
              Failure.Kind.TIMEOUT,
              "others have not taken over " + groups.size() + " of the arcs within the time"));
    } else {
      node.leavingPeers.add(node.self(), node.world.now());
      for (RaftGroup group : List.copyOf(groups.values())) {
        announce(group);
        group.leadership().ifPresent(Leadership::reconcile);
      }
      node.world.after(POLL_INTERVAL, this::poll);
    }
  }

  /** Tells every member: whichever leads next must know it too. */
  private void announce(RaftGroup group) {
    for (Peer member : group.replica.configuration().members()) {
      if (!node.isSelf(member)) {
        node.send(
            member,
            new MemberMessage.Leave(
                group.replica.arc, group.replica.generation(), group.replica.term()));
      }
    }
  }

  /** Why arcs would have too few copies without this node, or could not be given away; one each. */
  public List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    tooFew(this::stays).ifPresent(obstacles::add);
    long torn = groups.values().stream().filter(this::lacksQuorum).count();
    if (torn > 0) {
      obstacles.add("%d of the arcs kept here have no majority of their members".formatted(torn));
    }
    return obstacles;
  }

  private Optional<String> tooFew(Predicate<Peer> stays) {
    int others = (int) node.ring.leafSet().peers().stream().filter(stays).count();
    if (others >= node.config.replicas()) {
      return Optional.empty();
    }
    return Optional.of(
        others == 0
            ? "this node is the only one of its ring: all records would be lost"
            : "%d other nodes are there, and each arc is to have %d copies"
                .formatted(others, node.config.replicas()));
  }

  private boolean stays(Peer leaf) {
    return !node.isGone(leaf) && !node.isDeparting(leaf);
  }

  /**
   * Nodes that are told to leave at the same moment do not know of each other when they begin.
   * Where not all of them can go, those with the lower ids do.
   */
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
