package io.kringle.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.IndexField;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.Registration;
import io.kringle.SubscribeOptions;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.TokenJson;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Uses the console's pages for stored data in a browser. */
final class ConsoleBrowserTest extends ConsoleFixture {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";

  @Test
  void jsonIsIndentedWithoutChangingItsTokens() {
    node.store().put("json", "{\"b\":[9007199254740993,1.0],\"1\":\"{\\\", }\",\"b\":{ }}").await();
    signIn(admin, "keys?key=json");

    assertThat(page.locator(".payload pre").textContent())
        .isEqualTo(
            """
            {
              "b": [
                9007199254740993,
                1.0
              ],
              "1": "{\\", }",
              "b": {}
            }\
            """);
  }

  @Test
  void aDeadLetterIsPublishedAgainOnlyWithTheRolePublish() throws Exception {
    node.topics().publish("jobs", "first").await();
    node.topics()
        .join(
            "jobs",
            "a/b",
            message -> {
              if (message.sequence() == 2) {
                throw new NonRetryableException("as planned");
              }
            },
            GroupOptions.DEFAULT.maxAttempts(1))
        .await();
    node.topics().publish("jobs", "second").await();
    signIn(createToken("{\"name\":\"viewer\",\"roles\":[\"read\"]}"), "topics?topic=jobs");
    assertThat(page.locator(".log pre")).hasText(new String[] {"second", "first"});
    page.getByText("Dead letters").click();
    assertThat(page.locator(".log pre")).hasText(new String[] {"second"});
    assertThat(button("Publish again")).hasCount(0);

    button("Sign out").click();
    signIn(
        createToken("{\"name\":\"fixer\",\"roles\":[\"read\",\"publish\"],\"topics\":[\"jobs\"]}"),
        "topics?topic=dead-letters/a%252Fb/jobs");
    button("Publish again").click();
    page.locator("dialog button").getByText("Publish again").click();

    assertThat(page.getByText("Dead letter 1 is message 3 of jobs.")).isVisible();
    assertThat(node.topics().deadLetters("jobs", "a/b", 0).await()).hasSize(1);
  }

  @Test
  void stuckSubscriptionIsShownAndMovedAfterItsEffectIsConfirmed() {
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    node.topics()
        .subscribe(
            "parcels",
            message -> {
              if (message.sequence() == 1) {
                throw new IllegalStateException("no address");
              }
              handled.add(message.orderingKey().orElse(""));
            },
            SubscribeOptions.DEFAULT.durable("labels"))
        .await();
    node.topics().publish("parcels", new byte[0], Headers.orderingKey(MARKUP)).await();
    signIn(admin, "topics?topic=parcels");
    page.getByLabel("Message", new Page.GetByLabelOptions().setExact(true)).fill("packed");
    page.getByLabel("Ordering key").fill("parcel/ø,1");
    button("Publish").click();

    Await.await()
        .until(() ->
            node.topics()
                .describe("parcels")
                .await()
                .orElseThrow()
                .durables()
                .getFirst()
                .stuck()
                .isPresent());
    assertThat(page.locator("td").first()).containsText("no address");
    assertThat(page.locator("td").first()).containsText(MARKUP);
    page.locator("summary").getByText("Seek").click();
    page.getByLabel("a number or a time").fill("2");
    button("Move").click();
    assertThat(page.locator("dialog")).containsText("repeat 0 messages, and skip 1");
    page.locator("dialog button").getByText("Move").click();

    Await.await().until(() -> "parcel/ø,1".equals(handled.peek()));
  }

  @Test
  void indexIsQueriedCountedAndDroppedAndShowsItsMismatches() {
    node.store()
        .map("scores", byte[].class)
        .index("by-team", IndexField.text("team"), IndexField.number("points"))
        .await();
    node.store().put("scores/ann", "{\"team\":\"red\",\"points\":9}").await();
    node.store().put("scores/bob", "{\"team\":\"red\",\"points\":10}").await();
    node.store().put("scores/cat", "{\"team\":\"blue\",\"points\":11}").await();
    node.store().put("scores/" + MARKUP, "{\"team\":\"red\",\"points\":\"many\"}").await();
    signIn(admin, "indexes");
    page.locator("td a").getByText("by-team").click();
    Locator found = page.getByLabel("Query by-team").locator("td a");
    assertThat(found).hasText(new String[] {"scores/cat", "scores/ann", "scores/bob"});
    assertThat(page.getByLabel("Records that no query finds").locator("td"))
        .hasText(new String[] {"scores/" + MARKUP, "points is not a number"});

    page.getByLabel("team equals").fill("red");
    page.getByLabel("points at least").fill("9.5");
    button("Find").click();
    assertThat(found).hasText(new String[] {"scores/bob"});
    button("Count").click();
    assertThat(page.getByText("Records found: 1")).isVisible();

    page.getByLabel("points at least").fill("few");
    button("Find").click();
    assertThat(page.getByRole(AriaRole.ALERT)).containsText("a number");

    button("Drop").click();
    page.locator("dialog button").getByText("Drop").click();
    assertThat(page.getByText("No indexes")).isVisible();
  }

  @Test
  void sagasAreCountedByState() {
    List.of("a", "b").forEach(id -> node.sagas().saga("trip", String.class).start(id, "").await());
    signIn(admin, "sagas");
    assertThat(page.locator("td")).hasText(new String[] {"trip", "2", "0", "0", "0", "0"});
    page.locator("td a").getByText("trip").click();
    assertThat(page.locator(".figures dd")).hasText(new String[] {"2", "0", "0", "0", "0"});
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
  void deleteByPrefixCountsAndDeletesWhatIsTypedThoughNotBrowsed() {
    List.of("bill/1", "bill/12", "bill/120", "bill/2")
        .forEach(key -> node.store().put(key, "v").await());
    signIn(admin, "keys?prefix=bill/");
    page.getByLabel("Key prefix").fill("bill/12");

    button("Delete by prefix").click();
    assertThat(page.locator("dialog")).containsText("Delete 2 records?");
    assertThat(page.locator("dialog")).containsText("\"bill/12\"");
    page.locator("dialog").getByText("Delete by prefix").click();

    assertThat(page.getByText("Records deleted: 2")).isVisible();
    assertThat(page.getByText("No further key begins with bill/12.")).isVisible();
    assertThat(node.store().count("bill/").await()).isEqualTo(2);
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

    page.setViewportSize(375, 700);
    page.navigate(address("hosts"));
    assertShownAsText("main");
    assertThat(page.locator("tbody")).containsText("member");
    assertNothingIsCutOff();
  }

  @Test
  void markupInAKeyAMessageOrATaskIsShownAsText() {
    node.store().put(MARKUP, MARKUP).await();
    signIn(admin, "keys?prefix=%3Cimg");
    page.locator("td a").getByText(MARKUP).click();
    assertThat(page.locator(".details h2")).hasText(MARKUP);
    assertShownAsText(".payload pre");

    page.navigate(address("topics?topic=news"));
    page.getByRole(AriaRole.TEXTBOX, new Page.GetByRoleOptions().setName("Message")).fill(MARKUP);
    button("Publish").click();
    assertShownAsText(".log pre");
    node.topics().join("news", MARKUP, message -> {}, GroupOptions.DEFAULT).await();
    assertShownAsText("[aria-label=Consumers] tbody");
    page.navigate(address("topics"));
    assertThat(page.locator("td a").getByText("news")).isVisible();

    KringleQueue<String> queue = node.tasks().queue("mail", String.class);
    AtomicBoolean hasFailed = new AtomicBoolean();
    Registration worker =
        queue.work(task -> {
          if (!hasFailed.getAndSet(true)) {
            throw new NonRetryableException(task);
          }
        });
    queue.enqueue(MARKUP).await();
    page.navigate(address("ring"));
    assertThat(page.getByLabel("Health")).containsText("queue 'mail' has dead tasks");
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
    assertThat(page.locator("nav a")).hasText(new String[] {"Keys", "Indexes"});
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
      "Hosts",
      "Slow operations",
      "Keys",
      "Indexes",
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
      assertNothingIsCutOff();
    }

    assertThat(page.locator(".figures dd")).hasText("42");
    Path root = Path.of(System.getProperty("kringle.root"));
    assertThat(root.resolve("docs/internals/how-to-add.md"))
        .content()
        .contains(
            Files.readString(
                root.resolve(
                    "tools/browser/src/test/resources/META-INF/kringle/console/pages/visits.js")));
  }
}
