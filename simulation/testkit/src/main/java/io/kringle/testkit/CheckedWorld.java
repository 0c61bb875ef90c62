package io.kringle.testkit;

import io.kringle.common.Timer;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.World;
import java.time.Duration;

/**
 * Wraps a node's test environment to check invariants after each timer fires. The caller checks
 * them after each message.
 */
public final class CheckedWorld extends ForwardingWorld {
  private final Runnable check;

  /** Creates a world whose {@code check} throws if an invariant is broken. */
  public CheckedWorld(World world, Runnable check) {
    super(world);
    this.check = check;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    return super.after(
        delay,
        () -> {
          task.run();
          check.run();
        });
  }
}
