package io.kringle.testkit;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An executor that queues a node's work until the test runs it on the test's own thread. */
public final class StepQueue implements Executor {
  private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();

  @Override
  public void execute(Runnable step) {
    steps.add(step);
  }

  /** Runs all queued steps. */
  public void run() {
    for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
      step.run();
    }
  }

  /** Waits for a step from another thread, and runs it. */
  public void runOne() throws InterruptedException {
    Runnable step = steps.poll(2, TimeUnit.MINUTES);
    if (step == null) {
      throw new AssertionError("the simulation had no task to run for 2 minutes");
    }
    step.run();
  }
}
