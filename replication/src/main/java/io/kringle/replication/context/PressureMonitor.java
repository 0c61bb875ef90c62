package io.kringle.replication.context;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.WritePressure;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;

/**
 * Follows the {@link WritePressure} of a node's storage. Pressure rises with writes, which are each
 * followed by a measurement. It falls in the background, so it is polled while it lasts.
 *
 * <p>Slow commits and a lasting backlog both make the disk {@link WritePressure#SLOW}, until it has
 * had neither for {@link #RECOVERY_NANOS}.
 */
public final class PressureMonitor {
  /** Short against the flush of a memtable. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Shorter periods of pressure are normal under heavy load, and are not logged. */
  private static final long NOTABLE_NANOS = Duration.ofSeconds(1).toNanos();

  /** A backlog of this age leaves writes half of their default timeout to reach another leader. */
  private static final long LASTING_NANOS = Duration.ofSeconds(2).toNanos();

  /** Keeps the leadership from moving back and forth while a disk is slow now and then. */
  private static final long RECOVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  private final World world;
  private final ArcStorage storage;
  private Runnable onRelief = () -> {};
  private WritePressure backlog = WritePressure.NONE;
  private boolean isPolling;

  /** When the current period of pressure began, and whether it was logged. */
  private long since;

  private boolean isReported;
  private long earlierNanos;

  /** The latest symptom of a slow disk, and its time. */
  private Optional<String> symptom = Optional.empty();

  private long symptomAt;
  private long probedAt;
  private boolean isProbing;

  PressureMonitor(World world, ArcStorage storage) {
    this.world = world;
    this.storage = storage;
  }

  /** Sets the task that runs whenever the level has fallen. */
  public void onRelief(Runnable task) {
    onRelief = task;
  }

  public WritePressure level() {
    return backlog == WritePressure.NONE && isSlow() ? WritePressure.SLOW : backlog;
  }

  /** Whether this node should leave the leadership to others. */
  public boolean isSlow() {
    return symptom.isPresent();
  }

  /** Describes why the disk counts as slow, if it does. */
  public Optional<String> symptom() {
    return symptom;
  }

  /** Commits an empty batch to a slow disk, whose recovery an idle node would not notice. */
  public void probe() {
    if (isSlow() && !isProbing && world.now() - probedAt >= PROBE_INTERVAL_NANOS) {
      isProbing = true;
      probedAt = world.now();
      storage.commitAhead(storage.batch(), result -> isProbing = false);
    }
  }

  /** Returns the total time with a backlog. */
  public Duration total() {
    return Duration.ofNanos(earlierNanos + currentNanos());
  }

  private long currentNanos() {
    return backlog == WritePressure.NONE ? 0 : world.now() - since;
  }

  public void measure() {
    WritePressure before = level();
    WritePressure measured = storage.pressure();
    if (backlog == WritePressure.NONE) {
      since = world.now();
    } else if (measured == WritePressure.NONE) {
      end();
    } else if (!isReported && currentNanos() >= NOTABLE_NANOS) {
      isReported = true;
      world.report(Event.of("writes-delayed"));
    }
    backlog = measured;
    checkSpeed();
    if (backlog != WritePressure.NONE && !isPolling) {
      isPolling = true;
      world.after(POLL_INTERVAL, this::poll);
    }
    if (level().isBelow(before)) {
      onRelief.run();
    }
  }

  private void checkSpeed() {
    Optional<Duration> commit = storage.slowCommits();
    if (commit.isPresent()) {
      slow("a write takes " + commit.get().toMillis() + " ms");
    } else if (currentNanos() >= LASTING_NANOS) {
      slow("flushes or compactions are behind");
    } else if (isSlow() && world.now() - symptomAt >= RECOVERY_NANOS) {
      symptom = Optional.empty();
      world.report(Event.of("disk-recovered"));
    }
  }

  private void slow(String reason) {
    if (!isSlow()) {
      probedAt = world.now();
      world.report(Event.of("disk-slow").with("reason", reason));
    }
    symptom = Optional.of(reason);
    symptomAt = world.now();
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
