package io.kringle.node.spi;

/**
 * A piece of work that a node does without interruption: a message, a timer or a call. Steps run
 * one after the other.
 */
@FunctionalInterface
public interface Step {
  /** Does the work, on the node's event loop. */
  void run(ProtocolStack stack);

  /** Describes the step, for the log line that names it when it takes too long. */
  default String what() {
    return "a step of the node";
  }
}
