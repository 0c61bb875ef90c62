package io.kringle.node.spi.admission;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Selects the concurrency limit and queue that an API call uses; see {@link CallWindows}.
 *
 * @param subject what the call is addressed to, if that bounds the wait in a queue of its own. Such
 *     calls share one place in the window, so a busy subject delays no other
 * @param timeout bounds the wait; null for the timeout of the store
 * @param awaitsHandler whether the call waits for a handler of the application on another node
 * @param bytes the size of the call's data; see {@link WindowBytes}
 */
public record Lane(
    String name,
    @Nullable Object subject,
    @Nullable Duration timeout,
    boolean awaitsHandler,
    long bytes) {
  /** No window: the call begins at once, unless it is cancelled. */
  public static final Lane NONE = of("");

  /** The operations that ask every member. */
  public static final Lane LISTINGS = of("listing");

  /** Creates the lane of a small call. */
  public Lane(
      String name, @Nullable Object subject, @Nullable Duration timeout, boolean awaitsHandler) {
    this(name, subject, timeout, awaitsHandler, 0);
  }

  /** Returns the lane of reads, whose size {@link CallWindows#weighing} learns from responses. */
  public static Lane ofReads(String name) {
    return of(name).carrying(WindowBytes.FIRST_GUESS);
  }

  /** Returns this lane for a call with so much data. */
  public Lane carrying(long dataBytes) {
    return dataBytes < WindowBytes.SMALL
        ? this
        : new Lane(name, subject, timeout, awaitsHandler, dataBytes);
  }

  /** Returns the lane of a kind of operation. */
  public static Lane of(String name) {
    return new Lane(name, null, null, false);
  }

  /** Returns the lane of a kind of operation that has its own timeout. */
  public static Lane of(String name, Duration timeout) {
    return new Lane(name, null, timeout, false);
  }
}
