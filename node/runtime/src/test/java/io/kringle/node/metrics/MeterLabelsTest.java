package io.kringle.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.Test;

final class MeterLabelsTest {
  @Test
  void escapesControlCharactersInTheLabelsOfEveryMeter() {
    PrometheusMeterRegistry registry = (PrometheusMeterRegistry) new Meters().registry();

    for (String name : MeterConventions.help().keySet()) {
      registry.counter(name, "resource", "a\u001b[2J\r\nforged 1");
    }

    assertThat(registry.scrape()).contains("forged").doesNotContain("\u001b", "\r", "\nforged");
  }
}
