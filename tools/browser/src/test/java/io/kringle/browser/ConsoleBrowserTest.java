package io.kringle.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.Registration;
import io.kringle.cli.Main;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.TokenJson;
import io.kringle.testkit.JvmNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the web console in the system's Chromium, which {@code -Dkringle.chromium} may name. */
final class ConsoleBrowserTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The console promises to show a change of the ring within this time. */
  private static final LocatorAssertions.HasCountOptions PROMPTLY =
      new LocatorAssertions.HasCountOptions().setTimeout(5_000);

  @TempDir static Path directory;
  private static Kringle node;
  private static String admin;
  private static Playwright playwright;
  private static Browser browser;

  private final List<String> faults = new ArrayList<>();
  private Page page;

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
    page.onConsoleMessage(
        message -> {
          if (message.text().matches("(?s).*(Content Security Policy|Trusted).*")) {
            faults.add(message.text());
          }
        });
    page.onRequest(
        request -> {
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

  private static String address(String fragment) {
    return "http://" + node.httpEndpoint().orElseThrow() + "/#/" + fragment;
  }

  private void signIn(String token, String fragment) {
    page.navigate(address(fragment));
    page.getByLabel("Access token").fill(token);
    page.keyboard().press("Enter");
  }

  private Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private JvmNode process(String name, String... options) {
    List<String> arguments =
        new ArrayList<>(List.of("node", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    arguments.addAll(List.of("--name", name));
    arguments.addAll(List.of(options));
    return JvmNode.start(
        directory.resolve(name + ".log"), PATIENCE, Main.class.getName(), arguments);
  }

  private Locator liveInPicture(String id) {
    return page.locator("svg.ring .node:not(.absent)[data-id='" + id + "']");
  }

  @Test
  void ringDiagramShowsJoiningAndKilledNodes() {
    try (Kringle first = Kringle.builder().name("first").http("127.0.0.1:0").startAndWait();
        Kringle second = Kringle.builder().name("second").seeds(first.endpoint()).startAndWait()) {
      page.navigate("http://" + first.httpEndpoint().orElseThrow());
      assertThat(liveInPicture(second.id())).hasCount(1);

      try (JvmNode third = process("third", "--seeds", first.endpoint())) {
        assertThat(liveInPicture(third.id())).hasCount(1, PROMPTLY);
        page.getByLabel("Locate a key").fill("apple");
        assertThat(page.locator("svg.ring .key")).hasCount(1);
        assertThat(page.locator(".replicas .node-name")).hasCount(3);

        third.kill();

        assertThat(liveInPicture(third.id())).hasCount(0, PROMPTLY);
        assertThat(liveInPicture(second.id())).hasCount(1);
        assertThat(page.getByLabel("Health"))
            .containsText(Pattern.compile("Do not take a node away.*third at \\S+ is "));
      }
    }
    assertThat(page.locator(".banner")).containsText("is unreachable");
  }

  @Test
  void clientConsoleDoesNotShowMemberAsItself() {
    try (Kringle member = Kringle.builder().http("127.0.0.1:0").startAndWait();
        Kringle client =
            Kringle.builder()
                .client()
                .seeds(member.endpoint())
                .http("127.0.0.1:0")
                .startAndWait()) {
      Locator row =
          page.locator("tr").filter(new Locator.FilterOptions().setHasText(member.endpoint()));
      page.navigate("http://" + member.httpEndpoint().orElseThrow());
      assertThat(row).containsText("this node");

      page.navigate("http://" + client.httpEndpoint().orElseThrow());
      assertThat(row).hasCount(1);
      assertThat(row).not().containsText("this node");

      page.locator("nav").getByText("Clients").click();
      assertThat(page.getByLabel("By name")).containsText(client.members().self().name());
    }
  }

  @Test
  void theBlobPageFollowsThePiecesOfEachNode() {
    try (Kringle first = Kringle.builder().name("first").http("127.0.0.1:0").startAndWait()) {
      BlobOptions options = BlobOptions.DEFAULT.name("models/small").copies(1);
      BlobInfo blob =
          first.blobs().put(new ByteArrayInputStream(new byte[3 << 20]), options).await();
      Locator complete = page.getByLabel(blob.pieces() + " of " + blob.pieces() + " pieces");
      page.navigate("http://" + first.httpEndpoint().orElseThrow() + "/#/blobs");
      page.locator("td a").getByText("models/small").click();
      assertThat(complete).hasCount(1);

      try (Kringle second = Kringle.builder().seeds(first.endpoint()).startAndWait()) {
        second.blobs().pin(blob.id()).await();

        assertThat(complete).hasCount(2);
        assertThat(page.getByLabel("Nodes")).containsText("pinned");
      }
    }
  }

  @Test
  void aStaleEditIsRefusedAndAFreshOneKeepsTheExpiry() {
    node.store().put("draft", "first", Duration.ofHours(5)).await();
    signIn(admin, "keys?key=draft");
    button("Edit").click();
    page.getByLabel("Value").fill("mine");
    node.store().put("draft", "theirs", Duration.ofHours(5)).await();

    button("Save").click();

    assertThat(page.getByRole(AriaRole.ALERT)).containsText("has changed since version 1");
    assertThat(page.getByLabel("Value")).hasValue("mine");
    assertThat(node.store().get("draft").await().version()).isEqualTo(2);

    button("Cancel").click();
    assertThat(page.locator(".payload pre")).hasText("theirs");
    button("Edit").click();
    page.getByLabel("Value").fill("merged");
    button("Save").click();

    assertThat(page.locator(".payload pre")).hasText("merged");
    assertThat(page.locator(".facts")).containsText("in 5 h");
  }

  @Test
  void aDeletionWaitsForConfirmation() {
    node.store().put("doomed", "value").await();
    signIn(admin, "keys?key=doomed");

    button("Delete").click();
    assertThat(page.getByRole(AriaRole.DIALOG)).isVisible();
    page.keyboard().press("Escape");
    assertThat(page.locator("dialog")).hasCount(0);
    assertThat(node.store().get("doomed").await().version()).isEqualTo(1);

    button("Delete").click();
    page.locator("dialog")
        .getByText("Delete", new Locator.GetByTextOptions().setExact(true))
        .click();
    assertThat(page.getByLabel("doomed")).containsText("No value");
  }

  @Test
  void keysAreBrowsedFromAStartKeyCountedAndDeletedByPrefix() {
    List.of("row/b", "row/9", "row/10", "row/a", "rows")
        .forEach(key -> node.store().put(key, "v").await());
    signIn(admin, "keys?prefix=row/");
    assertThat(page.locator("td a")).hasText(new String[] {"row/10", "row/9", "row/a", "row/b"});
    page.getByLabel("Start key").fill("row/a");
    button("Browse").click();
    assertThat(page.locator("td a")).hasText(new String[] {"row/a", "row/b"});

    button("Count").click();
    assertThat(page.getByText("Keys that begin with row/: 4")).isVisible();
    button("Delete by prefix").click();
    page.locator("dialog").getByText("Delete by prefix").click();
    assertThat(page.getByText("Records deleted: 4")).isVisible();
    assertThat(node.store().count("row").await()).isEqualTo(1);
  }

  @Test
  void aCacheShowsItsHitRateAndIsCleared() {
    KringleCache<String> cache = node.caches().cache(MARKUP, String.class);
    cache.put("a", "v").await();
    List.of("a", "a", "a", "b").forEach(key -> cache.get(key).await());

    signIn(admin, "caches");
    assertShownAsText("tbody");
    assertThat(page.locator("tbody")).containsText("75.0%");
    button("Clear").click();
    page.locator("dialog button").getByText("Clear").click();

    assertThat(page.getByText("Entries removed: 1")).isVisible();
    assertThat(cache.get("a").await()).isEmpty();
  }

  @Test
  void aTypeOfEntityShowsItsActiveEntities() {
    EntityType<Long, Long> type = EntityType.of(MARKUP, Long.class, Long.class);
    node.entities()
        .register(DurableEntity.of(type, Long.class, 0L, (state, same, effect) -> effect));
    List.of("a", "b").forEach(key -> node.entities().of(type).ref(key).tell(1L).await());

    signIn(admin, "entities");
    assertShownAsText("tbody");
    assertThat(page.locator(".figures dd")).hasText(new String[] {"2", "2", "0"});
  }

  @Test
  void markupInAKeyAMessageOrATaskIsShownAsText() {
    node.store().put(MARKUP, MARKUP).await();
    signIn(admin, "keys?prefix=%3Cimg");
    page.locator("td a").getByText(MARKUP).click();
    assertThat(page.locator(".details h2")).hasText(MARKUP);
    assertShownAsText(".payload pre");

    page.navigate(address("topics?topic=news&from=oldest"));
    page.getByRole(AriaRole.TEXTBOX, new Page.GetByRoleOptions().setName("Message")).fill(MARKUP);
    button("Publish").click();
    assertShownAsText(".log pre");
    node.topics().join("news", MARKUP, message -> {}, GroupOptions.DEFAULT).await();
    assertShownAsText("[aria-label=Consumers] tbody");
    page.navigate(address("topics"));
    assertThat(page.locator("td a")).hasText("news");

    KringleQueue<String> queue = node.tasks().queue("mail", String.class);
    AtomicBoolean hasFailed = new AtomicBoolean();
    Registration worker =
        queue.work(
            task -> {
              if (!hasFailed.getAndSet(true)) {
                throw new NonRetryableException(task);
              }
            });
    queue.enqueue(MARKUP).await();
    page.navigate(address("queues?queue=mail&kind=dead"));
    assertShownAsText("td.clip");
    page.locator("td a").click();
    assertShownAsText(".payload pre");
    button("Retry").click();
    assertThat(page.locator(".details .badge")).hasText("done");
    worker.close();
  }

  private void assertShownAsText(String selector) {
    assertThat(page.locator(selector)).containsText(MARKUP);
    assertThat(page.locator("main img")).hasCount(0);
  }

  @Test
  void aTokenIsOfferedOnlyWhatItsRolesAllow() throws IOException, InterruptedException {
    node.store().put("shop/price", "7").await();
    String reader = createToken("{\"name\":\"clerk\",\"roles\":[\"read\"],\"keys\":[\"shop/\"]}");

    signIn("wrong", "keys?key=shop/price");
    assertThat(page.getByRole(AriaRole.ALERT)).isVisible();
    signIn(reader, "keys?key=shop/price");

    assertThat(page.locator(".payload pre")).hasText("7");
    assertThat(page.locator("nav a")).hasText(new String[] {"Keys"});
    assertThat(page.locator("main button"))
        .hasText(new String[] {"Count", "Browse", "Download", "Reload"});

    button("Sign out").click();
    page.reload();
    assertThat(page.getByLabel("Access token")).isVisible();
  }

  private static String createToken(String json) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address("")).resolve("/v1/tokens"))
            .header("Authorization", "Bearer " + admin)
            .POST(HttpRequest.BodyPublishers.ofString(json))
            .build();
    byte[] response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofByteArray()).body();
    return HttpJson.read(response, TokenJson.Description.class).token().orElseThrow();
  }

  /** The last page comes from this module's resources, and is the example of the guide. */
  @Test
  void everyRegisteredPageLoadsAndFitsAPhone() throws IOException {
    String[] titles = {
      "Ring",
      "Clients",
      "Keys",
      "Caches",
      "Topics",
      "Entities",
      "Queues",
      "Leases",
      "Sagas",
      "Peers",
      "Blobs",
      "Visits"
    };
    node.store().increment("visits", 42).await();
    page.setViewportSize(375, 700);
    signIn(admin, "");
    assertThat(page.locator("nav a")).hasText(titles);

    for (String title : titles) {
      page.locator("nav").getByText(title).press("Enter");
      assertThat(page.locator("h1")).hasText(title);
      assertThat(page.locator(".loading")).hasCount(0);
      assertThat(page.getByRole(AriaRole.ALERT)).hasCount(0);
      assertThat(page.evaluate("document.documentElement.scrollWidth")).as(title).isEqualTo(375);
    }

    assertThat(page.locator(".figures dd")).hasText("42");
    Path root = Path.of(System.getProperty("kringle.root"));
    assertThat(root.resolve("docs/how-to-add.md"))
        .content()
        .contains(
            Files.readString(
                root.resolve(
                    "tools/browser/src/test/resources/META-INF/kringle/console/pages/visits.js")));
  }
}
