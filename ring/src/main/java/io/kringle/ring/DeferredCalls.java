package io.kringle.ring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Callbacks that must not run within the step that causes them, since a caller is not called back
 * before its call has returned. Those of one turn run together, in their order, in one later step.
 */
public final class DeferredCalls {
  private final World world;
  private List<Runnable> waiting = new ArrayList<>();

  /** None yet. */
  public DeferredCalls(World world) {
    this.world = world;
  }

  /** Has a callback run in a later step, once. */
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
