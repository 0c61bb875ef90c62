package io.kringle.node.process;

import io.kringle.common.io.Logs;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Demand;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Completes futures on the application's executor, or on another thread if that is stuck. The
 * executor may be busy, full or shut down, and its threads may wait for the very stages in its
 * queue. Thread-safe.
 *
 * <p>A completion runs on the first thread that claims it, which is a thread of the node if
 *
 * <ul>
 *   <li>a thread waits for the stage, and the executor is {@link #PATIENCE} behind. The waiting
 *       threads limit the number of these threads;
 *   <li>the executor has rejected the task, or has started none for {@link #STALL}. Up to {@link
 *       #MAX_SUBSTITUTES} <i>substitutes</i> run these completions.
 * </ul>
 */
final class ExecutorCompleter implements Completer {
  static final Duration PATIENCE = Duration.ofMillis(50);
  static final Duration STALL = Duration.ofSeconds(1);
  static final int MAX_SUBSTITUTES = 256;

  private static final Logger LOG = Logs.get(ExecutorCompleter.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final Executor application;
  private final Executor threads;
  private final BiConsumer<Duration, Runnable> timer;
  private final LongSupplier nanos;

  /** The unclaimed completions, oldest first. Guarded by this, like the fields below. */
  private final Set<Completion> pending = new LinkedHashSet<>();

  /** The part of {@link #pending} that threads wait for. */
  private final Set<Completion> awaited = new LinkedHashSet<>();

  /** The part of {@link #pending} that the executor has not been given yet. */
  private final Set<Completion> unsubmitted = new LinkedHashSet<>();

  /** The part of {@link #pending} that the executor has rejected. */
  private final Set<Completion> rejected = new LinkedHashSet<>();

  private boolean isSubmitting;
  private boolean isCheckDue;
  private int substitutes;
  private long substitutedAt;
  private long loggedAt;

  /** Whether the executor has started no task since it was given one at {@link #silentSince}. */
  private boolean isSilent;

  private long silentSince;

  private static final class Completion {
    private final long since;

    /** Null once claimed, because a stalled executor keeps this object in its queue. */
    private @Nullable Runnable task;

    Completion(Runnable task, long since) {
      this.task = task;
      this.since = since;
    }
  }

  /**
   * Creates a completer.
   *
   * @param threads runs each task on a thread of its own
   * @param timer runs a task after a delay, also when the node has stopped
   */
  ExecutorCompleter(
      Executor application,
      Executor threads,
      BiConsumer<Duration, Runnable> timer,
      LongSupplier nanos) {
    this.application = application;
    this.threads = threads;
    this.timer = timer;
    this.nanos = nanos;
    loggedAt = nanos.getAsLong() - LOG_INTERVAL.toNanos();
  }

  @Override
  public synchronized void complete(Runnable task, Demand demand) {
    Completion completion = new Completion(task, nanos.getAsLong());
    pending.add(completion);
    unsubmitted.add(completion);
    demand.whenRaised(() -> demanded(completion));
    dispatch();
  }

  private synchronized void demanded(Completion completion) {
    if (pending.contains(completion)) {
      awaited.add(completion);
      dispatch();
    }
  }

  private synchronized void check() {
    isCheckDue = false;
    dispatch();
  }

  /** Starts the threads that are needed now, and checks again while completions are pending. */
  private void dispatch() {
    if (!awaited.isEmpty() && isBehind()) {
      for (Completion each : List.copyOf(awaited)) {
        if (start(() -> run(each))) {
          awaited.remove(each);
          unsubmitted.remove(each);
        }
      }
    }
    if (!unsubmitted.isEmpty() && !isSubmitting) {
      isSubmitting = start(this::submitAll);
    }
    if (needsSubstitute() && start(this::substitute)) {
      substitutes++;
      substitutedAt = nanos.getAsLong();
      logStall();
    }
    if (!pending.isEmpty() && !isCheckDue) {
      isCheckDue = true;
      timer.accept(CHECK_INTERVAL, this::check);
    }
  }

  /** Returns false if the system refuses a thread. The next check then tries again. */
  private boolean start(Runnable task) {
    try {
      threads.execute(task);
      return true;
    } catch (OutOfMemoryError noThread) {
      return false;
    }
  }

  private boolean isBehind() {
    return isSilentFor(PATIENCE) || hasPassed(PATIENCE, pending.iterator().next().since);
  }

  private boolean isSilentFor(Duration time) {
    return isSilent && hasPassed(time, silentSince);
  }

  private boolean hasPassed(Duration time, long since) {
    return nanos.getAsLong() - since >= time.toNanos();
  }

  /** Another substitute is needed only if callbacks block all the others. */
  private boolean needsSubstitute() {
    return orphan() != null
        && substitutes < MAX_SUBSTITUTES
        && (substitutes == 0 || hasPassed(CHECK_INTERVAL, substitutedAt));
  }

  /** Returns a completion that the executor cannot be expected to run. */
  private @Nullable Completion orphan() {
    return first(isSilentFor(STALL) ? pending : rejected);
  }

  private void logStall() {
    if (hasPassed(LOG_INTERVAL, loggedAt)) {
      loggedAt = nanos.getAsLong();
      LOG.warn(
          "the callback executor {}, so callbacks run on the node's threads; give it more capacity,"
              + " and shut it down only after the node",
          rejected.isEmpty() ? "has started no callback for a second" : "has rejected a task");
    }
  }

  /** Has its own thread, because a full executor may block its caller, or make it run the task. */
  // Justification for catching everything: however the executor fails, the stage must complete.
  @SuppressWarnings("IllegalCatch")
  private void submitAll() {
    for (Completion next = nextToSubmit(); next != null; next = nextToSubmit()) {
      Completion completion = next;
      try {
        application.execute(() -> runForExecutor(completion));
      } catch (Throwable rejection) {
        reject(completion);
      }
    }
  }

  private synchronized @Nullable Completion nextToSubmit() {
    Completion next = first(unsubmitted);
    unsubmitted.remove(next);
    isSubmitting = next != null;
    if (isSubmitting && !isSilent) {
      isSilent = true;
      silentSince = nanos.getAsLong();
    }
    return next;
  }

  private synchronized void reject(Completion completion) {
    if (pending.contains(completion)) {
      rejected.add(completion);
      dispatch();
    }
  }

  private void runForExecutor(Completion completion) {
    Runnable task;
    synchronized (this) {
      task = claim(completion);
      isSilent = !pending.isEmpty();
      silentSince = nanos.getAsLong();
    }
    task.run();
  }

  private void substitute() {
    for (Runnable task = nextToSubstitute(); task != null; task = nextToSubstitute()) {
      task.run();
    }
  }

  private synchronized @Nullable Runnable nextToSubstitute() {
    Completion next = orphan();
    if (next == null) {
      substitutes--;
      return null;
    }
    substitutedAt = nanos.getAsLong();
    return claim(next);
  }

  private void run(Completion completion) {
    claim(completion).run();
  }

  /** Returns the task, or one that does nothing if another thread has claimed it. */
  private synchronized Runnable claim(Completion completion) {
    Runnable task = completion.task;
    completion.task = null;
    pending.remove(completion);
    awaited.remove(completion);
    unsubmitted.remove(completion);
    rejected.remove(completion);
    return task == null ? () -> {} : task;
  }

  private static @Nullable Completion first(Collection<Completion> all) {
    return all.isEmpty() ? null : all.iterator().next();
  }
}
