package io.kringle.node;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleService;
import io.kringle.NearCacheOptions;
import io.kringle.Registration;
import io.kringle.testkit.Await;
import io.kringle.testkit.ChildApplication;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how a node shares a JVM with an application: meters, handles and the JVM's lifetime. */
@Tag("long")
final class EmbeddedNodeTest {

  @Test
  void twoNodesShareARegistryAndRemoveTheirMeters() {
    PrometheusMeterRegistry backend = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    MeterRegistry registry = new CompositeMeterRegistry().add(backend);
    registry.config().commonTags("application", "shop");
    try (Kringle first = Kringle.builder().meterRegistry(registry).startAndWait()) {
      try (Kringle second = Kringle.builder().meterRegistry(registry).startAndWait()) {
        first.store().put("a", "1").await();
        first.store().put("a", "2").await();
        second.store().put("a", "1").await();
        assertThat(puts(backend, first)).isEqualTo(2);
        assertThat(puts(backend, second)).isEqualTo(1);

        await().until(() -> subscriptions(backend, first) == 0);
        first.topics().subscribe("news", message -> {}).await();
        await().until(() -> subscriptions(backend, first) == 1);
        await().until(() -> subscriptions(backend, second) == 0);
        assertThat(backend.scrape())
            .contains("kringle_refused_total{", "kringle_tasks_waiting{", "application=\"shop\"")
            .doesNotContain("jvm_");
        assertThat(first.metrics().await())
            .contains(
                "kringle_operation_seconds_count{operation=\"put\",origin=\"member\",outcome=\"ok\",resource=\"\"}"
                    + " 2",
                "jvm_");
      }
      assertThat(backend.getMeters())
          .extracting(meter -> meter.getId().getTag("kringle.node"))
          .containsOnly(first.endpoint());
    }
    assertThat(backend.getMeters()).isEmpty();
  }

  private static long puts(MeterRegistry registry, Kringle node) {
    return registry
        .get("kringle.operation")
        .tags("kringle.node", node.endpoint(), "operation", "put")
        .timer()
        .count();
  }

  private static double subscriptions(MeterRegistry registry, Kringle node) {
    Gauge gauge =
        registry.find("kringle.api.subscriptions").tag("kringle.node", node.endpoint()).gauge();
    return gauge == null ? -1 : gauge.value();
  }

  @Test
  void aRegistryThatThrowsDoesNotEndTheNode() {
    MeterRegistry registry = new SimpleMeterRegistry();
    registry
        .config()
        .meterFilter(
            new MeterFilter() {
              @Override
              public Meter.Id map(Meter.Id id) {
                if (id.getType() == Meter.Type.TIMER) {
                  throw new IllegalArgumentException("no timers");
                }
                return id;
              }
            });
    try (Kringle node = Kringle.builder().meterRegistry(registry).startAndWait()) {
      assertThat(node.store().put("a", "1").await().written()).isTrue();
    }
  }

  @Test
  void closingAHandleAgainAffectsNeitherItsSuccessorNorAStoppedNode() {
    List<Registration> handles;
    List<String> calls = new CopyOnWriteArrayList<>();
    try (Kringle node = Kringle.builder().startAndWait()) {
      KringleService<String, String> echo =
          node.services().service("echo", String.class, String.class);
      Supplier<List<Registration>> open =
          () ->
              List.of(
                  echo.handle(text -> text),
                  node.clock().after(Duration.ofDays(1), () -> {}),
                  node.store().watch("key", change -> {}).await(),
                  node.broadcasts().listen(message -> calls.add("listener")),
                  node.tasks().queue("q", String.class).work(task -> calls.add("worker")),
                  node.topics().subscribe("t", message -> calls.add("subscriber")).await(),
                  node.topics()
                      .join("t", "g", message -> calls.add("member"), GroupOptions.DEFAULT)
                      .await());
      List<Registration> closed = open.get();
      closed.forEach(Registration::close);
      handles = open.get();
      closed.forEach(Registration::close);

      node.topics().publish("t", "message").await();
      node.broadcasts().broadcast(new byte[1], Await.LIMIT).await();
      node.tasks().queue("q", String.class).enqueue("task").await();
      assertThat(echo.call("k", "text", CallOptions.timeout(Await.LIMIT)).await())
          .isEqualTo("text");
      await().until(() -> calls.size() >= 4);
    }
    handles.forEach(Registration::close);
    assertThat(calls).containsExactlyInAnyOrder("listener", "worker", "subscriber", "member");
  }

  @Test
  void aClosedNearCacheReleasesItsWatchAndReadsFromTheRing() {
    try (Kringle node = Kringle.builder().startAndWait()) {
      KringleMap<Integer> map = node.store().map("numbers", Integer.class);
      // More than the 64 near caches that a node allows.
      for (int i = 0; i < 70; i++) {
        KringleMap.Cached<Integer> cached = map.nearCache(NearCacheOptions.DEFAULT);
        cached.get("key").await();
        cached.close();
        cached.close();
        map.put("key", i).await();
        assertThat(cached.get("key").await()).contains(i);
      }
      node.store().watchPrefix("", change -> {}).await().close();
    }
  }

  @Test
  void aNodeKeepsTheJvmAliveUntilItIsClosed() throws Exception {
    assertThat(ChildApplication.run(ChildApplication.CLASS_PATH, Host.class))
        .contains("start failed", "alive after main");
  }

  /** Returns from main with a running node, which a daemon thread uses and closes afterwards. */
  static final class Host {
    public static void main(String[] arguments) {
      Kringle node = Kringle.builder().set("stop-timeout", "4s").startAndWait();
      Kringle.builder()
          .listen(node.endpoint())
          .start()
          .handle((none, failure) -> System.out.append("start failed\n"))
          .await();
      node.clock().after(Duration.ZERO, new CompletableFuture<>()::join);
      Thread main = Thread.currentThread();
      Thread daemon =
          new Thread(() -> {
            await().until(() -> !main.isAlive());
            // Without the node, the JVM would exit during this time.
            await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
            node.store().put("key", "value").await();
            System.out.println("alive after main");
            node.close();
          });
      daemon.setDaemon(true);
      daemon.start();
    }
  }
}
