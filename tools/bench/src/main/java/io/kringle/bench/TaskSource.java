package io.kringle.bench;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.TaskOptions;
import io.kringle.testkit.Pause;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds tasks to a queue, and remembers which of them were acknowledged: first those with a time,
 * then so many a second, whether those before are acknowledged or not. Each has its number in its
 * body.
 */
final class TaskSource {
  private static final long BEAT_MICROS = 2_000;
  private static final int MAX_IN_FLIGHT = 256;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Besides those of timers, the ids of the last so many tasks are known. */
  private static final int RECENT = 1 << 15;

  private final KringleQueue<byte[]> queue;
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "tasks");
            thread.setDaemon(true);
            return thread;
          });
  private Future<?> beats = CompletableFuture.completedFuture(null);

  /** Between which times each timer is due: its delay after it was added, and acknowledged. */
  private final long[] dueFrom;

  private final long[] dueTo;

  /** Guarded by this, as all that follows: which tasks are acknowledged. */
  private boolean[] acknowledged = new boolean[1 << 20];

  private final @Nullable String[] ids;
  private int issued;
  private int answered;
  private int refused;

  TaskSource(KringleQueue<byte[]> queue, int timers) {
    this.queue = queue;
    this.dueFrom = new long[timers];
    this.dueTo = new long[timers];
    this.ids = new String[timers + RECENT];
  }

  /** The number in the body of a task. */
  static int number(byte[] body) {
    return ByteBuffer.wrap(body).getInt();
  }

  /** Adds the tasks with a time: the first is due after {@code from}, the last after {@code to}. */
  void addTimers(Duration from, Duration to) throws InterruptedException {
    Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    for (int i = 0; i < dueFrom.length; i++) {
      int timer = i;
      Duration delay = from.plus(to.minus(from).multipliedBy(i).dividedBy(dueFrom.length));
      inFlight.acquire();
      dueFrom[timer] = System.nanoTime() + delay.toMillis() * 1_000_000;
      add(
          TaskOptions.DEFAULT.after(delay),
          () -> {
            dueTo[timer] = System.nanoTime() + delay.toMillis() * 1_000_000;
            inFlight.release();
          });
    }
    inFlight.acquire(MAX_IN_FLIGHT);
  }

  /** Adds so many tasks, as fast as they are acknowledged. */
  void add(int count) throws InterruptedException {
    Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    for (int i = 0; i < count; i++) {
      inFlight.acquire();
      add(TaskOptions.DEFAULT, inFlight::release);
    }
    inFlight.acquire(MAX_IN_FLIGHT);
  }

  /** Adds so many tasks a second from now on. */
  void start(int perSecond) {
    long begin = System.nanoTime();
    int before = issued();
    beats =
        clock.scheduleAtFixedRate(
            () -> {
              long now = System.nanoTime();
              while (begin + (issued() - before) * 1_000_000_000L / perSecond <= now) {
                add(TaskOptions.DEFAULT, () -> {});
              }
            },
            0,
            BEAT_MICROS,
            TimeUnit.MICROSECONDS);
  }

  private void add(TaskOptions options, Runnable then) {
    int number = issue();
    queue
        .enqueue(ByteBuffer.allocate(Load.PAYLOAD).putInt(number).array(), options)
        .whenComplete(
            (task, failure) -> {
              answered(number, task);
              then.run();
            });
  }

  private synchronized int issue() {
    if (issued == acknowledged.length) {
      acknowledged = Arrays.copyOf(acknowledged, 2 * acknowledged.length);
    }
    return issued++;
  }

  private synchronized void answered(int number, @Nullable EnqueuedTask task) {
    answered++;
    if (task == null) {
      refused++;
    } else {
      acknowledged[number] = true;
      ids[place(number)] = task.id();
    }
  }

  /** Adds no more, and waits for the answers. */
  void end() throws InterruptedException {
    beats.cancel(false);
    clock.shutdown();
    while (!isAnswered()) {
      Pause.of(POLL_INTERVAL);
    }
  }

  private synchronized boolean isAnswered() {
    return answered == issued;
  }

  synchronized int issued() {
    return issued;
  }

  /** How many were not acknowledged; they may be there all the same. */
  synchronized int refused() {
    return refused;
  }

  /** Returns whether each task is acknowledged, by its number. */
  synchronized boolean[] acknowledged() {
    return Arrays.copyOf(acknowledged, issued);
  }

  private int place(int number) {
    return number < timers() ? number : timers() + number % RECENT;
  }

  /** The id of a timer, or of a task that was added lately; empty: it is not acknowledged. */
  synchronized Optional<String> id(int number) {
    if (number >= timers() && number < issued - RECENT) {
      throw new IllegalStateException(
          "the queue is " + (issued - number) + " tasks behind: it is offered too many");
    }
    return !acknowledged[number] ? Optional.empty() : Optional.ofNullable(ids[place(number)]);
  }

  int timers() {
    return dueFrom.length;
  }

  /** The earliest time at which a timer can be due. */
  long dueFrom(int timer) {
    return dueFrom[timer];
  }

  /** The latest time at which a timer can be due. */
  long dueTo(int timer) {
    return dueTo[timer];
  }
}
