package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.spring.session.KringleSessionRepository;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.SessionRepository;

/** Tests when and how the starter provides the session repository. */
@Tag("integration")
final class SessionConfigurationTest {
  private static final Kringle NODE = Kringle.builder().set("store.timeout", "1m").startAndWait();

  @SpringBootConfiguration
  @ImportAutoConfiguration(KringleSessionAutoConfiguration.class)
  static class Application {
    @Bean(destroyMethod = "")
    Kringle node() {
      return NODE;
    }
  }

  static class OwnRepository {
    @Bean
    MapSessionRepository own() {
      return new MapSessionRepository(new HashMap<>());
    }
  }

  @AfterAll
  static void stop() {
    NODE.close();
  }

  private static ConfigurableApplicationContext start(
      Map<String, Object> properties, Class<?>... beans) {
    var context = new AnnotationConfigServletWebApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("test", properties));
    context.register(beans);
    context.refresh();
    return context;
  }

  private static Duration timeout(Map<String, Object> properties) {
    try (var context = start(properties, Application.class)) {
      return context
          .getBean(KringleSessionRepository.class)
          .createSession()
          .getMaxInactiveInterval();
    }
  }

  @Test
  void theTimeoutOfSpringSessionPrecedesThatOfTheServer() {
    assertThat(timeout(Map.of())).hasMinutes(30);
    assertThat(timeout(Map.of("server.servlet.session.timeout", "90"))).hasSeconds(90);
    assertThat(
            timeout(Map.of("server.servlet.session.timeout", "90", "spring.session.timeout", "2h")))
        .hasHours(2);
  }

  @Test
  void theNamespaceDefaultsToTheNameOfTheApplication() {
    for (Map<String, Object> properties :
        List.<Map<String, Object>>of(
            Map.of("spring.application.name", "shop"),
            Map.of("spring.application.name", "admin", "kringle.session.namespace", "shop"))) {
      try (var context = start(properties, Application.class)) {
        KringleSessionRepository sessions = context.getBean(KringleSessionRepository.class);
        sessions.save(sessions.createSession());
      }
    }
    assertThat(NODE.store().count(".session/shop/").await()).isEqualTo(2);
  }

  @Test
  void anApplicationKeepsItsOwnRepository() {
    try (var context = start(Map.of(), OwnRepository.class, Application.class)) {
      assertThat(context.getBeanNamesForType(SessionRepository.class)).containsExactly("own");
    }
  }

  @Test
  void withoutSpringBootsSupportTheErrorNamesTheDependency() {
    try (var context = new AnnotationConfigServletWebApplicationContext()) {
      context.setClassLoader(
          new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
              if (name.equals(KringleSessionAutoConfiguration.OF_BOOT)) {
                throw new ClassNotFoundException(name);
              }
              return super.loadClass(name, resolve);
            }
          });
      context.register(Application.class);
      assertThatThrownBy(context::refresh).hasMessageContaining("boot:spring-boot-session");
    }
  }
}
