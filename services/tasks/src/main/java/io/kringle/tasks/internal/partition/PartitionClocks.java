package io.kringle.tasks.internal.partition;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import java.util.Map;

/**
 * The clocks of the partitions that this node leads or has led, the last {@value #MAX_CLOCKS}. A
 * partition counts by the clock of its arc; but merged arcs go on from the earlier time of both,
 * which may be hours back. The partition then stays ahead of its arc by as much, or its tasks would
 * be due no more.
 *
 * <p>Invariant: from one change of a partition to the next its time does not fall, and rises by no
 * more than has passed. So a new term goes on from the time of the last change, or from the time
 * that this node has counted to since that very change.
 */
public final class PartitionClocks {
  private static final int MAX_CLOCKS = 4_096;

  private final ItemCollections collections;
  private final Map<Id, Clock> latest = new BoundedMap<>(MAX_CLOCKS);

  /** No partition was led yet. */
  public PartitionClocks(ItemCollections collections) {
    this.collections = collections;
  }

  /** The clock for a new term of a partition, on which this metadata lies. */
  Clock begin(Id collection, TaskItem.Metadata stored) {
    Clock before = latest.remove(collection);
    long reached = before != null && before.stored.equals(stored) ? before.reached : stored.time();
    Clock clock = new Clock(collection, stored, reached);
    latest.put(collection, clock);
    return clock;
  }

  /** The time of one partition in one term, in milliseconds. */
  final class Clock {
    private final Id collection;
    private final long ahead;
    private TaskItem.Metadata stored;
    private long reached;

    private Clock(Id collection, TaskItem.Metadata stored, long reached) {
      this.collection = collection;
      this.stored = stored;
      this.reached = reached;
      this.ahead = Math.max(stored.ahead(), reached - collections.time(collection));
    }

    long now() {
      reached = Math.max(reached, collections.time(collection) + ahead);
      return reached;
    }

    /** A metadata as it is to go along with a change. */
    TaskItem.Metadata stamp(TaskItem.Metadata metadata) {
      return metadata.at(now(), ahead);
    }

    /** The metadata on the collection, or on its way there. */
    TaskItem.Metadata stored() {
      return stored;
    }

    void store(TaskItem.Metadata metadata) {
      stored = metadata;
    }
  }
}
