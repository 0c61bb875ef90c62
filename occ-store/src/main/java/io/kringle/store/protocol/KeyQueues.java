package io.kringle.store.protocol;

import io.kringle.common.DeferredCalls;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs one node's updates, or its repetitions of transactions, one at a time for each key, in order
 * of arrival. Otherwise they would all compete at the leaders, and most attempts would be in vain.
 * {@link Store#MAX_UPDATES} or {@link TransactionLoad#MAX_RUNNING} bounds all queues together.
 *
 * <p>Invariants: no queue is empty. A place joins all its queues at once, so all queues agree on
 * the order, and the oldest place is first in each of its own. A place starts at most once, and not
 * after it has left.
 *
 * @param <T> what a place passes on to those that it lets start
 */
final class KeyQueues<T> {
  private final Map<String, Set<Place>> queues = new HashMap<>();
  private final DeferredCalls later;
  private long arrivals;

  /** The place of one update or transaction in the queues of its keys. */
  final class Place {
    private final Set<String> keys;
    private final Consumer<Optional<T>> start;
    private boolean hasStarted;
    private boolean hasLeft;

    private Place(Set<String> keys, Consumer<Optional<T>> start) {
      this.keys = new LinkedHashSet<>(keys);
      this.start = start;
    }

    boolean covers(Set<String> wanted) {
      return !hasLeft && keys.containsAll(wanted);
    }

    private boolean isFirst() {
      return keys.stream().allMatch(key -> first(key).orElseThrow().equals(this));
    }

    /** Starts in a later step, so that a long queue does not become a deep recursion. */
    private void startIfFirst(Optional<T> passedOn) {
      if (!hasStarted && isFirst()) {
        hasStarted = true;
        later.add(() -> {
          if (!hasLeft) {
            start.accept(passedOn);
          }
        });
      }
    }

    /** Leaves all queues. Idempotent. */
    void leave(Optional<T> passedOn) {
      if (!hasLeft) {
        hasLeft = true;
        keys.forEach(key ->
            queues.computeIfPresent(
                key, (same, queue) -> queue.remove(this) && queue.isEmpty() ? null : queue));
        keys.forEach(key -> first(key).ifPresent(next -> next.startIfFirst(passedOn)));
      }
    }
  }

  KeyQueues(DeferredCalls later) {
    this.later = later;
  }

  /** Runs {@code start} once the new place is the first at all its keys, perhaps in this call. */
  Place join(Set<String> keys, Consumer<Optional<T>> start) {
    arrivals++;
    Place place = new Place(keys, start);
    keys.forEach(key -> queues.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(place));
    if (place.isFirst()) {
      place.hasStarted = true;
      start.accept(Optional.empty());
    }
    return place;
  }

  /** Returns the number of places that have joined so far. */
  long arrivals() {
    return arrivals;
  }

  /** Returns the number of places at a key, including the first. */
  int size(String key) {
    return queues.getOrDefault(key, Collections.emptySet()).size();
  }

  private Optional<Place> first(String key) {
    return Optional.ofNullable(queues.get(key)).map(queue -> queue.iterator().next());
  }
}
