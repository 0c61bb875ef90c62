package io.kringle.common;

import java.time.Duration;

/** Runs a task once, at the earliest time that has been requested since its last run. */
public final class Alarm {
  private final Scheduler scheduler;
  private final Runnable task;
  private Timer timer = Timer.NONE;
  private boolean isSet;
  private long dueNanos;

  public Alarm(Scheduler scheduler, Runnable task) {
    this.scheduler = scheduler;
    this.task = task;
  }

  /** Makes the task run after this delay at the latest. */
  public void within(Duration delay) {
    long due = scheduler.now() + delay.toNanos();
    if (!isSet || due - dueNanos < 0) {
      timer.cancel();
      isSet = true;
      dueNanos = due;
      timer = scheduler.after(delay, this::run);
    }
  }

  public boolean isSet() {
    return isSet;
  }

  private void run() {
    isSet = false;
    task.run();
  }
}
