package io.kringle.tasks.internal.shard;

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
 * The waiting tasks of a shard, and which of them is next. While tasks of all priorities are due,
 * of fifteen that are handed out eight have priority 0, four 1, two 2 and one 3. Those of one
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

  /** The lines that may have tasks, by their priorities; the one whose turn it is comes first. */
  private final List<Deque<TenantQueue>> turns = new ArrayList<>();

  /** How many of each priority may go before the others get their shares. */
  private final int[] left = SHARES.clone();

  /** No lines yet, with their tasks there. */
  FairQueue(TenantQueue.Source source) {
    this.source = source;
    for (int priority = 0; priority < SHARES.length; priority++) {
      turns.add(new ArrayDeque<>());
    }
  }

  /** There are tasks on the collection from this place on. */
  void discovered(String place) {
    enter(place, Optional.of(place));
  }

  /** A task waits that is on the collection, or on its way there. */
  void add(String place, TaskItem.Waiting task) {
    enter(place, Optional.empty()).add(place, task);
  }

  /** Puts back a task that never ran, together with the turn that its tenant and priority used. */
  void restore(String place, TaskItem.Waiting task) {
    TenantQueue line = enter(place, Optional.empty());
    line.add(place, task);
    int priority = ShardKeys.priority(place);
    turns.get(priority).removeLastOccurrence(line);
    turns.get(priority).addFirst(line);
    left[priority] = Math.min(SHARES[priority], left[priority] + 1);
  }

  /** Forgets all lines. */
  void clear() {
    byName.clear();
    turns.forEach(Deque::clear);
  }

  boolean contains(String line) {
    return byName.containsKey(line);
  }

  private TenantQueue enter(String place, Optional<String> first) {
    return byName.computeIfAbsent(
        ShardKeys.line(place),
        name -> {
          TenantQueue line = new TenantQueue(name, first, source);
          turns.get(ShardKeys.priority(place)).add(line);
          return line;
        });
  }

  /** A task waits no more. */
  void remove(String place) {
    Optional.ofNullable(byName.get(ShardKeys.line(place))).ifPresent(line -> line.remove(place));
  }

  /** Takes out the task that is next, if one is due. */
  Optional<CollectionView.Found<TaskItem.Waiting>> next() {
    Optional<CollectionView.Found<TaskItem.Waiting>> next = withinShares();
    if (next.isEmpty()) {
      System.arraycopy(SHARES, 0, left, 0, SHARES.length);
      next = withinShares();
    }
    return next;
  }

  private Optional<CollectionView.Found<TaskItem.Waiting>> withinShares() {
    for (int priority = 0; priority < SHARES.length; priority++) {
      if (left[priority] > 0) {
        Optional<CollectionView.Found<TaskItem.Waiting>> next = next(turns.get(priority));
        if (next.isPresent()) {
          left[priority]--;
          return next;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<CollectionView.Found<TaskItem.Waiting>> next(Deque<TenantQueue> lines) {
    for (int turn = lines.size(); turn > 0; turn--) {
      TenantQueue line = lines.removeFirst();
      boolean mayBeDue = line.from().filter(this::isDue).isPresent();
      // Only what may be due is read: a new leader has thousands of lines, and no time for all.
      Optional<String> first = mayBeDue ? line.first() : line.from();
      if (first.isEmpty()) {
        byName.remove(line.name);
      } else {
        lines.addLast(line);
        if (mayBeDue && isDue(first.get())) {
          return Optional.of(line.poll());
        }
      }
    }
    return Optional.empty();
  }

  private boolean isDue(String place) {
    return source.untilDue(place) <= 0;
  }

  /** How many there are. */
  int size() {
    return byName.size();
  }

  /** Returns whether a task is due. */
  boolean hasDue() {
    return byName.values().stream()
        .anyMatch(
            line ->
                line.from().filter(this::isDue).isPresent()
                    && line.first().filter(this::isDue).isPresent());
  }

  /** In how many milliseconds the next task is due at the earliest. */
  Optional<Long> untilDue() {
    return byName.values().stream()
        .flatMap(line -> line.from().stream())
        .map(source::untilDue)
        .min(Long::compare);
  }
}
