package io.kringle.ring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs callbacks later on the event loop, so that no caller is called back before its call returns.
 * Callbacks that accumulate run together, in order, on one timer.
 */
public final class DeferredCalls {
  private final World world;
  private List<Runnable> waiting = new ArrayList<>();

  public DeferredCalls(World world) {
    this.world = world;
  }

  /** Schedules a callback. */
  public void add(Runnable call) {
    waiting.add(call);
    if (waiting.size() == 1) {
      world.after(Duration.ZERO, this::run);
    }
  }

  private void run() {
    List<Runnable> due = waiting;
    waiting = new ArrayList<>();
    due.forEach(Runnable::run);
  }
}
