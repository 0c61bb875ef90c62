package io.kringle.samples.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Kringle;
import io.kringle.StoreChange;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts the shop as a member and as a client, and prints the results. Uses no test library. */
final class ShopSession {
  private ShopSession() {}

  /** Takes a seed. */
  public static void main(String[] arguments) throws IOException {
    try {
      start(arguments[0], false).close();
    } catch (BeanCreationException refused) {
      System.out.println("member: refused");
    }
    try (ConfigurableApplicationContext shop = start(arguments[0], true)) {
      System.out.println("cached: " + get(shop, "/prices/a").equals(get(shop, "/prices/a")));

      CompletableFuture<String> shipped = new CompletableFuture<>();
      shop.getBean(Kringle.class)
          .store()
          .watchPrefix(
              "shipped/",
              change -> {
                if (change instanceof StoreChange.Entry entry) {
                  shipped.complete(entry.key());
                }
              })
          .await();
      shop.getBean(Orders.class).place(new Orders.Order("1", "kringle"));
      System.out.println("order: " + shipped.join());

      shop.getBean(Reports.class).send();
      shop.getBean(Reports.class).send();
      System.out.println("health: " + get(shop, "/actuator/health/kringle"));
      System.out.println("metrics: " + get(shop, "/actuator/metrics/kringle.operation"));
    }
  }

  private static ConfigurableApplicationContext start(String seed, boolean isClient) {
    return SpringApplication.run(
        ShopApplication.class,
        "--server.port=0",
        "--spring.main.banner-mode=off",
        "--spring.main.web-application-type=" + (isClient ? "servlet" : "none"),
        "--logging.level.root=error",
        "--management.endpoint.health.status.http-mapping.out-of-service=200",
        "--kringle.store.timeout=1m",
        "--kringle.client=" + isClient,
        "--kringle.seeds=" + seed);
  }

  private static String get(ConfigurableApplicationContext shop, String path) throws IOException {
    String port = shop.getEnvironment().getProperty("local.server.port");
    try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
