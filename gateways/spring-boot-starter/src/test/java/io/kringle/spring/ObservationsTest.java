package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.tracing.KringleReceiverHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The node uses the application's observation registry without any configuration. */
@Tag("integration")
class ObservationsTest {
  @ImportAutoConfiguration(KringleTracingAutoConfiguration.class)
  static class Traced {
    final List<String> started = new CopyOnWriteArrayList<>();

    @Bean
    ObservationRegistry registry() {
      ObservationRegistry registry = ObservationRegistry.create();
      registry
          .observationConfig()
          .observationHandler(context -> started.add(context.getContextualName()));
      return registry;
    }

    @Bean
    Tracer tracer() {
      return Tracer.NOOP;
    }

    @Bean
    Propagator propagator() {
      return Propagator.NOOP;
    }
  }

  @Test
  void operationsAreObservedAndTheHandlerForLinksIsProvided() {
    try (ConfigurableApplicationContext context = Applications.of(Traced.class).run()) {
      context.getBean(Kringle.class).topics().publish("orders", "one").await();

      assertThat(context.getBean(Traced.class).started).contains("publish orders");
      assertThat(context.getBeansOfType(KringleReceiverHandler.class)).hasSize(1);
    }
  }
}
