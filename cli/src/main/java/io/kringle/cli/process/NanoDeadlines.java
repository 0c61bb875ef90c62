package io.kringle.cli.process;

import io.kringle.cli.support.CommandFailure;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Compares and waits for deadlines, which are values of {@link System#nanoTime}. */
public final class NanoDeadlines {
  private NanoDeadlines() {}

  public static boolean hasPassed(long deadline) {
    return deadline - System.nanoTime() <= 0;
  }

  public static long earlier(long first, long second) {
    return first - second < 0 ? first : second;
  }

  public static long later(long first, long second) {
    return first - second < 0 ? second : first;
  }

  /** Returns whether a future completes before a deadline, normally or not. */
  public static boolean await(Future<?> future, long deadline) throws InterruptedException {
    try {
      future.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException noResult) {
      return future.isDone();
    }
  }

  /** Sleeps, and fails the command if the thread is interrupted. */
  public static void sleep(Duration time) {
    try {
      Pause.of(time);
    } catch (InterruptedException interrupt) {
      throw CommandFailure.interrupted();
    }
  }
}
