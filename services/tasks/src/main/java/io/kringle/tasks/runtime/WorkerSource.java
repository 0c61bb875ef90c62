package io.kringle.tasks.runtime;

import io.kringle.Registration;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.tasks.TaskPerformer;

/** Connects a task worker to its queue, until the node stops or restarts. */
@FunctionalInterface
public interface WorkerSource {
  /** Starts to pass tasks to the performer. Called, like the result's close, in a step. */
  Registration open(ProtocolStack stack, int concurrency, TaskPerformer performer);
}
