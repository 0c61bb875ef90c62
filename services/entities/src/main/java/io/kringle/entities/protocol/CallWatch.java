package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets the node observe and interrupt a sequence of calls to the application's code. Thread-safe.
 * After an interruption the sequence is <em>abandoned</em>: the node goes on without it, even if
 * the call never returns.
 */
public interface CallWatch {
  /** Returns the node's monotonic time, on any thread. */
  long nanos();

  /** Begins a call on the current thread, or returns false if the sequence is abandoned. */
  boolean enter(Bytes command);

  /** Ends the call, and returns false if the sequence is abandoned. */
  boolean exit();

  /** Returns for how long the current call has been running; zero between calls. */
  Duration elapsed();

  /** Interrupts the current call if it has reached the limit, and then returns its command. */
  Optional<Bytes> interruptAfter(Duration limit);
}
