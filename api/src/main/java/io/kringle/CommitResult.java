package io.kringle;

import java.util.List;

/**
 * The result of a transaction that {@link KringleStore#commit} has run as a single call. All its
 * parts describe one moment.
 *
 * @param failed the entries of the keys whose conditions did not hold, in key order; empty if the
 *     transaction was committed
 * @param writes the results of the writes, in their order; empty if a condition did not hold
 * @param reads the entries of the requested keys before the writes, in their order
 */
public record CommitResult(
    List<StoreEntry> failed, List<WriteResult> writes, List<StoreEntry> reads) {
  /** Copies the lists. */
  public CommitResult {
    failed = List.copyOf(failed);
    writes = List.copyOf(writes);
    reads = List.copyOf(reads);
  }

  /** Returns whether all conditions held, so that all writes took effect. */
  public boolean committed() {
    return failed.isEmpty();
  }
}
