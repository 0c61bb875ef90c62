package io.kringle;

/**
 * The permission for one instance of a background job (a {@linkplain KringleSingletons singleton})
 * to run. Thread-safe; no method blocks.
 */
public interface SingletonSlot {

  /** Returns the number of the slot: at least 0, and less than the count that this node passed. */
  int index();

  /** Returns the fencing token, which is greater than that of the slot's earlier instances. */
  long token();

  /** Returns whether the slot's lease is held now; see {@link Lease#isValid}. */
  boolean isValid();

  /**
   * Reports that the instance cannot continue. The node logs the cause, closes the instance, and
   * gives up the slot. It takes no further slot of this singleton for 1 s; consecutive failures
   * double that delay, up to 1 min. Has no effect once the instance is being closed.
   */
  void fail(Throwable cause);
}
