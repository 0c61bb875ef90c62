package io.kringle.replication.raft;

import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tracks a Raft group's applied membership, and the later ones in its log. A member uses the
 * newest, committed or not (Ongaro 2014, section 4.1), and reverts if that entry is truncated.
 *
 * <p>Invariant: indexes and generations ascend; the first configuration is the applied one.
 */
public final class Configurations {
  private final List<At> known = new ArrayList<>();

  private record At(long index, Configuration configuration, Arc range) {}

  Configurations(long applied, Configuration configuration) {
    reset(applied, configuration);
  }

  public Configuration applied() {
    return known.get(0).configuration();
  }

  Arc appliedRange() {
    return known.get(0).range();
  }

  public Configuration latest() {
    return known.getLast().configuration();
  }

  public long latestIndex() {
    return known.getLast().index();
  }

  /** Returns the indexes of the changes that are not applied yet. */
  List<Long> unappliedIndexes() {
    return known.stream().skip(1).map(At::index).toList();
  }

  /** Returns the previous configuration, if the latest is the only uncommitted one. */
  Optional<Configuration> beforeTheOnlyOneAfter(long commit) {
    int before = known.size() - 2;
    boolean isOnlyOne =
        latestIndex() > commit && before >= 0 && known.get(before).index() <= commit;
    return isOnlyOne ? Optional.of(known.get(before).configuration()) : Optional.empty();
  }

  /**
   * Returns the last index, up to {@code last}, that the leader may send to a member. A voter
   * receives the change that removes it only once that is committed. Until then, candidates with
   * the previous configuration may need its vote, which it would refuse if its log were longer.
   */
  long lastFor(Peer member, long commit, long last) {
    int before = known.size() - 2;
    boolean losesVote =
        latestIndex() > commit
            && before >= 0
            && known.get(before).configuration().votes(member)
            && !latest().votes(member);
    return losesVote ? latestIndex() - 1 : last;
  }

  /** Returns the configuration in effect at {@code index}, which must not be before the commit. */
  Configuration asOf(long index) {
    int at = known.size() - 1;
    while (at > 0 && known.get(at).index() > index) {
      at--;
    }
    return known.get(at).configuration();
  }

  public boolean contains(Peer peer) {
    return latest().includes(peer)
        || known.stream().anyMatch(at -> at.configuration().includes(peer));
  }

  public List<Peer> members() {
    return known.stream().flatMap(at -> at.configuration().members().stream()).distinct().toList();
  }

  void appended(long index, Entry entry) {
    if (entry.isChange()) {
      Configuration next = latest().after(entry);
      known.add(new At(index, next, next.arc()));
    }
  }

  void truncatedFrom(long index) {
    while (latestIndex() >= index && known.size() > 1) {
      known.remove(known.size() - 1);
    }
  }

  public void applied(long index) {
    while (known.size() > 1 && known.get(1).index() <= index) {
      known.remove(0);
    }
  }

  void reset(long applied, Configuration configuration) {
    known.clear();
    known.add(new At(applied, configuration, configuration.arc()));
  }
}
