package io.kringle.replication.context;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the Raft peers that have announced a temporary shutdown, such as a restart. An absent
 * member keeps its membership until the announced time ends, and then counts as dead. A notice is
 * void if its sender is still a leaf after the stop timeout: it has restarted, perhaps too quickly
 * for the ring to notice.
 *
 * <p>A starting node talks to its groups before it joins the ring. Until it is a leaf it is
 * <em>returning</em>: present for its groups, but still awaited by code that uses the leaf set.
 *
 * <p>Invariant: at most {@value #MAX_NOTICES} notices. Beyond that the one that ends first is
 * dropped, and its member is replaced like a dead one.
 */
public final class Absences {
  static final int MAX_NOTICES = 1_024;

  private final Map<Id, Notice> notices = new TreeMap<>();

  private record Notice(long incarnation, long givenAt, long until, boolean returning) {}

  public void add(Peer peer, Duration duration, long now) {
    notices.put(peer.id(), new Notice(peer.incarnation(), now, now + duration.toNanos(), false));
    if (notices.size() > MAX_NOTICES) {
      notices.entrySet().stream()
          .min(Comparator.comparingLong(each -> each.getValue().until()))
          .map(Map.Entry::getKey)
          .ifPresent(notices::remove);
    }
  }

  /** Marks the member as back, or as returning if the leaf set still lacks it. */
  public void markSeen(Peer peer, LeafSet leaves) {
    Optional<Notice> notice = notice(peer);
    if (notice.isPresent() && leaves.wants(peer)) {
      Notice given = notice.get();
      notices.put(peer.id(), new Notice(given.incarnation(), given.givenAt(), given.until(), true));
    } else {
      remove(peer);
    }
  }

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

  /** Whether the member is announced absent, possibly overdue, and was not seen since. */
  public boolean contains(Peer peer) {
    return !notices.isEmpty() && notice(peer).filter(notice -> !notice.returning()).isPresent();
  }

  /** Whether the member is absent or returning, possibly overdue. */
  public boolean hasNotice(Peer peer) {
    return !notices.isEmpty() && notice(peer).isPresent();
  }

  /** Returns the rest of the announced absence; empty if there is none, or it is overdue. */
  public Optional<Duration> remaining(Peer peer, long now) {
    return notice(peer)
        .map(notice -> Duration.ofNanos(notice.until() - now))
        .filter(left -> !left.isNegative() && !left.isZero());
  }

  /** Whether the notice predates {@code since}, so that a message proves a return. */
  public boolean isAnnouncedBefore(Peer peer, long since) {
    return notice(peer).filter(notice -> notice.givenAt() < since).isPresent();
  }

  /** Makes the members that have left the leaf set overdue. */
  void endAll(LeafSet leaves, long now) {
    notices.replaceAll((id, notice) ->
        leaves.contains(id) || notice.returning()
            ? notice
            : new Notice(notice.incarnation(), notice.givenAt(), now, false));
  }

  /** Drops the notices from before {@code since} whose senders are still leaves. */
  public void expire(LeafSet leaves, long since) {
    notices
        .entrySet()
        .removeIf(each -> leaves.contains(each.getKey()) && each.getValue().givenAt() < since);
  }
}
