package io.kringle.replication.context;

import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tracks which nodes of this node's Raft groups are alive, according to the ring. The ring forgets
 * a dead node after seconds, but a group depends on a member until it is replaced. So this class
 * remembers dead nodes for as long as they are members.
 *
 * <p>Invariant: {@code dead} holds peers that failed or left and were not seen since; after {@link
 * #retainOnly} all of them are members of a local group.
 */
public final class MemberLiveness {
  private final RingView ring;

  /** Groups may list several incarnations of one id, and each has its own time. */
  private final Map<Id, Map<Long, Death>> dead = new TreeMap<>();

  private record Death(Peer peer, long foundAt) {}

  MemberLiveness(RingView ring) {
    this.ring = ring;
  }

  /** Records a death. Finding the same node dead again keeps the time of the first finding. */
  public void markLost(Peer peer, long now) {
    deadSince(peer, now);
  }

  /** Returns since when a member that the ring reports as failed has been dead. */
  long deadSince(Peer member, long now) {
    return dead.computeIfAbsent(member.id(), _ -> new TreeMap<>())
        .computeIfAbsent(member.incarnation(), _ -> new Death(member, now))
        .foundAt();
  }

  public void markAlive(Peer peer) {
    dead.remove(peer.id());
  }

  public void retainOnly(Predicate<Peer> members) {
    dead.values().forEach(deaths -> deaths.values().removeIf(it -> !members.test(it.peer())));
    dead.values().removeIf(Map::isEmpty);
  }

  /** Whether the ring monitors this member, so that its failure would be detected. */
  public boolean isWatched(Peer member) {
    Peer leaf = ring.leafSet().findOrNull(member.id());
    return Configuration.same(member, ring.self())
        || (leaf != null && Configuration.same(leaf, member));
  }

  /**
   * Whether a member is presumed alive. A member outside the leaf set is dead if the leaf set is
   * the whole ring, and otherwise alive unless it was found dead.
   */
  public boolean isReachable(Peer member) {
    if (isWatched(member)) {
      return true;
    }
    return !dead.containsKey(member.id())
        && !ring.isFailed(member.id())
        && !ring.leafSet().contains(member.id())
        && !ring.leafSet().isWholeRing();
  }
}
