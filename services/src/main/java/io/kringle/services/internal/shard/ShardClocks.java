package io.kringle.services.internal.shard;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Id;
import io.kringle.services.messages.TaskItem;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The clocks of the shards that this node leads or has led, the last {@value #MOST}. A shard counts
 * by the clock of its arc; but merged arcs go on from the earlier time of both, which may be hours
 * back. The shard then stays ahead of its arc by as much, or its tasks would be due no more.
 *
 * <p>Invariant: from one change of a shard to the next its time does not fall, and rises by no more
 * than has passed. So a new term goes on from the time of the last change, or from the time that
 * this node has counted to since that very change.
 */
public final class ShardClocks {
  private static final int MOST = 4_096;

  private final ItemCollections shelves;
  private final Map<Id, Clock> latest = new LinkedHashMap<>();

  /** No shard was led yet. */
  public ShardClocks(ItemCollections shelves) {
    this.shelves = shelves;
  }

  /** The clock for a new term of a shard, on which this tally lies. */
  Clock begin(Id shelf, TaskItem.Tally stored) {
    Clock before = latest.remove(shelf);
    long reached = before != null && before.stored.equals(stored) ? before.reached : stored.time();
    Clock clock = new Clock(shelf, stored, reached);
    latest.put(shelf, clock);
    if (latest.size() > MOST) {
      latest.remove(latest.keySet().iterator().next());
    }
    return clock;
  }

  /** The time of one shard in one term, in milliseconds. */
  final class Clock {
    private final Id shelf;
    private final long ahead;
    private TaskItem.Tally stored;
    private long reached;

    private Clock(Id shelf, TaskItem.Tally stored, long reached) {
      this.shelf = shelf;
      this.stored = stored;
      this.reached = reached;
      this.ahead = Math.max(stored.ahead(), reached - shelves.time(shelf));
    }

    long now() {
      reached = Math.max(reached, shelves.time(shelf) + ahead);
      return reached;
    }

    /** A tally as it is to go along with a change. */
    TaskItem.Tally stamp(TaskItem.Tally tally) {
      return tally.at(now(), ahead);
    }

    /** The tally on the shelf, or on its way there. */
    TaskItem.Tally stored() {
      return stored;
    }

    void store(TaskItem.Tally tally) {
      stored = tally;
    }
  }
}
