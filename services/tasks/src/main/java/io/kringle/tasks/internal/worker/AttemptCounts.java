package io.kringle.tasks.internal.worker;

import io.kringle.tasks.TaskQueues.Outcome;

/** What came of the attempts that this node has made, of all queues. */
public final class AttemptCounts {
  private long done;
  private long failed;

  void add(Outcome outcome) {
    done += outcome instanceof Outcome.Done ? 1 : 0;
    failed += outcome instanceof Outcome.Failed ? 1 : 0;
  }

  /** How many have succeeded. */
  public long done() {
    return done;
  }

  /** How many have failed, or taken too long. */
  public long failed() {
    return failed;
  }
}
