package io.kringle.replication.records;

import io.kringle.common.Timer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Holds the keys whose deadlines come next, and runs a task when the first is due. Beyond its
 * capacity it drops the latest ones, which a sweep of the records finds again.
 *
 * <p>Invariant: {@code order} has the values of {@code byKey}, and {@code weight} is their sum.
 */
final class DueQueue {
  /** Keeps a delay within the range of a timer. */
  private static final long MAX_DELAY_MILLIS = Duration.ofDays(1).toMillis();

  private final World world;
  private final LongSupplier clock;
  private final long capacity;
  private final ToLongFunction<String> weigher;
  private final Runnable task;
  private final TreeSet<Due> order =
      new TreeSet<>(Comparator.comparingLong(Due::at).thenComparing(Due::key));
  private final Map<String, Due> byKey = new HashMap<>();
  private long weight;
  private long firstDropped = Long.MAX_VALUE;
  private Timer timer = Timer.NONE;
  private long timerAt = Long.MAX_VALUE;
  private boolean hasEnded;

  /** A key, its time in milliseconds, and how often it has been due before. */
  record Due(long at, String key, int repeats) {}

  /** {@code capacity} bounds the sum of the weights of the keys. */
  DueQueue(
      World world,
      LongSupplier clock,
      long capacity,
      ToLongFunction<String> weigher,
      Runnable task) {
    this.world = world;
    this.clock = clock;
    this.capacity = capacity;
    this.weigher = weigher;
    this.task = task;
  }

  /** Adds a key, or moves it to another time. */
  void put(Due due) {
    remove(due.key());
    byKey.put(due.key(), due);
    order.add(due);
    weight += weigher.applyAsLong(due.key());
    while (weight > capacity) {
      firstDropped = Math.min(firstDropped, order.last().at());
      remove(order.last().key());
    }
  }

  void remove(String key) {
    Due due = byKey.isEmpty() ? null : byKey.remove(key);
    if (due != null) {
      order.remove(due);
      weight -= weigher.applyAsLong(key);
    }
  }

  /** Whether the first key is due at {@code now}. */
  boolean isDue(long now) {
    return !order.isEmpty() && order.first().at() <= now;
  }

  Due removeFirst() {
    Due first = order.first();
    remove(first.key());
    return first;
  }

  boolean isEmpty() {
    return order.isEmpty();
  }

  boolean isHalfFull() {
    return weight >= capacity / 2;
  }

  /** Returns the earliest time of a dropped key; {@code Long.MAX_VALUE} if there is none. */
  long firstDropped() {
    return firstDropped;
  }

  void forgetDropped() {
    firstDropped = Long.MAX_VALUE;
  }

  /** Runs the task once, when the first key is due, but not before a delay has passed. */
  void schedule(long minDelayMillis) {
    if (hasEnded || order.isEmpty() || order.first().at() >= timerAt) {
      return;
    }
    timer.cancel();
    timerAt = order.first().at();
    long now = clock.getAsLong();
    long delay = timerAt <= now ? 1 : Math.min(MAX_DELAY_MILLIS, Math.max(1, timerAt - now));
    timer = world.after(Duration.ofMillis(Math.max(minDelayMillis, delay)), this::run);
  }

  private void run() {
    timerAt = Long.MAX_VALUE;
    task.run();
  }

  void end() {
    hasEnded = true;
    timer.cancel();
  }
}
