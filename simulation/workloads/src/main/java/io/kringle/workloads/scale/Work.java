package io.kringle.workloads.scale;

/**
 * Generates the load of one feature on every node of the scalability simulation. What a node does
 * must not depend on the ring's size.
 */
interface Work {
  /** Equips a node before it joins the ring. */
  default void install(ScaleNode node) {}

  /** Begins what a node does only once, and what costs more in a larger ring. */
  default void prepare(ScaleNode node) {}

  /** Returns whether all nodes have finished what they began in {@link #prepare}. */
  default boolean isPrepared() {
    return true;
  }

  /** Starts the work of a node that has joined the ring. */
  void start(ScaleNode node);

  /** Starts to read back all acknowledged data, after the work has ended. */
  default void audit() {}

  /** Reports as lost what was acknowledged and has not been found, after the audit. */
  default void check() {}
}
