package io.kringle.replication.internal;

import io.kringle.replication.messages.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Which members of this node's groups are there, as far as the ring can tell. The ring forgets its
 * dead after seconds, for it replaces them at once; a group goes on needing the word of a member
 * until it has another in its place. So the dead are remembered here for as long as they are
 * members.
 *
 * <p>Invariant: {@code dead} were found dead or have left, and were not met since; once {@link
 * #retainOnly} ran all of them are members of a group of this node.
 */
public final class MemberLiveness {
  private final RingView ring;
  private final Map<Id, Peer> dead = new TreeMap<>();

  MemberLiveness(RingView ring) {
    this.ring = ring;
  }

  /** The ring has found this peer dead, or it has left. */
  public void markLost(Peer peer) {
    dead.put(peer.id(), peer);
  }

  /** The peer has proven to be alive. */
  public void markAlive(Peer peer) {
    dead.remove(peer.id());
  }

  /** Forgets those that no group asks for any more. */
  public void retainOnly(Predicate<Peer> members) {
    dead.values().removeIf(members.negate());
  }

  /** Whether the ring looks after this member, so that its death would be noticed. */
  public boolean isWatched(Peer member) {
    return Configuration.same(member, ring.self()) || leaf(member).isPresent();
  }

  private Optional<Peer> leaf(Peer member) {
    return ring.leafSet().find(member.id()).filter(each -> Configuration.same(each, member));
  }

  /**
   * Whether a member is there. One that is no leaf is not, where the leaves are the whole ring;
   * else it may live beyond them, and is taken to unless it was found dead.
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
