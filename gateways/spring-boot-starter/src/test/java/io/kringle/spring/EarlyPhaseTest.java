package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;

/** Beans of the lifecycle phase 0, which is below that of the node. */
@Tag("long")
final class EarlyPhaseTest {
  private static final String CATALOG = "cachingTest.Catalog";

  /** The uses of the node, by the name of the bean through which they reach it. */
  private static final Map<String, Consumer<Object>> USES =
      Map.of(
          "kringle",
          bean ->
              assertThat(
                      echo((Kringle) bean)
                          .call("key", "hey", CallOptions.timeout(Await.LIMIT))
                          .await())
                  .isEqualTo("hey"),
          "cacheManager",
          bean -> {
            Cache cache = ((CacheManager) bean).getCache("items");
            assertThat(cache.get("key", () -> "first")).isEqualTo("first");
            assertThat(cache.evictIfPresent("key")).isTrue();
          },
          "kringleLockProvider",
          bean -> {
            LockConfiguration lock =
                new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(5), Duration.ZERO);
            ((KringleLockProvider) bean).lock(lock).orElseThrow().unlock();
          },
          "kringleHealthIndicator",
          bean ->
              assertThat(((HealthIndicator) bean).health().getStatus()).isNotEqualTo(Status.DOWN),
          CATALOG,
          bean -> {
            CachingTest.Catalog catalog = (CachingTest.Catalog) bean;
            assertThat(catalog.plain("key", () -> "first")).isEqualTo("first");
            assertThat(catalog.plain("key", () -> "second")).isEqualTo("first");
            catalog.evictMany();
          });

  private final List<String> events = new CopyOnWriteArrayList<>();

  @ImportAutoConfiguration(KringleLockAutoConfiguration.class)
  static class Echo implements KringleHandlers {
    @Override
    public void register(Kringle node) {
      echo(node).handle(text -> text);
    }
  }

  /** Spring only logs a failure to stop, so each use that succeeds leaves an event. */
  private final class Early implements SmartLifecycle {
    private final Runnable use;
    private volatile boolean isRunning;

    Early(Runnable use) {
      this.use = use;
    }

    @Override
    public void start() {
      use.run();
      events.add("started");
      isRunning = true;
    }

    @Override
    public void stop() {
      isRunning = false;
      use.run();
      events.add("stopped");
    }

    @Override
    public boolean isRunning() {
      return isRunning;
    }

    @Override
    public int getPhase() {
      return 0;
    }
  }

  static Stream<String> beans() {
    return USES.keySet().stream().sorted();
  }

  @ParameterizedTest
  @MethodSource("beans")
  void aBeanCanUseTheNodeWhenItStartsAndStops(String name) {
    run(context -> USES.get(name).accept(context.getBean(name)), name).close();

    assertThat(events).containsExactly("started", "stopped");
  }

  @Test
  void everyBeanOfTheStarterThatHoldsTheNodeIsTested() {
    try (ConfigurableApplicationContext context = run(_ -> {})) {
      assertThat(context.getBeanFactory().getDependentBeans("kringle"))
          .isNotEmpty()
          .isSubsetOf(USES.keySet());
    }
  }

  @Test
  void aBeanThatDoesNotUseTheNodeOutlastsIt() {
    Consumer<ApplicationContext> note =
        context -> events.add("node runs: " + context.getBean(NodeLifecycle.class).isRunning());
    run(note).close();

    assertThat(events)
        .containsExactly("node runs: false", "started", "node runs: false", "stopped");
  }

  private ConfigurableApplicationContext run(
      Consumer<ApplicationContext> use, String... dependencies) {
    return Applications.of(CachingTest.Application.class, CachingTest.Catalog.class, Echo.class)
        .initializers((GenericApplicationContext context) ->
            context.registerBean(
                Early.class,
                () -> new Early(() -> use.accept(context)),
                (BeanDefinition definition) -> definition.setDependsOn(dependencies)))
        .run();
  }

  private static KringleService<String, String> echo(Kringle node) {
    return node.services().service("echo", String.class, String.class);
  }
}
