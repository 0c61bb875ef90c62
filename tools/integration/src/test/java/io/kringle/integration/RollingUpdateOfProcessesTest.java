package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.Main;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.JvmNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real processes with default settings are replaced by someone who waits only for readiness. */
@Tag("long")
final class RollingUpdateOfProcessesTest {
  private static final int NODES = 3;
  private static final int KEYS = 30;

  @TempDir private Path directory;

  private final List<JvmNode> started = new ArrayList<>();
  private final byte[] content = new byte[1 << 20];
  private String blob = "";

  @AfterEach
  void killAll() {
    Processes.killAtOnce(started);
  }

  /** Starts a node whose seed is the latest one that still runs, and waits until it is ready. */
  private void start(String listen, boolean hasDisk) {
    String name = "node" + started.size();
    List<String> arguments =
        new ArrayList<>(List.of("node", "--listen", listen, "--http", "127.0.0.1:0"));
    started.stream()
        .filter(JvmNode::isAlive)
        .reduce((earlier, later) -> later)
        .ifPresent(seed -> arguments.addAll(List.of("--seeds", seed.listen())));
    if (hasDisk) {
      arguments.addAll(List.of("--data", directory.resolve(name).toString()));
    } else {
      arguments.add("--memory");
    }
    JvmNode node =
        JvmNode.start(
            directory.resolve(name + ".log"), Await.LIMIT, Main.class.getName(), arguments);
    started.add(node);
    Await.await().until(() -> new Web(node).get("/readyz").statusCode() == 200);
  }

  private void startAndFill(boolean hasDisks) {
    for (int i = 0; i < NODES; i++) {
      start(FreeAddresses.one(), hasDisks);
    }
    Web web = new Web(started.get(0));
    for (int i = 0; i < KEYS; i++) {
      assertThat(web.put("/v1/kv/key" + i, "value " + i).statusCode()).isEqualTo(201);
    }
    new Random(1).nextBytes(content);
    blob =
        Web.json(Web.send(web.at("/v1/blobs").POST(BodyPublishers.ofByteArray(content))))
            .path("id")
            .asString();
  }

  private void assertNothingIsLost() {
    Web web = new Web(started.getLast());
    for (int i = 0; i < KEYS; i++) {
      assertThat(web.get("/v1/kv/key" + i).body()).isEqualTo("value " + i);
    }
    assertThat(Web.bytes(web.at("/v1/blobs/" + blob))).isEqualTo(content);
  }

  @Test
  void nodesWithoutDataDirectoriesRestartInPlace() {
    startAndFill(false);

    for (JvmNode old : List.copyOf(started)) {
      assertThat(old.stop()).isZero();
      start(old.listen(), false);
    }

    assertNothingIsLost();
  }

  @Test
  void nodesWhoseDisksAreThrownAwayAreReplaced() {
    startAndFill(true);

    for (JvmNode old : List.copyOf(started)) {
      start(FreeAddresses.one(), true);
      assertThat(old.stop()).isZero();
    }

    assertNothingIsLost();
  }
}
