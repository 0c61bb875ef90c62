package io.kringle.common;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Divides a limit of items and bytes among users, so that none can exhaust it. A user may hold a
 * multiple of what is still free (Choudhury, Hahne 1998, "Dynamic queue length thresholds for
 * shared-memory packet switches").
 *
 * <p>Requests can always be refused, and use {@link #tryTake}. Stored data may also be inherited
 * from another node, so it is {@linkplain #add counted} unconditionally, and its writers ask {@link
 * #admits} first. What the largest user has inherited beyond its share does not count against the
 * others.
 *
 * <p>A user is a name, or any other value that can be a key in a map. Thread-safe.
 */
public final class FairShare {
  /** Stands for the callers that cannot be told apart. Only the limit itself applies to them. */
  public static final String ANONYMOUS = "";

  /** The multiple of what is free that an access token may hold. */
  public static final int HELD_PER_FREE = 3;

  private static final Usage NONE = new Usage(0, 0);

  /** Operators are warned of a user from this percentage of the most that one user may hold. */
  private static final int WARNING_PERCENT = 80;

  private final Usage limit;
  private final int heldPerFree;

  /** The most that one user may hold. */
  private final Usage largestShare;

  /** The users that hold anything, except the anonymous. Guarded by this, like the total. */
  private final Map<Object, Usage> users = new LinkedHashMap<>();

  /** The parts of users that hold anything. */
  private final Map<Part, Usage> parts = new HashMap<>();

  private Usage total = NONE;

  private record Part(Object user, String name) {}

  private record Usage(long items, long bytes) {
    Usage plus(long moreItems, long moreBytes) {
      return new Usage(items + moreItems, bytes + moreBytes);
    }

    Usage minus(Usage other) {
      return plus(-other.items, -other.bytes);
    }

    Usage dividedBy(int divisor) {
      return new Usage(items / divisor, bytes / divisor);
    }

    boolean exceeds(Usage other) {
      return items > other.items || bytes > other.bytes;
    }

    boolean reaches(Usage other) {
      return items >= other.items || bytes >= other.bytes;
    }
  }

  /**
   * The user that holds the most.
   *
   * @param percent how much of the limit it holds
   * @param isNearShare whether it holds 80 % of the most that one user may hold
   */
  public record Largest(String user, long percent, boolean isNearShare) {}

  /** Creates a limit of which one busy user gets half, and two get a third each. */
  public FairShare(int maxRequests, long maxBytes) {
    this(new Usage(maxRequests, maxBytes), 1);
  }

  private FairShare(Usage limit, int heldPerFree) {
    this.limit = limit;
    this.heldPerFree = heldPerFree;
    largestShare = limit.minus(limit.dividedBy(heldPerFree + 1));
  }

  /** Creates a limit of which one user gets three quarters, and a second three sixteenths. */
  public static FairShare ofStored(long maxItems, long maxBytes) {
    return new FairShare(new Usage(maxItems, maxBytes), HELD_PER_FREE);
  }

  /**
   * Counts a request, or returns false if the user has had its share. A sole request is never too
   * large.
   */
  public synchronized boolean tryTake(Object user, long bytes) {
    Usage wanted = held(user).plus(1, bytes).dividedBy(heldPerFree);
    if (total.items > 0 && wanted.exceeds(limit.minus(total))) {
      return false;
    }
    add(user, 1, bytes);
    return true;
  }

  /**
   * Counts a request for one part of a user, such as an entity of a type. The part may hold as much
   * as it leaves free of its user's share, except that its first request only has to fit that
   * share.
   */
  public synchronized boolean tryTake(Object user, String part, long bytes) {
    Part key = new Part(user, part);
    Usage wanted = parts.getOrDefault(key, NONE).plus(1, bytes);
    if ((wanted.items > 1 && wanted.exceeds(room(user))) || !tryTake(user, bytes)) {
      return false;
    }
    parts.put(key, wanted);
    return true;
  }

  /** Returns what a user can still take. All that it takes also reduces what is free. */
  private Usage room(Object user) {
    Usage gap = limit.minus(total).minus(held(user).dividedBy(heldPerFree));
    return gap.minus(gap.dividedBy(heldPerFree + 1));
  }

  /** Ends a request that {@link #tryTake(Object, String, long)} has counted. */
  public synchronized void release(Object user, String part, long bytes) {
    parts.computeIfPresent(
        new Part(user, part), (key, held) -> held.items == 1 ? null : held.plus(-1, -bytes));
    release(user, bytes);
  }

  /** Ends a request that {@link #tryTake(Object, long)} has counted. */
  public void release(Object user, long bytes) {
    add(user, -1, -bytes);
  }

  /** Counts items and bytes whatever the limit; negative amounts free them. */
  public synchronized void add(Object user, long items, long bytes) {
    total = total.plus(items, bytes);
    if (!user.equals(ANONYMOUS)) {
      Usage after = held(user).plus(items, bytes);
      if (after.equals(NONE)) {
        users.remove(user);
      } else {
        users.put(user, after);
      }
    }
  }

  /**
   * Counts bytes if they {@linkplain #fits fit}, and the user is within its share of what is free
   * afterwards. The first bytes of a user only have to fit.
   */
  public synchronized boolean tryAdd(Object user, long bytes) {
    long held = held(user).bytes;
    long free = limit.bytes - total.bytes - bytes;
    if (!fits(bytes) || (held > 0 && held + bytes > heldPerFree * free)) {
      return false;
    }
    add(user, 0, bytes);
    return true;
  }

  /** Returns whether further bytes fit the limit. A sole amount does, unless the limit is zero. */
  public synchronized boolean fits(long bytes) {
    return total.bytes + bytes <= limit.bytes || (total.bytes == 0 && limit.bytes > 0);
  }

  /** Returns whether a user may add more: the limit is not reached, nor is the user's share. */
  public synchronized boolean admits(Object user) {
    return !held(user).dividedBy(heldPerFree).reaches(limit.minus(counted()));
  }

  /** Returns the bytes of all users, without those of the largest beyond its share. */
  public synchronized long countedBytes() {
    return counted().bytes;
  }

  private Usage counted() {
    if (!total.exceeds(largestShare)) {
      return total;
    }
    Usage excess = largestUser().map(Map.Entry::getValue).orElse(NONE).minus(largestShare);
    return total.plus(-Math.max(0, excess.items), -Math.max(0, excess.bytes));
  }

  /** Returns the user that holds the most; empty if only anonymous callers hold anything. */
  public synchronized Optional<Largest> largest() {
    return largestUser()
        .map(most -> {
          double percent = 100 * part(most.getValue());
          boolean isNearShare = percent >= WARNING_PERCENT * part(largestShare);
          return new Largest(most.getKey().toString(), Math.round(percent), isNearShare);
        });
  }

  private Optional<Map.Entry<Object, Usage>> largestUser() {
    return users.entrySet().stream().max(Comparator.comparingDouble(each -> part(each.getValue())));
  }

  private double part(Usage usage) {
    return Math.max((double) usage.items / limit.items, (double) usage.bytes / limit.bytes);
  }

  private Usage held(Object user) {
    return users.getOrDefault(user, NONE);
  }

  /** Returns the number of requests or items of all users. */
  public synchronized int requests() {
    return (int) total.items;
  }

  /** Returns the bytes of all users. */
  public synchronized long bytes() {
    return total.bytes;
  }

  /** Returns the bytes of one user. */
  public synchronized long bytes(Object user) {
    return held(user).bytes;
  }

  /** Describes the usage, for the message of a rejection. */
  public synchronized String describe(Object user) {
    return "%d requests of %d bytes are in flight, %d of them to '%s', which has had its share"
        .formatted(total.items, total.bytes, held(user).items, user);
  }

  /** Like {@link #describe(Object)}, and names the part if it holds anything. */
  public synchronized String describe(Object user, String part) {
    Usage held = parts.get(new Part(user, part));
    return held == null
        ? describe(user)
        : "%d requests of %d bytes are in flight, %d of them to '%s' of '%s', which has had its share"
            .formatted(total.items, total.bytes, held.items, part, user);
  }
}
