package io.kringle.node.spi;

/**
 * A unit of work that a node runs without interruption: a message, a timer or a call. Steps run
 * sequentially.
 */
@FunctionalInterface
public interface Step {
  /** Runs the step on the node's event loop. */
  void run(ProtocolStack stack);

  /** Describes the step for the log line that reports a slow step. */
  default String description() {
    return "the node's internal work";
  }
}
