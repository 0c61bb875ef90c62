package io.kringle.calls.runtime;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;

/**
 * Estimates how long a request was delayed on its way: in buffers, by retransmissions, or by a
 * pause of this process. It needs no synchronized clocks. The smallest difference between the time
 * of arrival and the time of sending is the offset of a caller's clock, and any excess is delay (as
 * in LEDBAT, RFC 6817).
 *
 * <p>A caller whose clock has stopped or restarted seems delayed. It is therefore told about an
 * {@link CallMessage.Expired} request, and resets the offset if it is still waiting. Times are in
 * nanoseconds. Used in steps of the node.
 */
final class TransitTimes {
  /** The first request of a caller that is not listed counts as not delayed. */
  private static final int MAX_CALLERS = 4_096;

  /** The offset may grow by one part in so many of the elapsed time, because clocks drift. */
  private static final int DRIFT = 100;

  private final BoundedMap<Id, Offset> offsets = BoundedMap.lru(MAX_CALLERS);

  private record Offset(long nanos, long measuredAt) {}

  /** Returns the delay of a request that arrives now; never negative. */
  long delay(Id caller, CallMessage.ServiceRequest request, long now) {
    long difference = now - request.sentNanos();
    Offset known = offsets.get(caller);
    long delay =
        known == null || request.resetsClock()
            ? 0
            : Math.max(0, difference - known.nanos() - (now - known.measuredAt()) / DRIFT);
    if (delay == 0) {
      offsets.put(caller, new Offset(difference, now));
    }
    return delay;
  }
}
