package io.kringle.leases.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kringle.leases.messages.LeaseItem.Silence;
import io.kringle.leases.messages.LeaseItem.Ticket;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.ring.Id;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when the tickets of a shard expire, during one leader's term.
 *
 * <p>Renewals are kept in memory only, so a new leader must restart each time to live. To keep
 * successive leaders from doing that forever, a leader stores a {@link Silence} for each session
 * that it has not heard from, and removes it before it confirms another renewal.
 */
final class LeaseExpiry {

  /** Longer than a healthy node's renewal interval. */
  private static final long SILENCE_NANOS = ClaimRenewer.MAX_INTERVAL.toNanos() * 3 / 2;

  private final CollectionContext node;
  private final Id collection;
  private final LeaseTable table;
  private final long termStart;

  /** When each ticket was last renewed, or may have been, by token. */
  private final Map<Long, Long> renewedAt = new HashMap<>();

  /** The last renewal of each session in this term. */
  private final Map<Long, Long> heardAt = new HashMap<>();

  LeaseExpiry(CollectionContext node, Id collection, LeaseTable table) {
    this.node = node;
    this.collection = collection;
    this.table = table;
    termStart = node.world().now();
    long time = arcTime();
    for (Ticket ticket : table.tickets()) {
      Optional<Long> since =
          ticket.revokedAt().or(() -> table.silence(ticket.session()).map(Silence::since));
      long silentMillis = Math.min(time - since.orElse(time), ticket.request().ttlMillis());
      renewedAt.put(ticket.token(), termStart - MILLISECONDS.toNanos(Math.max(0, silentMillis)));
    }
  }

  long arcTime() {
    return node.collections().time(collection);
  }

  /** Converts a past time of this node to the arc's clock, rounding up. */
  private long arcTime(long nanos) {
    return Math.max(0, arcTime() - NANOSECONDS.toMillis(node.world().now() - nanos) + 1);
  }

  /** Restarts a ticket's time to live. The caller must commit the table before confirming that. */
  void renew(Ticket ticket) {
    Long now = node.world().now();
    renewedAt.put(ticket.token(), now);
    heardAt.put(ticket.session(), now);
    table.silence(ticket.session()).ifPresent(table::remove);
  }

  /** Returns the time of a ticket's last renewal on the arc's clock. */
  long lastRenewal(Ticket ticket) {
    return arcTime(renewedAt.getOrDefault(ticket.token(), termStart));
  }

  /** Returns the nanoseconds until a ticket expires. A waiter of an earlier epoch has expired. */
  long remaining(Ticket ticket) {
    if (!ticket.isHeld() && !table.isRenewable(ticket)) {
      return 0;
    }
    long silent = node.world().now() - renewedAt.getOrDefault(ticket.token(), termStart);
    return MILLISECONDS.toNanos(ticket.request().ttlMillis()) - silent;
  }

  /** Stores the silence of sessions while the table has fewer than {@code maxEdits} edits. */
  void recordSilences(int maxEdits) {
    for (long session : List.copyOf(table.sessions())) {
      if (table.edits() < maxEdits && untilSilent(session) <= 0) {
        table.put(new Silence(session, arcTime(heardAt.getOrDefault(session, termStart))));
      }
    }
  }

  private long untilSilent(long session) {
    // A silence from the future is replaced: a merge or a restart has set the arc's clock back.
    if (table.silence(session).filter(known -> known.since() <= arcTime() + 1).isPresent()) {
      return Long.MAX_VALUE;
    }
    Long heard = heardAt.get(session);
    return heard == null ? 0 : heard + SILENCE_NANOS - node.world().now();
  }

  /** Returns the nanoseconds until a ticket expires or a session falls silent. */
  long untilNext() {
    long next = Long.MAX_VALUE;
    for (Ticket ticket : table.tickets()) {
      next = Math.min(next, remaining(ticket));
    }
    for (long session : table.sessions()) {
      next = Math.min(next, untilSilent(session));
    }
    return next;
  }

  /** Forgets the times of removed tickets. The table must have no uncommitted edits. */
  void prune() {
    if (renewedAt.size() > table.tickets().size()) {
      renewedAt.keySet().removeIf(token -> table.ticket(token).isEmpty());
    }
    heardAt.keySet().retainAll(table.sessions());
  }
}
