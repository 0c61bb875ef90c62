package io.kringle.replication.messages.stored;

import java.util.List;
import java.util.Optional;

/**
 * Says that the entries of a Raft log have a term from an index on, until the next start. The
 * latest starts outlast the entries, so that a replica can still compare its history with that of a
 * snapshot, like Kafka's leader epochs (KIP-101).
 */
public record TermStart(long index, long term) {
  /** The number of starts that are kept of a log's compacted part. */
  public static final int MAX_KEPT = 64;

  /** Returns the term at an index, unless that lies before these starts, which are in order. */
  public static Optional<Long> termAt(long index, List<TermStart> starts) {
    return starts.stream()
        .filter(start -> start.index <= index)
        .reduce((earlier, later) -> later)
        .map(TermStart::term);
  }
}
