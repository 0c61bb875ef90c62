package io.kringle.store.protocol;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs one node's updates of each key one at a time, in order of arrival, so that they do not
 * conflict with each other. {@link Store#MAX_UPDATES} bounds all queues together.
 *
 * <p>Invariant: no queue is empty, and only its first update is running or about to start.
 */
final class UpdateQueues {
  private final Map<String, Set<OptimisticUpdate>> queues = new HashMap<>();
  private long arrivals;

  /** Returns the number of updates that have been added so far. */
  long arrivals() {
    return arrivals;
  }

  /** Adds an update, and returns whether it is the first in its queue. */
  boolean add(String key, OptimisticUpdate update) {
    arrivals++;
    Set<OptimisticUpdate> queue = queues.computeIfAbsent(key, none -> new LinkedHashSet<>());
    queue.add(update);
    return queue.size() == 1;
  }

  boolean hasWaiting(String key) {
    Set<OptimisticUpdate> queue = queues.get(key);
    return queue != null && queue.size() > 1;
  }

  /** Removes an update, and returns the next one if the removed update was the first. */
  Optional<OptimisticUpdate> remove(String key, OptimisticUpdate update) {
    Set<OptimisticUpdate> queue = queues.get(key);
    if (queue == null) {
      return Optional.empty();
    }
    boolean wasFirst = queue.iterator().next() == update;
    queue.remove(update);
    if (queue.isEmpty()) {
      queues.remove(key);
    }
    return wasFirst ? queue.stream().findFirst() : Optional.empty();
  }
}
