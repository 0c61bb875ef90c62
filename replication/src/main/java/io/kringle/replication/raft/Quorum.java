package io.kringle.replication.raft;

import io.kringle.replication.Integrity;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Peer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of all followers at the Raft leader, to tell what a majority has confirmed.
 *
 * <p>Invariant: exactly the other members of the newest configuration have a {@link
 * MemberProgress}.
 */
public final class Quorum {
  private final Replica replica;
  private final ReplicationContext node;

  private long[] values = {};

  /** Ordered by id, and replaced on a change. */
  private List<MemberProgress> others = List.of();

  Quorum(Replica replica) {
    this.replica = replica;
    this.node = replica.node;
  }

  void followConfiguration() {
    Configuration newest = replica.configuration();
    others.stream()
        .filter(each -> !newest.includes(each.peer))
        .forEach(MemberProgress::endSnapshot);
    others =
        newest.members().stream()
            .filter(peer -> !node.isSelf(peer))
            .sorted(Comparator.comparing(Peer::id))
            .map(peer -> progress(peer).orElseGet(() -> unknown(peer)))
            .toList();
  }

  private MemberProgress unknown(Peer peer) {
    return new MemberProgress(peer, replica.log.last() + 1, node.world.now(), node.storage);
  }

  List<MemberProgress> others() {
    return others;
  }

  Optional<MemberProgress> progress(Peer peer) {
    return Optional.ofNullable(find(peer));
  }

  @Nullable MemberProgress find(Peer peer) {
    for (int i = 0; i < others.size(); i++) {
      if (Configuration.same(others.get(i).peer, peer)) {
        return others.get(i);
      }
    }
    return null;
  }

  /** Returns the highest value that a majority of voters has reached; this node has {@code own}. */
  long agreed(ToLongFunction<MemberProgress> value, long own) {
    List<Peer> voters = replica.configuration().voters();
    values = values.length == voters.size() ? values : new long[voters.size()];
    for (int i = 0; i < values.length; i++) {
      MemberProgress progress = find(voters.get(i));
      values[i] = progress == null ? own : progress.counts ? value.applyAsLong(progress) : 0;
    }
    Arrays.sort(values);
    return values[values.length - replica.configuration().majority()];
  }

  /** Whether the condition holds for a majority of voters; it holds for this node. */
  boolean agree(Predicate<MemberProgress> condition) {
    List<Peer> voters = replica.configuration().voters();
    int count = 0;
    for (int i = 0; i < voters.size(); i++) {
      MemberProgress progress = find(voters.get(i));
      count += progress == null || condition.test(progress) ? 1 : 0;
    }
    return count >= replica.configuration().majority();
  }

  /** Whether this node and the intact voters that have answered a round know all decisions. */
  boolean haveIntactVotersAnswered(long round) {
    long count =
        replica.configuration().voters().stream()
            .map(this::progress)
            .filter(progress ->
                progress
                    .map(each -> each.integrity == Integrity.INTACT && each.ackedRound >= round)
                    .orElse(true))
            .count();
    return count >= replica.configuration().intactQuorum();
  }

  /** Marks the members that have {@code index} as prompt: they get new entries and rounds first. */
  void reached(long index) {
    for (int i = 0; i < others.size(); i++) {
      others.get(i).prompt = others.get(i).match >= index;
    }
  }

  /** Marks the members that have replied to a round as prompt. */
  void replied(long round) {
    others.forEach(progress -> progress.prompt = progress.ackedRound >= round);
  }

  /** Whether the live prompt members are a majority. */
  boolean isPromptMajority() {
    return agree(progress -> progress.prompt && progress.counts && !node.isGone(progress.peer));
  }

  /** Whether a majority of the voters is not known to be dead. */
  public boolean mayReachMajority() {
    Configuration configuration = replica.configuration();
    List<Peer> voters = configuration.voters();
    int alive = 0;
    for (int i = 0; i < voters.size() && alive < configuration.majority(); i++) {
      alive += node.isGone(voters.get(i)) ? 0 : 1;
    }
    return alive >= configuration.majority();
  }

  /** Whether a majority of voters is alive and caught up without {@code one}. */
  boolean canSpare(Peer one) {
    long last = replica.log.last();
    long current =
        replica.configuration().voters().stream()
            .filter(voter -> !Configuration.same(one, voter))
            .filter(voter -> node.isSelf(voter) || isCurrent(voter, last))
            .count();
    return current >= replica.configuration().majority();
  }

  private boolean isCurrent(Peer voter, long last) {
    return node.stays(voter) && progress(voter).filter(each -> each.isCloseTo(last)).isPresent();
  }

  /** Whether this node and a majority can store values. */
  public boolean haveSpace() {
    return node.spaceLevel() == SpaceLevel.OK && agree(progress -> progress.hasSpace);
  }

  /** Whether the write pressure is below a level, here and at a live majority. */
  public boolean arePressuresBelow(WritePressure limit) {
    return node.pressure.level().isBelow(limit)
        && agree(progress -> progress.pressure.isBelow(limit) && !node.isGone(progress.peer));
  }

  /** Whether a voter has a slow disk, and a majority that keeps up commits without it. */
  boolean mayPace(MemberProgress member) {
    return member.pressure == WritePressure.SLOW
        && !node.pressure.isSlow()
        && replica.configuration().votes(member.peer)
        && replica.configurations.latestIndex() <= replica.commit()
        && agree(
            other -> other.keepsUp() && other.counts && other.match > 0 && node.stays(other.peer));
  }

  /** Returns whether every other member accepts new data. */
  public boolean allHaveSpace() {
    return others().stream().allMatch(MemberProgress::hasSpace);
  }

  /**
   * Returns the index after which members that are catching up, or absent, need the log. An absent
   * member with unknown progress needs all of it. {@code inherited} is the previous value.
   */
  long needed(long inherited) {
    long oldest = Long.MAX_VALUE;
    for (int i = 0; i < others.size(); i++) {
      MemberProgress progress = others.get(i);
      oldest = Math.min(oldest, progress.needed(inherited));
      if (node.isAwaited(progress.peer)) {
        oldest = Math.min(oldest, progress.match == 0 ? replica.log.base() : progress.match);
      }
    }
    return oldest;
  }

  void end() {
    others.forEach(MemberProgress::endSnapshot);
  }
}
