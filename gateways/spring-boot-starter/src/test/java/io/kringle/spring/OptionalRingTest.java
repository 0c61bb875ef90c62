package io.kringle.spring;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.FreeAddresses;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/** Clients that start while their ring is down. */
@Tag("long")
final class OptionalRingTest {
  private final String seed = FreeAddresses.one();

  @Test
  void anApplicationRunsWithoutItsCacheUntilTheRingIsUp() {
    try (ConfigurableApplicationContext context =
        Applications.of(CachingTest.Application.class, CachingTest.Catalog.class)
            .run(
                "--kringle.client=true",
                "--kringle.seeds=" + seed,
                "--kringle.ring.optional=true",
                "--kringle.store.timeout=1s")) {
      CachingTest.Catalog catalog = context.getBean(CachingTest.Catalog.class);
      assertThat(catalog.plain("key", () -> "first")).isEqualTo("first");
      assertThat(catalog.once("key", () -> "second")).isEqualTo("second");
      assertThat(context.getBean(Kringle.class).health().await().problems().toString())
          .contains("reaches no member", "connection refused");

      try (Kringle member = Kringle.builder().listen(seed).startAndWait()) {
        AtomicInteger runs = new AtomicInteger();
        await()
            .until(() -> catalog.plain("key", runs::incrementAndGet) < runs.incrementAndGet() - 1);
        await()
            .until(() ->
                member
                    .members()
                    .clients()
                    .await()
                    .toString()
                    .contains(context.getBean(Kringle.class).id()));
      }
    }
  }

  @Test
  void aClientOutlastsItsStartTimeoutAndConnectsLater() {
    try (Kringle client =
        Kringle.builder()
            .client()
            .seeds(seed)
            .optionalRing()
            .set("start-timeout", "1ms")
            .startAndWait()) {
      assertThat(client.health().await().isReady()).isFalse();

      try (Kringle member = Kringle.builder().listen(seed).startAndWait()) {
        member.store().put("key", "value").await();
        await().until(() -> client.health().await().isReady());
        assertThat(client.store().get("key").await().version()).isPositive();
      }
    }
  }
}
