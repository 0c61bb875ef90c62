package io.kringle.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.kringle.Kringle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs a node that requires tokens, and opens a tab of the system's Chromium for each test. {@code
 * -Dkringle.chromium} may name the browser.
 */
@ResourceLock("the static node")
abstract class ConsoleFixture {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir static Path directory;
  static Kringle node;
  static String admin;
  private static Playwright playwright;
  private static Browser browser;

  private final List<String> faults = new ArrayList<>();
  Page page;

  @BeforeAll
  static void start() throws IOException {
    node =
        Kringle.builder()
            .http("127.0.0.1:0")
            .data(directory.resolve("node"))
            .set("http-gateway.access", "tokens")
            .startAndWait();
    admin = Files.readString(directory.resolve("node/admin-token")).strip();
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    Path chromium = Path.of(System.getProperty("kringle.chromium", "/usr/bin/chromium"));
    browser =
        playwright.chromium().launch(new BrowserType.LaunchOptions().setExecutablePath(chromium));
    PlaywrightAssertions.setDefaultAssertionTimeout((double) PATIENCE.toMillis());
  }

  @AfterAll
  static void stop() {
    node.close();
    playwright.close();
  }

  @BeforeEach
  void openTab() {
    page = browser.newPage();
    page.setDefaultTimeout((double) PATIENCE.toMillis());
    page.onPageError(faults::add);
    page.onConsoleMessage(message -> {
      if (message.text().matches("(?s).*(Content Security Policy|Trusted).*")) {
        faults.add(message.text());
      }
    });
    page.onRequest(request -> {
      if (!request.url().startsWith("http://127.0.0.1:") || request.url().contains(admin)) {
        faults.add("requested " + request.url());
      }
    });
  }

  @AfterEach
  void closeTab() {
    page.context().close();
    assertThat(faults).isEmpty();
  }

  static String address(String fragment) {
    return "http://" + node.httpEndpoint().orElseThrow() + "/#/" + fragment;
  }

  void signIn(String token, String fragment) {
    page.navigate(address(fragment));
    page.getByLabel("Access token").fill(token);
    page.keyboard().press("Enter");
  }

  Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  void assertNothingIsCutOff() {
    String overflowing =
        "all => all.filter(box => box.scrollWidth > box.clientWidth).map(box => box.innerText)";
    assertThat(page.locator("html, nav, .table").evaluateAll(overflowing)).isEqualTo(List.of());
  }
}
