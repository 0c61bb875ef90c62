package io.kringle.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AtomicFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"removed", "truncated", "replaced"})
  void aDamagedTemporaryFileDoesNotReplaceTheTarget(String damage, @TempDir Path directory)
      throws IOException {
    Path target = Files.writeString(directory.resolve("target"), "old");
    try (AtomicFile file = AtomicFile.create(target.toString());
        Stream<Path> files = Files.list(directory)) {
      Path partial = files.filter(each -> !each.equals(target)).findAny().orElseThrow();
      file.out().write(1);
      if (!damage.equals("truncated")) {
        Files.delete(partial);
      }
      if (!damage.equals("removed")) {
        Files.write(partial, new byte[damage.equals("replaced") ? 2 : 0]);
      }
      file.out().write(2);

      assertThatThrownBy(file::commit).hasMessageContaining("removed or changed");
    }
    assertThat(target).hasContent("old");
  }
}
