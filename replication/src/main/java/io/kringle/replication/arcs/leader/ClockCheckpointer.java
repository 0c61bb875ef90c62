package io.kringle.replication.arcs.leader;

import io.kringle.common.Timer;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Regularly writes the time to the log of an idle key range, so that crashes do not postpone its
 * expiries and timers forever. After a crash, a clock resumes from the latest time in the log, so
 * without checkpoints an arc that crashes regularly would never reach its deadlines.
 *
 * <p>A checkpoint is a log entry, so every electable member has it, and it never exceeds the clock
 * of the leader: nothing becomes due early. An arc without deadlines writes and sends nothing, and
 * a busy arc needs no checkpoint, as its writes carry the time.
 */
final class ClockCheckpointer {
  /** Leaves a second for the write. */
  private static final long INTERVAL_MILLIS =
      ReplicationConfig.MAX_CLOCK_LOSS.minusSeconds(1).toMillis();

  private static final long RETRY_MILLIS = 500;

  private final Replica replica;
  private final Leadership leadership;
  private final BooleanSupplier hasDeadline;
  private Timer timer = Timer.NONE;

  ClockCheckpointer(Replica replica, Leadership leadership, BooleanSupplier hasDeadline) {
    this.replica = replica;
    this.leadership = leadership;
    this.hasDeadline = hasDeadline;
  }

  void begin() {
    schedule(Math.max(RETRY_MILLIS, untilNext()));
  }

  void end() {
    timer.cancel();
  }

  private long untilNext() {
    return INTERVAL_MILLIS - Math.min(INTERVAL_MILLIS, replica.clock.sinceCommitted());
  }

  private void schedule(long millis) {
    timer = replica.node.world.after(Duration.ofMillis(millis), this::run);
  }

  private void run() {
    long remaining = untilNext();
    if (remaining > 0) {
      schedule(remaining);
    } else if (!leadership.mayPropose() || replica.commit() < replica.log.last()) {
      schedule(RETRY_MILLIS);
    } else {
      if (hasDeadline.getAsBoolean()) {
        replica.append(new Entry.Tick(replica.term(), replica.clock.now()));
      }
      schedule(INTERVAL_MILLIS);
    }
  }
}
