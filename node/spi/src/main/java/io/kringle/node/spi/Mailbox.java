package io.kringle.node.spi;

/**
 * Queues work for a node's event loop: the actor's mailbox, or the event queue of a simulation.
 * Thread-safe on a real node.
 */
@FunctionalInterface
public interface Mailbox {
  /**
   * Enqueues a step. It runs in order, never within this call, and not at all if the node ends
   * first.
   */
  void tell(Step step);
}
