package io.kringle.node.spi;

/**
 * The queue through which steps enter a node: the mailbox of its actor, or the event queue of a
 * simulation. On a real node it may be used from any thread.
 */
@FunctionalInterface
public interface Mailbox {
  /**
   * Adds a step. It runs after those that were added before, never within this call, and not at all
   * if the node ends first.
   */
  void tell(Step step);
}
