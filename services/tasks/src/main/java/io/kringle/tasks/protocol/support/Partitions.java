package io.kringle.tasks.protocol.support;

import io.kringle.KringleQueue;
import io.kringle.replication.CollectionKind;
import io.kringle.ring.Id;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Locates the partitions of a task queue. Each partition is an item collection with its own leader.
 * The first one also holds the layout and the schedules. A task id starts with its partition.
 */
public final class Partitions {
  /** The kind of the collections that hold tasks and schedules. The number is persisted. */
  public static final CollectionKind KIND = new CollectionKind(1);

  private static final Pattern ID = Pattern.compile("(0|[1-9][0-9]?)-[0-7][0-9a-f]{28}");

  private Partitions() {}

  public static Id collection(String queue, int partition) {
    return KIND.collection("queue/" + partition + "/" + queue);
  }

  /** Returns the number of the partition of a queue that has this collection. */
  public static int ofCollection(String queue, Id collection) {
    return find(queue, collection).orElse(0);
  }

  /** Returns the number of a partition; empty if the collection is not one of this queue. */
  public static OptionalInt find(String queue, Id collection) {
    // Internal queues have the same ids in another kind.
    Id id = KIND.collection(collection);
    return IntStream.range(0, KringleQueue.MAX_PARTITIONS)
        .filter(partition -> collection(queue, partition).equals(id))
        .findFirst();
  }

  /** Returns the partition of a lane or a unique key, so that one leader sees all of its tasks. */
  public static int ofName(String key, int partitions) {
    return Math.floorMod(Id.ofKey(key).hashCode(), partitions);
  }

  /** Returns the id by which callers know a task. */
  public static String externalId(int partition, String position) {
    return partition + "-" + position;
  }

  /** Returns the partition in a task id, or -1 if the id is malformed. */
  public static int ofTaskId(String id) {
    Matcher matcher = ID.matcher(id);
    int partition = matcher.matches() ? Integer.parseInt(matcher.group(1)) : -1;
    return partition < KringleQueue.MAX_PARTITIONS ? partition : -1;
  }

  public static boolean isLocalId(String id) {
    return ofTaskId("0-" + id) == 0;
  }

  /** Returns the id of a task within its partition. */
  public static String localId(String id) {
    return id.substring(id.indexOf('-') + 1);
  }
}
