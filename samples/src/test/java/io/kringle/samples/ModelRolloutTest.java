package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the guide to blobs on real nodes. */
@Timeout(120)
@Tag("integration")
class ModelRolloutTest {
  private final byte[] weights = new byte[100_000];
  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void writeModel() throws IOException {
    new Random(1).nextBytes(weights);
    file = Files.write(directory.resolve("model.bin"), weights);
  }

  @Test
  void aTaggedNodeHasTheModelWhenTheNameMoves() throws IOException {
    try (Kringle builder = Kringle.builder().set("blobs.copies", "1").startAndWait();
        Kringle server = Kringle.builder().tags("gpu").seeds(builder.endpoint()).startAndWait()) {
      assertThat(new ModelRollout(builder).release(file)).isTrue();

      assertThat(new ModelRollout(server).header()).isEqualTo(Arrays.copyOf(weights, 4096));
    }
  }

  @Test
  @Tag("long")
  void mainCopiesAFile() {
    Path copy = directory.resolve("copy.bin");

    ModelRollout.main(file.toString(), copy.toString());

    assertThat(copy).hasBinaryContent(weights);
  }
}
