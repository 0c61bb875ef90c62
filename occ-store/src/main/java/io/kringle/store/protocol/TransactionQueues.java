package io.kringle.store.protocol;

import io.kringle.common.DeferredCalls;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lets one node's transactions that have conflicted repeat one at a time for each key, in order of
 * arrival. Otherwise they would all compete at the leaders, and most repetitions would be in vain.
 * {@link TransactionLoad#MAX_RUNNING} bounds all queues together.
 *
 * <p>Invariant: no queue is empty. A place joins all its queues at once, so all queues agree on the
 * order, and the oldest place is first in each of its own.
 */
final class TransactionQueues {
  private final Map<String, Set<Place>> queues = new HashMap<>();
  private final DeferredCalls later;

  /** The place of one transaction in the queues of its keys. */
  final class Place {
    private final Set<String> keys;
    private final Runnable start;
    private boolean hasStarted;
    private boolean hasLeft;

    private Place(Set<String> keys, Runnable start) {
      this.keys = new LinkedHashSet<>(keys);
      this.start = start;
    }

    boolean covers(Set<String> wanted) {
      return !hasLeft && keys.containsAll(wanted);
    }

    /** Starts in a later step, so that a long queue does not become a deep recursion. */
    private void startIfFirst() {
      if (!hasStarted && keys.stream().allMatch(key -> first(key).orElseThrow().equals(this))) {
        hasStarted = true;
        later.add(start);
      }
    }

    /** Leaves all queues. Idempotent. */
    void leave() {
      if (!hasLeft) {
        hasLeft = true;
        keys.forEach(
            key ->
                queues.computeIfPresent(
                    key, (same, queue) -> queue.remove(this) && queue.isEmpty() ? null : queue));
        keys.forEach(key -> first(key).ifPresent(Place::startIfFirst));
      }
    }
  }

  TransactionQueues(DeferredCalls later) {
    this.later = later;
  }

  /** Runs {@code start} once the transaction is the first at all its keys. */
  Place join(Set<String> keys, Runnable start) {
    Place place = new Place(keys, start);
    keys.forEach(key -> queues.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(place));
    place.startIfFirst();
    return place;
  }

  private Optional<Place> first(String key) {
    return Optional.ofNullable(queues.get(key)).map(queue -> queue.iterator().next());
  }
}
