import io.kringle.Kringle;
import io.kringle.samples.shop.ShopApplication;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts the sample application as a member and as a client, and uses each part of the starter. */
final class StarterCheck {
  public static void main(String[] arguments) throws IOException {
    try (ConfigurableApplicationContext first = start("");
        ConfigurableApplicationContext second = start(first.getBean(Kringle.class).endpoint())) {
      // The price contains the time of its calculation.
      expect(second, "/prices/kringle", get(first, "/prices/kringle"));
      expect(second, "/actuator/health/kringle", "\"problems\"");
      expect(first, "/actuator/metrics/kringle.operation", "kringle.node");
    }
    System.out.println("the starter works under Spring Boot " + SpringBootVersion.getVersion());
  }

  private static ConfigurableApplicationContext start(String seeds) {
    return SpringApplication.run(
        ShopApplication.class,
        "--server.port=0",
        "--spring.main.banner-mode=off",
        "--logging.level.root=error",
        "--management.endpoint.health.status.http-mapping.out-of-service=200",
        "--kringle.client=" + !seeds.isEmpty(),
        "--kringle.stop-timeout=PT1S",
        "--kringle.store.timeout=1m",
        "--kringle.seeds=" + seeds);
  }

  private static void expect(ConfigurableApplicationContext instance, String path, String expected)
      throws IOException {
    String text = get(instance, path);
    if (!text.contains(expected)) {
      throw new AssertionError(path + " lacks " + expected + ": " + text);
    }
  }

  private static String get(ConfigurableApplicationContext instance, String path)
      throws IOException {
    String port = instance.getEnvironment().getProperty("local.server.port");
    try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
