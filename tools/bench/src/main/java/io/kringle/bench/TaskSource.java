package io.kringle.bench;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.TaskOptions;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Pacer;
import io.kringle.testkit.Pause;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues a benchmark's numbered tasks and records which were acknowledged. Delayed tasks (timers)
 * get the lowest numbers. The body of a task starts with its number.
 */
final class TaskSource {
  private static final int MAX_IN_FLIGHT = 256;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The number of recent task ids that are kept, besides the ids of all timers. */
  private static final int RECENT = 1 << 15;

  private final KringleQueue<byte[]> queue;
  private final Pacer pacer = new Pacer();

  /** Bounds of each timer's due time: its delay after the request, and after the response. */
  private final long[] dueFrom;

  private final long[] dueTo;

  /** Guarded by this, like the fields below. */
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

  static int number(byte[] body) {
    return ByteBuffer.wrap(body).getInt();
  }

  /** Enqueues the timers, with delays spread evenly between {@code from} and {@code to}. */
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

  /** Enqueues tasks as fast as they are acknowledged. */
  void add(int count) throws InterruptedException {
    Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    for (int i = 0; i < count; i++) {
      inFlight.acquire();
      add(TaskOptions.DEFAULT, inFlight::release);
    }
    inFlight.acquire(MAX_IN_FLIGHT);
  }

  /** Enqueues tasks at a fixed rate until {@link #stop}. */
  void start(int perSecond) {
    pacer.start(perSecond, (number, due) -> add(TaskOptions.DEFAULT, () -> {}));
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
      ids[index(number)] = task.id();
    }
  }

  /** Stops enqueuing and waits for the outstanding responses. */
  void stop() throws InterruptedException {
    pacer.stop();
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

  /** Counts the failed requests. Their tasks may have been enqueued nevertheless. */
  synchronized int refused() {
    return refused;
  }

  /** Returns whether each task is acknowledged, by its number. */
  synchronized boolean[] acknowledged() {
    return Arrays.copyOf(acknowledged, issued);
  }

  private int index(int number) {
    return number < timers() ? number : timers() + number % RECENT;
  }

  /** Returns the id of a timer or a recent task, or empty if it is not acknowledged. */
  synchronized Optional<String> id(int number) {
    if (number >= timers() && number < issued - RECENT) {
      throw new IllegalStateException(
          "the workers have fallen "
              + (issued - number)
              + " tasks behind the producer: lower --rate");
    }
    return !acknowledged[number] ? Optional.empty() : Optional.ofNullable(ids[index(number)]);
  }

  int timers() {
    return dueFrom.length;
  }

  long dueFrom(int timer) {
    return dueFrom[timer];
  }

  long dueTo(int timer) {
    return dueTo[timer];
  }
}
