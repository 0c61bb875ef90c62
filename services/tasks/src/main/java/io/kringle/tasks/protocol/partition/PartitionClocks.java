package io.kringle.tasks.protocol.partition;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.QueueItem;
import java.util.Map;

/**
 * Keeps the clock of a queue partition from going backwards. It remembers the last {@link
 * #MAX_CLOCKS} partitions that this node has led. A partition follows its arc's clock, but merged
 * arcs continue from the earlier of their times, which may be hours back. The partition then keeps
 * an offset from the arc, so that due tasks stay due.
 *
 * <p>Invariant: between two changes, a partition's time never decreases, and advances by no more
 * than the elapsed time. A new term therefore continues from the time of the last change, or from
 * the time that this node has reached since that same change.
 */
public final class PartitionClocks {
  private static final int MAX_CLOCKS = 4_096;

  private final Map<Id, Clock> latest = new BoundedMap<>(MAX_CLOCKS);

  /** Returns the clock for a new term of a partition with this stored metadata. */
  Clock begin(Id collection, QueueItem.Metadata stored, long arcTime) {
    Clock before = latest.remove(collection);
    long reached = before != null && before.stored.equals(stored) ? before.reached : stored.time();
    Clock clock = new Clock(stored, reached, arcTime);
    latest.put(collection, clock);
    return clock;
  }

  /** The time of one partition in one term, in milliseconds. */
  static final class Clock {
    final long ahead;
    private QueueItem.Metadata stored;
    private long reached;

    private Clock(QueueItem.Metadata stored, long reached, long arcTime) {
      this.stored = stored;
      this.reached = reached;
      this.ahead = Math.max(stored.ahead(), reached - arcTime);
    }

    long now(long arcTime) {
      reached = Math.max(reached, arcTime + ahead);
      return reached;
    }

    /** Returns the metadata with a sequence number, and the current time and offset. */
    QueueItem.Metadata stamp(QueueItem.Metadata metadata, long sequence, long arcTime) {
      return metadata.stamped(sequence, now(arcTime), ahead);
    }

    QueueItem.Metadata stored() {
      return stored;
    }

    void store(QueueItem.Metadata metadata) {
      stored = metadata;
    }
  }
}
