package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AtomicFileTest {
  @Test
  void writesAPrivateFileDespiteTheRemainsOfACrash(@TempDir Path directory) throws IOException {
    Path target = Files.writeString(directory.resolve("target"), "old");
    Path remains = Files.writeString(directory.resolve("target.new"), "half of a longer content");

    AtomicFile.write(target, new byte[] {'n'});

    assertThat(target).hasContent("n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
        .isEqualTo("rw-------");
    assertThat(remains).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"removed", "truncated", "replaced"})
  void aDamagedTemporaryFileDoesNotReplaceTheTarget(String damage, @TempDir Path directory)
      throws IOException {
    Path target = Files.writeString(directory.resolve("target"), "old");
    try (AtomicFile file = AtomicFile.create(target, false);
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
