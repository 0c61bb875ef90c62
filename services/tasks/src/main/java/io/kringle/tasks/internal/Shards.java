package io.kringle.tasks.internal;

import io.kringle.KringleQueue;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Id;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Names the partitions of a queue. Each partition, or shard, is an item collection with a leader of
 * its own. The first one also holds the layout and the schedules. A task id starts with its
 * partition.
 */
public final class Shards {
  /** The kind of the collections that hold tasks and schedules. The number is persisted. */
  public static final ItemCollections.Kind KIND = new ItemCollections.Kind(1);

  private static final Pattern ID = Pattern.compile("(0|[1-9][0-9]?)-[0-7][0-9a-f]{28}");

  private Shards() {}

  /** The collection of a shard. */
  public static Id collection(String queue, int shard) {
    return KIND.collection("queue/" + shard + "/" + queue);
  }

  /** Returns the number of the partition of a queue that has this collection. */
  public static int ofCollection(String queue, Id collection) {
    return IntStream.range(0, KringleQueue.MAX_PARTITIONS)
        .filter(shard -> collection(queue, shard).equals(collection))
        .findFirst()
        .orElse(0);
  }

  /** Returns the partition of a lane or a unique key, so that one leader sees all of its tasks. */
  public static int ofName(String key, int partitions) {
    return Math.floorMod(Id.ofKey(key).hashCode(), partitions);
  }

  /** The id of a task for callers. */
  public static String outer(int shard, String place) {
    return shard + "-" + place;
  }

  /** The shard in the id of a task; -1 if it can be none. */
  public static int of(String id) {
    Matcher matcher = ID.matcher(id);
    int shard = matcher.matches() ? Integer.parseInt(matcher.group(1)) : -1;
    return shard < KringleQueue.MAX_PARTITIONS ? shard : -1;
  }

  /** Whether this can be the id of a task within its shard. */
  public static boolean isInner(String id) {
    return of("0-" + id) == 0;
  }

  /** The id of a task within its shard. */
  public static String inner(String id) {
    return id.substring(id.indexOf('-') + 1);
  }
}
