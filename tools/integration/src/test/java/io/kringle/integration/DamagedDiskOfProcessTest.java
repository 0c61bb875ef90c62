package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bit of a node's write-ahead log is not what it was, when it starts again after a kill. */
@Tag("long")
class DamagedDiskOfProcessTest {
  private static final int KEYS = 40;

  @TempDir Path directory;

  private static void flipABitInTheMiddleOfTheLog(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("records"))) {
      Path log =
          files
              .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
              .sorted()
              .reduce((first, second) -> second)
              .orElseThrow();
      try (RandomAccessFile changed = new RandomAccessFile(log.toFile(), "rw")) {
        changed.seek(changed.length() / 2);
        int before = changed.read();
        changed.seek(changed.getFilePointer() - 1);
        changed.write(before ^ 1);
      }
    }
  }

  private static void writeAll(Web node) {
    for (int i = 0; i < KEYS; i++) {
      String value = "value ".repeat(100) + i;
      assertThat(node.put("/v1/kv/key-" + i, value).statusCode()).isEqualTo(201);
    }
  }

  @Test
  void nodeWithDamagedLogCatchesUpWithoutDataLoss() throws IOException {
    try (ProcessRing ring = new ProcessRing(directory)) {
      List<String> names = List.of("a", "b", "c");
      ring.found(names);
      writeAll(ring.web("a"));
      String id = ring.node("b").id();
      ring.node("b").kill();
      flipABitInTheMiddleOfTheLog(ring.data("b"));

      ring.startAll(List.of("b"), "--seeds", ring.node("a").listen());
      ring.awaitWhole();

      assertThat(ring.node("b").id()).isEqualTo(id);
      for (String name : names) {
        for (int i = 0; i < KEYS; i++) {
          assertThat(ring.web(name).get("/v1/kv/key-" + i).body()).endsWith(" " + i);
        }
      }
      assertThat(ring.log("b"))
          .contains(
              "ERROR",
              ring.data("b").resolve("records") + " is damaged",
              ".log is corrupt at byte",
              "until it has caught up",
              "records.aside-1");
      assertThat(ring.data("b").resolve("records.aside-1")).isNotEmptyDirectory();
      assertThat(ring.hasBrokenDown()).isFalse();
    }
  }

  /** A table is read block by block, so that damage is met only when a client reads there. */
  @Test
  void nodeWithCorruptTableRestartsAndCatchesUp() throws IOException {
    try (ProcessRing ring = new ProcessRing(directory)) {
      ring.found(List.of("a", "b", "c"));
      writeAll(ring.web("a"));
      for (Runnable between : List.<Runnable>of(() -> {}, () -> garbleTables(ring.data("b")))) {
        ring.node("b").kill();
        between.run();
        ring.startAll(List.of("b"), "--seeds", ring.node("a").listen());
        ring.awaitWhole();
      }

      Await.await()
          .untilAsserted(() -> {
            for (int i = 0; i < KEYS; i++) {
              String value = ring.web("b").get("/v1/kv/key-" + i + "?stale-ok").body();
              assertThat(value).endsWith(" " + i);
            }
            assertThat(ring.log("b"))
                .contains("ERROR", "cannot be read", "copying all readable records", "aside-1");
          });
    }
  }

  /** In the largest file, which is that of the records: what lies in its first half. */
  private static void garbleTables(Path data) {
    try (Stream<Path> files = Files.list(data.resolve("records"))) {
      Path largest =
          files
              .filter(file -> file.getFileName().toString().matches(".*\\.(sst|blob)"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      try (RandomAccessFile changed = new RandomAccessFile(largest.toFile(), "rw")) {
        byte[] garbage = new byte[(int) changed.length() / 2];
        changed.write(garbage);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Test
  void singleNodeRefusesToStartUntilDataLossIsAccepted() throws IOException {
    try (Processes processes = new Processes(directory)) {
      JvmNode alone = processes.start("a");
      writeAll(new Web(alone));
      alone.kill();
      flipABitInTheMiddleOfTheLog(processes.data("a"));

      assertThatThrownBy(() -> processes.start("a")).isInstanceOf(IllegalStateException.class);
      assertThat(processes.log("a"))
          .contains("is damaged", "No other node has these records", "kringle.store.accept-damage");

      Path accepting =
          Files.writeString(directory.resolve("accept"), "kringle.store.accept-damage = true");
      Web again = new Web(processes.start("a", "--config", accepting.toString()));
      // It first waits for other nodes, in case its disk is an old copy from before the ring grew.
      Await.await()
          .untilAsserted(() -> assertThat(again.get("/v1/kv/key-0").statusCode()).isEqualTo(200));
      assertThat(again.get("/v1/kv/key-" + (KEYS - 1)).statusCode()).isEqualTo(404);
      assertThat(processes.log("a")).contains("ERROR", "continuing without");
      assertThat(processes.data("a").resolve("records.aside-1")).isNotEmptyDirectory();
    }
  }
}
