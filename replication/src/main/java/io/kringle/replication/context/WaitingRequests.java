package io.kringle.replication.context;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Holds the requests of a node whose data is being loaded from disk. A request waits before it is
 * checked in any way, so to the protocol its wait is a delay in the network.
 *
 * <p>Invariants: ordered requests for one id start in the order of their arrival. Ordered and
 * unordered requests each count for at most {@value #MAX_BYTES} bytes; further ones are rejected,
 * and so are those of a token that has had its share.
 */
public final class WaitingRequests {
  static final long MAX_BYTES = 16 << 20;

  /** The bytes charged for an ordered request, in addition to its content. */
  static final int ORDERED_BYTES = 1_024;

  /** The same for an unordered request, which may queue many loads. */
  static final int UNORDERED_BYTES = 32 * 1_024;

  private final ArcStorage storage;
  private final Callers callers;
  private final Supplier<String> caller;

  /** The first request of each queue is loading, or about to start. */
  private final Map<Id, Deque<Request>> queues = new HashMap<>();

  private final QueueShares ordered = new QueueShares(Integer.MAX_VALUE, MAX_BYTES);
  private final QueueShares unordered = new QueueShares(Integer.MAX_VALUE, MAX_BYTES);

  private record Request(String payer, long bytes, Reads reads, Runnable start) {
    boolean fits(QueueShares queue) {
      return queue.bytes() + bytes <= MAX_BYTES && queue.admits(payer, 1);
    }
  }

  WaitingRequests(ArcStorage storage, Callers callers) {
    this.storage = storage;
    this.callers = callers;
    this.caller = callers::token;
  }

  /**
   * Starts a request once its data is in memory, and all earlier ones for its id have started. That
   * is usually within this call.
   *
   * @param bytes the size of the request's content
   * @return false if too many requests wait, so that this one never starts
   */
  public boolean inOrder(Id id, int bytes, Reads reads, Runnable start) {
    Deque<Request> queue = queues.isEmpty() ? null : queues.get(id);
    if (queue == null && startIfCached(reads, start)) {
      return true;
    }
    Request request =
        new Request(
            ordered.payer(1, caller), ORDERED_BYTES + (long) bytes, reads, callers.bind(start));
    boolean fits = request.fits(ordered);
    if (fits) {
      queues.computeIfAbsent(id, none -> new ArrayDeque<>(1)).add(request);
      ordered.add(request.payer(), request.bytes());
      if (queue == null) {
        advance(id, new Prefetch(storage));
      }
    }
    return fits;
  }

  /** The queue stays registered while a request starts, as that may cause further requests. */
  private void advance(Id id, Prefetch prefetch) {
    Deque<Request> queue = Objects.requireNonNull(queues.get(id));
    while (!queue.isEmpty()) {
      if (!prefetch.isReady(queue.getFirst().reads(), () -> advance(id, prefetch))) {
        return;
      }
      Request first = queue.removeFirst();
      ordered.remove(first.payer(), first.bytes());
      first.start().run();
    }
    queues.remove(id);
  }

  /** As {@link #inOrder}, for a read of many rows, which neither waits for nor delays others. */
  public boolean inAnyOrder(int bytes, Reads reads, Runnable start) {
    Request request =
        new Request(
            unordered.payer(1, caller), UNORDERED_BYTES + (long) bytes, reads, callers.bind(start));
    if (!request.fits(unordered)) {
      return startIfCached(reads, request.start());
    }
    unordered.add(request.payer(), request.bytes());
    attempt(request, new Prefetch(storage));
    return true;
  }

  private void attempt(Request request, Prefetch prefetch) {
    if (prefetch.isReady(request.reads(), () -> attempt(request, prefetch))) {
      unordered.remove(request.payer(), request.bytes());
      request.start().run();
    }
  }

  /** A request that need not wait is served however many others do. */
  private boolean startIfCached(Reads reads, Runnable start) {
    boolean isCached = storage.isCached(reads);
    if (isCached) {
      start.run();
    }
    return isCached;
  }
}
