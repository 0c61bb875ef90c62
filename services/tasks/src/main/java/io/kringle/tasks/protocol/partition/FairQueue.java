package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.TaskItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Picks a queue partition's next task by weighted round-robin. Priorities 0 to 3 are served in the
 * ratio 8:4:2:1, tenants of one priority take turns, and a tenant's tasks go by due time.
 *
 * <p>With {@code c} tenants in a priority, a tenant's first due task thus waits for at most 15 · c
 * others. A tenant's tasks with wall-clock times count as a separate tenant.
 *
 * <p>Invariant: every tenant queue before {@link #undiscovered} that has tasks is in memory. The
 * rest are only stored, and no task starts until a {@link QueueDiscovery} has found them all.
 */
final class FairQueue {
  private static final int[] SHARES = {8, 4, 2, 1};

  /** The assumed heap of a tenant queue without tasks. */
  private static final int QUEUE_BYTES = 320;

  /** Sorts after the name of every tenant queue, and after the rest of every position. */
  private static final String END = "~";

  private final TenantQueue.Source source;
  private final Map<String, TenantQueue> byName = new HashMap<>();

  /** The tenant queues that may have tasks, by priority, in round-robin order. */
  private final List<Deque<TenantQueue>> turns = new ArrayList<>();

  /** The remaining share of each priority in the current round. */
  private final int[] left = SHARES.clone();

  /** The undiscovered tenant queues that have received tasks; they count towards the limit. */
  private final Set<String> announced = new HashSet<>();

  private String undiscovered = END;
  private long cachedBytes;
  private boolean isStalled;

  FairQueue(TenantQueue.Source source) {
    this.source = source;
    for (int priority = 0; priority < SHARES.length; priority++) {
      turns.add(new ArrayDeque<>());
    }
  }

  /** Forgets all tenant queues, which must then be {@linkplain #discovered found} in order. */
  void beginDiscovery() {
    clear();
    undiscovered = "";
  }

  /** Adds the next tenant queue, given the position of its first stored task. */
  void discovered(String position) {
    String name = PartitionKeys.tenantQueue(position);
    undiscovered = name + END;
    announced.remove(name);
    enter(position, Optional.of(position));
  }

  void endDiscovery() {
    undiscovered = END;
    announced.clear();
  }

  boolean isDiscovering() {
    return !undiscovered.equals(END);
  }

  /** Returns a lower bound on the positions in the tenant queues that are not yet known. */
  String undiscovered() {
    return undiscovered;
  }

  /** Returns whether the discovery will find a task, so that it must not be added now. */
  private boolean leavesToDiscovery(String position) {
    boolean isAhead = position.compareTo(undiscovered) >= 0;
    if (isAhead) {
      announced.add(PartitionKeys.tenantQueue(position));
    }
    return isAhead;
  }

  /** Adds a waiting task that is stored or proposed. */
  void add(String position, TaskItem.OpenTask task) {
    if (!leavesToDiscovery(position)) {
      enter(position, Optional.empty()).add(position, task);
    }
  }

  /** Puts back a task that never ran, together with the turn that its tenant and priority used. */
  void restore(String position, TaskItem.OpenTask task) {
    if (leavesToDiscovery(position)) {
      return;
    }
    TenantQueue queue = enter(position, Optional.empty());
    queue.add(position, task);
    int priority = PartitionKeys.priority(position);
    turns.get(priority).removeLastOccurrence(queue);
    turns.get(priority).addFirst(queue);
    left[priority] = Math.min(SHARES[priority], left[priority] + 1);
  }

  long heapBytes() {
    return (long) QUEUE_BYTES * size();
  }

  long cachedBytes() {
    return cachedBytes;
  }

  void dropCached() {
    byName.values().forEach(TenantQueue::dropCache);
  }

  void clear() {
    cachedBytes = 0;
    byName.clear();
    turns.forEach(Deque::clear);
    endDiscovery();
  }

  boolean contains(String queue) {
    return byName.containsKey(queue) || announced.contains(queue);
  }

  private TenantQueue enter(String position, Optional<String> first) {
    return byName.computeIfAbsent(
        PartitionKeys.tenantQueue(position),
        name -> {
          TenantQueue queue = new TenantQueue(name, first, source, change -> cachedBytes += change);
          turns.get(PartitionKeys.priority(position)).add(queue);
          return queue;
        });
  }

  void remove(String position) {
    Optional.ofNullable(byName.get(PartitionKeys.tenantQueue(position)))
        .ifPresent(queue -> queue.remove(position));
  }

  /**
   * Makes {@link #untilDue} exact again after tasks were removed that only the disk held, and
   * forgets the empty tenant queues. Returns false if that has to wait for the disk.
   */
  boolean refresh() {
    boolean isExact = !isDiscovering();
    for (Deque<TenantQueue> queues : turns) {
      for (TenantQueue queue : queues) {
        isExact = isExact && (queue.from().filter(this::isDue).isEmpty() || queue.findFirst());
      }
      queues.removeIf(queue -> queue.from().isEmpty());
    }
    byName.values().removeIf(queue -> queue.from().isEmpty());
    return isExact;
  }

  /** Removes the next task; empty if none is due, or the queue {@linkplain #isStalled stalls}. */
  Optional<CollectionView.Found<TaskItem.OpenTask>> next() {
    isStalled = isDiscovering();
    Optional<CollectionView.Found<TaskItem.OpenTask>> next = withinShares();
    if (next.isEmpty() && !isStalled) {
      System.arraycopy(SHARES, 0, left, 0, SHARES.length);
      next = withinShares();
    }
    return next;
  }

  /**
   * Returns whether the latest {@link #next} found its task, or a tenant queue, on disk. No other
   * task overtakes that one, so the order does not depend on the cache.
   */
  boolean isStalled() {
    return isStalled;
  }

  private Optional<CollectionView.Found<TaskItem.OpenTask>> withinShares() {
    for (int priority = 0; priority < SHARES.length && !isStalled; priority++) {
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
      // Reads only queues that may be due: a new leader may have thousands of them.
      Optional<String> first = mayBeDue ? queue.first() : queue.from();
      if (first.isEmpty()) {
        byName.remove(queue.name);
      } else if (!mayBeDue || !isDue(first.get())) {
        queues.addLast(queue);
      } else if (queue.isFirstLoaded()) {
        queues.addLast(queue);
        return queue.poll();
      } else {
        queues.addFirst(queue);
        isStalled = true;
        break;
      }
    }
    return Optional.empty();
  }

  private boolean isDue(String position) {
    return source.untilDue(position) <= 0;
  }

  int size() {
    return byName.size() + announced.size();
  }

  boolean hasDue() {
    return byName.values().stream()
        .anyMatch(queue ->
            queue.from().filter(this::isDue).isPresent()
                && queue.first().filter(this::isDue).isPresent());
  }

  /** Returns a lower bound on the milliseconds until the next task is due. */
  Optional<Long> untilDue() {
    return byName.values().stream()
        .flatMap(queue -> queue.from().stream())
        .map(source::untilDue)
        .min(Long::compare);
  }

  /** Returns whether the task at a position is among the waiting tasks in memory. */
  boolean isWaiting(String position) {
    TenantQueue queue = byName.get(PartitionKeys.tenantQueue(position));
    return queue != null && queue.contains(position);
  }
}
