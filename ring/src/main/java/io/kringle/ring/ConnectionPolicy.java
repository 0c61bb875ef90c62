package io.kringle.ring;

import io.kringle.common.BoundedMap;
import io.kringle.common.RateLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which connections to other nodes of the ring a node opens, accepts and closes. The
 * connections are a cache with a limited rate of replacement. The real transport and the simulator
 * share this class. Times are nanoseconds of one monotonic clock. Not thread-safe.
 *
 * <p>A connection is <em>optional</em> if its messages can be relayed instead. Only optional
 * connections are ever withheld or declined. Any other displaces the least recently used one.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A pinned peer is never displaced.
 *   <li>Entries of the routing table are displaced last, while they have at most half of the
 *       unpinned connections.
 *   <li>The limit is exceeded only if pinned peers leave less than an eighth of it to the others.
 *   <li>Above three quarters of the limit, a node dials one optional connection in {@link
 *       #DIAL_INTERVAL}, whatever its traffic.
 * </ol>
 */
public final class ConnectionPolicy {
  /** How long a connection may carry no message before it is closed. */
  public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  static final Duration DIAL_INTERVAL = Duration.ofSeconds(5);

  /** The time for which a peer that has declined a connection is not asked again. */
  static final Duration BACK_OFF = Duration.ofMinutes(1);

  /** More than a full node dials, so that only a node that is in unusual demand declines. */
  static final int REPLACEMENTS_PER_SECOND = 1;

  private static final int MAX_DECLINED = 4_096;
  private static final int MIN_UNPINNED_PART = 8;

  private final int max;
  private final RateLimiter replacements =
      new RateLimiter(REPLACEMENTS_PER_SECOND, REPLACEMENTS_PER_SECOND);
  private final BoundedMap<Id, Long> declinedAt = new BoundedMap<>(MAX_DECLINED);
  private long nextDial;
  private long pausedUntil;

  /** An open connection, and the time of its last message. */
  public record Use(Peer peer, long at) {}

  /** Creates the policy for a limit of {@code max} connections. */
  public ConnectionPolicy(int max, long now) {
    this.max = max;
    this.nextDial = now;
    this.pausedUntil = now;
  }

  /** Whether a node with this many connections, open or being dialled, may dial an optional one. */
  public boolean mayDial(Id peer, int connections, long now) {
    Long declined = declinedAt.get(peer);
    return (declined == null || now - declined >= BACK_OFF.toNanos())
        && now - pausedUntil >= 0
        && (connections < max - max / 4 || now - nextDial >= 0);
  }

  /** Notes the dial of an optional connection. */
  public void dialled(long now) {
    nextDial = now + DIAL_INTERVAL.toNanos();
  }

  /**
   * Notes that a peer has declined an optional connection. All dials pause, since a node with free
   * connections would otherwise try every member of a ring that is full.
   */
  public void declined(Id peer, long now) {
    declinedAt.putNewest(peer, now);
    pausedUntil = now + DIAL_INTERVAL.toNanos();
  }

  /** Returns whether to accept an optional connection in addition to this many. */
  public boolean tryAccept(int connections, long now) {
    return connections < max || replacements.tryTake(1, now);
  }

  /** Whether this many connections may have a {@link #surplus}. */
  public boolean isExceeded(int connections) {
    return connections > max;
  }

  /** Returns the peers whose connections must be closed to keep the limit. */
  public List<Peer> surplus(List<Use> open, Predicate<Id> isPinned, Predicate<Id> isInTable) {
    List<Peer> unpinned =
        open.stream()
            .filter(use -> !isPinned.test(use.peer().id()))
            .sorted(Comparator.comparingLong(use -> use.at() - nextDial))
            .map(Use::peer)
            .toList();
    int spared = Math.min(unpinned.size(), Math.max(1, max / MIN_UNPINNED_PART));
    List<Peer> candidates = new ArrayList<>(unpinned.subList(0, unpinned.size() - spared));
    long entries = unpinned.stream().map(Peer::id).filter(isInTable).count();
    if (2 * entries <= unpinned.size()) {
      candidates.sort(Comparator.comparing(peer -> isInTable.test(peer.id())));
    }
    return candidates.stream().limit(Math.max(0, open.size() - max)).toList();
  }
}
