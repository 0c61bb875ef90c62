package io.kringle.node.process;

import io.kringle.common.io.Logs;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs tasks from one queue on an elastic set of threads. Most tasks take less time than waking a
 * thread, so a task is left to a worker that is about to poll the queue. Some tasks block, so a
 * task gets a new worker immediately if the others have been busy for {@value
 * #BUSY_THRESHOLD_NANOS} ns, and within about {@link #TIMEOUT} in any case.
 *
 * <p>The pool has no limit of its own: callers limit the tasks that they add. If the system refuses
 * a thread, tasks wait for the existing workers, and the pool tries again later.
 *
 * <p>Invariant: while tasks wait, a worker is starting or the alarm is set.
 */
final class WorkerPool {
  private static final Logger LOG = Logs.get(WorkerPool.class);

  private static final long BUSY_THRESHOLD_NANOS = 100_000;
  private static final Duration TIMEOUT = Duration.ofMillis(1);

  /** Limits the time that the event loop spends on starting threads. */
  private static final int MAX_STARTS_PER_ALARM = 32;

  private static final Duration START_RETRY = Duration.ofMillis(100);

  private final Executor threads;
  private final Delayer alarm;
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

  /** Whether the system has refused a thread, and the pool has not caught up since. */
  private volatile boolean isShortOfThreads;

  private volatile long refused;

  /** Schedules a delayed task. */
  interface Delayer {
    void set(Duration delay, Runnable task);

    /** Runs a task after the current turn if called on the event loop, and otherwise now. */
    default void afterTurn(Runnable task) {
      task.run();
    }
  }

  /**
   * Creates a pool.
   *
   * @param threads provides a thread for each worker
   * @param whenAllLeft runs when no worker is left and no task waits
   */
  WorkerPool(Executor threads, Delayer alarm, LongSupplier nanos, Runnable whenAllLeft) {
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

  /** Adds a task and starts a worker, so that the task depends on no alarm. */
  void addWithWorker(Runnable task) {
    waiting.add(task);
    waitingCount.incrementAndGet();
    addWorker();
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
        int wanted = Math.min(MAX_STARTS_PER_ALARM, Math.max(1, count.get()));
        for (int more = Math.min(tasks, wanted); more > 0; more--) {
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

  private void addWorker(Executor starter) {
    if (isShortOfThreads && nanos.getAsLong() - refused < START_RETRY.toNanos()) {
      watch();
      return;
    }
    count.incrementAndGet();
    coming.set(true);
    starter.execute(this::start);
  }

  /** A worker that gets no thread does not count, or all tasks would wait for it. */
  private void start() {
    try {
      threads.execute(this::work);
    } catch (OutOfMemoryError noThread) {
      coming.set(false);
      int others = count.decrementAndGet();
      refused = nanos.getAsLong();
      if (!isShortOfThreads) {
        isShortOfThreads = true;
        LOG.warn(
            "handlers must wait, because the system refuses more than {} threads for them ({});"
                + " lower their concurrency, or raise the thread limit of the process",
            others,
            noThread.getMessage());
      }
      if (!waiting.isEmpty()) {
        watch();
      } else if (others == 0) {
        whenAllLeft.run();
      }
    }
  }

  private void work() {
    Thread here = Thread.currentThread();
    running.add(here);
    coming.set(false);
    for (Runnable next = take(); next != null; next = take()) {
      next.run();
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
      if (isShortOfThreads && emptied - refused >= START_RETRY.toNanos()) {
        isShortOfThreads = false;
      }
    } else {
      waitingCount.decrementAndGet();
      taken = nanos.getAsLong();
    }
    return next;
  }

  /** Interrupts the running tasks. */
  void interrupt() {
    running.forEach(Thread::interrupt);
  }

  /** Returns whether no task runs or waits. Thread-safe. */
  boolean isIdle() {
    return waiting.isEmpty() && count.get() == 0;
  }

  /** Returns whether the current thread is a worker. */
  boolean isWorker() {
    return running.contains(Thread.currentThread());
  }

  /** Returns whether no task waits, and all workers satisfy a condition. Thread-safe. */
  boolean allWorkers(Predicate<Thread> condition) {
    return waiting.isEmpty()
        && running.size() == count.get()
        && running.stream().allMatch(condition);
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
