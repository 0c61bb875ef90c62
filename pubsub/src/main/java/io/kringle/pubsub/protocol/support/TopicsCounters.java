package io.kringle.pubsub.protocol.support;

/** Counts publish/subscribe events on one node, for its metrics. */
public final class TopicsCounters {
  public long numbered;
  public long delivered;
  public long forwarded;
  public long repeated;
  public long pulled;
  public long lost;
  public long skipped;
  public long rejoined;
  public long failing;
}
