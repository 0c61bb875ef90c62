package io.kringle.samples.shop;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs two instances of the shop as members, and uses them over HTTP. */
@Tag("long")
final class ShopApplicationTest {
  private final HttpClient client = HttpClient.newHttpClient();

  @Test
  void twoInstancesShareTheCacheTheQueueAndTheLocks() {
    try (ConfigurableApplicationContext first = start("")) {
      String endpoint = first.getBean(Kringle.class).endpoint();
      String recalculated;
      try (ConfigurableApplicationContext second = start(endpoint)) {
        String price = send(first, "GET", "/prices/kringle", "");
        assertThat(price).contains("\"amount\":3.50", "calculated");
        assertThat(send(second, "GET", "/prices/kringle", "")).isEqualTo(price);
        assertThat(send(second, "GET", "/actuator/metrics/cache.gets?tag=result:hit", ""))
            .contains("prices", "\"value\":1.0");

        send(second, "DELETE", "/prices", "");
        recalculated = send(first, "GET", "/prices/kringle", "");
        assertThat(recalculated).contains("3.50").isNotEqualTo(price);

        send(second, "POST", "/orders", "{\"id\":\"1\",\"product\":\"kringle\"}");
        await().until(() -> send(first, "GET", "/shipped/1", "").equals("kringle"));
        first
            .getBean(Kringle.class)
            .topics()
            .topic("paid", Orders.Order.class)
            .publish(new Orders.Order("2", "bun"))
            .await();
        await().until(() -> send(second, "GET", "/shipped/2", "").equals("bun"));

        await()
            .untilAsserted(() ->
                assertThat(send(second, "GET", "/actuator/health/kringle", ""))
                    .contains("\"status\":\"UP\"", "\"problems\":["));
        assertThat(send(first, "GET", "/actuator/metrics/kringle.operation", ""))
            .contains(endpoint, "\"cache_get\"");

        second.getBean(Reports.class).send();
        assertThat(sendReport(first)).isEqualTo("1");

        second.getBean(Kringle.class).leave(true, Await.LIMIT).await();
        assertThat(send(second, "GET", "/actuator/health/kringle", "")).contains("\"DOWN\"");
      }
      assertThat(send(first, "GET", "/prices/kringle", "")).isEqualTo(recalculated);
      assertThat(sendReport(first)).as("after the lock's holder has stopped").isEqualTo("1");
    }
  }

  /** Triggers the scheduled job, and returns how often it has run in any instance. */
  private static String sendReport(ConfigurableApplicationContext instance) {
    instance.getBean(Reports.class).send();
    return instance.getBean(Kringle.class).store().get("reports-sent").await().text().orElseThrow();
  }

  private static ConfigurableApplicationContext start(String seeds) {
    return SpringApplication.run(
        ShopApplication.class,
        "--server.port=0",
        "--spring.main.banner-mode=off",
        "--logging.level.root=warn",
        "--kringle.client=false",
        "--kringle.store.timeout=1m",
        "--kringle.seeds=" + seeds);
  }

  private String send(
      ConfigurableApplicationContext instance, String method, String path, String body) {
    String port = instance.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build();
    return Await.join(client.sendAsync(request, BodyHandlers.ofString())).body();
  }
}
