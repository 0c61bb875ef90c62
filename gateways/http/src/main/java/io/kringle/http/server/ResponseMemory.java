package io.kringle.http.server;

import io.kringle.common.FairShare;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the memory of the responses and events that clients have not read yet. An array counts
 * once, however many connections wait to send it. Thread-safe.
 *
 * <p>Small arrays are not counted, so that a client which exhausts the limit cannot stop ordinary
 * requests. The limits on connections and on event queues bound their sum. A token may hold three
 * times as much as it leaves free, as with the other shared limits.
 */
final class ResponseMemory {
  static final int SMALL_BYTES = ResponseStream.SMALL_BYTES;

  /** While memory is short, a client must read {@link #MIN_PROGRESS} bytes in this time. */
  static final Duration PATIENCE = Duration.ofSeconds(5);

  static final int MIN_PROGRESS = 256 << 10;

  private final long max;

  /** Guarded by this, like the map below. */
  private final Usage all = new Usage();

  /** The usage of each token that holds an array. */
  private final Map<String, Usage> byToken = new HashMap<>();

  private static final class Usage {
    private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();
    private long bytes;

    /** Counts all of the arrays or none. Those of a sole holder always fit. */
    boolean replace(List<byte[]> before, List<byte[]> after, long limit) {
      before.forEach(this::release);
      long others = bytes;
      after.forEach(this::retain);
      if (bytes > limit && others > 0 && bytes > others) {
        after.forEach(this::release);
        return false;
      }
      return true;
    }

    private void retain(byte[] array) {
      if (holders.merge(array, 1, Integer::sum) == 1) {
        bytes += array.length;
      }
    }

    private void release(byte[] array) {
      if (holders.computeIfPresent(array, (same, count) -> count == 1 ? null : count - 1) == null) {
        bytes -= array.length;
      }
    }
  }

  ResponseMemory(long max) {
    this.max = max;
  }

  Account open() {
    return new Account();
  }

  private synchronized boolean replace(String token, List<byte[]> before, List<byte[]> after) {
    boolean fits = all.replace(before, after, max);
    if (token.isEmpty()) {
      return fits;
    }
    Usage own = byToken.computeIfAbsent(token, none -> new Usage());
    if (!own.replace(
        before, fits ? after : List.of(), FairShare.HELD_PER_FREE * (max - all.bytes))) {
      after.forEach(all::release);
      fits = false;
    }
    if (own.bytes == 0) {
      byToken.remove(token);
    }
    return fits;
  }

  /** Producers that wait for slow clients, such as watches, stall well below the maximum. */
  private synchronized boolean isShort() {
    return all.bytes > max / 4;
  }

  /** The memory of one exchange. */
  final class Account {
    /** Guarded by this, like the fields below. */
    private List<byte[]> held = List.of();

    private String token = "";
    private boolean isClosed;
    private boolean isTimed;
    private long since;
    private long sentSince;

    /** Names the token whose share the arrays use, before any is held. Empty means no token. */
    synchronized void chargeTo(String tokenId) {
      token = tokenId;
    }

    /** Replaces the held arrays. Returns false, and holds nothing, if they do not fit. */
    synchronized boolean hold(List<byte[]> arrays) {
      if (isClosed || (held.isEmpty() && arrays.isEmpty())) {
        return true;
      }
      List<byte[]> large = arrays.stream().filter(array -> array.length > SMALL_BYTES).toList();
      boolean fits = (held.isEmpty() && large.isEmpty()) || replace(token, held, large);
      held = fits ? large : List.of();
      return fits;
    }

    /**
     * Returns whether the client reads too slowly to keep memory that is short.
     *
     * @param sent the number of bytes that the client has taken, from any fixed origin
     */
    synchronized boolean isStalled(long now, long sent) {
      if (!isTimed || held.isEmpty() || sent - sentSince >= MIN_PROGRESS) {
        isTimed = true;
        since = now;
        sentSince = sent;
      }
      return now - since > PATIENCE.toNanos() && isShort();
    }

    /** Releases the arrays, and ignores later ones. Idempotent. */
    synchronized void close() {
      hold(List.of());
      isClosed = true;
    }
  }
}
