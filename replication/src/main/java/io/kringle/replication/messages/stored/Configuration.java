package io.kringle.replication.messages.stored;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Defines a Raft group: its range of ids (arc), and the nodes that belong to it. Each change is one
 * log entry, and increments the generation.
 *
 * <p>Invariant: no id occurs twice among voters and learners, so a node with a new disk is never a
 * member beside its former self.
 *
 * @param from the first id of the arc
 * @param to the first id after it
 * @param learners members that receive the records, but do not vote yet
 * @param fence of the last forced recovery, if any
 * @param merging the pending merge, if any
 */
public record Configuration(
    Id from,
    Id to,
    long generation,
    List<Peer> voters,
    List<Peer> learners,
    Optional<RecoveryFence> fence,
    Optional<Merging> merging) {
  /** Exceeds any group size, even while all members are being replaced. */
  private static final int MAX_MEMBERS = 31;

  public Configuration {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
  }

  /** Creates a configuration without a pending merge. */
  public Configuration(
      Id from,
      Id to,
      long generation,
      List<Peer> voters,
      List<Peer> learners,
      Optional<RecoveryFence> fence) {
    this(from, to, generation, voters, learners, fence, Optional.empty());
  }

  /** Whether both are the same node with the same disk, regardless of address. */
  public static boolean same(Peer one, Peer other) {
    return one.incarnation() == other.incarnation() && one.id().equals(other.id());
  }

  public static boolean contains(List<Peer> peers, Peer peer) {
    for (int i = 0; i < peers.size(); i++) {
      if (same(peers.get(i), peer)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the first configuration of a new arc. */
  public static Configuration first(Arc arc, Peer voter) {
    return new Configuration(arc.from(), arc.to(), 1, List.of(voter), List.of(), Optional.empty());
  }

  /** Returns the configuration after a forced recovery, with {@code survivor} as the only voter. */
  public Configuration recovered(RecoveryFence ours, Peer survivor) {
    return new Configuration(
        from, to, ours.generation(), List.of(survivor), List.of(), Optional.of(ours));
  }

  /**
   * Returns the configuration after an {@link Entry.Resume}. Its generation follows that of the
   * fence, so that a member whose replica the fence removes accepts a new one.
   */
  public Configuration resumed(RecoveryFence after) {
    return new Configuration(
        from, to, after.generation() + 1, voters, learners, Optional.of(after));
  }

  public Arc arc() {
    return new Arc(from, to);
  }

  public int majority() {
    return voters.size() / 2 + 1;
  }

  /**
   * Returns how many {@linkplain io.kringle.replication.Integrity intact} voters know together all
   * that was decided. Each voter of a pair takes part in every decision.
   */
  public int intactQuorum() {
    return voters.size() <= 2 ? 1 : majority();
  }

  public boolean votes(Peer peer) {
    return contains(voters, peer);
  }

  public boolean learns(Peer peer) {
    return contains(learners, peer);
  }

  public boolean includes(Peer peer) {
    return votes(peer) || learns(peer);
  }

  public List<Peer> members() {
    List<Peer> all = new ArrayList<>(voters);
    all.addAll(learners);
    return all;
  }

  /** Returns the member with this id, of any incarnation. */
  public Optional<Peer> find(Id id) {
    return members().stream().filter(peer -> peer.id().equals(id)).findFirst();
  }

  /** Returns the configuration after {@code entry} is appended. */
  public Configuration after(Entry entry) {
    if (entry instanceof Entry.ChangeMembers change) {
      return new Configuration(from, to, generation + 1, change.voters(), change.learners(), fence);
    }
    if (entry instanceof Entry.Split split) {
      return new Configuration(from, split.at(), generation + 1, voters, learners, fence);
    }
    if (entry instanceof Entry.PrepareMerge merge) {
      return merging(Optional.of(new Merging(merge.left(), merge.leftTerm())));
    }
    if (entry instanceof Entry.CommitMerge merge) {
      return merging(Optional.of(new Merging(merge.right(), merge.term())));
    }
    return entry instanceof Entry.RollbackMerge ? merging(Optional.empty()) : this;
  }

  private Configuration merging(Optional<Merging> with) {
    return new Configuration(from, to, generation + 1, voters, learners, fence, with);
  }

  /** Returns the configuration of the merged arc. */
  public Configuration mergedBy(Entry.CommitMerge merge) {
    return new Configuration(from, merge.to(), merge.generation(), voters, List.of(), fence);
  }

  /** Returns the configuration of the half that a split creates. */
  public Configuration splitOff(Id at) {
    return new Configuration(at, to, generation + 1, voters, learners, fence);
  }

  /** Whether there are voters, not too many members, and no duplicate ids. */
  public boolean isValid() {
    return generation > 0 && isValid(voters, learners);
  }

  public static boolean isValid(List<Peer> voters, List<Peer> learners) {
    long members = (long) voters.size() + learners.size();
    long ids = Stream.concat(voters.stream(), learners.stream()).map(Peer::id).distinct().count();
    return !voters.isEmpty() && members <= MAX_MEMBERS && ids == members;
  }

  public void checkInvariants() {
    int members = voters.size() + learners.size();
    for (int i = 0; i < members; i++) {
      for (int j = 0; j < i; j++) {
        if (member(i).id().equals(member(j).id())) {
          throw new IllegalStateException(
              "a node is listed twice among the members of the Raft group: " + this);
        }
      }
    }
  }

  private Peer member(int number) {
    return number < voters.size() ? voters.get(number) : learners.get(number - voters.size());
  }
}
