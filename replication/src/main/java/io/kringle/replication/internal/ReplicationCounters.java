package io.kringle.replication.internal;

import io.kringle.replication.ReplicationStats;

/** Counts events since the start of the node, for {@link ReplicationStats}. */
public final class ReplicationCounters {
  public long elections;
  public long applied;
  public long snapshots;
  public long sent;
  public long damaged;
  public long recovered;
}
