package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.Main;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Id;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rings with nodes that prove their identity, set up as docs/guides/security.md says.
 *
 * <p>{@code -Dsecured.nodes=5} moves a ring of five node by node, which takes a minute and a half.
 */
@Tag("long")
final class SecuredRingTest {
  private static final List<String> NAMES =
      List.of("a", "b", "c", "d", "e").subList(0, Integer.getInteger("secured.nodes", 3));
  private static final int KEYS = 100;

  @TempDir private Path directory;

  private Optional<ProcessRing> ring = Optional.empty();

  @AfterEach
  void killAll() {
    ring.ifPresent(ProcessRing::close);
  }

  private ProcessRing ring() throws IOException {
    ProcessRing made = new ProcessRing(Files.createDirectories(directory.resolve("data")));
    ring = Optional.of(made);
    return made;
  }

  /** The lines of the code below a heading of the document. */
  private static List<String> commands(String heading) throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.exists(root.resolve("docs"))) {
      root = root.getParent();
    }
    List<String> lines = Files.readAllLines(root.resolve("docs/guides/security.md"));
    List<String> below = lines.subList(lines.indexOf(heading), lines.size());
    int begin = below.indexOf("```bash") + 1;
    return below.subList(begin, begin + below.subList(begin, below.size()).indexOf("```"));
  }

  private void bash(List<String> lines) throws IOException, InterruptedException {
    Path script = directory.resolve("kringle");
    Files.writeString(script, JvmNode.script(Main.class.getName()));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    Process shell =
        new ProcessBuilder("bash", "-e", "-c", String.join("\n", lines))
            .directory(directory.toFile())
            .inheritIO()
            .start();
    assertThat(shell.waitFor()).as(String.join("\n", lines)).isZero();
  }

  @Test
  void documentedCommandsCreateRingThatRejectsUnknownNodes() throws Exception {
    List<String> commands = commands("### Admitting a node");
    assertThat(commands).hasSize(5);
    bash(commands.subList(0, 4));
    bash(
        commands.subList(1, 4).stream()
            .map(line -> line.replace("data/1", "data/2").replace("oven-1", "oven-2"))
            .toList());
    assertThat(commands.get(4)).startsWith("./kringle node --data data/1 --listen ");

    ProcessRing ring = ring();
    ring.found(List.of("1", "2"));
    assertThat(ring.web("1").put("/v1/kv/bread", "fresh").statusCode()).isEqualTo(201);
    assertThat(ring.web("2").get("/v1/kv/bread").body()).isEqualTo("fresh");

    Processes others = new Processes(directory);
    Processes.Ended stranger =
        others.run(
            "node",
            "--listen",
            "127.0.0.1:0",
            "--http",
            "127.0.0.1:0",
            "--seeds",
            ring.node("1").listen());
    assertThat(stranger.exit()).isEqualTo(1);
    assertThat(stranger.err()).contains("rejected a node without a certificate");

    bash(List.of("./kringle ring-key revoke oven-2 >> data/1/revoked.txt"));
    Await.await().until(() -> ring.log("1").contains("was revoked"));
    Await.await().until(() -> !ring.node("2").isAlive());
    assertThat(ring.log("2"))
        .contains("the certificate of 'oven-2' was revoked: the node has ended");
  }

  @Test
  void aNodeServesHttpsWithTheCertificateOfItsRing() throws Exception {
    bash(
        List.of(
            "./kringle ring-key create",
            "key=$(./kringle node-key --data data/1)",
            "./kringle ring-key admit --hosts localhost --node \"$key\" > data/1/node.crt"));
    Path data = directory.resolve("data/1");
    Path settings =
        Files.writeString(
            directory.resolve("tls.conf"),
            "kringle.http-gateway.tls { certificates = \"%s/node.crt\", key = \"%s/node.key\" }"
                .formatted(data, data));
    ProcessRing ring = ring();
    ring.startAll(List.of("1"), "--config", settings.toString());

    String port = ring.node("1").http().replaceAll(".*:", "");
    Processes.Ended answered =
        new Processes(directory)
            .run("ring", "--node", "https://localhost:" + port, "--ca", data + "/node.crt");
    assertThat(answered.exit()).as(answered.err()).isZero();
    assertThat(answered.out()).contains(ring.node("1").id());
  }

  /** A certificate for the place that a node has. */
  private void admit(RingKey key, ProcessRing ring, String name) throws IOException {
    SigningKey node = NodeKeyFile.readOrCreate(ring.data(name));
    Admission admission =
        Admission.of(
            SigningKey.publicKey(node.publicText()),
            Optional.of(Id.ofHex(ring.node(name).id())),
            name,
            Duration.ofDays(1));
    Files.writeString(
        ring.data(name).resolve("node.crt"), key.admit(admission, Instant.now()).pem());
  }

  private static void restart(ProcessRing ring, String name, Path settings) {
    JvmNode node = ring.node(name);
    assertThat(node.stop()).isZero();
    ring.startAll(List.of(name), "--config", settings.toString());
    ring.awaitWhole();
  }

  @Test
  void runningRingMigratesToCertificatesNodeByNode() throws IOException {
    ProcessRing ring = ring();
    ring.found(NAMES);
    PatientWriter writer =
        new PatientWriter(
            ring.bases(),
            (node, number) -> Web.put(node, "/v1/kv/key" + number % KEYS, "value " + number));
    CompletableFuture<PatientWriter> writing = writer.start();
    RingKey key = RingKey.create("test", Instant.now());
    Path prefer =
        Files.writeString(directory.resolve("prefer.conf"), "kringle { security.mode = prefer }");
    Path usual = Files.writeString(directory.resolve("usual.conf"), "kringle {}");

    for (String name : NAMES) {
      admit(key, ring, name);
      restart(ring, name, prefer);
    }
    for (String name : NAMES) {
      restart(ring, name, usual);
    }

    writer.end();
    System.out.println("a ring that gets identities: " + Await.join(writing));
    for (int last = writer.written() - KEYS; last < writer.written(); last++) {
      assertThat(ring.web("a").get("/v1/kv/key" + last % KEYS).body()).isEqualTo("value " + last);
    }
  }
}
