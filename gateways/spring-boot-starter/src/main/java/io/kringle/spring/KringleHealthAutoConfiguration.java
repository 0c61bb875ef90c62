package io.kringle.spring;

import io.kringle.Kringle;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Adds the health indicator {@code kringle} to Actuator. Spring Boot 4 moved the health classes to
 * another package, so there is one configuration for each version.
 */
@AutoConfiguration(after = KringleAutoConfiguration.class)
@ConditionalOnBean(Kringle.class)
@ConditionalOnMissingBean(name = "kringleHealthIndicator")
@ConditionalOnProperty(name = "management.health.kringle.enabled", matchIfMissing = true)
public final class KringleHealthAutoConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
  static final class Boot3 {
    @Bean
    HealthIndicator kringleHealthIndicator(Kringle node) {
      return () -> {
        HealthSummary report = HealthSummary.of(node);
        return Health.status(report.status()).withDetails(report.details()).build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnMissingClass("org.springframework.boot.actuate.health.HealthIndicator")
  static final class Boot4 {
    @Bean
    org.springframework.boot.health.contributor.HealthIndicator kringleHealthIndicator(
        Kringle node) {
      return () -> {
        HealthSummary report = HealthSummary.of(node);
        return org.springframework.boot.health.contributor.Health.status(report.status())
            .withDetails(report.details())
            .build();
      };
    }
  }
}
