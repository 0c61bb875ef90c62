package io.kringle.replication.arcs.leader;

import io.kringle.replication.StorageReader;
import java.util.List;

/**
 * A plug-in of a Raft leader that serves one kind of data, such as records, for one term. The
 * leader calls its duties in the order of their registration.
 */
public interface LeaderDuty {
  /** Called with the applied rows of this term, before their callers get the replies. */
  default void applied(List<DecodedRow> rows) {}

  /** Called with the same rows, after their callers have got the replies. */
  default void replied(List<DecodedRow> rows) {}

  /** Whether anything is waiting for the arc's clock, which must then be saved regularly. */
  default boolean hasDeadline() {
    return false;
  }

  /** Whether the next scan of all rows should begin early. */
  default boolean needsSweep() {
    return false;
  }

  /** Called when a scan of all rows begins, other than the first. */
  default void sweepBegins() {}

  /** Reads what {@link #sweep} will read for these rows. */
  default void dryRunSweep(StorageReader reader, List<DecodedRow> rows) {}

  /** Looks for work in the next rows of a scan. */
  default void sweep(List<DecodedRow> rows) {}

  /** Forgets what it knows of the rows, because they are being replaced. */
  default void reset() {}

  /** The first step at the end of the term: redirects the requests that wait to be proposed. */
  default void endWrites() {}

  /** The second step, once the proposals are dropped: releases timers and memory. */
  default void end() {}

  /** The last step, once the unconfirmed reads are redirected: redirects the confirmed ones. */
  default void endReads() {}
}
