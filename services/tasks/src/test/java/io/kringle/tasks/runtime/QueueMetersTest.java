package io.kringle.tasks.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each queue has gauges of its own, within a bound. */
final class QueueMetersTest {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final QueueMeters meters = new QueueMeters(registry);

  private String scrape(int queues, long waiting) {
    meters.update(
        IntStream.range(0, queues)
            .mapToObj(i ->
                new QueueStatus(
                    "q" + i,
                    1,
                    waiting,
                    0,
                    0,
                    0,
                    Duration.ofSeconds(3),
                    false,
                    QueueLimits.NONE,
                    Optional.empty(),
                    ""))
            .toList());
    return registry.scrape();
  }

  @Test
  void gaugesTrackQueuesAndAreRemovedWithThem() {
    assertThat(scrape(2, 5)).contains("kringle_tasks_waiting{queue=\"q1\"} 5.0");
    assertThat(scrape(1, 7))
        .contains("kringle_tasks_waiting{queue=\"q0\"} 7.0")
        .doesNotContain("q1");
  }

  @Test
  void queuesBeyondLabelLimitShareOneLabel() {
    assertThat(scrape(QueueMeters.MAX_LABELS + 2, 5))
        .contains(
            "kringle_tasks_waiting{queue=\"*\"} 10.0",
            "kringle_tasks_oldest_due_seconds{queue=\"*\"} 3.0");
  }
}
