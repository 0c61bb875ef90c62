package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A client that writes ever larger numbers under some keys, and remembers what was acknowledged.
 */
final class SteadyWriter {
  private static final int KEYS = 100;

  private final List<Kringle> nodes;
  private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
  private final Map<String, Integer> tried = new ConcurrentHashMap<>();
  private final Thread thread = new Thread(this::write, "steady-writer");
  private volatile boolean ending;
  private final AtomicInteger failed = new AtomicInteger();

  /** A client of these nodes, of one after the other. */
  SteadyWriter(List<Kringle> nodes) {
    this.nodes = nodes;
  }

  void begin() {
    thread.start();
  }

  private void write() {
    for (int i = 0; !ending; i++) {
      String key = "kept " + i % KEYS;
      tried.put(key, i);
      try {
        Await.join(nodes.get(i % nodes.size()).store().put(key, String.valueOf(i)));
        acknowledged.put(key, i);
      } catch (CompletionException unavailable) {
        failed.incrementAndGet();
      }
    }
  }

  /** Ends after the write under way. */
  void end() {
    ending = true;
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  int failed() {
    return failed.get();
  }

  int acknowledged() {
    return acknowledged.size();
  }

  /** Every key can be read and written, and holds what was acknowledged last, or a later try. */
  void checkNothingIsLost(String description) {
    assertThat(acknowledged).as(description).isNotEmpty();
    for (Kringle node : nodes) {
      acknowledged.forEach((key, number) -> {
        int value =
            Integer.parseInt(
                eventually(() -> Await.join(node.store().get(key)).text().orElse("-1")));
        assertThat(value).as("%s: %s", description, key).isBetween(number, tried.get(key));
      });
      assertThat(eventually(() -> Await.join(node.store().put("last", "word")).written())).isTrue();
    }
  }

  /** An arc whose members have just been attacked may need a moment. */
  private static <T> T eventually(Supplier<T> operation) {
    return Await.await()
        .ignoreException(CompletionException.class)
        .until(operation::get, result -> true);
  }
}
