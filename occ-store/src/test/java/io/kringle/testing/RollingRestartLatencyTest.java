package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client writes at a steady rate while each of three simulated servers restarts. */
@Tag("long")
final class RollingRestartLatencyTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofMillis(4);

  private final List<Duration> latencies = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private int puts;

  @Test
  void noCallFailsAndThe99thPercentileStaysWithinFiveTimesItsUsualValue() {
    SimulatedRing.builder().nodes(3).withoutLogs().forSeeds(1, 2, this::restartAll);
  }

  private void restartAll(SimulatedRing<Kringle> ring) {
    Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
    ring.run(Duration.ofSeconds(5));
    write(ring, client, Duration.ofSeconds(1));
    Duration usual = takePercentile99();
    for (int node = 0; node < 3; node++) {
      CompletionStage<Void> stopped = ring.stop(node);
      write(ring, client, Duration.ofSeconds(3));
      ring.get(stopped, LIMIT);
      ring.restart(node);
      write(ring, client, Duration.ofSeconds(4));
    }
    assertThat(failures).isEmpty();
    assertThat(takePercentile99()).isLessThan(usual.multipliedBy(5));
  }

  private void write(SimulatedRing<Kringle> ring, Kringle client, Duration time) {
    for (long i = time.dividedBy(INTERVAL); i > 0; i--) {
      Duration begun = ring.now();
      var _ =
          client
              .store()
              .put("key " + puts++, "value")
              .onLoop()
              .whenComplete((result, failure) -> {
                latencies.add(ring.now().minus(begun));
                if (failure != null) {
                  failures.add(failure);
                }
              });
      ring.run(INTERVAL);
    }
  }

  private Duration takePercentile99() {
    Collections.sort(latencies);
    Duration percentile = latencies.get(latencies.size() * 99 / 100);
    latencies.clear();
    return percentile;
  }
}
