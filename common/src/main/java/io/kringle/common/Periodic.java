package io.kringle.common;

import java.time.Duration;
import java.util.function.Supplier;

/** Runs a task periodically, with a random phase so that nodes do not synchronize. */
public final class Periodic implements Timer {
  private final Scheduler scheduler;
  private final Supplier<Duration> period;
  private final Runnable task;
  private Timer next = Timer.NONE;

  private Periodic(Scheduler scheduler, Supplier<Duration> period, Runnable task) {
    this.scheduler = scheduler;
    this.period = period;
    this.task = task;
  }

  /** Starts the task until it is cancelled. The period is read again for each run. */
  public static Periodic every(Scheduler scheduler, Supplier<Duration> period, Runnable task) {
    Periodic periodic = new Periodic(scheduler, period, task);
    periodic.soon();
    return periodic;
  }

  /** Schedules the next run at a random time within one period. */
  void soon() {
    cancel();
    schedule(Duration.ofNanos(scheduler.random().nextLong(period.get().toNanos())));
  }

  private void schedule(Duration delay) {
    next = scheduler.after(delay, this::run);
  }

  private void run() {
    schedule(period.get());
    task.run();
  }

  @Override
  public void cancel() {
    next.cancel();
  }
}
