package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** A data directory whose records are not to be used any more. */
class RecordsQuarantineTest {
  private static final Id RING = Id.ofKey("a ring");
  private static final SplittableRandom RANDOM = new SplittableRandom(5);

  @TempDir Path temporary;

  private DataDirectory open() {
    return DataDirectory.open(temporary.resolve("data"), Optional.empty(), RANDOM);
  }

  private static void writeRecords(DataDirectory directory, String content) throws IOException {
    Files.writeString(Files.createDirectories(directory.records()).resolve("file"), content);
  }

  private List<String> aside() throws IOException {
    try (Stream<Path> files = Files.list(temporary.resolve("data"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith("records.aside-"))
          .sorted()
          .toList();
    }
  }

  @Test
  void becomingNewMemberKeepsIdAndRingButSetsRecordsAside() throws IOException {
    try (DataDirectory directory = open()) {
      directory.joinedRing(RING);
      writeRecords(directory, "old");
      Identity before = directory.identity();

      Path kept = directory.becomeNewMember("damaged", RANDOM);

      assertThat(directory.holdsRecords()).isFalse();
      assertThat(kept.resolve("file")).hasContent("old");
      assertThat(directory.identity().id()).isEqualTo(before.id());
      assertThat(directory.identity().ringId()).contains(RING);
      assertThat(directory.identity().incarnation()).isNotEqualTo(before.incarnation());
    }
    try (DataDirectory again = open()) {
      assertThat(again.holdsRecords()).isFalse();
    }
  }

  /** The process has ended between its new identity and the move. */
  @Test
  void openCompletesMoveInterruptedByCrash() throws IOException {
    Identity before;
    try (DataDirectory directory = open()) {
      before = directory.identity();
      writeRecords(directory, "old");
    }
    Path file = temporary.resolve("data").resolve("identity.json");
    ObjectMapper json = new ObjectMapper();
    ObjectNode identity = (ObjectNode) json.readTree(file.toFile());
    identity.put("incarnation", before.incarnation() + 1).put("recordsGoAside", true);
    json.writeValue(file.toFile(), identity);

    try (DataDirectory directory = open()) {
      assertThat(directory.holdsRecords()).isFalse();
      assertThat(directory.identity().incarnation()).isEqualTo(before.incarnation() + 1);
      assertThat(aside()).containsExactly("records.aside-1");
      writeRecords(directory, "new");
    }
    try (DataDirectory again = open()) {
      assertThat(again.holdsRecords()).isTrue();
      assertThat(aside()).containsExactly("records.aside-1");
    }
  }

  @Test
  void keepsEveryDirectoryThatWasSetAside() throws IOException {
    try (DataDirectory directory = open()) {
      for (int i = 1; i <= 4; i++) {
        writeRecords(directory, "" + i);
        directory.becomeNewMember("damaged", RANDOM);
      }
      assertThat(aside()).hasSize(4);
      assertThat(temporary.resolve("data/records.aside-1/file")).hasContent("1");
      assertThat(temporary.resolve("data/records.aside-4/file")).hasContent("4");
    }
  }
}
