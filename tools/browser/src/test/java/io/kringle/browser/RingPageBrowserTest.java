package io.kringle.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.kringle.Kringle;
import io.kringle.cli.Main;
import io.kringle.testkit.JvmNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Uses the console's pages for the ring and its nodes in a browser. */
final class RingPageBrowserTest extends ConsoleFixture {
  /** The console promises to show a change of the ring within this time. */
  private static final LocatorAssertions.HasCountOptions PROMPTLY =
      new LocatorAssertions.HasCountOptions().setTimeout(5_000);

  private JvmNode process(String name, String... options) {
    List<String> arguments =
        new ArrayList<>(
            List.of("node", "--memory", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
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
        page.getByLabel("Health").getByText("node-down").first().click();
        assertThat(page.getByLabel("Health")).containsText("Meaning. A member is stopped");
        for (int width : new int[] {1400, 1100, 768, 375}) {
          page.setViewportSize(width, 800);
          assertNothingIsCutOff();
        }
      }
    }
    assertThat(page.locator(".banner")).containsText("is unreachable");
  }

  @Test
  void pageOfAStoppedNodeGivesNoAdviceAndOffersAnother() {
    try (Kringle first = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      try (Kringle second =
          Kringle.builder().http("127.0.0.1:0").seeds(first.endpoint()).startAndWait()) {
        page.waitForResponse(
                "**/v1/gateways",
                () -> page.navigate("http://" + second.httpEndpoint().orElseThrow()))
            .finished();
        assertThat(page.getByLabel("Health")).containsText(Pattern.compile("take.* away"));
      }

      assertThat(page.getByLabel("Health")).containsText("This page is out of date");
      assertThat(page.getByLabel("Health")).not().containsText("away");
      page.locator(".banner a").click();
      assertThat(page).hasURL(Pattern.compile(first.httpEndpoint().orElseThrow()));
    }
  }

  @Test
  void clientConsoleDoesNotShowMemberAsItself() {
    try (Kringle member = Kringle.builder().name("oslo").http("127.0.0.1:0").startAndWait();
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
      page.locator("nav").getByText("Peers").click();
      assertThat(page.locator("td strong")).hasText("oslo");
    }
  }

  @Test
  void theRingPageCountsOnlyKeysWithAValue() {
    try (Kringle own = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      List.of("a", "b", "c").forEach(key -> own.store().put(key, "v").await());
      own.store().delete("c").await();
      own.caches().cache("prices", String.class).put("a", "v").await();

      page.navigate("http://" + own.httpEndpoint().orElseThrow());

      assertThat(page.locator(".heading p")).hasText("2 keys in 1 arc");
    }
  }

  @Test
  void aChartHasNoValueForTheTimeWithoutReadings() {
    Locator rate = page.getByLabel("Rate").locator("strong").first();
    page.clock().install();
    signIn(admin, "ring");
    assertThat(rate).containsText("/s");

    page.clock().pauseAt(((Number) page.evaluate("Date.now()")).longValue() + 60_000);

    // The reading after the pause may be pending, or its timer may not have been set yet.
    page.waitForCondition(() -> {
      page.clock().runFor(50);
      return rate.textContent().equals("–");
    });
  }
}
