package io.kringle.pubsub.protocol.support;

import io.kringle.replication.LeaderMemory;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the message payloads that a node caches for topics against its {@link LeaderMemory}. A
 * dropped payload is read from the topic again.
 */
public final class CachedPayloads {
  /** The assumed heap around one payload. */
  public static final int OVERHEAD_BYTES = 32;

  private final List<Runnable> shrinkers = new ArrayList<>();
  private final LeaderMemory.Account account;
  private long bytes;

  public CachedPayloads(LeaderMemory memory) {
    account = memory.openCache(() -> bytes, () -> shrinkers.forEach(Runnable::run));
  }

  /** Registers an action that drops about half of some payloads, in a step of its own. */
  public void onPressure(Runnable shrink) {
    shrinkers.add(shrink);
  }

  /** Counts bytes that are now cached; negative if they no longer are. */
  public void add(long change) {
    bytes += change;
    if (change > 0) {
      account.touch();
    }
  }
}
