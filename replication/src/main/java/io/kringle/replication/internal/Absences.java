package io.kringle.replication.internal;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The members that have said that they go away for a while and come back with all that they have.
 * An absent member keeps its place until its time is over; from then on it is one that has died.
 * The word of one that still stands among the leaves after as long as a hand-over may take is void:
 * it has come back, maybe so quickly that the ring never missed it.
 *
 * <p>A node that starts speaks to its groups before it has joined the ring. From its first message
 * until it is a leaf it is <em>returning</em>: there for its groups, and still expected by whatever
 * goes by the leaves.
 *
 * <p>Invariant: at most {@value #MAX_NOTICES} words; beyond that the one that ends first is
 * forgotten, and that member is replaced as a dead one is.
 */
public final class Absences {
  static final int MAX_NOTICES = 1_024;

  private final Map<Id, Notice> notices = new TreeMap<>();

  private record Notice(long incarnation, long givenAt, long until, boolean returning) {}

  /** A member says now that it is away for so long. */
  public void add(Peer peer, Duration duration, long now) {
    notices.put(peer.id(), new Notice(peer.incarnation(), now, now + duration.toNanos(), false));
    if (notices.size() > MAX_NOTICES) {
      notices.entrySet().stream()
          .min(Comparator.comparingLong(each -> each.getValue().until()))
          .map(Map.Entry::getKey)
          .ifPresent(notices::remove);
    }
  }

  /** The member was heard of: it is back, or returning if the leaves still lack it. */
  public void markSeen(Peer peer, LeafSet leaves) {
    Optional<Notice> notice = notice(peer);
    if (notice.isPresent() && leaves.wants(peer)) {
      Notice given = notice.get();
      notices.put(peer.id(), new Notice(given.incarnation(), given.givenAt(), given.until(), true));
    } else {
      remove(peer);
    }
  }

  /** The member is back, and the ring knows. */
  public void remove(Peer peer) {
    notices.remove(peer.id());
  }

  public boolean isEmpty() {
    return notices.isEmpty();
  }

  private Optional<Notice> notice(Peer peer) {
    return Optional.ofNullable(notices.get(peer.id()))
        .filter(notice -> notice.incarnation() == peer.incarnation());
  }

  /** Whether the member has given its word, and was not heard of since; its time may be over. */
  public boolean contains(Peer peer) {
    return !notices.isEmpty() && notice(peer).filter(notice -> !notice.returning()).isPresent();
  }

  /** Whether the member has given its word, and is away or returning; its time may be over. */
  public boolean hasNotice(Peer peer) {
    return !notices.isEmpty() && notice(peer).isPresent();
  }

  /** How much longer the place of the member is kept; empty if it gave no word, or is late. */
  public Optional<Duration> remaining(Peer peer, long now) {
    return notice(peer)
        .map(notice -> Duration.ofNanos(notice.until() - now))
        .filter(left -> !left.isNegative() && !left.isZero());
  }

  /** Whether the member gave its word before {@code since}, so that a sign of life is news. */
  public boolean isAnnouncedBefore(Peer peer, long since) {
    return notice(peer).filter(notice -> notice.givenAt() < since).isPresent();
  }

  /** Forgets the members that gave their word before {@code since}, and are leaves all the same. */
  public void expire(LeafSet leaves, long since) {
    notices
        .entrySet()
        .removeIf(each -> leaves.contains(each.getKey()) && each.getValue().givenAt() < since);
  }
}
