package io.kringle.node;

import io.kringle.OnStop;
import io.kringle.common.Result;
import io.kringle.node.spi.Mailbox;
import io.kringle.ring.Peer;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Manages a node's life cycle: its start, any restarts after errors, and its stop. */
public interface Supervisor {

  /** Starts the node. Completes when it has joined or started its ring. */
  CompletionStage<?> start();

  /**
   * Runs {@link io.kringle.node.spi.Lifecycle#prepareStop} if the node is in its ring. Always
   * completes normally, and not on the event loop of a real node.
   */
  CompletionStage<Result<OnStop>> prepareStop();

  /** Stops the node gracefully. Completes when everything is closed. */
  CompletionStage<Void> stop();

  /** Stops a node that has left its ring permanently. Completes when everything is closed. */
  CompletionStage<Void> endLeft();

  /**
   * Closes the node, runs a task, and starts the node again. Completes when it has joined its ring.
   * If it cannot, the node {@linkplain #ended ends}.
   */
  CompletionStage<Void> restart(Runnable between);

  /** Completes when the node has stopped; fails if the node failed and cannot restart. */
  CompletionStage<Void> ended();

  /**
   * Returns the node: its id, address and incarnation.
   *
   * @throws IllegalStateException if it was not started
   */
  Peer self();

  /**
   * Returns the mailbox of the current instance.
   *
   * @throws IllegalStateException if the node was not started
   */
  Mailbox mailbox();

  /** Returns the storage error, while the node has no instance because of one. */
  default Optional<String> outage() {
    return Optional.empty();
  }

  /** Fails a start that is still joining the ring, for which {@link #stop} would have to wait. */
  default void cancelStart() {}
}
