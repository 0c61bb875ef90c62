package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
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

  @Test
  void putsIntoWordsWhatOnlyTheClassTells() {
    assertThat(FileFailures.explain(new AccessDeniedException("a")))
        .isEqualTo("permission denied for a");
    assertThat(FileFailures.explain(new NoSuchFileException("a"))).isEqualTo("there is no file a");
  }
}
