package io.kringle.tasks.internal.partition;

import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Has the tasks of a lane run one after the other. Only the first of a lane waits in the lines, or
 * is run; the others stand behind it on the collection, in the order in which they came, where no
 * worker can be given them. The change that ends the first puts the next one in its position.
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

  private static String name(TaskItem.OpenTask task) {
    return Id.ofKey(task.task().lane()).toString().substring(0, NAME);
  }

  /** Whether a task that comes now may wait in the lines; if not, it followerKey behind another. */
  boolean enter(CollectionView.WriteBatch draft, TaskItem.OpenTask task) {
    if (task.task().lane().isEmpty()) {
      return true;
    }
    String lane = PartitionKeys.LANE + name(task);
    Optional<TaskItem.Lane> known = items.find(TaskItem.Lane.class, lane, draft);
    draft.put(lane, known.map(TaskItem.Lane::longer).orElseGet(() -> TaskItem.Lane.of(task.id())));
    if (known.isPresent()) {
      long number = known.get().next();
      String followerKey =
          PartitionKeys.FOLLOWER + name(task) + String.format(Locale.ROOT, "%016x", number);
      draft.put(followerKey, task);
      draft.put(PartitionKeys.FOLLOWER_POINTER + task.id(), new TaskItem.Pointer(followerKey));
    }
    return known.isEmpty();
  }

  /** The first task of its lane has its outcome. Returns the one that has its turn now, if any. */
  Optional<TaskItem.OpenTask> leave(CollectionView.WriteBatch draft, TaskItem.OpenTask task) {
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
  List<CollectionView.Found<TaskItem.OpenTask>> followers(
      TaskItem.OpenTask task, String after, int limit) {
    String followerKey = PartitionKeys.FOLLOWER + name(task);
    return items.from(
        TaskItem.OpenTask.class,
        followerKey,
        after.startsWith(followerKey) ? after + "0" : followerKey,
        limit);
  }

  /** As {@link #leave}, for a draft that removes all followers before {@code next}. */
  Optional<TaskItem.OpenTask> pass(
      CollectionView.WriteBatch draft,
      TaskItem.OpenTask task,
      Optional<CollectionView.Found<TaskItem.OpenTask>> next) {
    if (task.task().lane().isEmpty()) {
      return Optional.empty();
    }
    String lane = PartitionKeys.LANE + name(task);
    if (next.isEmpty()) {
      draft.remove(lane);
      return Optional.empty();
    }
    TaskItem.OpenTask first = next.get().item();
    remove(draft, next.get());
    draft.put(PartitionKeys.TASK + first.id(), first);
    draft.put(
        lane,
        items
            .find(TaskItem.Lane.class, lane)
            .map(known -> known.turnOf(first.id()))
            .orElseGet(() -> TaskItem.Lane.of(first.id())));
    return Optional.of(first);
  }

  /** The task with this id, if it followerKey behind another. */
  Optional<CollectionView.Found<TaskItem.OpenTask>> behind(String id) {
    return items
        .find(TaskItem.Pointer.class, PartitionKeys.FOLLOWER_POINTER + id)
        .map(TaskItem.Pointer::to)
        .flatMap(
            key ->
                items
                    .find(TaskItem.OpenTask.class, key)
                    .map(task -> new CollectionView.Found<>(key, task)));
  }

  /** A task followerKey behind others no more. */
  static void remove(
      CollectionView.WriteBatch draft, CollectionView.Found<TaskItem.OpenTask> task) {
    draft.remove(task.key());
    draft.remove(PartitionKeys.FOLLOWER_POINTER + task.item().id());
  }

  /** The id of the task that this one waits for. */
  String first(TaskItem.OpenTask task) {
    return items
        .find(TaskItem.Lane.class, PartitionKeys.LANE + name(task))
        .map(TaskItem.Lane::first)
        .orElse("");
  }
}
