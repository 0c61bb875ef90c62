package io.kringle.pubsub.internal;

import io.kringle.pubsub.TopicsStats;

/** The mutable counters behind {@link TopicsStats}. */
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
