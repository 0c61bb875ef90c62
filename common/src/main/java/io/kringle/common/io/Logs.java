package io.kringle.common.io;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The source of all of Kringle's loggers. They never wait for the SLF4J backend, which may block on
 * a pipe, a disk or a socket. That holds on every thread, because a blocked thread may hold a lock
 * that an event loop needs. All nodes of a JVM share one {@link LogQueue}. Thread-safe.
 */
public final class Logs {
  private static final LogQueue QUEUE = new LogQueue(System::nanoTime);

  static {
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(QUEUE::flush, "kringle-log-flush"));
    } catch (IllegalStateException exiting) {
      // The JVM is exiting already. A node that stops flushes the log itself.
    }
  }

  private Logs() {}

  /** Returns the logger with the name of a class. */
  public static Logger get(Class<?> type) {
    return get(type.getName());
  }

  /** Returns the logger with a name. */
  public static Logger get(String name) {
    return new QueuedLogger(LoggerFactory.getLogger(name), QUEUE);
  }

  /** Waits until the queued lines are written: at most 5 s, and 2 s for any one line. */
  public static void flush() {
    QUEUE.flush();
  }

  /** Prints the last message of a process after its log. Waits no longer than {@link #flush}. */
  public static void printLast(Runnable print) {
    QUEUE.add(0, print);
    QUEUE.flush();
  }

  /** Returns the number of lines that this JVM has dropped. */
  public static long dropped() {
    return QUEUE.dropped();
  }

  /** Describes a log that is blocked, or that has dropped lines within the last minute. */
  public static Optional<String> trouble() {
    return QUEUE.trouble();
  }
}
