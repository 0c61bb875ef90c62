package io.kringle.leases.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kringle.KringleLeases;
import io.kringle.leases.messages.LeaseItem.Silence;
import io.kringle.leases.messages.LeaseItem.StoredLease;
import io.kringle.replication.service.ServiceContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides at the leader when leases and waiters expire because they were not renewed. It covers the
 * leases of one shard, during one leader's term.
 *
 * <p>Renewals are kept in memory only, so a new leader must restart each time to live. To keep
 * successive leaders from doing that forever, a leader stores a {@link Silence} for each session
 * that it has not heard from, and removes it before it confirms another renewal. A lease that a
 * live session no longer renews gets a silence of its own.
 */
final class LeaseExpiry {

  /** Longer than a healthy node's renewal interval. */
  private static final long SILENCE_NANOS = LeaseRenewer.MAX_INTERVAL.toNanos() * 3 / 2;

  /** A silence is stored again if the arc's clock was set back by more than this. */
  private static final long MAX_ERROR_MILLIS = 100;

  private final ServiceContext context;
  private final LeaseTable table;
  private final long termStart;

  /** When each lease was last renewed, or may have been, by token. */
  private final Map<Long, Long> renewedAt = new HashMap<>();

  /** The last renewal of each session in this term. */
  private final Map<Long, Long> heardAt = new HashMap<>();

  /** When each silence began, on this node's clock. */
  private final Map<Silence, Long> starts = new HashMap<>();

  /** The shortest time to live of the leases that were renewed in this term. */
  private long shortestTtlMillis = KringleLeases.MAX_TTL.toMillis();

  /**
   * Restarts the time to live of all leases that are not silent.
   *
   * @param known the {@link #starts} of this node's previous term. A merge can set the arc's clock
   *     back by any amount, but normally keeps the leader
   */
  LeaseExpiry(ServiceContext context, LeaseTable table, Map<Silence, Long> known) {
    this.context = context;
    this.table = table;
    termStart = context.now();
    for (Silence silence : table.silences()) {
      long millis = Math.min(arcTime() - silence.since(), KringleLeases.MAX_TTL.toMillis());
      long start = termStart - MILLISECONDS.toNanos(Math.max(0, millis));
      starts.put(silence, earlier(start, known.getOrDefault(silence, start)));
    }
    for (StoredLease lease : table.leases()) {
      renewedAt.put(
          lease.token(),
          earlier(
              silentSince(lease.session()).orElse(termStart),
              silentSince(lease.request().id()).orElse(termStart)));
    }
  }

  private static long earlier(long one, long other) {
    return one - other < 0 ? one : other;
  }

  private Optional<Long> silentSince(long subject) {
    return table.silence(subject).map(starts::get);
  }

  Map<Silence, Long> starts() {
    return starts;
  }

  long arcTime() {
    return context.time();
  }

  /** Converts a past time of this node to the arc's clock, rounding up. */
  private long arcTime(long nanos) {
    return Math.max(0, arcTime() - NANOSECONDS.toMillis(context.now() - nanos) + 1);
  }

  /** Restarts a lease's time to live. The caller must commit the table before confirming that. */
  void renew(StoredLease lease, Long now) {
    shortestTtlMillis = Math.min(shortestTtlMillis, lease.request().ttlMillis());
    renewedAt.put(lease.token(), now);
    heardAt.put(lease.session(), now);
    table.silence(lease.session()).ifPresent(table::remove);
    table.silence(lease.request().id()).ifPresent(table::remove);
  }

  private long lastRenewal(StoredLease lease) {
    return renewedAt.getOrDefault(lease.token(), termStart);
  }

  private long lastRenewal(long session) {
    return Optional.ofNullable(heardAt.get(session))
        .or(() -> silentSince(session))
        .orElse(termStart);
  }

  /** Returns the nanoseconds until a lease expires. A waiter of an earlier epoch has expired. */
  long remaining(StoredLease lease) {
    if (!lease.isHeld() && !table.isRenewable(lease)) {
      return 0;
    }
    long ttl = MILLISECONDS.toNanos(lease.request().ttlMillis());
    return lastRenewal(lease) + ttl - context.now();
  }

  /**
   * Returns nanoseconds in which certainly no lease expires and no silence is due; not positive if
   * the leases have to be examined. This spares a shard of healthy holders the look-ups per lease.
   */
  long quietFor() {
    if (table.leases().isEmpty() || !table.silences().isEmpty()) {
      return 0;
    }
    long now = context.now();
    long oldest = now;
    for (long renewal : renewedAt.values()) {
      oldest = earlier(oldest, renewal);
    }
    long margin = Math.min(SILENCE_NANOS, MILLISECONDS.toNanos(shortestTtlMillis));
    return oldest - termStart <= 0 ? 0 : oldest + margin - now;
  }

  /** Stores the silences that are due, while the table has fewer than {@code maxEdits} edits. */
  void recordSilences(int maxEdits) {
    for (long session : table.sessions()) {
      if (table.edits() < maxEdits && untilSilent(session) <= 0) {
        recordSilence(session, lastRenewal(session));
      }
    }
    for (StoredLease lease : table.leases()) {
      if (table.edits() < maxEdits && untilSilent(lease) <= 0) {
        recordSilence(lease.request().id(), lastRenewal(lease));
      }
    }
  }

  private void recordSilence(long subject, long start) {
    Silence silence = new Silence(subject, arcTime(start), context.term().term());
    table.put(silence);
    starts.put(silence, start);
  }

  private long untilSilent(long session) {
    return isRecorded(session) ? Long.MAX_VALUE : untilSilentAfter(lastRenewal(session));
  }

  private long untilSilent(StoredLease lease) {
    long id = lease.request().id();
    boolean isCovered =
        table.silence(id).isPresent() ? isRecorded(id) : isRecorded(lease.session());
    return isCovered ? Long.MAX_VALUE : untilSilentAfter(lastRenewal(lease));
  }

  /** Whatever has not been renewed in this term is silent at once, as the term may be short. */
  private long untilSilentAfter(long renewal) {
    return renewal - termStart <= 0 ? 0 : renewal + SILENCE_NANOS - context.now();
  }

  private boolean isRecorded(long subject) {
    return table
        .silence(subject)
        .filter(s -> s.since() - arcTime(starts.getOrDefault(s, termStart)) <= MAX_ERROR_MILLIS)
        .isPresent();
  }

  /** Returns the nanoseconds until a lease expires or a silence is due. */
  long untilNext() {
    long next = Long.MAX_VALUE;
    for (StoredLease lease : table.leases()) {
      next = Math.min(next, Math.min(remaining(lease), untilSilent(lease)));
    }
    for (long session : table.sessions()) {
      next = Math.min(next, untilSilent(session));
    }
    return next;
  }

  /** Forgets the times of removed items. The table must have no uncommitted edits. */
  void prune() {
    if (renewedAt.size() > table.leases().size()) {
      renewedAt.keySet().removeIf(token -> table.lease(token).isEmpty());
    }
    heardAt.keySet().retainAll(table.sessions());
    // Until a silence's replacement is committed, the next term may still load the old one.
    List<Silence> replaced = starts.keySet().stream().filter(this::isReplaced).toList();
    table.whenCommitted(() -> replaced.stream().filter(this::isReplaced).forEach(starts::remove));
  }

  private boolean isReplaced(Silence silence) {
    return !table.silence(silence.subject()).equals(Optional.of(silence));
  }
}
