package io.kringle.entities.protocol;

import io.kringle.DurationText;
import io.kringle.EntityType;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import java.time.Duration;
import java.util.function.Consumer;

/** Interrupts an entity's handler that runs longer than {@link EntityType#MAX_HANDLER_TIME}. */
final class TimeLimit {
  static final Failure EXCEEDED =
      Failure.of(
          Failure.Kind.REFUSED,
          "the handler was interrupted after "
              + DurationText.of(EntityType.MAX_HANDLER_TIME)
              + "; move slow work to a task");

  private final Scheduler scheduler;
  private final CallWatch watch;
  private final Consumer<Bytes> onExceeded;
  private Timer timer = Timer.NONE;
  private boolean isStarted;
  private boolean isExceeded;

  /** {@code onExceeded} runs at most once, with the command of the interrupted call. */
  TimeLimit(Scheduler scheduler, CallWatch watch, Consumer<Bytes> onExceeded) {
    this.scheduler = scheduler;
    this.watch = watch;
    this.onExceeded = onExceeded;
  }

  void start() {
    if (!isStarted) {
      isStarted = true;
      timer = scheduler.after(EntityType.MAX_HANDLER_TIME, this::check);
    }
  }

  /** Stops checking, and returns whether all calls have kept the limit. */
  boolean stop() {
    isStarted = false;
    timer.cancel();
    return !isExceeded;
  }

  private void check() {
    watch.interruptAfter(EntityType.MAX_HANDLER_TIME).ifPresentOrElse(this::exceeded, this::renew);
  }

  private void renew() {
    Duration left = EntityType.MAX_HANDLER_TIME.minus(watch.elapsed());
    timer = scheduler.after(left.isNegative() ? Duration.ZERO : left, this::check);
  }

  private void exceeded(Bytes command) {
    isExceeded = true;
    onExceeded.accept(command);
  }
}
