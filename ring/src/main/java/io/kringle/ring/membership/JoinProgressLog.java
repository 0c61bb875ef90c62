package io.kringle.ring.membership;

import io.kringle.ring.Event;
import io.kringle.ring.Timer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Tells an operator what a node waits for on its way into the ring, every few seconds, until it is
 * cancelled: on a slow machine, or where others are down, that may take long.
 */
final class JoinProgressLog implements Timer {
  static final Duration EVERY = Duration.ofSeconds(5);

  private final World world;
  private final Supplier<String> waitsFor;
  private final long since;
  private Timer next;

  /**
   * Begins now.
   *
   * @param waitsFor asked each time, for a person
   */
  JoinProgressLog(World world, Supplier<String> waitsFor) {
    this.world = world;
    this.waitsFor = waitsFor;
    this.since = world.now();
    this.next = world.after(EVERY, this::tell);
  }

  private void tell() {
    next = world.after(EVERY, this::tell);
    long seconds = Duration.ofNanos(world.now() - since).toSeconds();
    world.report(
        Event.of("ring-awaited").with("for", seconds + "s").with("missing", waitsFor.get()));
  }

  @Override
  public void cancel() {
    next.cancel();
  }
}
