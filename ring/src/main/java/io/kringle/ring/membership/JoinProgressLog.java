package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.Supplier;

/** Logs every few seconds what a joining node is waiting for, until cancelled. */
final class JoinProgressLog implements Timer {
  static final Duration INTERVAL = Duration.ofSeconds(5);

  private final World world;
  private final Supplier<String> waitsFor;
  private final long since;
  private Timer next;

  JoinProgressLog(World world, Supplier<String> waitsFor) {
    this.world = world;
    this.waitsFor = waitsFor;
    this.since = world.now();
    this.next = world.after(INTERVAL, this::log);
  }

  private void log() {
    next = world.after(INTERVAL, this::log);
    long seconds = Duration.ofNanos(world.now() - since).toSeconds();
    world.report(
        Event.of("join-pending").with("elapsed", seconds + "s").with("missing", waitsFor.get()));
  }

  @Override
  public void cancel() {
    next.cancel();
  }
}
