package io.kringle.replication;

import io.kringle.common.Result;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** A subscription to changes of a key or prefix. Use it only on its node's event loop. */
public interface Watch {

  /**
   * Reports once whether the watch is permitted. A client learns that from its first poll, and
   * assumes it if no leader responds. A denied watch is closed. Call it in the step that opens the
   * watch.
   */
  default void whenAdmitted(Consumer<Result<Watch>> done) {
    done.accept(Result.ok(this));
  }

  /** Stops the delivery of events. Idempotent. */
  void close();

  /**
   * Returns the time, on the node's clock, before which all committed changes of {@code key} have
   * been delivered and acknowledged. It normally trails by at most about four seconds, and stops
   * while the key's leader does not respond. Empty until the initial state has been delivered.
   */
  OptionalLong asOf(String key);
}
