package io.kringle.http.route;

import io.kringle.common.access.Grant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the open event streams, and bounds their number and the memory of their queued events. A
 * client that gets no slot is disconnected, since a health probe may need the connection.
 * Thread-safe.
 */
public final class StreamSlots {
  private static final int MAX_QUEUE_BYTES = 4 << 20;

  /** A slot gets this fraction of the free memory, so that early clients leave some for others. */
  private static final int FRACTION = 16;

  private final int max;
  private final long budget;
  private final SharedLimit streams;
  private final AtomicLong takenBytes = new AtomicLong();
  private final Set<Slot> open = ConcurrentHashMap.newKeySet();

  /** Creates the slots. With all of them taken, queues may use up to twice the budget in bytes. */
  public StreamSlots(int max, long budget) {
    this.max = max;
    this.budget = budget;
    streams =
        new SharedLimit(
            max,
            "event streams",
            max
                + " event streams are open already, which is this node's maximum (a request that"
                + " waits for a lease or transfers a blob counts as a stream); retry later");
  }

  /**
   * Takes a slot that counts towards a gauge; rejects the request with 503 if none is free for the
   * caller.
   */
  public Slot take(Grant caller, String gauge) {
    long left = Math.max(0, budget - takenBytes.get());
    long min = Math.max(1, budget / Math.max(1, max));
    return take(caller, gauge, (int) Math.min(MAX_QUEUE_BYTES, Math.max(min, left / FRACTION)));
  }

  private Slot take(Grant caller, String gauge, int bytes) {
    Optional<String> denial = streams.take(caller, 1);
    if (denial.isPresent()) {
      throw new ProblemException(503, denial.get()).header("Connection", "close");
    }
    Slot slot = new Slot(caller, gauge, bytes);
    takenBytes.addAndGet(slot.bytes);
    open.add(slot);
    return slot;
  }

  /** Takes a slot for a request that occupies its connection for long, but queues no events. */
  public Slot takeForWaiting(Grant caller) {
    return take(caller, "", 0);
  }

  /** Returns the number of open streams that count towards a gauge. */
  public long count(String gauge) {
    return open.stream().filter(slot -> slot.gauge.equals(gauge)).count();
  }

  public void shutDown() {
    open.forEach(slot -> slot.end.run());
  }

  /** The permit for one open stream. */
  public final class Slot {
    private final Grant caller;
    private final String gauge;
    private final int bytes;
    private volatile Runnable end = () -> {};
    private volatile Optional<SharedLimit> alsoTaken = Optional.empty();

    private Slot(Grant caller, String gauge, int bytes) {
      this.caller = caller;
      this.gauge = gauge;
      this.bytes = bytes;
    }

    /**
     * Also takes one unit of a narrower limit, until the slot is freed. Call it at most once.
     *
     * @throws ProblemException 503 if the caller gets none; the slot is then freed
     */
    public Slot within(SharedLimit limit) {
      Optional<String> denial = limit.take(caller, 1);
      if (denial.isPresent()) {
        release();
        throw new ProblemException(503, denial.get());
      }
      alsoTaken = Optional.of(limit);
      return this;
    }

    /** Returns the maximum size of the queued events; a single message may exceed it. */
    public int bytes() {
      return bytes;
    }

    /** Sets the action that ends the stream when the gateway stops. */
    public void onShutdown(Runnable action) {
      end = action;
    }

    /** Frees the slot. Idempotent. */
    public void release() {
      if (open.remove(this)) {
        alsoTaken.ifPresent(limit -> limit.release(caller, 1));
        streams.release(caller, 1);
        takenBytes.addAndGet(-bytes);
      }
    }
  }
}
