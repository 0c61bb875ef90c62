package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CacheStatus;
import io.kringle.Kringle;
import io.kringle.spring.session.KringleSession;
import io.kringle.spring.session.KringleSessionRepository;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;

/** Tests which applications on one ring share sessions, caches and locks. */
@Tag("integration")
final class SeparateApplicationsTest {
  private static final Kringle NODE = Kringle.builder().set("store.timeout", "1m").startAndWait();
  private static final String NAME = "spring.application.name";

  private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();
  private final String key = UUID.randomUUID().toString();

  @SpringBootConfiguration
  static class Shop {}

  @SpringBootConfiguration
  static class Admin {}

  @EnableCaching
  @ImportAutoConfiguration({
    KringleCacheAutoConfiguration.class,
    KringleLockAutoConfiguration.class,
    KringleSessionAutoConfiguration.class
  })
  static class Starter {
    @Bean(destroyMethod = "")
    Kringle node() {
      return NODE;
    }
  }

  @AfterEach
  void close() {
    contexts.forEach(ConfigurableApplicationContext::close);
  }

  @AfterAll
  static void stop() {
    NODE.close();
  }

  private ApplicationContext start(Class<?> main, Map<String, Object> properties) {
    var context = new AnnotationConfigServletWebApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("test", properties));
    context.register(main, Starter.class);
    context.refresh();
    contexts.add(context);
    return context;
  }

  private boolean lock(ApplicationContext application) {
    Duration hour = Duration.ofHours(1);
    return application
        .getBean(LockProvider.class)
        .lock(new LockConfiguration(ClockProvider.now(), key, hour, Duration.ZERO))
        .isPresent();
  }

  private List<String> sharedBy(ApplicationContext one, ApplicationContext other) {
    KringleSessionRepository sessions = one.getBean(KringleSessionRepository.class);
    KringleSession session = sessions.createSession();
    sessions.save(session);
    one.getBean(CacheManager.class).getCache("prices").put(key, 1);
    assertThat(lock(one)).isTrue();

    List<String> shared = new ArrayList<>();
    if (other.getBean(KringleSessionRepository.class).findById(session.getId()) != null) {
      shared.add("sessions");
    }
    if (other.getBean(CacheManager.class).getCache("prices").get(key) != null) {
      shared.add("caches");
    }
    if (!lock(other)) {
      shared.add("locks");
    }
    return shared;
  }

  @Test
  void applicationsWithoutNamesShareNothing() {
    assertThat(sharedBy(start(Shop.class, Map.of()), start(Admin.class, Map.of()))).isEmpty();
  }

  @Test
  void applicationsWithBlankNamesShareNothing() {
    Map<String, Object> blank = Map.of(NAME, "");
    assertThat(sharedBy(start(Shop.class, blank), start(Admin.class, blank))).isEmpty();
  }

  @Test
  void applicationsWithDifferentNamesShareNothing() {
    assertThat(sharedBy(start(Shop.class, Map.of(NAME, "a")), start(Shop.class, Map.of(NAME, "b"))))
        .isEmpty();
  }

  @Test
  void instancesWithoutANameShareEverything() {
    assertThat(sharedBy(start(Shop.class, Map.of()), start(Shop.class, Map.of())))
        .containsExactly("sessions", "caches", "locks");
  }

  @Test
  void applicationsWithOneNameShareEverything() {
    Map<String, Object> named = Map.of(NAME, "shop");
    assertThat(sharedBy(start(Shop.class, named), start(Admin.class, named)))
        .containsExactly("sessions", "caches", "locks");
    assertThat(NODE.store().get(".shedlock/shop/" + key).await().isPresent()).isTrue();
  }

  @Test
  void propertiesChooseTheSharedNamesAndMayLeaveThemWithoutAPrefix() {
    Map<String, Object> common =
        Map.of(
            "kringle.session.namespace", "application",
            "kringle.cache.prefix", "",
            "kringle.shedlock.prefix", "");

    assertThat(sharedBy(start(Shop.class, common), start(Object.class, common)))
        .containsExactly("sessions", "caches", "locks");
    assertThat(NODE.store().get(".shedlock/" + key).await().isPresent()).isTrue();
    assertThat(NODE.caches().list("").await()).extracting(CacheStatus::name).contains("prices");
  }

  @Test
  void anApplicationWithoutANameOrAMainClassDoesNotStart() {
    assertThatThrownBy(() -> start(Object.class, Map.of())).hasMessageContaining("set " + NAME);
  }
}
