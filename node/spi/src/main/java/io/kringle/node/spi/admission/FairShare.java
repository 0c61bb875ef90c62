package io.kringle.node.spi.admission;

import java.util.HashMap;
import java.util.Map;

/**
 * Divides a limit of requests and bytes among users, so that none can exhaust it. A user may hold
 * as much as is still free: one busy user gets half of the limit, and two get a third each
 * (Choudhury, Hahne 1998, "Dynamic queue length thresholds for shared-memory packet switches").
 *
 * <p>Invariant: the totals are within the limits, except that a single request is never too large.
 * Thread-safe.
 */
public final class FairShare {
  private static final Usage NONE = new Usage(0, 0);

  private final Usage limit;

  /** The users that hold a request. Guarded by this, like the total. */
  private final Map<String, Usage> users = new HashMap<>();

  private Usage total = NONE;

  private record Usage(int requests, long bytes) {
    Usage plus(int moreRequests, long moreBytes) {
      return new Usage(requests + moreRequests, bytes + moreBytes);
    }

    boolean exceeds(Usage other) {
      return requests > other.requests || bytes > other.bytes;
    }
  }

  public FairShare(int maxRequests, long maxBytes) {
    limit = new Usage(maxRequests, maxBytes);
  }

  /** Counts a request, or returns false if the user has had its share. */
  public synchronized boolean tryTake(String user, long bytes) {
    Usage wanted = users.getOrDefault(user, NONE).plus(1, bytes);
    if (total.requests > 0 && wanted.exceeds(limit.plus(-total.requests, -total.bytes))) {
      return false;
    }
    users.put(user, wanted);
    total = total.plus(1, bytes);
    return true;
  }

  /** Ends a request that {@link #tryTake} has counted. */
  public synchronized void release(String user, long bytes) {
    users.computeIfPresent(user, (name, own) -> own.requests == 1 ? null : own.plus(-1, -bytes));
    total = total.plus(-1, -bytes);
  }

  /** Returns the number of requests of all users. */
  public synchronized int requests() {
    return total.requests;
  }

  /** Describes the usage, for the message of a rejection. */
  public synchronized String describe(String user) {
    Usage own = users.getOrDefault(user, NONE);
    return "%d requests of %d bytes are in flight, %d of them to '%s', which has had its share"
        .formatted(total.requests, total.bytes, own.requests, user);
  }
}
