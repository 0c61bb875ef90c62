package io.kringle.entities.runtime;

import io.kringle.DurationText;
import io.kringle.common.Bytes;
import io.kringle.entities.protocol.CallWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link CallWatch}. The lock keeps an interrupt from reaching a thread's next task. */
final class ThreadWatch implements CallWatch {
  private final LongSupplier clock;
  private final Consumer<Throwable> log;
  private @Nullable Thread thread;
  private Bytes command = Bytes.EMPTY;
  private long began;
  private boolean isAbandoned;

  ThreadWatch(LongSupplier clock, Consumer<Throwable> log) {
    this.clock = clock;
    this.log = log;
  }

  @Override
  public long nanos() {
    return clock.getAsLong();
  }

  @Override
  public synchronized boolean enter(Bytes next) {
    if (!isAbandoned) {
      thread = Thread.currentThread();
      command = next;
      began = nanos();
    }
    return !isAbandoned;
  }

  @Override
  public synchronized boolean exit() {
    thread = null;
    command = Bytes.EMPTY;
    if (isAbandoned) {
      Thread.interrupted();
    }
    return !isAbandoned;
  }

  @Override
  public synchronized Duration elapsed() {
    return Duration.ofNanos(thread == null ? 0 : nanos() - began);
  }

  @Override
  public synchronized Optional<Bytes> interruptAfter(Duration limit) {
    Thread running = thread;
    if (running == null || elapsed().compareTo(limit) < 0) {
      return Optional.empty();
    }
    TimeoutException overdue =
        new TimeoutException("the handler was interrupted here after " + DurationText.of(limit));
    overdue.setStackTrace(running.getStackTrace());
    isAbandoned = true;
    running.interrupt();
    log.accept(overdue);
    return Optional.of(command);
  }
}
