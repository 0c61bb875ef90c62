package io.kringle.replication.arcs;

import io.kringle.common.Timer;
import io.kringle.replication.context.ReplicationContext;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/** Saves the replicated clock of each key range before a graceful stop, so that none falls back. */
public final class FinalCheckpoint {
  /** A disk that fails or hangs must not keep the node from stopping. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Runnable done;
  private Timer timer = Timer.NONE;
  private int unsaved;

  private FinalCheckpoint(Runnable done, int unsaved) {
    this.done = done;
    this.unsaved = unsaved;
  }

  /** Writes the clocks, and calls {@code done} once: when they are durable, or after a second. */
  public static void write(ReplicationContext node, Collection<RaftGroup> groups, Runnable done) {
    List<RaftGroup> alive = groups.stream().filter(group -> group.replica.isAlive()).toList();
    if (alive.isEmpty()) {
      done.run();
      return;
    }
    FinalCheckpoint checkpoint = new FinalCheckpoint(done, alive.size());
    checkpoint.timer = node.world.after(TIMEOUT, checkpoint::finish);
    for (RaftGroup group : alive) {
      group.replica.saveClock();
      group.replica.whenSaved(() -> node.world.after(Duration.ZERO, checkpoint::saved));
    }
  }

  private void saved() {
    if (--unsaved == 0) {
      finish();
    }
  }

  private void finish() {
    unsaved = -1;
    timer.cancel();
    done.run();
  }
}
