package io.kringle.replication.context;

/** Counts replication events since the start of the node, for its metrics. */
public final class ReplicationCounters {
  public long elections;
  public long applied;
  public long snapshots;
  public long sent;
  public long damaged;
  public long recovered;
  public long suspensions;
}
