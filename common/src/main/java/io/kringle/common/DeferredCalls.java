package io.kringle.common;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs callbacks later on the event loop, so that no caller is called back before its call returns.
 * Callbacks that accumulate run together, in order, on one timer.
 */
public final class DeferredCalls {
  private final Scheduler scheduler;
  private List<Runnable> waiting = new ArrayList<>();

  public DeferredCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Schedules a callback. */
  public void add(Runnable call) {
    waiting.add(call);
    if (waiting.size() == 1) {
      scheduler.after(Duration.ZERO, this::run);
    }
  }

  private void run() {
    List<Runnable> due = waiting;
    waiting = new ArrayList<>();
    due.forEach(Runnable::run);
  }
}
