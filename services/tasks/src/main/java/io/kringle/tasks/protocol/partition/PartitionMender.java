package io.kringle.tasks.protocol.partition;

import static io.kringle.tasks.protocol.partition.PartitionKeys.CLAIM;
import static io.kringle.tasks.protocol.partition.PartitionKeys.EXPIRING;
import static io.kringle.tasks.protocol.partition.PartitionKeys.FOLLOWER;
import static io.kringle.tasks.protocol.partition.PartitionKeys.FOLLOWER_POINTER;
import static io.kringle.tasks.protocol.partition.PartitionKeys.LANE;
import static io.kringle.tasks.protocol.partition.PartitionKeys.METADATA;
import static io.kringle.tasks.protocol.partition.PartitionKeys.MOVED;
import static io.kringle.tasks.protocol.partition.PartitionKeys.OUTCOME;
import static io.kringle.tasks.protocol.partition.PartitionKeys.TASK;
import static io.kringle.tasks.protocol.partition.PartitionKeys.UNIQUE;

import io.kringle.replication.IncompleteItems;
import io.kringle.tasks.messages.QueueItem.Metadata;
import io.kringle.tasks.messages.TaskItem.Claim;
import io.kringle.tasks.messages.TaskItem.Lane;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.tasks.messages.TaskItem.Pointer;
import io.kringle.tasks.messages.TaskItem.TaskOutcome;
import java.util.Optional;

/**
 * Rebuilds the count, the lanes and the pointers of a queue partition from the tasks that an
 * incomplete replica has left. Otherwise a new task could wait forever behind a lost one, or be
 * taken for its duplicate.
 *
 * <p>Invariant: every stored task without an outcome is open afterwards, exactly once, and not
 * dead.
 */
final class PartitionMender {
  /** Skips the sequence numbers of tasks that are newer than the metadata. */
  private static final long SKIPPED_NUMBERS = 1 << 28;

  private final IncompleteItems items;
  private long open;

  private PartitionMender(IncompleteItems items) {
    this.items = items;
  }

  static void mend(IncompleteItems items) {
    PartitionMender mender = new PartitionMender(items);
    items.retainPairs(PartitionKeys.SCHEDULE, PartitionKeys.SCHEDULE_BODY);
    items.retainPairs(PartitionKeys.DEAD, PartitionKeys.DEAD_TASK);
    items.retain(PartitionKeys.OUTPUT, mender::hasOutcome);
    items.forEach(OpenTask.class, TASK, mender::queued);
    items.forEach(
        OpenTask.class, FOLLOWER, (rest, task) -> mender.following(FOLLOWER + rest, task));
    items.forEach(
        TaskOutcome.class,
        OUTCOME,
        (id, outcome) -> mender.reserve(outcome.unique(), new Pointer(id)));
    mender.removeDanglingReferences();
    mender.recount();
  }

  private boolean hasOutcome(String id) {
    return items.has(OUTCOME + id) || items.has(PartitionKeys.OLD_OUTCOME + id);
  }

  private void queued(String position, OpenTask task) {
    String id = task.id();
    if (hasOutcome(id) || !positionOf(id).orElse(position).equals(position)) {
      items.remove(TASK + position);
      return;
    }
    count(task);
    if (position.equals(id)) {
      items.remove(MOVED + id);
    } else {
      items.put(MOVED + id, new Pointer(position));
    }
    Lanes.key(task.task())
        .filter(lane -> !hasHead(lane))
        .ifPresent(lane -> items.put(lane, lane(lane, id).turnOf(id)));
  }

  /** Followers come in the order of their lane, so the first replaces a head that is gone. */
  private void following(String key, OpenTask task) {
    String id = task.id();
    String lane = Lanes.key(task.task()).orElseThrow();
    if (hasOutcome(id) || positionOf(id).isPresent() || !followerKey(id).orElse(key).equals(key)) {
      items.remove(key);
    } else if (hasHead(lane)) {
      count(task);
      items.put(FOLLOWER_POINTER + id, new Pointer(key));
      items.put(lane, lane(lane, id).including(Lanes.number(key)));
    } else {
      items.remove(key);
      items.put(TASK + id, task);
      queued(id, task);
    }
  }

  private void count(OpenTask task) {
    open++;
    items.remove(PartitionKeys.DEAD + task.id());
    items.remove(PartitionKeys.DEAD_TASK + task.id());
    reserve(PartitionKeys.unique(task.task()), new Pointer(task.id(), task.task().fingerprint()));
  }

  private void reserve(Optional<String> unique, Pointer holder) {
    // The expiry of an earlier holder would release the key.
    unique.ifPresent(key -> items.remove(EXPIRING + key));
    unique.filter(key -> !isReserved(key)).ifPresent(key -> items.put(key, holder));
  }

  private boolean isReserved(String unique) {
    return items.find(Pointer.class, unique).filter(this::isHolder).isPresent();
  }

  private Lane lane(String key, String head) {
    return items.find(Lane.class, key).orElseGet(() -> Lane.of(head));
  }

  private boolean hasHead(String lane) {
    return items.find(Lane.class, lane).flatMap(known -> positionOf(known.first())).isPresent();
  }

  private Optional<String> positionOf(String id) {
    return items
        .find(Pointer.class, MOVED + id)
        .map(Pointer::to)
        .filter(position -> isAt(TASK + position, id))
        .or(() -> Optional.of(id).filter(position -> isAt(TASK + position, id)))
        .filter(position -> !hasOutcome(id));
  }

  private Optional<String> followerKey(String id) {
    return items
        .find(Pointer.class, FOLLOWER_POINTER + id)
        .map(Pointer::to)
        .filter(key -> isAt(key, id));
  }

  private boolean isAt(String key, String id) {
    return items.find(OpenTask.class, key).filter(task -> task.id().equals(id)).isPresent();
  }

  private void removeDanglingReferences() {
    items.retain(MOVED, id -> positionOf(id).isPresent());
    items.retain(FOLLOWER_POINTER, id -> followerKey(id).isPresent());
    items.retain(LANE, name -> hasHead(LANE + name));
    items.retain(
        CLAIM,
        id -> items.find(Claim.class, CLAIM + id).map(Claim::position).equals(positionOf(id)));
    items.retain(UNIQUE, key -> isReserved(UNIQUE + key) || items.has(EXPIRING + UNIQUE + key));
    items.retain(EXPIRING + UNIQUE, key -> items.has(UNIQUE + key));
  }

  private boolean isHolder(Pointer task) {
    return positionOf(task.to()).isPresent()
        || followerKey(task.to()).isPresent()
        || items
            .find(TaskOutcome.class, OUTCOME + task.to())
            .flatMap(TaskOutcome::unique)
            .isPresent();
  }

  private void recount() {
    Metadata old = items.find(Metadata.class, METADATA).orElse(Metadata.NONE);
    items.put(
        METADATA,
        old.plusOpen(open - old.open())
            .stamped(old.sequence() + SKIPPED_NUMBERS, old.time(), old.ahead()));
  }
}
