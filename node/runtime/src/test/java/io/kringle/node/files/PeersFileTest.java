package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeersFileTest {
  @Test
  void eachFailedWriteAsksForOneRetry(@TempDir Path temporary) throws IOException {
    Path directory = temporary.resolve("missing");
    PeersFile file = new PeersFile(directory.resolve("peers.json"));

    file.save(List.of());
    assertThat(file.takeFailure()).isTrue();
    assertThat(file.takeFailure()).isFalse();

    Files.createDirectory(directory);
    file.save(List.of());
    assertThat(file.takeFailure()).isFalse();
  }
}
