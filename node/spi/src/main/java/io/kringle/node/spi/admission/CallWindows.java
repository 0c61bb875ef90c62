package io.kringle.node.spi.admission;

import io.kringle.common.Alarm;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many API calls a node has in flight, and queues the rest, to prevent overload. Each
 * kind of operation has a window of calls in progress ({@link WindowSize}, {@link CongestionLimit},
 * {@link WindowBytes}), and a queue for the others ({@link Backlog}). So the queues in connections
 * and on leaders stay short, which the renewals of leases share, and a call that is rejected or
 * cancelled has cost the ring nothing. Used in steps of the node.
 *
 * <p>Invariants: each call either begins or is rejected, once. The calls of a window begin in the
 * order of their arrival; with subjects, those of each subject do. The caller bounds their number.
 */
public final class CallWindows {
  /** The failure of a call that was cancelled before it began. */
  public static final Failure CANCELLED =
      Failure.of(Failure.Kind.CLOSED, "the call was cancelled, and had no effect");

  private static final Duration TIMEOUT_WITHOUT_STORE = Duration.ofSeconds(5);
  private static final Duration SWEEP = Duration.ofMillis(50);

  /** A call keeps its place through a shorter wait, or else its next request would exceed it. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Idle windows are evicted at this number of windows. */
  private static final int MAX_WINDOWS = 1_000;

  private final Scheduler scheduler;
  private final Duration defaultTimeout;
  private final Map<String, Window> windows = new HashMap<>();

  /** Creates the windows of one instance of a node. */
  public CallWindows(Scheduler scheduler, Optional<Duration> storeTimeout) {
    this.scheduler = scheduler;
    defaultTimeout = storeTimeout.orElse(TIMEOUT_WITHOUT_STORE);
  }

  /**
   * Begins an operation, now or in a later step, or rejects it with {@code OVERLOADED}.
   *
   * @param done runs exactly once
   */
  public <T> void enter(
      Lane lane,
      BooleanSupplier isCancelled,
      Consumer<Consumer<Result<T>>> operation,
      Consumer<Result<T>> done) {
    Window window = windows.get(lane.name());
    if (window == null) {
      if (windows.size() >= MAX_WINDOWS) {
        windows.values().removeIf(Window::isIdle);
      }
      window = new Window(lane);
      windows.put(lane.name(), window);
    }
    long within = (lane.timeout() == null ? defaultTimeout : lane.timeout()).toNanos();
    window.enter(
        new WaitingCall<>(
            lane.subject(), lane.bytes(), scheduler.now(), within, isCancelled, operation, done));
  }

  /**
   * Soon frees the place of the call with this callback, because it now waits for the application,
   * and not for the ring.
   */
  public static void leave(Consumer<?> done) {
    if (done instanceof Window.Place<?> place) {
      place.pause();
    }
  }

  /**
   * Tells that the call with this callback waits for the ring again, after a function has run. A
   * call that has left takes a place again, even in a full window.
   */
  public static void resume(Consumer<?> done) {
    if (done instanceof Window.Place<?> place) {
      place.resume();
    }
  }

  /** Returns the callback of a read, extended to tell its window how large the response is. */
  public static <T> Consumer<Result<T>> weighing(
      Consumer<Result<T>> done, ToLongFunction<T> bytes) {
    return result -> {
      if (done instanceof Window.Place<?> place && result instanceof Result.Ok<T> ok) {
        place.received(bytes.applyAsLong(ok.value()));
      }
      done.accept(result);
    };
  }

  private record WaitingCall<T>(
      @Nullable Object subject,
      long bytes,
      long since,
      long within,
      BooleanSupplier isCancelled,
      Consumer<Consumer<Result<T>>> operation,
      Consumer<Result<T>> done) {}

  /** The calls to one subject. */
  private static final class Subject {
    int waiting;
    int running;
  }

  private final class Window {
    private final WindowSize size;
    private final Backlog backlog = new Backlog();
    private final Deque<WaitingCall<?>> line = new ArrayDeque<>();
    private final Map<Object, Subject> subjects = new HashMap<>();
    private final Alarm advance = new Alarm(scheduler, this::advance);
    private final Alarm sweep = new Alarm(scheduler, this::sweep);
    private final WindowBytes bytes = new WindowBytes(scheduler, this::advanceIfWaiting);
    private final Failure overloaded;
    private final Failure cancelled;

    /** Null if the calls wait for the application, whose latency says nothing about the ring. */
    private final @Nullable CongestionLimit congestion;

    Window(Lane lane) {
      size = new WindowSize(lane.awaitsHandler(), scheduler.now());
      congestion =
          lane.awaitsHandler() || lane.subject() != null
              ? null
              : new CongestionLimit(scheduler.now());
      cancelled =
          Failure.of(
              Failure.Kind.CLOSED,
              "the '%s' call was cancelled, and had no effect".formatted(lane.name()));
      overloaded =
          Failure.of(
              Failure.Kind.OVERLOADED,
              "this node makes more '%s' calls than the ring can serve in time; retry later"
                  .formatted(lane.name()));
    }

    boolean isIdle() {
      return size.running() == 0 && line.isEmpty() && subjects.isEmpty();
    }

    private boolean hasRoomFor(WaitingCall<?> call) {
      return !size.isFull()
          && (congestion == null || !congestion.isReached(size.running()))
          && bytes.fits(call.bytes());
    }

    private void advanceIfWaiting() {
      if (!line.isEmpty()) {
        advance.within(Duration.ZERO);
      }
    }

    void enter(WaitingCall<?> call) {
      if (congestion != null && congestion.isInForce()) {
        congestion.expire(scheduler.now());
      }
      Subject subject = subjects.get(call.subject());
      if ((line.isEmpty() && hasRoomFor(call)) || (subject != null && subject.waiting == 0)) {
        begin(call);
      } else if (backlog.isTooLong(line.size() + 1, size.running(), call.within())) {
        call.done().accept(Result.failed(overloaded));
      } else {
        line.add(call);
        count(call, 1, 0);
        sweep.within(SWEEP);
      }
    }

    /** Returns the number of running calls to the subject of a call; 0 if it has none. */
    private int count(WaitingCall<?> call, int waiting, int running) {
      if (call.subject() == null) {
        return 0;
      }
      Subject subject = subjects.computeIfAbsent(call.subject(), absent -> new Subject());
      subject.waiting += waiting;
      subject.running += running;
      if (subject.waiting + subject.running == 0) {
        subjects.remove(call.subject());
      }
      return subject.running;
    }

    private <T> void begin(WaitingCall<T> call) {
      call.operation().accept(new Place<>(call));
    }

    /** The callback of a call that has begun. */
    private final class Place<T> implements Consumer<Result<T>> {
      private final WaitingCall<T> call;

      /** Null if the call shares the place of another, or has left. */
      private WindowSize.@Nullable Start start;

      /** The time for which the call has had a place. */
      private long held;

      private final WindowBytes.@Nullable Claim claim;
      private Timer leaving = Timer.NONE;
      private boolean hasLeft;
      private long resumedAt = scheduler.now();

      Place(WaitingCall<T> call) {
        this.call = call;
        start = count(call, 0, 1) > 1 ? null : size.begin(resumedAt);
        claim = bytes.take(call.bytes());
      }

      void received(long responseBytes) {
        bytes.received(responseBytes);
      }

      void resume() {
        leaving.cancel();
        resumedAt = scheduler.now();
        if (hasLeft) {
          hasLeft = false;
          start = size.begin(resumedAt);
        }
      }

      void pause() {
        leaving.cancel();
        leaving =
            scheduler.after(
                PAUSE,
                () -> {
                  hasLeft |= start != null;
                  leave(true);
                });
      }

      void leave(boolean isOk) {
        if (start != null) {
          held += Math.max(1, scheduler.now() - start.at());
          end(start, resumedAt, isOk);
          start = null;
        }
      }

      @Override
      public void accept(Result<T> result) {
        count(call, 0, -1);
        leaving.cancel();
        hasLeft = false;
        if (claim != null) {
          claim.release(result.isOk());
        }
        leave(result.isOk());
        if (result.isOk() && held > 0) {
          // Capped, because calls that have outlasted an election say nothing about the next.
          backlog.served(Math.min(held, 2 * size.target()));
        }
        call.done().accept(result);
      }
    }

    private void end(WindowSize.Start start, long resumedAt, boolean isOk) {
      long now = scheduler.now();
      size.end(start, isOk, now);
      if (congestion != null) {
        congestion.end(start.concurrency(), now - resumedAt, isOk, now);
        if (isOk
            && now - start.at() <= size.target()
            && start.concurrency() >= WindowSize.MIN / 2) {
          size.limitGrowth(congestion.room(start.concurrency(), now - resumedAt));
        }
      }
      if (line.isEmpty()) {
        size.adjust(false, now);
      } else {
        advance.within(Duration.ZERO);
      }
    }

    private void advance() {
      boolean isCongested = congestion != null && congestion.isInForce();
      size.adjust(!line.isEmpty() && !isCongested, scheduler.now());
      while (!line.isEmpty() && hasRoomFor(line.element())) {
        WaitingCall<?> call = line.remove();
        Failure obstacle = obstacle(call);
        count(call, -1, 0);
        if (obstacle == null) {
          begin(call);
        } else {
          call.done().accept(Result.failed(obstacle));
        }
      }
      if (line.isEmpty()) {
        backlog.emptied();
      }
    }

    /** Ends the calls that will not begin, wherever they are in the queue. */
    private void sweep() {
      List<Runnable> rejections = new ArrayList<>();
      for (int left = line.size(); left > 0; left--) {
        WaitingCall<?> call = line.remove();
        Failure obstacle = obstacle(call);
        if (obstacle == null) {
          line.add(call);
        } else {
          count(call, -1, 0);
          rejections.add(() -> call.done().accept(Result.failed(obstacle)));
        }
      }
      rejections.forEach(Runnable::run);
      if (congestion != null && !line.isEmpty()) {
        congestion.probe(size.running(), scheduler.now());
      }
      advance();
      if (!line.isEmpty()) {
        sweep.within(SWEEP);
      }
    }

    private @Nullable Failure obstacle(WaitingCall<?> call) {
      if (call.isCancelled().getAsBoolean()) {
        return cancelled;
      }
      if (scheduler.now() - call.since() < backlog.maxWait(call.within())) {
        return null;
      }
      backlog.timedOut();
      return overloaded;
    }
  }
}
