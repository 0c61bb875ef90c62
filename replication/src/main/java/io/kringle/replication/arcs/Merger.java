package io.kringle.replication.arcs;

import io.kringle.common.BackOff;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.arcs.leader.Neighbourhood;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds adjacent key ranges (arcs) that this node leads and can merge, as happens after a node has
 * joined or left the ring. It merges one pair at a time.
 *
 * <p>After a neighbour has departed, arcs must be stable for {@code merge-after}, so that a
 * flapping node does not cause constant merges and splits. Otherwise they merge promptly. A merge
 * includes an election, and the first election under load makes the JVM discard the compiled write
 * path, so the arcs left over from a ring's formation must be gone before that code is compiled.
 */
public final class Merger implements RingListener {
  /** The delay before stable arcs merge, if no neighbour has departed recently. */
  private static final Duration PROMPT_DELAY = Duration.ofSeconds(1);

  /** Writes wait during an attempt, so one that times out is retried after a growing pause. */
  private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(2);

  private static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);

  /** An upper bound on the generations that a merge uses. */
  private static final int MAX_CHANGES = 8;

  private final ReplicationContext node;
  private final RaftGroups groups;
  private Optional<MergeAttempt> inFlight = Optional.empty();
  private OptionalLong departedAt = OptionalLong.empty();
  private Duration retryDelay = FIRST_RETRY_DELAY;
  private boolean isPaused;

  public Merger(ReplicationContext node, RaftGroups groups) {
    this.node = node;
    this.groups = groups;
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    departedAt = OptionalLong.of(node.world.now());
  }

  public void check() {
    inFlight.filter(attempt -> !attempt.isInFlight()).ifPresent(this::ended);
    boolean isReady =
        inFlight.isEmpty()
            && !isPaused
            && !node.config.mergeAfter().isZero()
            && node.spaceLevel() == SpaceLevel.OK
            && !node.isDeparting(node.self());
    if (!isReady) {
      return;
    }
    for (RaftGroup left : groups.all()) {
      Optional<RaftGroup> right = rightOf(left).filter(each -> mayMerge(left, each));
      if (right.isPresent()) {
        MergeAttempt attempt = new MergeAttempt(node, left, right.get());
        inFlight = Optional.of(attempt);
        attempt.begin();
        return;
      }
    }
  }

  private void ended(MergeAttempt attempt) {
    inFlight = Optional.empty();
    if (attempt.hasTimedOut()) {
      isPaused = true;
      node.world.after(retryDelay, () -> isPaused = false);
      retryDelay = BackOff.grow(retryDelay, 2, MAX_RETRY_DELAY);
    } else {
      retryDelay = FIRST_RETRY_DELAY;
    }
  }

  private Optional<RaftGroup> rightOf(RaftGroup left) {
    return left.leadership().isEmpty()
        ? Optional.empty()
        : groups
            .at(left.replica.range().to())
            .filter(right -> right.replica.arc != left.replica.arc)
            .filter(right -> right.replica.range().from().equals(left.replica.range().to()));
  }

  private boolean mayMerge(RaftGroup left, RaftGroup right) {
    return isStable(left)
        && isStable(right)
        && haveSameMembers(left.replica.configuration(), right.replica.configuration())
        && belongTogether(left.replica, right.replica);
  }

  /** Whether an arc has had a stable leader and healthy members for long enough. */
  private boolean isStable(RaftGroup group) {
    Optional<Leadership> leadership = group.leadership();
    Replica replica = group.replica;
    return leadership.isPresent()
        && leadership.get().mayPropose()
        && leadership.get().settledFor().compareTo(delay()) >= 0
        && replica.configurations.latestIndex() <= replica.commit()
        && replica.configuration().learners().isEmpty()
        && replica.configuration().voters().stream()
            .allMatch(voter -> node.isSelf(voter) || isReady(leadership.get(), voter));
  }

  private Duration delay() {
    Duration configured = node.config.mergeAfter();
    boolean mayReturn =
        departedAt.isPresent() && node.world.now() - departedAt.getAsLong() < configured.toNanos();
    return mayReturn || configured.compareTo(PROMPT_DELAY) < 0 ? configured : PROMPT_DELAY;
  }

  private boolean isReady(Leadership leadership, Peer voter) {
    return !node.isGone(voter)
        && !node.isDeparting(voter)
        && leadership.progress(voter).filter(it -> it.isMergeable() && it.hasSpace()).isPresent();
  }

  private static boolean haveSameMembers(Configuration left, Configuration right) {
    return left.voters().size() == right.voters().size()
        && left.voters().stream().allMatch(right::votes)
        && left.fence().equals(right.fence())
        && RecoveryFence.isSameLineage(left.generation(), right.generation())
        && RecoveryFence.isSameLineage(
            Math.max(left.generation(), right.generation()) + MAX_CHANGES, left.generation());
  }

  /** Whether the ring assigns both arcs to this node, with the current members. */
  private boolean belongTogether(Replica left, Replica right) {
    Configuration members = left.configuration();
    Neighbourhood around = Neighbourhood.of(node, members.voters());
    if (!around.hasOneOwner(new Arc(left.range().from(), right.range().to()))) {
      return false;
    }
    List<Peer> desired = around.desiredReplicas(left.range().from(), node.config.replicas());
    return desired.size() == members.voters().size()
        && node.isSelf(desired.get(0))
        && desired.stream().allMatch(members::votes);
  }
}
