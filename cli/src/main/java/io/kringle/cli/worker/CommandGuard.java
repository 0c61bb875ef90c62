package io.kringle.cli.worker;

import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.process.ProcessTree;
import io.kringle.cli.process.Watchdog;
import io.kringle.common.io.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stops a worker's external programs in time, so that none still runs when it is retried. One
 * {@link Watchdog} stops all of them if the worker is killed, and each at its timeout if the worker
 * is suspended. Thread-safe.
 */
final class CommandGuard implements AutoCloseable {
  /** Short, because the node notices a killed worker at once, and retries its work. */
  private static final Duration ORPHAN_GRACE = Duration.ofMillis(300);

  /** A worker counts as suspended when it has not renewed a deadline for this long. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(200);

  private final ScheduledThreadPoolExecutor renewals =
      new ScheduledThreadPoolExecutor(1, DaemonThreads.named("kringle-renewals"));

  /** Guarded by this. */
  private @Nullable Watchdog current;

  /** Starts a watchdog, unless one is running. */
  synchronized Watchdog watchdog() throws IOException {
    if (current == null || current.failure().isPresent()) {
      current = Watchdog.start(ORPHAN_GRACE);
    }
    return current;
  }

  /**
   * Guards a command that is about to start.
   *
   * @param unguarded must stop the command; runs, maybe repeatedly, if the watchdog has died
   */
  Guarded add(ProcessTree processes, Duration timeout, Runnable unguarded) throws IOException {
    return new Guarded(watchdog(), processes, timeout, unguarded);
  }

  @Override
  public synchronized void close() {
    if (current != null) {
      current.close();
    }
  }

  /** One command, until it is closed. */
  final class Guarded implements AutoCloseable {
    private final Watchdog watchdog;
    private final ProcessTree processes;
    private final Duration timeout;
    private final Runnable unguarded;
    private final Future<?> renewal;

    /** The time from which renewals are needed. Guarded by this, like the next field. */
    private long renewFrom;

    private boolean isClosed;

    private Guarded(
        Watchdog watchdog, ProcessTree processes, Duration timeout, Runnable unguarded) {
      this.watchdog = watchdog;
      this.processes = processes;
      this.timeout = timeout;
      this.unguarded = unguarded;
      restartTimeout();
      long nanos = RENEWAL_INTERVAL.toNanos();
      renewal = renewals.scheduleWithFixedDelay(this::renew, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    void started(Process process) {
      watchdog.watch(processes, process.pid());
    }

    synchronized void restartTimeout() {
      renewFrom = System.nanoTime() + timeout.toNanos() - SILENCE.toNanos();
      extend(NanoDeadlines.later(renewFrom, System.nanoTime()));
    }

    /** A worker that runs leaves the timeout to the node, and gives the command its full grace. */
    private void renew() {
      if (watchdog.failure().isPresent()) {
        unguarded.run();
      } else {
        renewIfDue();
      }
    }

    private synchronized void renewIfDue() {
      if (NanoDeadlines.hasPassed(renewFrom)) {
        extend(System.nanoTime());
      }
    }

    private synchronized void extend(long from) {
      if (!isClosed) {
        watchdog.killAt(processes, from + SILENCE.toNanos());
      }
    }

    @Override
    public synchronized void close() {
      isClosed = true;
      renewal.cancel(false);
      watchdog.forget(processes);
    }
  }
}
