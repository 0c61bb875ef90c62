package io.kringle.replication.internal;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;

/**
 * Follows the {@link WritePressure} of a node's storage. Pressure rises with writes, which are each
 * followed by a measurement. It falls in the background, so it is polled while it lasts.
 */
public final class PressureMonitor {
  /** Short against the flush of a memtable. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Shorter periods of pressure are normal under heavy load, and are not logged. */
  private static final long NOTABLE_NANOS = Duration.ofSeconds(1).toNanos();

  private final World world;
  private final ArcStorage storage;
  private Runnable onRelief = () -> {};
  private WritePressure level = WritePressure.NONE;
  private boolean isPolling;

  /** When the current period of pressure began, and whether it was logged. */
  private long since;

  private boolean isReported;
  private long earlierNanos;

  PressureMonitor(World world, ArcStorage storage) {
    this.world = world;
    this.storage = storage;
  }

  /** Sets the task that runs whenever the level has fallen. */
  public void onRelief(Runnable task) {
    onRelief = task;
  }

  public WritePressure level() {
    return level;
  }

  /** Returns the total time under any pressure. */
  public Duration total() {
    return Duration.ofNanos(earlierNanos + currentNanos());
  }

  private long currentNanos() {
    return level == WritePressure.NONE ? 0 : world.now() - since;
  }

  public void measure() {
    WritePressure before = level;
    WritePressure measured = storage.pressure();
    if (before == WritePressure.NONE) {
      since = world.now();
    } else if (measured == WritePressure.NONE) {
      end();
    } else if (!isReported && currentNanos() >= NOTABLE_NANOS) {
      isReported = true;
      world.report(Event.of("writes-delayed"));
    }
    level = measured;
    if (level != WritePressure.NONE && !isPolling) {
      isPolling = true;
      world.after(POLL_INTERVAL, this::poll);
    }
    if (level.isBelow(before)) {
      onRelief.run();
    }
  }

  private void poll() {
    isPolling = false;
    measure();
  }

  private void end() {
    earlierNanos += currentNanos();
    if (isReported) {
      isReported = false;
      long millis = Duration.ofNanos(currentNanos()).toMillis();
      world.report(Event.of("writes-resumed").with("millis", millis));
    }
  }
}
