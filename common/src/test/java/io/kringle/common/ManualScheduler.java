package io.kringle.common;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A scheduler whose time passes only in {@link #advance}. */
final class ManualScheduler implements Scheduler {
  private record Task(long due, long order, Runnable action) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::order));
  private final RandomGenerator random = new SplittableRandom(1);
  private long now;
  private long orders;

  @Override
  public long now() {
    return now;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable action) {
    Task task = new Task(now + delay.toNanos(), orders++, action);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  int timers() {
    return tasks.size();
  }

  void advance(long nanos) {
    long end = now + nanos;
    while (!tasks.isEmpty() && tasks.peek().due() <= end) {
      Task next = tasks.remove();
      now = next.due();
      next.action().run();
    }
    now = end;
  }
}
