import io.kringle.Kringle;
import io.kringle.samples.shop.ShopApplication;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
      expect(second, "/actuator/metrics/cache.gets?tag=result:hit", "\"value\":1.0");
      expect(first, "/actuator/metrics/cache.puts?tag=cache:prices", "\"value\":1.0");
      expect(first, "/actuator/metrics/cache.size", "cache.manager");
      expect(second, "/actuator/health/kringle", "\"problems\"");
      expect(first, "/actuator/metrics/kringle.operation", "kringle.node");
      checkSessions(first, second);
    }
    System.out.println("the starter works under Spring Boot " + SpringBootVersion.getVersion());
  }

  /** Logs in at one instance, and is known at the other. */
  private static void checkSessions(
      ConfigurableApplicationContext first, ConfigurableApplicationContext second)
      throws IOException {
    HttpURLConnection form = open(first, "/login");
    String anonymous = find("(SHOP=[^;]+);.*SameSite=Strict", form.getHeaderField("Set-Cookie"));
    String token = find("name=\"_csrf\"[^>]* value=\"([^\"]+)", read(form));

    HttpURLConnection login = open(second, "/login");
    login.setRequestProperty("Cookie", anonymous);
    login.setDoOutput(true);
    login
        .getOutputStream()
        .write(("username=ada&password=secret&_csrf=" + token).getBytes(StandardCharsets.UTF_8));
    HttpURLConnection account = open(first, "/account");
    account.setRequestProperty("Cookie", find("(SHOP=[^;]+)", login.getHeaderField("Set-Cookie")));
    find("(Hello, ada)", read(account));

    // The sample's timeout is an hour, and the id from before the login points to the session for
    // an hour. The index by user keeps its entry for two hours.
    List<Long> minutes = new ArrayList<>();
    first
        .getBean(Kringle.class)
        .store()
        .forEach(".session/shop/", entry -> minutes.add(entry.timeToLive().get().toMinutes()))
        .await();
    minutes.sort(null);
    find("^.(5\\d|60), (5\\d|60), (11\\d|120).$", minutes.toString());
  }

  private static String find(String regex, String text) {
    Matcher matcher = Pattern.compile(regex).matcher(String.valueOf(text));
    if (!matcher.find()) {
      throw new AssertionError("expected " + regex + " in " + text);
    }
    return matcher.group(1);
  }

  private static ConfigurableApplicationContext start(String seeds) {
    return SpringApplication.run(
        ShopApplication.class,
        "--server.port=0",
        "--spring.main.banner-mode=off",
        "--logging.level.root=error",
        "--management.endpoint.health.status.http-mapping.out-of-service=200",
        "--spring.security.user.password=secret",
        "--server.servlet.session.cookie.name=SHOP",
        "--server.servlet.session.cookie.same-site=strict",
        "--kringle.client=" + !seeds.isEmpty(),
        "--kringle.stop-timeout=PT10S",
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
    return read(open(instance, path));
  }

  private static HttpURLConnection open(ConfigurableApplicationContext instance, String path)
      throws IOException {
    String port = instance.getEnvironment().getProperty("local.server.port");
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    connection.setInstanceFollowRedirects(false);
    return connection;
  }

  private static String read(HttpURLConnection connection) throws IOException {
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
