package io.kringle.replication;

import java.util.OptionalLong;

/** A subscription to changes of a key or prefix. Use it only on its node's event loop. */
public interface Watch {

  /** Stops the delivery of events. Idempotent. */
  void close();

  /**
   * Returns the time, on the node's clock, before which all committed changes of {@code key} have
   * been delivered and acknowledged. It trails by at most about four seconds while the key's leader
   * responds, and stops otherwise. Empty until the initial state has been delivered.
   */
  OptionalLong asOf(String key);
}
