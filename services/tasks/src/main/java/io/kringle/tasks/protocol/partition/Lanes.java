package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.Found;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem.Lane;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.tasks.messages.TaskItem.Pointer;
import io.kringle.tasks.messages.TaskMessage.NewTask;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Runs tasks that share an ordering key (a lane) one at a time. Only a lane's head is queued or
 * running; its followers are stored in arrival order, where no worker can get them. The change that
 * ends the head promotes the next task.
 *
 * <p>A change ends either the head of a lane or some of its followers, never both.
 */
record Lanes(CollectionView items) {

  /** The number of hash digits that identify a lane. Colliding lanes would act as one. */
  private static final int NAME = 16;

  private static String name(OpenTask task) {
    return name(task.task());
  }

  private static String name(NewTask task) {
    return Id.ofKey(task.lane()).toString().substring(0, NAME);
  }

  /** Returns the key of a task's lane, if it has one. */
  static Optional<String> key(NewTask task) {
    return task.lane().isEmpty() ? Optional.empty() : Optional.of(PartitionKeys.LANE + name(task));
  }

  /** Returns the number of a follower within its lane. */
  static long number(String followerKey) {
    return Long.parseLong(followerKey.substring(PartitionKeys.FOLLOWER.length() + NAME), 16);
  }

  /** Makes the dry run of {@link #leave}. */
  void prefetch(OpenTask task) {
    if (!task.task().lane().isEmpty()) {
      followers(task, "", 1);
      first(task);
    }
  }

  /** Adds a task to its lane, if any. Returns its key if it becomes a follower. */
  Optional<String> enter(WriteBatch draft, OpenTask task) {
    if (task.task().lane().isEmpty()) {
      return Optional.empty();
    }
    String lane = PartitionKeys.LANE + name(task);
    Optional<Lane> known = items.find(Lane.class, lane, draft);
    draft.put(lane, known.map(Lane::longer).orElseGet(() -> Lane.of(task.id())));
    if (known.isEmpty()) {
      return Optional.empty();
    }
    long number = known.get().next();
    String followerKey =
        PartitionKeys.FOLLOWER + name(task) + String.format(Locale.ROOT, "%016x", number);
    draft.put(followerKey, task);
    draft.put(PartitionKeys.FOLLOWER_POINTER + task.id(), new Pointer(followerKey));
    return Optional.of(followerKey);
  }

  /** Removes the head of a lane, and returns the promoted task, if any. */
  Optional<OpenTask> leave(WriteBatch draft, OpenTask task) {
    if (task.task().lane().isEmpty()) {
      return Optional.empty();
    }
    return pass(draft, task, followers(task, "", 1).stream().findFirst());
  }

  /**
   * Returns the followers of a lane's head in order, after {@code after} if that key is in the
   * lane.
   */
  List<Found<OpenTask>> followers(OpenTask task, String after, int limit) {
    String followerKey = PartitionKeys.FOLLOWER + name(task);
    return items.from(
        OpenTask.class,
        followerKey,
        after.startsWith(followerKey) ? after + "0" : followerKey,
        limit);
  }

  /** As {@link #leave}, for a draft that removes all followers before {@code next}. */
  Optional<OpenTask> pass(WriteBatch draft, OpenTask task, Optional<Found<OpenTask>> next) {
    if (task.task().lane().isEmpty()) {
      return Optional.empty();
    }
    String lane = PartitionKeys.LANE + name(task);
    if (next.isEmpty()) {
      draft.remove(lane);
      return Optional.empty();
    }
    OpenTask first = next.get().item();
    remove(draft, next.get());
    draft.put(PartitionKeys.TASK + first.id(), first);
    draft.put(
        lane,
        items
            .find(Lane.class, lane)
            .map(known -> known.turnOf(first.id()))
            .orElseGet(() -> Lane.of(first.id())));
    return Optional.of(first);
  }

  /** Returns the task with this id if it is a follower. */
  Optional<Found<OpenTask>> behind(String id) {
    return items
        .find(Pointer.class, PartitionKeys.FOLLOWER_POINTER + id)
        .map(Pointer::to)
        .flatMap(key -> items.find(OpenTask.class, key).map(task -> new Found<>(key, task)));
  }

  static void remove(WriteBatch draft, Found<OpenTask> task) {
    draft.remove(task.key());
    draft.remove(PartitionKeys.FOLLOWER_POINTER + task.item().id());
  }

  /** Returns the id of the head of the task's lane. */
  String first(OpenTask task) {
    return items.find(Lane.class, PartitionKeys.LANE + name(task)).map(Lane::first).orElse("");
  }
}
