package io.kringle.replication.context;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;

/**
 * Delays the handling of a message until the data that it reads is in memory. The step asks before
 * it changes anything, and is later repeated from its start, with all its checks.
 *
 * <p>Each round loads what a dry run misses. After {@value #MAX_ROUNDS} rounds the step runs anyway
 * and may block, so it makes progress even if the cache evicts everything that is loaded.
 */
public final class Prefetch {
  static final int MAX_ROUNDS = 16;

  /**
   * The loads of the first rounds. They grow slowly, because a dry run does not know the sizes of
   * the records that it misses, and so asks for more of them than fit into a response.
   */
  private static final int[] LOADS = {4, 16, 64, 256};

  private final ArcStorage storage;
  private int rounds;
  private boolean isLoading;
  private long cancellations;

  public Prefetch(ArcStorage storage) {
    this.storage = storage;
  }

  /**
   * Returns whether the step may run now. If not, {@code retry} runs in a later step, unless the
   * retry of an earlier call is still due.
   */
  public boolean isReady(Reads reads, Runnable retry) {
    if (isLoading) {
      return false;
    }
    long epoch = cancellations;
    int loads = LOADS[Math.min(rounds, LOADS.length - 1)];
    isLoading = rounds < MAX_ROUNDS && storage.prefetch(reads, loads, () -> loaded(epoch, retry));
    rounds = isLoading ? rounds + 1 : 0;
    return !isLoading;
  }

  private void loaded(long epoch, Runnable retry) {
    if (epoch == cancellations) {
      isLoading = false;
      retry.run();
    }
  }

  /** Drops the retry that is due, if any. */
  public void cancel() {
    cancellations++;
    isLoading = false;
    rounds = 0;
  }
}
