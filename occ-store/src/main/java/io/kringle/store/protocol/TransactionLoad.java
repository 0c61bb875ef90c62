package io.kringle.store.protocol;

/** Bounds and counts the transactions that this node runs. */
public final class TransactionLoad {
  /** Further transactions fail with {@code OVERLOADED}. */
  static final int MAX_RUNNING = 10_000;

  int running;
  long bytes;
  long commits;
  long conflicts;

  /** Whether a write of this node has conflicted, which shows that its token permits writes. */
  boolean mayWrite;

  /** Returns the number of transactions that have been committed. */
  public long commits() {
    return commits;
  }

  /** Returns the number of attempts that have ended in a conflict. */
  public long conflicts() {
    return conflicts;
  }
}
