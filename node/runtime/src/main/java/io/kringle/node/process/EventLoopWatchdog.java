package io.kringle.node.process;

import io.kringle.RingHealth;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.Step;
import io.kringle.ring.Event;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the node's event loop is blocked, while it is still blocked. The threshold is {@link
 * #LIMIT}.
 *
 * <p>The event loop cheaply records the start and end of each step, and another thread polls these
 * records. So even a step that never ends is reported, with its current line of code.
 *
 * <p>Two delays are ignored, because no step causes them: a late poll means that the whole process
 * was paused, and a runnable loop without processor time means that the machine is overloaded.
 */
final class EventLoopWatchdog {
  /** A step that takes longer delays everything else on the node. */
  static final Duration LIMIT = Duration.ofMillis(50);

  /** The interval of {@link #tick}: twice within the limit. */
  static final Duration TICK_INTERVAL = Duration.ofMillis(25);

  /** While the JVM loads and compiles classes, a step may take many times as long as later. */
  static final Duration WARM_UP = Duration.ofMinutes(2);

  /** During the warm-up, a shorter hold is logged and counted, but is no warning. */
  private static final Duration WARM_UP_LIMIT = Duration.ofSeconds(1);

  private static final String CALLBACK = "a CompletionStage callback";
  private static final long LATE_NANOS = TICK_INTERVAL.toNanos();
  private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long REMEMBERED_NANOS = Duration.ofMinutes(1).toNanos();
  private static final double NANOS_IN_A_SECOND = 1e9;
  private static final long IDLE = 0;

  /**
   * How long a loop counts as starved before its stack is sampled again. Each sample stops all
   * threads of the JVM, which makes an overloaded machine slower still.
   */
  private static final long STARVED_NANOS = Duration.ofSeconds(10).toNanos();

  private static final Pattern LIBRARIES =
      Pattern.compile("(java|javax|jdk|sun|scala|akka|io\\.netty)\\.");

  private final LongSupplier nanos;
  private final ToLongFunction<Thread> processor;
  private final Consumer<String> log;
  private final long warmAt;

  // Written on the event loop.
  private final AtomicLong since = new AtomicLong(IDLE);
  private final AtomicReference<Object> holder = new AtomicReference<>("");
  private final AtomicLong stepNanos = new AtomicLong();
  private volatile @Nullable Thread loop;

  // Guarded by this object.
  private long loggedAt;
  private long suppressed;
  private long starvedAt;
  private long lastTick;
  private long lastSeen = IDLE;

  /** When {@link #tick} first saw the current step, and the loop's CPU time at that moment. */
  private long firstSeenAt;

  private long workedBefore;
  private long counted = IDLE;
  private long holds;

  /** The total duration of all holds, and the part that belongs to the last one. */
  private long heldNanos;

  private long lastHeldNanos;

  /** The longest hold of the last minute, and the longest that is a warning. */
  private @Nullable SlowStep worst;

  private @Nullable SlowStep warned;

  /** The loop's busy time, and its CPU time and time in steps, as of the last {@link #measure}. */
  private long busyNanos;

  private long measuredProcessorNanos;
  private long measuredStepNanos;

  /**
   * A step that took too long. Its start time identifies it; {@code nanos} is its duration so far.
   */
  private record SlowStep(long began, String what, long nanos) {}

  /** A handler that runs on the event loop. */
  private record Handling(String name) {
    @Override
    public String toString() {
      return name + " on the loop";
    }
  }

  /**
   * Creates a watchdog.
   *
   * @param processor returns a thread's CPU time in nanoseconds, or -1 if that is unknown
   * @param log receives a line for each hold, at most one a second
   */
  EventLoopWatchdog(LongSupplier nanos, ToLongFunction<Thread> processor, Consumer<String> log) {
    this.nanos = nanos;
    this.processor = processor;
    this.log = log;
    lastTick = nanos.getAsLong();
    warmAt = lastTick + WARM_UP.toNanos();
    loggedAt = lastTick - LOG_INTERVAL_NANOS;
    starvedAt = lastTick - STARVED_NANOS;
  }

  /** Returns a watchdog for the event loop of a real node. */
  static EventLoopWatchdog ofProcess() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    boolean isKnown = threads.isThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled();
    return new EventLoopWatchdog(
        System::nanoTime,
        thread -> isKnown ? threads.getThreadCpuTime(thread.threadId()) : -1,
        EventLog.TO_SLF4J);
  }

  /** Records the start of a step. Called on the event loop. */
  void begin(String description, long now) {
    if (loop == null) {
      loop = Thread.currentThread();
    }
    holder.setRelease(description);
    since.setRelease(now == IDLE ? 1 : now);
  }

  /** Records which part of the step is running, for the report. */
  void at(Step part) {
    holder.setRelease(part);
  }

  void end() {
    stepNanos.setRelease(stepNanos.getPlain() + nanos.getAsLong() - since.getPlain());
    since.setRelease(IDLE);
  }

  /** Runs a handler, and records its name if this is the event loop. */
  void handler(String name, Runnable task) {
    run(new Handling(name), task);
  }

  /** Runs a callback of a stage, and records that if this is the event loop. */
  void callback(Runnable task) {
    run(CALLBACK, task);
  }

  private void run(Object part, Runnable task) {
    if (Thread.currentThread() != loop) {
      task.run();
      return;
    }
    Object whole = holder.getPlain();
    holder.setRelease(part);
    try {
      task.run();
    } finally {
      holder.setRelease(whole);
    }
  }

  /** Returns whether application code has called {@link System#exit} on the loop. */
  boolean isLoopExiting() {
    Thread thread = loop;
    return thread != null && StopTimers.isExiting(thread);
  }

  /** Checks the loop. Must be called every {@link #TICK_INTERVAL}, from any thread. */
  synchronized void tick() {
    long now = nanos.getAsLong();
    boolean isLate = now - lastTick > TICK_INTERVAL.toNanos() + LATE_NANOS;
    lastTick = now;
    long began = since.getAcquire();
    Thread thread = loop;
    boolean isSeenAgain = began != IDLE && began == lastSeen;
    lastSeen = isLate ? IDLE : began;
    if (isLate || began == IDLE || thread == null) {
      return;
    }
    if (!isSeenAgain) {
      firstSeenAt = now;
      workedBefore = processor.applyAsLong(thread);
    } else if (now - began > LIMIT.toNanos() && (counted == began || !isStarved(thread, now))) {
      held(began, now - began);
    }
  }

  /**
   * Returns whether the loop mostly waits for a processor. A thread that waits for a lock, or
   * within a system call such as a disk access, is not starved.
   */
  private boolean isStarved(Thread thread, long now) {
    long worked = processor.applyAsLong(thread) - workedBefore;
    if (workedBefore < 0
        || 2 * worked >= now - firstSeenAt
        || thread.getState() != Thread.State.RUNNABLE) {
      return false;
    }
    if (now - starvedAt < STARVED_NANOS) {
      return true;
    }
    StackTraceElement[] frames = thread.getStackTrace();
    boolean isStarved = frames.length > 0 && !frames[0].isNativeMethod();
    starvedAt = isStarved ? now : starvedAt;
    return isStarved;
  }

  private void held(long began, long time) {
    Object part = holder.getAcquire();
    String what = describe(part);
    if (counted != began) {
      counted = began;
      holds++;
      lastHeldNanos = 0;
      log(what, time);
    }
    if (time > lastHeldNanos) {
      heldNanos += time - lastHeldNanos;
      lastHeldNanos = time;
    }
    SlowStep hold = new SlowStep(began, what, time);
    worst = longer(worst, hold);
    if (began - warmAt >= 0 || time >= WARM_UP_LIMIT.toNanos()) {
      warned = longer(warned, hold);
    }
  }

  private SlowStep longer(@Nullable SlowStep known, SlowStep current) {
    return known == null
            || known.began() == current.began()
            || isOver(known)
            || known.nanos() < current.nanos()
        ? current
        : known;
  }

  private boolean isOver(SlowStep hold) {
    return lastTick - hold.began() - hold.nanos() > REMEMBERED_NANOS;
  }

  private void log(String what, long time) {
    if (lastTick - loggedAt < LOG_INTERVAL_NANOS) {
      suppressed++;
      return;
    }
    loggedAt = lastTick;
    Event event = Event.of("loop-held").with("millis", millis(time)).with("by", what);
    Optional<String> line = line();
    if (line.isPresent()) {
      event = event.with("line", line.get());
    }
    if (suppressed > 0) {
      event = event.with("suppressed", suppressed);
      suppressed = 0;
    }
    log.accept(EventLine.of(event));
  }

  private static String describe(Object part) {
    return part instanceof Step step ? step.description() : part.toString();
  }

  /** Returns the loop's innermost stack frame of the application, or else of Kringle. */
  private Optional<String> line() {
    Thread thread = loop;
    List<StackTraceElement> frames =
        thread == null
            ? List.of()
            : Arrays.stream(thread.getStackTrace())
                .filter(frame -> !LIBRARIES.matcher(frame.getClassName()).lookingAt())
                .toList();
    return frames.stream()
        .filter(frame -> !frame.getClassName().startsWith("io.kringle."))
        .findFirst()
        .or(() -> frames.stream().findFirst())
        .map(frame ->
            "%s.%s:%d"
                .formatted(frame.getClassName(), frame.getMethodName(), frame.getLineNumber()));
  }

  private static long millis(long nanos) {
    return Duration.ofNanos(nanos).toMillis();
  }

  /**
   * Describes the longest hold of the last minute, for the health of the node. May be called from
   * any thread, also while the loop is held.
   */
  synchronized Optional<String> warning() {
    SlowStep known = warned;
    return known == null || isOver(known)
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                RingHealth.RECENT + "the event loop was blocked for %d ms by %s",
                millis(known.nanos()),
                known.what()));
  }

  /**
   * Returns the total time for which the loop was busy. Its CPU time omits the waits within steps,
   * and the time in steps omits the work on sockets, so each interval counts with the larger one.
   */
  private Duration busyTime() {
    Thread thread = loop;
    long worked =
        thread == null ? 0 : Math.max(measuredProcessorNanos, processor.applyAsLong(thread));
    long stepped = stepNanos.getAcquire();
    busyNanos += Math.max(worked - measuredProcessorNanos, stepped - measuredStepNanos);
    measuredProcessorNanos = worked;
    measuredStepNanos = stepped;
    return Duration.ofNanos(busyNanos);
  }

  /**
   * Adds how long the loop was busy, how often and how long it was held, and the longest hold of
   * the last minute.
   */
  synchronized void measure(MetricsSnapshot metrics) {
    SlowStep known = worst;
    metrics
        .counter("loop.busy.seconds", busyTime())
        .counter("loop.held", holds)
        .counter("loop.held.seconds", Duration.ofNanos(heldNanos))
        .gauge(
            "loop.held.longest.seconds",
            known == null || isOver(known) ? 0 : known.nanos() / NANOS_IN_A_SECOND);
  }
}
