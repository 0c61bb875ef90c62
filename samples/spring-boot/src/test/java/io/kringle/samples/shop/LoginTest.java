package io.kringle.samples.shop;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import io.kringle.testkit.ChildApplication;
import io.kringle.testkit.FreeAddresses;
import java.io.File;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Logs in at one of two instances of the shop, and kills its process. Both instances are members,
 * so a replica of the session dies too; a third member keeps the majority.
 */
final class LoginTest {
  private static final Pattern CSRF_TOKEN = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)");
  private static final int WISHES = 10;

  private final CookieManager cookies = new CookieManager();
  private final HttpClient browser = HttpClient.newBuilder().cookieHandler(cookies).build();
  private final String doomed = FreeAddresses.one();
  private final String survivor = FreeAddresses.one();

  @Test
  @Tag("long")
  void aLoginOutlivesTheInstanceThatWasKilled(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (Kringle server = Kringle.builder().startAndWait();
        ConfigurableApplicationContext second =
            SpringApplication.run(
                ShopApplication.class, arguments(survivor, server).toArray(String[]::new))) {
      await().until(() -> second.getBean(Kringle.class).health().await().isReady());
      Path log = folder.resolve("shop.log");
      Process first = launch(arguments(doomed, server), log);
      try {
        await().ignoreExceptions().until(() -> !first.isAlive() || isReady(doomed));
        assertThat(first.isAlive()).as(Files.readString(log)).isTrue();
        logIn();
        wishAtBothInstances();
      } finally {
        // On Unix this sends SIGKILL.
        first.destroyForcibly().waitFor();
      }

      assertThat(get(survivor, "/account").body()).isEqualTo("Hello, ada");
      for (int i = 1; i <= WISHES; i++) {
        assertThat(get(survivor, "/account/wishes/" + i).body()).isEqualTo(String.valueOf(i));
      }
      // The session, its entry in the index, and the pointer from the id before the login.
      assertThat(server.store().count(".session/shop/").await()).isEqualTo(3);
      Await.join(post(survivor, "/logout", csrf(survivor)));
      assertThat(server.store().count(".session/shop/").await()).isEqualTo(1);
      assertThat(get(survivor, "/account").statusCode()).isEqualTo(302);
    }
  }

  private void logIn() {
    assertThat(get(doomed, "/account").statusCode()).isEqualTo(302);
    String anonymous = cookies.getCookieStore().getCookies().toString();
    // A failed login puts an exception into the session.
    HttpResponse<String> refused =
        Await.join(post(doomed, "/login", csrf(doomed) + "&username=ada&password=wrong"));
    assertThat(refused.headers().firstValue("Location").orElseThrow()).endsWith("/login?error");

    HttpResponse<String> login =
        Await.join(post(doomed, "/login", csrf(doomed) + "&username=ada&password=secret"));
    assertThat(login.headers().firstValue("Location").orElseThrow()).contains("/account");
    assertThat(cookies.getCookieStore().getCookies().toString()).isNotEqualTo(anonymous);
  }

  private void wishAtBothInstances() {
    String token = csrf(doomed);
    List<CompletableFuture<HttpResponse<String>>> wishes = new ArrayList<>();
    for (int i = 1; i <= WISHES; i++) {
      wishes.add(
          post(i % 2 == 0 ? doomed : survivor, "/account/wishes/" + i, token + "&amount=" + i));
    }
    assertThat(wishes).allMatch(wish -> Await.join(wish).statusCode() == 200);
  }

  private static List<String> arguments(String address, Kringle seed) {
    return List.of(
        "--server.port=" + URI.create("http://" + address).getPort(),
        "--spring.main.banner-mode=off",
        "--spring.security.user.password=secret",
        "--logging.level.root=error",
        "--kringle.client=false",
        "--kringle.store.timeout=1m",
        "--kringle.seeds=" + seed.endpoint());
  }

  private static Process launch(List<String> arguments, Path log) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, ChildApplication.CLASS_PATH),
                ShopApplication.class.getName()));
    command.addAll(arguments);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private boolean isReady(String instance) {
    return get(instance, "/actuator/health/kringle").statusCode() == 200;
  }

  private String csrf(String instance) {
    Matcher token = CSRF_TOKEN.matcher(get(instance, "/login").body());
    assertThat(token.find()).isTrue();
    return "_csrf=" + token.group(1);
  }

  private HttpResponse<String> get(String instance, String path) {
    return Await.join(browser.sendAsync(request(instance, path).build(), BodyHandlers.ofString()));
  }

  private CompletableFuture<HttpResponse<String>> post(String instance, String path, String form) {
    return browser.sendAsync(
        request(instance, path)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(BodyPublishers.ofString(form))
            .build(),
        BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(String instance, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + instance + path));
  }
}
