package io.kringle.routing.table;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Map;

/**
 * Lengthens routing timeouts when acknowledgements arrive late, which proves that a peer is slow
 * and not dead (as the Eifel algorithms do, RFC 3522 and 4015). Otherwise every hop of an
 * overloaded ring would time out, and the copies and probes that follow would sustain the overload
 * after its cause has gone. A raised timeout expires unless a further hop needs it, since it delays
 * the detection of a dead peer. Bounded: the oldest peer is evicted first.
 */
final class Congestion {
  /** Half of the time for which a node retries a message. */
  private static final long MAX_TIMEOUT = Duration.ofSeconds(10).toNanos();

  /** After this time, an overdue hop counts as lost, and another one is watched. */
  private static final long MAX_DELAY = Duration.ofSeconds(30).toNanos();

  private final Map<Id, Overdue> overdue = new BoundedMap<>(RoundTrips.MAX_PEERS);
  private final Map<Id, Raised> timeouts = new BoundedMap<>(RoundTrips.MAX_PEERS);

  private record Overdue(long sequence, long sentAt) {}

  private record Raised(long timeout, long at) {}

  /** Watches for the acknowledgement of one hop per peer that has timed out. */
  void timedOut(Id peer, long sequence, long sentAt) {
    Overdue watched = overdue.get(peer);
    if (watched == null || sentAt - watched.sentAt > MAX_DELAY) {
      overdue.put(peer, new Overdue(sequence, sentAt));
    }
  }

  void acknowledgedLate(Id peer, long sequence, long now) {
    Overdue watched = overdue.get(peer);
    if (watched != null && watched.sequence == sequence) {
      overdue.remove(peer);
      raise(peer, 2 * (now - watched.sentAt), now);
    }
  }

  /** Halves a peer's timeout, unless the round trip still needs it. */
  void acknowledged(Id peer, long roundTrip, long usualTimeout, long now) {
    overdue.remove(peer);
    long timeout = timeout(peer, now);
    timeouts.remove(peer);
    long next = timeout == 0 ? 0 : Math.max(timeout / 2, 2 * roundTrip);
    if (next > usualTimeout) {
      raise(peer, next, now);
    }
  }

  private void raise(Id peer, long timeout, long now) {
    timeouts.put(peer, new Raised(Math.min(MAX_TIMEOUT, timeout), now));
  }

  /** Returns the least timeout for a peer in nanoseconds; 0 unless it has lately been slow. */
  long timeout(Id peer, long now) {
    Raised raised = timeouts.get(peer);
    return raised == null || now - raised.at > RoundTrips.BACK_OFF_LIFETIME ? 0 : raised.timeout;
  }
}
