package io.kringle.services.internal;

import io.kringle.ring.Id;
import io.kringle.services.messages.TaskMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A queue consists of {@value #COUNT} shards, each of which is a shelf of its own: so as many nodes
 * hand out its tasks. The id of a task begins with the number of its shard.
 */
public final class Shards {
  /** So many shards has a queue, for ever: ids of tasks say which. */
  public static final int COUNT = TaskMessage.MOST_SHARD + 1;

  private static final Pattern ID = Pattern.compile("[0-7]-([0-7][0-9a-f]{25})");

  private Shards() {}

  /** The shelf of a shard. */
  public static Id shelf(String queue, int shard) {
    return ShelfKinds.QUEUE.shelf("queue/" + shard + "/" + queue);
  }

  /** All shelves of a queue, by the numbers of their shards. */
  public static List<Id> shelves(String queue) {
    List<Id> shelves = new ArrayList<>(COUNT);
    for (int shard = 0; shard < COUNT; shard++) {
      shelves.add(shelf(queue, shard));
    }
    return shelves;
  }

  /**
   * Where tasks with a unique key are, so that it is unique in the queue; those of a lane, so that
   * one leader knows their order; and a schedule.
   */
  public static int ofName(String key) {
    return Math.floorMod(Id.ofKey(key).hashCode(), COUNT);
  }

  /** The id of a task for callers. */
  public static String outer(int shard, String place) {
    return shard + "-" + place;
  }

  /** The same task to a caller, as of a shard. */
  public static TaskMessage.Accepted outer(int shard, TaskMessage.Accepted task) {
    return new TaskMessage.Accepted(outer(shard, task.id()), task.isNew());
  }

  /** The shard in the id of a task; -1 if it can be none. */
  public static int of(String id) {
    return ID.matcher(id).matches() ? id.charAt(0) - '0' : -1;
  }

  /** Whether this can be the id of a task within its shard. */
  public static boolean isInner(String id) {
    return of("0-" + id) == 0;
  }

  /** The id of a task within its shard. */
  public static String inner(String id) {
    return id.substring(2);
  }
}
