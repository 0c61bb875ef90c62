package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data directory of a node is put back to how it was before its latest writes. */
@Tag("long")
class OutdatedDiskOfProcessTest {
  private static final int KEYS = 20;

  @TempDir Path directory;

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path each : files.toList()) {
        Files.copy(each, to.resolve(from.relativize(each).toString()));
      }
    }
  }

  private static void write(ProcessRing ring, String value) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(ring.web("a").put("/v1/kv/key-" + i, value + i).statusCode()).isIn(200, 201);
    }
  }

  @Test
  void nodeWithOutdatedDiskCatchesUpWithoutDataLoss() throws IOException {
    try (ProcessRing ring = new ProcessRing(directory)) {
      List<String> names = List.of("a", "b", "c");
      ring.found(names);
      write(ring, "first ");
      String id = ring.node("b").id();
      ring.node("b").kill();
      copy(ring.data("b"), directory.resolve("copy"));
      ring.startAll(List.of("b"), "--seeds", ring.node("a").listen());
      ring.awaitWhole();
      write(ring, "second ");

      ring.node("b").kill();
      Files.move(ring.data("b"), directory.resolve("latest"));
      Files.move(directory.resolve("copy"), ring.data("b"));
      ring.startAll(List.of("b"), "--seeds", ring.node("a").listen());
      Await.await().until(() -> ring.log("b").contains("may have lost writes"));
      ring.awaitWhole();

      assertThat(ring.data("b").resolve("records.aside-1")).doesNotExist();
      assertThat(ring.node("b").id()).isEqualTo(id);
      assertThat(ring.hasBrokenDown()).isFalse();
      for (String name : names) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(ring.web(name).get("/v1/kv/key-" + i).body()).isEqualTo("second " + i);
        }
      }
    }
  }
}
