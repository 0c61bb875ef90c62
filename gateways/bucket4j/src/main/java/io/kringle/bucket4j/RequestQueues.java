package io.kringle.bucket4j;

import io.github.bucket4j.distributed.remote.CommandResult;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Combines the requests that arrive for a bucket during one update into the next update, so that a
 * hot bucket is not limited to one request per commit. Thread-safe.
 *
 * <p>Invariant: one batch of a key runs at a time, and at most one waits for it. A running batch
 * accepts no calls, because it may have read the bucket before they were made.
 */
final class RequestQueues {
  static final int MAX_CALLS = 10_000;

  private final BucketWriter writer;

  /** The newest batch of each key that has calls in flight. Guarded by this, like the count. */
  private final Map<String, Queued> newest = new HashMap<>();

  private int callsInFlight;

  private record Queued(Batch batch, KringleFuture<Void> done) {}

  /** Guarded by the queues. */
  private static final class Batch {
    final List<BucketRequest<?>> calls = new ArrayList<>();
    boolean hasStarted;
  }

  RequestQueues(BucketWriter writer) {
    this.writer = writer;
  }

  /**
   * Returns a future of the node, on which a caller can also wait in a simulated ring.
   *
   * @throws KringleException of the kind {@code OVERLOADED}
   */
  synchronized <T> KringleFuture<CommandResult<T>> submit(String key, BucketRequest<T> call) {
    Objects.requireNonNull(key, "the key is null");
    if (callsInFlight >= MAX_CALLS) {
      throw new KringleException(
          KringleException.Kind.OVERLOADED,
          MAX_CALLS + " requests for buckets are already in flight; retry later");
    }
    callsInFlight++;
    Queued last = newest.get(key);
    if (last != null && !last.batch().hasStarted) {
      last.batch().calls.add(call);
      return last.done().onLoop().thenApply(done -> call.result());
    }
    Batch batch = new Batch();
    batch.calls.add(call);
    Queued next =
        new Queued(
            batch,
            last == null
                ? run(key, batch)
                : last.done()
                    .onLoop()
                    .handle((done, failure) -> batch)
                    .onLoop()
                    .thenCompose(due -> run(key, due)));
    newest.put(key, next);
    var _ = next.done().onLoop().whenComplete((done, failure) -> finish(key, next));
    return next.done().onLoop().thenApply(done -> call.result());
  }

  private synchronized KringleFuture<Void> run(String key, Batch batch) {
    batch.hasStarted = true;
    return writer.execute(key, List.copyOf(batch.calls));
  }

  private synchronized void finish(String key, Queued queued) {
    callsInFlight -= queued.batch().calls.size();
    newest.remove(key, queued);
  }
}
