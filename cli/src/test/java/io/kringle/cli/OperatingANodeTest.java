package io.kringle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.JvmNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** An operator looks at a process that has a disk, a certificate and a JSON log. */
@Isolated("it looks at what commands print")
@Tag("long")
class OperatingANodeTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path directory;
  private static JvmNode node;

  /** Holds a port on which nothing listens. */
  private static final Socket DEAD = new Socket();

  private record Outcome(int exit, String out, String err) {}

  private static Outcome run(String line) {
    PrintStream original = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      PrintWriter writer = new PrintWriter(err, true);
      int exit = Main.execute(writer, writer, line.split(" ", -1));
      return new Outcome(exit, printed.toString(UTF_8).strip(), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  /** Runs a command whose first address is dead. */
  private static Outcome atNode(String line) {
    return run(line + " --node " + dead() + "," + node.http());
  }

  private static String dead() {
    return "127.0.0.1:" + DEAD.getLocalPort();
  }

  private static NodeClient client() {
    return new NodeClient(URI.create("http://" + node.http()));
  }

  @BeforeAll
  static void start() throws IOException {
    DEAD.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    Path data = directory.resolve("data");
    Path key = directory.resolve("ring.key");
    run("ring-key create --name test --key " + key);
    String nodeKey = run("node-key --data " + data).out();
    Files.writeString(
        data.resolve("node.crt"),
        run("ring-key admit --key " + key + " --node " + nodeKey).out() + "\n");
    Path config =
        Files.writeString(
            directory.resolve("node.conf"), "kringle { log.format = json, durability = fsync }");
    node =
        JvmNode.start(
            directory.resolve("node.log"),
            Duration.ofSeconds(60),
            Main.class.getName(),
            List.of(
                "node",
                "--listen",
                "127.0.0.1:0",
                "--http",
                "127.0.0.1:0",
                "--name",
                "oven",
                "--data",
                data.toString(),
                "--config",
                config.toString()));
  }

  @AfterAll
  static void stop() throws IOException {
    DEAD.close();
    node.close();
  }

  @Test
  void statusWaitTimesOutOnSingleNodeAndReportsRisk() {
    long start = System.nanoTime();
    Outcome result = atNode("status --wait 1s");

    assertThat(result.exit()).isEqualTo(Exit.FAILED);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
    assertThat(result.out()).contains("risk: oven: keys have only one replica");
  }

  @Test
  void statusShowsTheDiskAndTheCertificate() throws IOException {
    Await.await().until(() -> atNode("status").out().contains(" 0 problems"));
    assertThat(atNode("status").out())
        .containsPattern(
            "oven +"
                + node.listen()
                + " +127.0.0.1 +\\S+ +up +100% +100% +[\\d.]+ \\w+ +[\\d.]+ [MGT]iB"
                + " +\\d{4}-\\d\\d-\\d\\d\n")
        .contains("degraded: 1 node, 0 problems, 1 risk");
    JsonNode row = JSON.readTree(atNode("status --json").out()).at("/nodes/0");
    assertThat(row.path("storedBytes").asLong()).isPositive();
    assertThat(
            Duration.between(Instant.now(), Instant.parse(row.path("certificateExpiry").asString()))
                .toDays())
        .isEqualTo(3_649);
  }

  @Test
  void aClientLeavesWithoutHandingOverArcs() {
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (Kringle member = Kringle.builder().startAndWait();
        Kringle client =
            Kringle.builder()
                .client()
                .seeds(member.endpoint())
                .http("127.0.0.1:0")
                .startAndWait()) {
      System.setErr(new PrintStream(printed, true, UTF_8));
      assertThat(run("leave --node " + client.httpEndpoint().orElseThrow()).out())
          .isEqualTo("left");
    } finally {
      System.setErr(original);
    }
    assertThat(printed.toString(UTF_8)).doesNotContain("arcs handed over");
  }

  @Test
  void failsOverToNextNodeOnlyIfRequestWasNotSent() throws IOException {
    Outcome nowhere = run("put k v --node " + dead() + ",localhost:" + DEAD.getLocalPort());
    assertThat(nowhere.exit()).isEqualTo(Exit.UNAVAILABLE);
    assertThat(nowhere.err()).contains("none of the nodes");
    assertThat(atNode("leave").exit()).isEqualTo(Exit.USAGE);
    assertThat(atNode("arc recover 1").exit()).isEqualTo(Exit.USAGE);
    assertThat(run("get k --node " + node.http() + ",").exit()).isEqualTo(Exit.USAGE);

    try (ServerSocket crashing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String nodes = "127.0.0.1:" + crashing.getLocalPort() + "," + node.http();
      CompletableFuture<Outcome> sent =
          CompletableFuture.supplyAsync(() -> run("increment once --node " + nodes));
      try (Socket accepted = crashing.accept()) {
        assertThat(accepted.getInputStream().read()).isEqualTo('P');
      }
      assertThat(Await.join(sent).exit()).isEqualTo(Exit.UNAVAILABLE);
    }
    assertThat(atNode("get once").exit()).isEqualTo(Exit.NOT_FOUND);
  }

  @Test
  void topicsAreListedDescribedAndDeleted() {
    atNode("publish news hello");
    Await.await()
        .untilAsserted(() ->
            assertThat(atNode("topic list --prefix n").out())
                .containsPattern("\nnews +1 +5 B +0 +0 +0 +0"));
    assertThat(atNode("topic list --prefix n --json").out())
        .startsWith("{\"topics\":[{\"name\":\"news\"");
    assertThat(atNode("topic describe news").out()).contains("messages: 1, 5 B, numbers 1 to 1");
    assertThat(atNode("topic delete news").exit()).isEqualTo(Exit.DONE);
    assertThat(atNode("topic describe news").exit()).isEqualTo(Exit.NOT_FOUND);
  }

  @Test
  void theDashboardAndTheAlertsUseOnlyMetricsThatExist() throws IOException {
    Path files = Checkout.root().resolve("tools/dist/src/main/dist/conf/monitoring");
    String text =
        JSON.readTree(files.resolve("dashboard.json").toFile())
            + Files.readString(files.resolve("alerts.yml"));
    List<String> used =
        Pattern.compile("\\b(kringle|jvm|process)_\\w+")
            .matcher(text)
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(used).hasSizeGreaterThan(30);

    client().put("/v1/caches/prices/apple").body("7").send();
    client().post("/v1/queues/mail/tasks").body("x").send();
    try (var member = client().get("/v1/topics/orders").param("group", "mail").stream()) {
      assertThat(member).isNotNull();
      client().post("/v1/topics/orders").body("x").send();
      Await.await()
          .untilAsserted(() -> {
            String metrics = client().get("/metrics").send().text();
            assertThat(metrics.lines().map(line -> line.split("[ {]", 2)[0]).distinct())
                .containsAll(used);
            assertThat(metrics).containsPattern("kringle_storage_fsync_seconds_count [1-9]");
          });
    }
  }

  @Test
  void theLogIsJsonWithTheFieldsOfEvents() throws IOException {
    String line =
        Files.readAllLines(directory.resolve("node.log")).stream()
            .filter(each -> each.contains("node-started"))
            .findFirst()
            .orElseThrow();
    assertThat(JSON.readTree(line).at("/fields/name").asString()).isEqualTo("oven");
  }
}
