package io.kringle.replication;

import io.kringle.ring.Id;
import java.util.Collections;
import java.util.NavigableMap;

/**
 * How far a watch has come, such that any node can continue it.
 *
 * @param indexes for the first id of each range, the log index up to which the watcher has all its
 *     changes; empty if the watch must start over
 */
public record WatchPosition(NavigableMap<Id, Long> indexes) {
  /** Beyond this many ranges, as in a large ring, a watch starts over. */
  public static final int MAX_RANGES = 64;

  public static final WatchPosition START = new WatchPosition(Collections.emptyNavigableMap());

  public boolean isStart() {
    return indexes.isEmpty();
  }
}
