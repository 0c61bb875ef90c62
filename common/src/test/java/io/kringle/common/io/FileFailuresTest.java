package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FileFailuresTest {
  @Test
  void givesTheReasonOfTheSystemWithoutTheNameOfAClass() {
    IOException readOnly = new FileSystemException("a.new", null, "Read-only file system");

    assertThat(FileFailures.explain(readOnly)).isEqualTo("Read-only file system");
    assertThat(FileFailures.explain(new UncheckedIOException(readOnly)))
        .isEqualTo("Read-only file system");
    assertThat(FileFailures.explain(new IOException("Input/output error")))
        .isEqualTo("Input/output error");
  }

  /** Only Linux has the device, and only Linux translates its errors. */
  @Test
  void recognizesAFullDiskInTheLanguageOfTheSystem() {
    Path full = Path.of("/dev/full");
    String message =
        Files.exists(full)
            ? catchIOException(() -> Files.write(full, new byte[1])).getMessage()
            : "No space left on device";

    assertThat(FileFailures.reportsFullDisk("cannot write a: " + message)).isTrue();
    assertThat(FileFailures.reportsFullDisk("cannot write a: Input/output error")).isFalse();
  }

  @Test
  void putsIntoWordsWhatOnlyTheClassTells() {
    assertThat(FileFailures.explain(new AccessDeniedException("a")))
        .startsWith("permission denied for a; give ")
        .endsWith("access with chown or chmod");
    assertThat(FileFailures.explain(new NoSuchFileException("a"))).isEqualTo("there is no file a");
  }
}
