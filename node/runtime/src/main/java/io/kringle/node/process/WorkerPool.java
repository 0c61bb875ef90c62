package io.kringle.node.process;

import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks from one queue on an elastic set of threads. Most tasks take less time than waking a
 * thread, so a task is left to a worker that is about to poll the queue. Some tasks block, so a
 * task gets a new worker immediately if the others have been busy for {@value
 * #BUSY_THRESHOLD_NANOS} ns, and within about {@link #TIMEOUT} in any case.
 *
 * <p>Invariants: there are at most {@code max} workers. While tasks wait, there is a worker and the
 * alarm is set.
 */
final class WorkerPool {
  private static final long BUSY_THRESHOLD_NANOS = 100_000;
  private static final Duration TIMEOUT = Duration.ofMillis(1);

  private final int max;
  private final Executor threads;
  private final Alarm alarm;
  private final LongSupplier nanos;
  private final Runnable whenAllLeft;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waitingCount = new AtomicInteger();
  private final AtomicInteger count = new AtomicInteger();
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();

  /** Whether a newly started worker has not polled the queue yet. */
  private final AtomicBoolean coming = new AtomicBoolean();

  /** Whether the alarm is set. */
  private final AtomicBoolean watched = new AtomicBoolean();

  /** When a worker last took a task, and when one last found the queue empty. */
  private volatile long taken;

  private volatile long emptied;

  /** Whether tasks that have not begun are dropped. */
  private volatile boolean over;

  /** Schedules a delayed task. */
  interface Alarm {
    void set(Duration delay, Runnable task);

    /** Runs a task after the current turn if called on the event loop, and otherwise now. */
    default void afterTurn(Runnable task) {
      task.run();
    }
  }

  /**
   * Creates a pool.
   *
   * @param max the maximum concurrency; positive
   * @param threads provides a thread for each worker
   * @param whenAllLeft runs when no worker is left and no task waits
   */
  WorkerPool(int max, Executor threads, Alarm alarm, LongSupplier nanos, Runnable whenAllLeft) {
    this.max = max;
    this.threads = threads;
    this.alarm = alarm;
    this.nanos = nanos;
    this.whenAllLeft = whenAllLeft;
  }

  /** Adds a task, which must not throw. */
  void add(Runnable task) {
    add(task, Runnable::run);
  }

  /**
   * Adds a task that may wait for the end of the event loop's turn. One worker then takes all tasks
   * of the turn; a worker that started earlier would run out of tasks and be woken for each.
   */
  void addAfterTurn(Runnable task) {
    add(task, alarm::afterTurn);
  }

  private void add(Runnable task, Executor starter) {
    waiting.add(task);
    waitingCount.incrementAndGet();
    boolean isExpected =
        coming.get() || (count.get() > 0 && nanos.getAsLong() - taken < BUSY_THRESHOLD_NANOS);
    if (isExpected) {
      watch();
    } else {
      addWorker(starter);
    }
  }

  private void watch() {
    if (!watched.get() && watched.compareAndSet(false, true)) {
      alarm.set(TIMEOUT, this::checkBacklog);
    }
  }

  /** Adds workers for tasks that have waited too long, unless a worker is already starting. */
  private void checkBacklog() {
    watched.set(false);
    int tasks = waitingCount.get();
    if (tasks <= 0) {
      return;
    }
    long now = nanos.getAsLong();
    if (!coming.get()) {
      if (now - taken >= BUSY_THRESHOLD_NANOS) {
        // All workers are blocked: keep doubling their number while that lasts.
        for (int more = Math.min(tasks, Math.max(1, count.get())); more > 0; more--) {
          addWorker();
        }
      } else if (now - emptied >= TIMEOUT.toNanos()) {
        addWorker();
      }
    }
    watch();
  }

  private void addWorker() {
    addWorker(Runnable::run);
  }

  /** Starts one more worker, up to the maximum. */
  private void addWorker(Executor starter) {
    int now = count.get();
    while (now < max && !count.compareAndSet(now, now + 1)) {
      now = count.get();
    }
    if (now < max) {
      coming.set(true);
      starter.execute(this::start);
    }
  }

  /** A worker that gets no thread does not count, or all tasks would wait for it. */
  private void start() {
    boolean isStarted = false;
    try {
      threads.execute(this::work);
      isStarted = true;
    } finally {
      if (!isStarted) {
        coming.set(false);
        count.decrementAndGet();
      }
    }
  }

  private void work() {
    Thread here = Thread.currentThread();
    running.add(here);
    coming.set(false);
    for (Runnable next = take(); next != null; next = take()) {
      if (!over) {
        next.run();
      }
      // An interrupt that was meant for one task must not reach the next.
      Thread.interrupted();
    }
    running.remove(here);
    boolean isLast = count.decrementAndGet() == 0;
    if (!waiting.isEmpty()) {
      addWorker();
    } else if (isLast) {
      whenAllLeft.run();
    }
  }

  private @Nullable Runnable take() {
    Runnable next = waiting.poll();
    if (next == null) {
      emptied = nanos.getAsLong();
    } else {
      waitingCount.decrementAndGet();
      taken = nanos.getAsLong();
    }
    return next;
  }

  /** Interrupts the running tasks, and starts no more. */
  void interrupt() {
    over = true;
    running.forEach(Thread::interrupt);
  }

  /** Returns the number of workers. Thread-safe. */
  int count() {
    return count.get();
  }

  /** Returns the number of queued tasks. Thread-safe. */
  int waiting() {
    return waitingCount.get();
  }
}
