package io.kringle.tasks.protocol.worker;

import io.kringle.tasks.TaskPerformer.Outcome;

/** Counts this node's successful and failed task runs in all queues. Timeouts count as failures. */
public final class AttemptCounts {
  private long done;
  private long failed;

  void add(Outcome outcome) {
    done += outcome instanceof Outcome.Done ? 1 : 0;
    failed += outcome instanceof Outcome.Failed ? 1 : 0;
  }

  public long done() {
    return done;
  }

  public long failed() {
    return failed;
  }
}
