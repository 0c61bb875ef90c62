package io.kringle.blobs.runtime.net;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.node.spi.ApiFailures;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the blocking disk operations of the blob store ({@link SwarmEngine}), and fails those that
 * are pending when it closes. An idle pool has no threads.
 */
// Justification: the ignored stages pass their outcome to the future that is returned.
@SuppressWarnings("FutureReturnValueIgnored")
final class EngineThreads {
  private static final int MAX_COPIES = 256;
  private static final int MAX_QUEUED_CHANGES = 10_000;
  private static final int PIECE_THREADS = 4;
  private static final long IDLE_SECONDS = 30;
  private static final long CLOSE_SECONDS = 2;

  /** Creates, marks and deletes copies, in the order of the calls. */
  final ThreadPoolExecutor changes =
      pool("files", 1, 1, new LinkedBlockingQueue<>(MAX_QUEUED_CHANGES));

  /** Uses one thread per ingest, sync or copy to a file, because these may block for hours. */
  final ThreadPoolExecutor copies = pool("copy", 0, MAX_COPIES, new SynchronousQueue<>());

  /** See {@link PieceTraffic#disk}. */
  final ThreadPoolExecutor pieces =
      pool("piece", PIECE_THREADS, PIECE_THREADS, new LinkedBlockingQueue<>());

  private final Set<Runnable> abortPending = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  EngineThreads() {
    // After the close, a task fails at once, and must still release its buffer.
    pieces.setRejectedExecutionHandler((task, pool) -> task.run());
  }

  private static ThreadPoolExecutor pool(
      String name, int core, int max, BlockingQueue<Runnable> queue) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            core,
            max,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            queue,
            new DefaultThreadFactory("kringle-blob-" + name, true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  static KringleException closedFailure() {
    return new KringleException(Kind.CLOSED, "the node has stopped");
  }

  /** Returns a future that {@link #abort} fails. */
  <T> CompletableFuture<T> newPending() {
    CompletableFuture<T> future = new CompletableFuture<>();
    Runnable abort = () -> future.completeExceptionally(closedFailure());
    abortPending.add(abort);
    future.whenComplete((value, failure) -> abortPending.remove(abort));
    if (closed) {
      abort.run();
    }
    return future;
  }

  /** Runs a task on one of the pools. The future fails only with a {@link KringleException}. */
  <T> CompletableFuture<T> run(Executor pool, Supplier<T> task) {
    CompletableFuture<T> result = newPending();
    try {
      CompletableFuture.supplyAsync(task, pool)
          .thenAccept(result::complete)
          .exceptionally(failure -> {
            result.completeExceptionally(ApiFailures.of(failure));
            return null;
          });
    } catch (RejectedExecutionException full) {
      String message =
          "this node runs the maximum of %d blob transfers or %d other blob operations; retry later"
              .formatted(MAX_COPIES, MAX_QUEUED_CHANGES);
      result.completeExceptionally(
          closed ? closedFailure() : new KringleException(Kind.OVERLOADED, message));
    }
    return result;
  }

  CompletableFuture<Void> change(Runnable task) {
    return run(
        changes,
        () -> {
          task.run();
          return null;
        });
  }

  boolean isClosed() {
    return closed;
  }

  /** Fails all pending and later operations with {@code CLOSED}. */
  void abort() {
    closed = true;
    abortPending.forEach(Runnable::run);
  }

  /** Interrupts the copies, and waits briefly for them to delete their temporary files. */
  void close() {
    changes.shutdown();
    pieces.shutdown();
    copies.shutdownNow();
    try {
      changes.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
      copies.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
