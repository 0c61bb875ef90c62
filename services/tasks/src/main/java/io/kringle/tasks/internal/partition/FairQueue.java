package io.kringle.tasks.internal.partition;

import io.kringle.replication.collection.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The waiting tasks of a partition, and which of them is next. While tasks of all priorities are
 * due, of fifteen that are handed out eight have priority 0, four 1, two 2 and one 3. Those of one
 * priority go by tenants, which take turns; those of one tenant by when they are due.
 *
 * <p>So with {@code c} tenants in a priority, a task that is due and the first of its tenant is
 * next after 15 · c others at the most. The tasks of a tenant that are due at times of day have
 * their own turn, and count as another tenant.
 */
final class FairQueue {
  private static final int[] SHARES = {8, 4, 2, 1};

  private final TenantQueue.Source source;
  private final Map<String, TenantQueue> byName = new HashMap<>();

  /** The queues that may have tasks, by their priorities; the one whose turn it is comes first. */
  private final List<Deque<TenantQueue>> turns = new ArrayList<>();

  /** How many of each priority may go before the others get their shares. */
  private final int[] left = SHARES.clone();

  /** No queues yet, with their tasks there. */
  FairQueue(TenantQueue.Source source) {
    this.source = source;
    for (int priority = 0; priority < SHARES.length; priority++) {
      turns.add(new ArrayDeque<>());
    }
  }

  /** There are tasks on the collection from this position on. */
  void discovered(String position) {
    enter(position, Optional.of(position));
  }

  /** A task waits that is on the collection, or on its way there. */
  void add(String position, TaskItem.OpenTask task) {
    enter(position, Optional.empty()).add(position, task);
  }

  /** Puts back a task that never ran, together with the turn that its tenant and priority used. */
  void restore(String position, TaskItem.OpenTask task) {
    TenantQueue queue = enter(position, Optional.empty());
    queue.add(position, task);
    int priority = PartitionKeys.priority(position);
    turns.get(priority).removeLastOccurrence(queue);
    turns.get(priority).addFirst(queue);
    left[priority] = Math.min(SHARES[priority], left[priority] + 1);
  }

  /** Forgets all queues. */
  void clear() {
    byName.clear();
    turns.forEach(Deque::clear);
  }

  boolean contains(String queue) {
    return byName.containsKey(queue);
  }

  private TenantQueue enter(String position, Optional<String> first) {
    return byName.computeIfAbsent(
        PartitionKeys.tenantQueue(position),
        name -> {
          TenantQueue queue = new TenantQueue(name, first, source);
          turns.get(PartitionKeys.priority(position)).add(queue);
          return queue;
        });
  }

  /** A task waits no more. */
  void remove(String position) {
    Optional.ofNullable(byName.get(PartitionKeys.tenantQueue(position)))
        .ifPresent(queue -> queue.remove(position));
  }

  /** Takes out the task that is next, if one is due. */
  Optional<CollectionView.Found<TaskItem.OpenTask>> next() {
    Optional<CollectionView.Found<TaskItem.OpenTask>> next = withinShares();
    if (next.isEmpty()) {
      System.arraycopy(SHARES, 0, left, 0, SHARES.length);
      next = withinShares();
    }
    return next;
  }

  private Optional<CollectionView.Found<TaskItem.OpenTask>> withinShares() {
    for (int priority = 0; priority < SHARES.length; priority++) {
      if (left[priority] > 0) {
        Optional<CollectionView.Found<TaskItem.OpenTask>> next = next(turns.get(priority));
        if (next.isPresent()) {
          left[priority]--;
          return next;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<CollectionView.Found<TaskItem.OpenTask>> next(Deque<TenantQueue> queues) {
    for (int turn = queues.size(); turn > 0; turn--) {
      TenantQueue queue = queues.removeFirst();
      boolean mayBeDue = queue.from().filter(this::isDue).isPresent();
      // Only what may be due is read: a new leader has thousands of queues, and no time for all.
      Optional<String> first = mayBeDue ? queue.first() : queue.from();
      if (first.isEmpty()) {
        byName.remove(queue.name);
      } else {
        queues.addLast(queue);
        if (mayBeDue && isDue(first.get())) {
          return Optional.of(queue.poll());
        }
      }
    }
    return Optional.empty();
  }

  private boolean isDue(String position) {
    return source.untilDue(position) <= 0;
  }

  /** How many there are. */
  int size() {
    return byName.size();
  }

  /** Returns whether a task is due. */
  boolean hasDue() {
    return byName.values().stream()
        .anyMatch(
            queue ->
                queue.from().filter(this::isDue).isPresent()
                    && queue.first().filter(this::isDue).isPresent());
  }

  /** In how many milliseconds the next task is due at the earliest. */
  Optional<Long> untilDue() {
    return byName.values().stream()
        .flatMap(queue -> queue.from().stream())
        .map(source::untilDue)
        .min(Long::compare);
  }
}
