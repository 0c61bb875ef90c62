package io.kringle.testing;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Optional;

/**
 * Detects an application's handler that hangs a simulation because it never returns control.
 *
 * <p>Elapsed time would raise false alarms on an overloaded machine and at a breakpoint. The
 * detector therefore samples the thread, and counts only the CPU time that it used and the
 * intervals in which it was blocked. A pause of the whole JVM counts as one interval.
 */
final class StallDetector {
  private static final long INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  private final HandlerThread thread;
  private long stalledNanos;

  /** The thread's CPU time at the previous sample; negative if unknown. */
  private long cpuNanos = -1;

  private StallDetector(HandlerThread thread) {
    this.thread = thread;
  }

  /**
   * Returns whether the thread ended its turn before it had stalled for {@code timeout}. An
   * interrupt of the caller stays pending, because the caller must not run beside the handler.
   */
  static boolean awaitYield(HandlerThread thread, Duration timeout) {
    StallDetector detector = new StallDetector(thread);
    boolean interrupted = false;
    boolean yielded = false;
    while (!yielded && Duration.ofNanos(detector.stalledNanos).compareTo(timeout) < 0) {
      try {
        yielded = thread.awaitYield(INTERVAL_NANOS);
        detector.stalledNanos += yielded ? 0 : detector.sample();
      } catch (InterruptedException interrupt) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return yielded;
  }

  /** Returns how much of the last interval counts against the handler, in nanoseconds. */
  private long sample() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    ThreadInfo info = threads.getThreadInfo(thread.threadId());
    long before = cpuNanos;
    cpuNanos =
        threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(thread.threadId()) : -1;
    // Only a debugger suspends a thread in the JVM's sense.
    if (info.isSuspended() || thread.isWakingUp()) {
      return 0;
    }
    // A thread that is blocked in a system call is RUNNABLE.
    boolean computes = info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative();
    return computes && before >= 0 ? cpuNanos - before : INTERVAL_NANOS;
  }

  /** Returns the id of the thread that holds the lock on which a thread is blocked. */
  static Optional<Long> lockOwner(Thread blocked) {
    return Optional.ofNullable(
            ManagementFactory.getThreadMXBean().getThreadInfo(blocked.threadId()))
        .map(ThreadInfo::getLockOwnerId);
  }
}
