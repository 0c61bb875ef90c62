package io.kringle.replication.arcs.leader;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.ChangeRollback;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.MemberProgress;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Changes the members of a key range's Raft group as nodes join and leave, so that the range's
 * owner leads and its nearest neighbours in other zones hold the replicas. Each step is one log
 * entry that is safe by itself, and the next follows its commit (Ongaro 2014, chapter 4). This
 * class splits arcs; {@code Merger} merges them.
 */
public final class MembershipChanger implements Leadership.Placement {
  private static final long MAX_SILENCE = Duration.ofSeconds(1).toNanos();
  private static final long TRANSFER_COOLDOWN = Duration.ofSeconds(3).toNanos();

  /** Lets a restarting voter report back, and the nodes of a stopping ring all announce it. */
  private static final long REPLACEMENT_DELAY = Duration.ofMillis(250).toNanos();

  private final Replica replica;
  private final Leadership leadership;
  private final ReplicationContext node;
  private final VoterLivenessCheck livenessCheck;
  private final NeighbourhoodLookup neighbourhoods;
  private long coolsDownUntil;

  /** Since when a stop threatens the majority; empty while none does. */
  private OptionalLong threatenedAt = OptionalLong.empty();

  public MembershipChanger(Replica replica, Leadership leadership) {
    this.replica = replica;
    this.leadership = leadership;
    this.node = replica.node;
    this.coolsDownUntil = node.world.now();
    this.livenessCheck = new VoterLivenessCheck(node, leadership);
    this.neighbourhoods = new NeighbourhoodLookup(node, leadership);
  }

  @Override
  public boolean isWaiting() {
    return livenessCheck.isInFlight();
  }

  @Override
  public void end() {
    livenessCheck.end();
  }

  @Override
  public boolean tryRollBack() {
    Optional<Configuration> before =
        ChangeRollback.ofLeader(replica)
            .filter(each -> RecoveryFence.hasNext(replica.generation()));
    before.ifPresent(each -> change(each.voters(), each.learners()));
    return before.isPresent();
  }

  private void change(List<Peer> voters, List<Peer> learners) {
    leadership.change(new Entry.ChangeMembers(replica.term(), node.self(), voters, learners));
  }

  @Override
  public void step() {
    leadership.pollSpace();
    if (replica.configurations.latestIndex() > replica.commit()
        || !RecoveryFence.hasNext(replica.generation())) {
      return;
    }
    Configuration now = replica.configuration();
    if (now.merging().isPresent()) {
      rollBackMerge(now.merging().get());
    } else if (node.absences.contains(node.self())) {
      transferBeforeStop(now);
    } else if (leadership.pollGenerationBehind()) {
      // A change that keeps the members raises the generation.
      change(now.voters(), now.learners());
    } else {
      neighbourhoods
          .around(now)
          .filter(around -> !saveMajority(now, around))
          .ifPresent(around -> step(now, around));
    }
  }

  /**
   * Replaces absent and stopping voters, even if they are expected back, while a stop would cost
   * the arc its majority: their disks may never return. Without a spare node they stay, unless they
   * keep a leaving voter from being removed.
   *
   * @return whether this takes precedence over the usual placement
   */
  private boolean saveMajority(Configuration now, Neighbourhood around) {
    Predicate<Peer> isAbsent = voter -> !node.isPresent(voter);
    if (!node.isLosingMajority(now)
        || now.voters().stream().noneMatch(isAbsent.or(node.absences::contains))) {
      threatenedAt = OptionalLong.empty();
      return false;
    }
    threatenedAt = OptionalLong.of(threatenedAt.orElse(node.world.now()));
    if (node.world.now() - threatenedAt.getAsLong() < REPLACEMENT_DELAY) {
      return true;
    }
    if (now.voters().size() > node.config.replicas()
        && (removeVoter(now, isAbsent) || removeVoter(now, node::isDeparting))) {
      return true;
    }
    List<Peer> spare = around.spare(now).stream().toList();
    if (spare.isEmpty()) {
      return now.voters().stream().anyMatch(voter -> node.isLeaving(voter) && node.isPresent(voter))
          && now.voters().stream().anyMatch(node::stays)
          && removeVoter(now, isAbsent);
    }
    return dropLearner(now, spare)
        || promote(now)
        || removeVoter(now, node::hasLostDisk)
        || addLearner(now, spare)
        || !now.learners().isEmpty();
  }

  /** Rolls back an abandoned merge: only the left arc's leader of one term could commit it. */
  private void rollBackMerge(Merging merging) {
    if (node.replicas.isAbandoned(merging, replica.arc, replica.range().from())) {
      leadership.change(new Entry.RollbackMerge(replica.term()));
    }
  }

  private void step(Configuration now, Neighbourhood around) {
    Arc arc = now.arc();
    Optional<Id> border = around.borderWithin(arc);
    // Only the undivided arc can tell that its ring is new.
    if (border.isPresent() && !replica.isFounding()) {
      leadership.change(new Entry.Split(replica.term(), border.get()));
      return;
    }
    List<Peer> desired = around.desiredReplicas(arc.from(), node.config.replicas());
    List<Peer> placed = desired.stream().filter(now::votes).toList();
    // Until a replaced voter is removed, its zone has two votes, and the arc cannot lose that zone.
    // So it does not wait for the other desired nodes, whose snapshots may take hours.
    Predicate<Peer> isReplaced =
        voter ->
            now.voters().size() > node.config.replicas()
                && !Configuration.contains(desired, voter)
                && around.sharesZone(voter, placed);
    boolean mustYield =
        isReplaced.test(node.self()) && placed.stream().anyMatch(peer -> isReady(now, peer));
    if (mustYield || !(removeVoter(now, isReplaced) || changeMembers(now, desired))) {
      handOver(now, desired);
    }
  }

  private boolean changeMembers(Configuration now, List<Peer> desired) {
    return dropLearner(now, desired)
        || promote(now)
        || removeVoter(now, node::hasLostDisk)
        || addLearner(now, desired)
        || (now.learners().isEmpty()
            && removeVoter(now, voter -> isSuperfluous(voter, now, desired)));
  }

  private boolean dropLearner(Configuration now, List<Peer> desired) {
    for (Peer learner : now.learners()) {
      if (!Configuration.contains(desired, learner) || isLost(learner) || blocks(learner, now)) {
        return propose(now.voters(), without(now.learners(), learner));
      }
    }
    return false;
  }

  /**
   * Whether an absent learner delays the replacement of a voter. A group has one learner at a time,
   * and would wait until the learner is overdue.
   */
  private boolean blocks(Peer learner, Configuration now) {
    return node.isGone(learner)
        && now.voters().stream().anyMatch(voter -> node.isLeaving(voter) || isLost(voter));
  }

  private boolean isLost(Peer member) {
    return node.isGone(member) && !node.isExpectedBack(member);
  }

  /**
   * Promotes a learner that has caught up and replied recently, as the majority may then depend on
   * it. A missing voter is removed first, even if it is expected back. Otherwise the live voters
   * might lose their majority if the new voter failed too.
   */
  private boolean promote(Configuration now) {
    for (Peer learner : now.learners()) {
      Optional<MemberProgress> progress = leadership.progress(learner);
      if (progress.isEmpty()
          || progress.get().isInstallingSnapshot()
          || node.isDeparting(learner)) {
        continue;
      }
      boolean complete = hasCaughtUp(progress.get());
      if (complete && node.world.now() - progress.get().heardAt() < MAX_SILENCE) {
        return now.voters().stream().anyMatch(this::isMissing)
            ? removeVoter(now, this::isMissing)
            : propose(with(now.voters(), learner), without(now.learners(), learner));
      }
      if (complete) {
        leadership.probe(learner);
      }
    }
    return false;
  }

  /**
   * A learner must store the latest change, however small its lag. It may be a former member whose
   * log ends before its removal, and would discard its replica if a lagging member reported that.
   */
  private boolean hasCaughtUp(MemberProgress learner) {
    return learner.isCloseTo(replica.log.last())
        && learner.match() >= replica.configurations.latestIndex();
  }

  /**
   * Whether a voter is gone, or has shown no sign of life to this leader. A leader that restarted
   * after a voter died has never seen it fail, and the ring does not watch it.
   */
  private boolean isMissing(Peer voter) {
    return node.isGone(voter)
        || (!node.liveness.isWatched(voter)
            && leadership.progress(voter).filter(each -> each.match() > 0).isEmpty());
  }

  /** Adds one desired node as a learner, unless its id is already a member. */
  private boolean addLearner(Configuration now, List<Peer> desired) {
    for (Peer candidate : desired) {
      if (now.learners().isEmpty()
          && now.find(candidate.id()).isEmpty()
          && !node.ring.isFailed(candidate.id())
          && !node.isDeparting(candidate)) {
        return propose(now.voters(), with(now.learners(), candidate));
      }
    }
    return false;
  }

  private boolean removeVoter(Configuration now, Predicate<Peer> condition) {
    for (Peer voter : now.voters()) {
      if (!node.isSelf(voter) && condition.test(voter)) {
        return propose(without(now.voters(), voter), now.learners());
      }
    }
    return false;
  }

  /**
   * Whether an undesired voter can be removed: once all desired nodes vote, or when it is leaving,
   * even without a replacement.
   */
  private boolean isSuperfluous(Peer voter, Configuration now, List<Peer> desired) {
    boolean full =
        desired.size() >= node.config.replicas() && desired.stream().allMatch(now::votes);
    return !Configuration.contains(desired, voter) && (full || node.isLeaving(voter));
  }

  /**
   * Proposes a membership change only if a majority of the new voters is alive. Otherwise the group
   * might remove its last live voters, and wait for one that never returns.
   *
   * @return whether this is the step to take, now or after the liveness check
   */
  private boolean propose(List<Peer> voters, List<Peer> learners) {
    if (!hasLiveMajority(voters)) {
      return false;
    }
    if (voters.equals(replica.configuration().voters())
        || livenessCheck.hasMajorityReplied(voters)) {
      change(voters, learners);
    }
    return true;
  }

  /** Whether a majority has replied recently. Probes the silent voters. */
  private boolean hasLiveMajority(List<Peer> voters) {
    int there = 0;
    for (Peer voter : voters) {
      if (isReachable(voter)) {
        there++;
      } else {
        leadership.probe(voter);
      }
    }
    return there > voters.size() / 2;
  }

  private boolean isReachable(Peer voter) {
    Predicate<MemberProgress> hasReplied =
        each -> each.match() > 0 && node.world.now() - each.heardAt() < MAX_SILENCE;
    return node.isSelf(voter)
        || (!node.isGone(voter) && leadership.progress(voter).filter(hasReplied).isPresent());
  }

  private static List<Peer> with(List<Peer> peers, Peer peer) {
    List<Peer> more = new ArrayList<>(peers);
    more.add(peer);
    return more;
  }

  private static List<Peer> without(List<Peer> peers, Peer peer) {
    return peers.stream().filter(each -> !Configuration.same(each, peer)).toList();
  }

  /**
   * Transfers leadership to the arc's owner, unless that would trade a fast disk for a slow one. A
   * leader with a slow disk transfers it to any member that keeps up; one that should not be a
   * member, or is out of space, to any ready member.
   */
  private void handOver(Configuration now, List<Peer> desired) {
    Peer owner = desired.get(0);
    boolean isSlow = node.pressure.isSlow();
    boolean mustYield =
        node.spaceLevel() != SpaceLevel.OK || !Configuration.contains(desired, node.self());
    if ((node.isSelf(owner) && !mustYield && !isSlow) || node.world.now() - coolsDownUntil < 0) {
      return;
    }
    List<Peer> ready = desired.stream().filter(peer -> isReady(now, peer)).toList();
    Predicate<Peer> isBest = peer -> keepsUp(peer) && (mustYield || isSlow || peer.equals(owner));
    Predicate<Peer> isSecondBest =
        peer -> mustYield || (isSlow && (keepsUp(peer) || peer.equals(owner)));
    Stream.concat(ready.stream().filter(isBest), ready.stream().filter(isSecondBest))
        .findFirst()
        .ifPresent(this::handOver);
  }

  private boolean keepsUp(Peer member) {
    return leadership.progress(member).filter(MemberProgress::keepsUp).isPresent();
  }

  /**
   * Transfers leadership to the nearest voter that is ready, before a graceful stop. If all voters
   * stop, it adds one that stays.
   */
  private void transferBeforeStop(Configuration now) {
    Id from = now.arc().from();
    now.voters().stream()
        .filter(voter -> !node.isSelf(voter) && isReady(now, voter))
        .reduce((one, other) -> from.isCloserTo(one.id(), other.id()) ? one : other)
        .ifPresentOrElse(
            leadership.transfer::begin,
            () -> neighbourhoods.around(now).ifPresent(around -> saveMajority(now, around)));
  }

  private void handOver(Peer successor) {
    coolsDownUntil = node.world.now() + TRANSFER_COOLDOWN;
    leadership.transfer.begin(successor);
  }

  private boolean isReady(Configuration now, Peer peer) {
    long last = replica.log.last();
    return now.votes(peer)
        && !node.isGone(peer)
        && !node.isDeparting(peer)
        && leadership.progress(peer).filter(it -> it.isCloseTo(last) && it.hasSpace()).isPresent();
  }
}
