package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveFileTest {
  private static final Id RING = Id.ofKey("ring");
  private static final Id TARGET = Id.ofKey("target");

  @TempDir Path path;
  private final SplittableRandom random = new SplittableRandom(1);

  private DataDirectory open() {
    return DataDirectory.open(path, Optional.empty(), random);
  }

  @Test
  void theNextStartFinishesAMoveThatACrashInterrupted() throws IOException {
    Identity before;
    try (DataDirectory directory = open()) {
      directory.joinedRing(RING);
      before = directory.identity();
      Files.createDirectory(directory.records());
      Files.writeString(directory.peers(), "[]");
      new MoveFile(path, directory.records()).write(TARGET, Optional.of("new\ncertificate\n"));
    }

    try (DataDirectory directory = open()) {
      assertThat(directory.identity().id()).isEqualTo(TARGET);
      assertThat(directory.identity().incarnation()).isNotEqualTo(before.incarnation());
      assertThat(directory.identity().ringId()).contains(RING);
      assertThat(directory.records()).doesNotExist();
      assertThat(directory.peers()).exists();
      assertThat(path.resolve("node.crt")).hasContent("new\ncertificate\n");
      assertThat(path.resolve("move.txt")).doesNotExist();
    }
  }

  @Test
  void staleMoveFileDoesNotAffectNodeThatAlreadyMoved() throws IOException {
    Identity moved;
    try (DataDirectory directory = open()) {
      directory.move(TARGET, Optional.empty(), random);
      moved = directory.identity();
      Files.createDirectory(directory.records());
      new MoveFile(path, directory.records()).write(TARGET, Optional.empty());
    }

    try (DataDirectory directory = open()) {
      assertThat(directory.identity()).isEqualTo(moved);
      assertThat(directory.records()).exists();
      assertThat(path.resolve("node.crt")).doesNotExist();
    }
  }
}
