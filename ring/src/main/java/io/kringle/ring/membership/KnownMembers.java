package io.kringle.ring.membership;

import io.kringle.common.BoundedMap;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The ring's nodes that a client node has learnt of, and those that it has found dead. A report by
 * another node never revives a dead member; only a message from the member does.
 *
 * <p>Invariants: no id is both live and dead; no client is live; each map holds at most {@value
 * #CAPACITY} ids, and evicts the one that was mentioned least recently.
 */
final class KnownMembers {

  private static final int CAPACITY = 256;

  private final World world;
  private final BoundedMap<Id, Peer> live = BoundedMap.lru(CAPACITY);
  private final BoundedMap<Id, Long> diedAt = new BoundedMap<>(CAPACITY);

  KnownMembers(World world) {
    this.world = world;
  }

  /** Adds a member that another node has named, unless it is dead. */
  void reported(Peer member) {
    if (!isDead(member.id())) {
      live.put(member.id(), member);
    }
  }

  /** Adds a member that has sent a message, and returns whether it was believed dead. */
  boolean heard(Peer member) {
    live.put(member.id(), member);
    return diedAt.remove(member.id()) != null;
  }

  /** Marks a member as dead, and returns whether that is news. */
  boolean died(Id member) {
    boolean isNews = !isDead(member);
    live.remove(member);
    diedAt.putNewest(member, world.now());
    return isNews;
  }

  boolean isDead(Id member) {
    return diedAt.containsKey(member);
  }

  boolean diedWithin(Id member, Duration time) {
    return diedAt.find(member).filter(at -> world.now() - at < time.toNanos()).isPresent();
  }

  /** Forgets the deaths that have not been confirmed for a while. */
  void expire() {
    diedAt.values().removeIf(at -> world.now() - at > RingConfig.REMEMBER_DEAD.toNanos());
  }

  Optional<Peer> find(Id id) {
    return live.find(id);
  }

  /** Returns the usable live member that is closest to {@code key}, among those with an address. */
  Optional<Peer> closest(Id key, Predicate<Peer> usable) {
    return closest(key, live.values(), usable);
  }

  static Optional<Peer> closest(Id key, Iterable<Peer> members, Predicate<Peer> usable) {
    Peer best = null;
    for (Peer member : members) {
      boolean isCloser = best == null || key.isCloserTo(member.id(), best.id());
      if (isCloser && member.endpoint().isDialable() && usable.test(member)) {
        best = member;
      }
    }
    return Optional.ofNullable(best);
  }

  int dead() {
    return diedAt.size();
  }

  void checkInvariants(List<Peer> leaves) {
    for (Peer member : live.values()) {
      Invariant.holds(!member.isClient(), "a client lists another client as a member");
      Invariant.holds(!isDead(member.id()), "a client lists a member as both live and dead");
    }
    for (Peer leaf : leaves) {
      Invariant.holds(!isDead(leaf.id()), "a client lists a dead member as a neighbour");
    }
  }
}
