package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.CacheOptions;
import io.kringle.CacheStatus;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A simulated ring, whose members have a small budget for caches. */
abstract class CacheRing {

  static final Duration LIMIT = Duration.ofMinutes(3);
  static final int BUDGET = 600_000;

  SimulatedRing<Kringle> ring;

  @BeforeEach
  void startRing() {
    ring = SimulatedRing.builder().seed(1).nodes(3).set("caches.budget", BUDGET).start();
    run(10);
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  void run(double seconds) {
    ring.run(Duration.ofMillis(Math.round(1_000 * seconds)));
  }

  KringleCache<String> cache(int node) {
    return cache(node, "prices", CacheOptions.DEFAULT);
  }

  KringleCache<String> cache(int node, String name, CacheOptions options) {
    return ring.node(node).caches().cache(name, String.class, options);
  }

  <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }

  CacheStatus status(int node, String name) {
    return get(ring.node(node).caches().list(name)).get(0);
  }

  /** Returns the node that has answered the first miss. */
  int leaderWithMisses() {
    return IntStream.range(0, ring.size())
        .filter(node -> metric(node, "caches_misses_total") > 0)
        .findFirst()
        .orElseThrow();
  }

  double metric(int node, String name) {
    return get(ring.node(node).metrics())
        .lines()
        .filter(line -> line.startsWith("kringle_" + name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  ThrowableAssertAlternative<KringleException> assertFails(Kind kind, CompletionStage<?> stage) {
    return assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> get(stage))
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }
}
