package io.kringle.integration;

import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Writes one thing after the other, some hundred a second, and each of them again at the next node
 * where one does not take it, as a client does that knows several nodes.
 */
final class PatientWriter {
  /** With this many for one thing there is no other reason left than that it cannot be written. */
  private static final int MAX_TRIES = 200;

  /** Between two writes, so that the nodes that are watched have a processor left. */
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final List<String> nodes;
  private final BiFunction<String, Integer, HttpRequest.Builder> write;
  private volatile boolean over;
  private int at;
  private int written;
  private int tries;
  private Duration longest = Duration.ZERO;

  /**
   * A writer that has not begun.
   *
   * @param nodes with what their URLs begin
   * @param write the request to a node by which something is written, by its number; sent again if
   *     it fails
   */
  PatientWriter(List<String> nodes, BiFunction<String, Integer, HttpRequest.Builder> write) {
    this.nodes = nodes;
    this.write = write;
  }

  /**
   * Starts it on a thread of its own.
   *
   * @return completes when it was told to end; or fails with what could not be written
   */
  CompletableFuture<PatientWriter> start() {
    return CompletableFuture.supplyAsync(this::run, task -> new Thread(task, "writer").start());
  }

  void end() {
    over = true;
  }

  private PatientWriter run() {
    while (!over) {
      write(written);
      written++;
      new CompletableFuture<Void>()
          .completeOnTimeout(null, PAUSE.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
    return this;
  }

  private void write(int number) {
    long begun = System.nanoTime();
    int failed = 0;
    while (!isWritten(number)) {
      at = (at + 1) % nodes.size();
      failed++;
      if (failed == MAX_TRIES) {
        throw new AssertionError("number " + number + " was not written by try " + failed);
      }
    }
    tries += failed;
    Duration took = Duration.ofNanos(System.nanoTime() - begun);
    longest = longest.compareTo(took) < 0 ? took : longest;
  }

  private boolean isWritten(int number) {
    return Web.sendAsync(write.apply(nodes.get(at), number))
        .handle((response, failure) -> failure == null && response.statusCode() / 100 == 2)
        .join();
  }

  @Override
  public String toString() {
    return "%d writes, %d tried again, the longest took %d ms"
        .formatted(written, tries, longest.toMillis());
  }

  int written() {
    return written;
  }

  /** How long it took to write something, in the worst case. */
  Duration longest() {
    return longest;
  }
}
