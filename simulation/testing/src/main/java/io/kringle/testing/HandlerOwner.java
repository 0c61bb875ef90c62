package io.kringle.testing;

import io.kringle.common.Timer;
import io.kringle.ring.World;
import io.kringle.testkit.SimulatedNode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The simulated process in which an application's handler runs and waits. Its timers outlive a
 * restart of the node within the process, as those of an event loop do.
 */
final class HandlerOwner {
  private final Set<Pending> pending = new LinkedHashSet<>();
  private SimulatedNode node;
  private World world;

  HandlerOwner(SimulatedNode node, World world) {
    this.node = node;
    this.world = world;
  }

  /** Moves all timers to the node that has replaced the previous one. */
  void continueOn(SimulatedNode next, World itsWorld) {
    node = next;
    world = itsWorld;
    pending.forEach(timer -> timer.armed = world.after(Duration.ofNanos(timer.due - now()), timer));
  }

  boolean isUp() {
    return node.isUp();
  }

  String name() {
    return node.peer().endpoint().host();
  }

  long now() {
    return world.now();
  }

  Timer after(Duration delay, Runnable task) {
    Pending timer = new Pending(now() + delay.toNanos(), task);
    timer.armed = world.after(delay, timer);
    pending.add(timer);
    return () -> {
      pending.remove(timer);
      timer.armed.cancel();
    };
  }

  private final class Pending implements Runnable {
    private final long due;
    private final Runnable task;
    private Timer armed = () -> {};

    Pending(long due, Runnable task) {
      this.due = due;
      this.task = task;
    }

    @Override
    public void run() {
      pending.remove(this);
      task.run();
    }
  }
}
