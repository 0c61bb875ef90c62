package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Has the tasks of a lane run one after the other. Only the first of a lane waits in the lines, or
 * is run; the others stand behind it on the collection, in the order in which they came, where no
 * worker can be given them. The change that ends the first puts the next one in its place.
 *
 * <p>A change ends at most one task of a lane, as only its first can end, or be cancelled alone.
 */
final class Lanes {
  /** So much of its hash tells a lane from others; two that had the same would be one lane. */
  private static final int NAME = 16;

  private final CollectionView items;

  Lanes(CollectionView items) {
    this.items = items;
  }

  private static String name(TaskItem.Waiting task) {
    return Id.ofKey(task.task().lane()).toString().substring(0, NAME);
  }

  /** Whether a task that comes now may wait in the lines; if not, it stands behind another. */
  boolean enter(CollectionView.WriteBatch draft, TaskItem.Waiting task) {
    if (task.task().lane().isEmpty()) {
      return true;
    }
    String lane = ShardKeys.LANE + name(task);
    Optional<TaskItem.Lane> known = items.find(TaskItem.Lane.class, lane, draft);
    draft.put(lane, known.map(TaskItem.Lane::longer).orElseGet(() -> TaskItem.Lane.of(task.id())));
    if (known.isPresent()) {
      long number = known.get().next();
      String stands = ShardKeys.STANDS + name(task) + String.format(Locale.ROOT, "%016x", number);
      draft.put(stands, task);
      draft.put(ShardKeys.BEHIND + task.id(), new TaskItem.Pointer(stands));
    }
    return known.isEmpty();
  }

  /** The first task of its lane has its outcome. Returns the one that has its turn now, if any. */
  Optional<TaskItem.Waiting> leave(CollectionView.WriteBatch draft, TaskItem.Waiting task) {
    if (task.task().lane().isEmpty()) {
      return Optional.empty();
    }
    return pass(draft, task, followers(task, "", 1).stream().findFirst());
  }

  /**
   * Returns the tasks behind the first of a lane, in order.
   *
   * @param after a key at which to continue; ignored if it belongs to another lane
   */
  List<CollectionView.Found<TaskItem.Waiting>> followers(
      TaskItem.Waiting task, String after, int limit) {
    String stands = ShardKeys.STANDS + name(task);
    return items.from(
        TaskItem.Waiting.class, stands, after.startsWith(stands) ? after + "0" : stands, limit);
  }

  /** As {@link #leave}, for a draft that removes all followers before {@code next}. */
  Optional<TaskItem.Waiting> pass(
      CollectionView.WriteBatch draft,
      TaskItem.Waiting task,
      Optional<CollectionView.Found<TaskItem.Waiting>> next) {
    if (task.task().lane().isEmpty()) {
      return Optional.empty();
    }
    String lane = ShardKeys.LANE + name(task);
    if (next.isEmpty()) {
      draft.remove(lane);
      return Optional.empty();
    }
    TaskItem.Waiting first = next.get().item();
    remove(draft, next.get());
    draft.put(ShardKeys.TASK + first.id(), first);
    draft.put(
        lane,
        items
            .find(TaskItem.Lane.class, lane)
            .map(known -> known.turnOf(first.id()))
            .orElseGet(() -> TaskItem.Lane.of(first.id())));
    return Optional.of(first);
  }

  /** The task with this id, if it stands behind another. */
  Optional<CollectionView.Found<TaskItem.Waiting>> behind(String id) {
    return items
        .find(TaskItem.Pointer.class, ShardKeys.BEHIND + id)
        .map(TaskItem.Pointer::to)
        .flatMap(
            key ->
                items
                    .find(TaskItem.Waiting.class, key)
                    .map(task -> new CollectionView.Found<>(key, task)));
  }

  /** A task stands behind others no more. */
  static void remove(CollectionView.WriteBatch draft, CollectionView.Found<TaskItem.Waiting> task) {
    draft.remove(task.key());
    draft.remove(ShardKeys.BEHIND + task.item().id());
  }

  /** The id of the task that this one waits for. */
  String first(TaskItem.Waiting task) {
    return items
        .find(TaskItem.Lane.class, ShardKeys.LANE + name(task))
        .map(TaskItem.Lane::first)
        .orElse("");
  }
}
