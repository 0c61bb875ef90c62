package io.kringle.blobs.runtime.net;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread pools on which blobs are read and written. An idle pool has no threads. */
final class EngineThreads {
  static final int MAX_COPIES = 256;
  static final int MAX_QUEUED_CHANGES = 10_000;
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
