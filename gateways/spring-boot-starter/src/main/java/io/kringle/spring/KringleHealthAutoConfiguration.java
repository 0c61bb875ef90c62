package io.kringle.spring;

import io.kringle.Kringle;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code kringle} to Actuator. */
@AutoConfiguration(after = KringleAutoConfiguration.class)
@ConditionalOnBean(Kringle.class)
@ConditionalOnMissingBean(name = "kringleHealthIndicator")
@ConditionalOnProperty(name = "management.health.kringle.enabled", matchIfMissing = true)
@ConditionalOnClass(HealthIndicator.class)
public final class KringleHealthAutoConfiguration {
  @Bean
  HealthIndicator kringleHealthIndicator(Kringle node) {
    return () -> {
      HealthSummary report = HealthSummary.of(node);
      return Health.status(report.status()).withDetails(report.details()).build();
    };
  }
}
