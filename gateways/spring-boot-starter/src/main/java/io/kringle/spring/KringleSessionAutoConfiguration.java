package io.kringle.spring;

import io.kringle.Kringle;
import io.kringle.common.io.Logs;
import io.kringle.spring.session.KringleSessionProperties;
import io.kringle.spring.session.KringleSessionRepository;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;
import org.springframework.util.ClassUtils;

/**
 * Keeps the HTTP sessions of a servlet application in the replicated store, if the application has
 * Spring Session but no repository. Spring Boot then configures the cookie and the filter.
 */
@AutoConfiguration(
    after = KringleAutoConfiguration.class,
    beforeName = KringleSessionAutoConfiguration.OF_BOOT)
@ConditionalOnClass(SessionRepository.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(Kringle.class)
@ConditionalOnMissingBean(SessionRepository.class)
// Spring Boot defines the beans of these repositories too late for the condition above.
@ConditionalOnMissingClass({
  "org.springframework.session.data.mongo.MongoIndexedSessionRepository",
  "org.springframework.session.data.redis.RedisSessionRepository",
  "org.springframework.session.hazelcast.HazelcastIndexedSessionRepository",
  "org.springframework.session.jdbc.JdbcIndexedSessionRepository"
})
@EnableConfigurationProperties(KringleSessionProperties.class)
@EnableSpringHttpSession
public final class KringleSessionAutoConfiguration {
  static final String OF_BOOT =
      "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration";

  @Bean
  KringleSessionRepository sessionRepository(
      Kringle node, KringleSessionProperties properties, ApplicationContext context) {
    ClassLoader loader = Objects.requireNonNull(context.getClassLoader());
    if (!ClassUtils.isPresent(OF_BOOT, loader)) {
      throw new IllegalStateException(
          "Add the dependency org.springframework.boot:spring-boot-session. Without it, Spring Boot"
              + " ignores properties of the session cookie, such as secure and same-site.");
    }
    List<String> packages = new ArrayList<>(properties.allowedPackages());
    if (AutoConfigurationPackages.has(context)) {
      packages.addAll(AutoConfigurationPackages.get(context));
    }
    Environment environment = context.getEnvironment();
    String timeout =
        environment.getProperty(
            "spring.session.timeout",
            environment.getProperty("server.servlet.session.timeout", "30m"));
    return new KringleSessionRepository(
        node.store(),
        node.clock()::now,
        properties.namespace().isEmpty() ? ApplicationName.of(context) : properties.namespace(),
        DurationStyle.detectAndParse(timeout, ChronoUnit.SECONDS),
        packages,
        loader);
  }

  /** Replaces Spring Session's filter, which keeps its registration and its cookie settings. */
  @Bean
  static BeanPostProcessor kringleSessionFilter() {
    return new SessionFilterReplacer();
  }

  /** Spring Security's default registry knows only the sessions of one instance, and no expiry. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SessionRegistry.class)
  static class Security {
    @Bean
    @ConditionalOnMissingBean
    SessionRegistry sessionRegistry(KringleSessionRepository sessions) {
      return new SpringSessionBackedSessionRegistry<>(sessions);
    }

    @Bean
    SmartInitializingSingleton kringleSessionRegistryCheck(
        ObjectProvider<SessionRegistry> registries) {
      return () -> {
        if (registries.stream().anyMatch(SessionRegistryImpl.class::isInstance)) {
          Logs.get(KringleSessionAutoConfiguration.class)
              .warn(
                  "The application's SessionRegistryImpl does not learn of sessions that expire, or"
                      + " that other instances start or end. Remove that bean to get a registry of"
                      + " the shared sessions.");
        }
      };
    }
  }
}
