package io.kringle.replication.arcs;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.ring.Event;
import java.time.Duration;
import java.util.List;

/**
 * Stops all replicas when the storage has failed, and asks for a restart once the disk takes writes
 * again. The replicas cannot simply continue, because their state is ahead of the disk. Until the
 * restart the node stays in the ring, so that it can pass on requests and report the error.
 */
public final class StorageRecovery {
  /** Limits the rate of restarts if a disk passes the probe, but keeps failing. */
  private static final Duration FIRST_PROBE_DELAY = Duration.ofSeconds(5);

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  private final ReplicationContext node;
  private final RaftGroups groups;
  private final Runnable restart;
  private boolean hasFailed;

  public StorageRecovery(ReplicationContext node, RaftGroups groups, Runnable restart) {
    this.node = node;
    this.groups = groups;
    this.restart = restart;
  }

  /** Runs the periodic check. */
  public void tick() {
    if (!hasFailed) {
      node.storage.failure().ifPresent(this::failed);
    }
  }

  /** An idle leader steps down now, and not at the cost of its next write. */
  private void failed(String reason) {
    hasFailed = true;
    node.world.report(Event.of("storage-failed").with("reason", reason));
    for (RaftGroup group : List.copyOf(groups.all())) {
      group.replica.checked(Result.failed(Failure.Kind.UNAVAILABLE, reason));
    }
    node.world.after(FIRST_PROBE_DELAY, this::probe);
  }

  private void probe() {
    node.storage.probe(isWritable -> {
      if (isWritable) {
        node.world.report(Event.of("storage-reopening"));
        restart.run();
      } else {
        node.world.after(PROBE_INTERVAL, this::probe);
      }
    });
  }
}
