package io.kringle.bench.measure;

import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends a benchmark's requests on a fixed schedule, without waiting for responses. */
public final class Pacer {
  private static final Duration BACKGROUND_TICK = Duration.ofMillis(2);

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean stopped;

  /** Sends one request, which was due at a value of {@link System#nanoTime}. */
  public interface Sender {
    void send(int number, long dueNanos);
  }

  /** Sends {@code count} requests from this thread, which sleeps for a tick while none is due. */
  void run(int perSecond, int count, Duration tick, Sender sender) throws InterruptedException {
    long begin = System.nanoTime();
    for (int number = 0; number < count && !stopped; number++) {
      long due = begin + number * 1_000_000_000L / perSecond;
      while (due > System.nanoTime()) {
        Pause.of(tick);
      }
      sender.send(number, due);
    }
  }

  /** Sends requests from a daemon thread until {@link #stop}. */
  public void start(int perSecond, Sender sender) {
    Thread thread =
        new Thread(
            () -> {
              try {
                run(perSecond, Integer.MAX_VALUE, BACKGROUND_TICK, sender);
                ended.complete(null);
              } catch (InterruptedException | RuntimeException failure) {
                ended.completeExceptionally(failure);
              }
            },
            "pacer");
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits until the thread has sent its last request, and throws if the sender failed. */
  public void stop() {
    stopped = true;
    ended.join();
  }
}
