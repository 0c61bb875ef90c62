package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator who waits for {@code kringle status} can replace every disk of real processes. */
@Tag("long")
class ReplacedDisksTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  @TempDir Path directory;

  @Test
  void aBlobSurvivesTheReplacementOfAllDisks() throws IOException, InterruptedException {
    byte[] content = new byte[1 << 20];
    new Random(1).nextBytes(content);
    try (ProcessRing ring = new ProcessRing(directory);
        Processes commands = new Processes(directory)) {
      ring.found(NAMES);
      String id =
          Web.json(
                  Web.send(ring.web("a").at("/v1/blobs").POST(BodyPublishers.ofByteArray(content))))
              .path("id")
              .asString();

      for (String name : NAMES) {
        JvmNode other = ring.node(name.equals("a") ? "b" : "a");
        ring.node(name).kill();
        Files.move(ring.data(name), directory.resolve("old-" + name));
        ring.startAll(List.of(name), "--seeds", other.listen());

        Processes.Ended status = commands.run("status", "--wait", "45s", "--node", other.http());
        assertThat(status.exit()).as(status.out()).isZero();
        assertThat(ring.data(name).resolve("blobs/" + id + ".data")).hasBinaryContent(content);
      }
      assertThat(Web.bytes(ring.web("c").at("/v1/blobs/" + id))).isEqualTo(content);
    }
  }
}
