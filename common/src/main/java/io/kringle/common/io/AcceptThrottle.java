package io.kringle.common.io;

import java.util.function.Consumer;

/**
 * Pauses a listening socket while too many of its connections are open. A server that evicts
 * connections on other threads could otherwise accept a flood faster than it closes it, and run out
 * of file descriptors. New connections wait in the backlog of the system. Thread-safe.
 */
public final class AcceptThrottle {
  private final long max;
  private final Consumer<Boolean> setAccepting;
  private long open;

  /**
   * Creates a throttle.
   *
   * @param max the connections that the server keeps; it may accept one more, to evict another
   * @param setAccepting pauses or resumes the listening socket; must not block
   */
  public AcceptThrottle(long max, Consumer<Boolean> setAccepting) {
    this.max = max;
    this.setAccepting = setAccepting;
  }

  /** Counts an accepted connection. */
  public synchronized void opened() {
    if (++open == max + 1) {
      setAccepting.accept(false);
    }
  }

  /** Counts a connection whose socket is closed. */
  public synchronized void closed() {
    if (--open == max) {
      setAccepting.accept(true);
    }
  }
}
