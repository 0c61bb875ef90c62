package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SyncedFilesTest {
  @TempDir Path top;

  @Test
  void createsMissingParentsWithoutTheAttributes() throws IOException {
    Path directory = top.resolve("a/b/c");

    SyncedFiles.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-x------")));

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("r-x------");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(top.resolve("a/b"))))
        .startsWith("rwx");
  }

  @Test
  void acceptsAnExistingDirectoryButNoFileInItsPlace() throws IOException {
    Path file = Files.createFile(top.resolve("file"));

    SyncedFiles.createDirectories(top);

    assertThatThrownBy(() -> SyncedFiles.createDirectories(file))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void aSecondCreationLeavesTheFirstFileAlone() throws IOException {
    Path file = top.resolve("file");
    SyncedFiles.create(file, new byte[] {'a'});
    SyncedFiles.append(file, new byte[] {'b'});

    assertThatThrownBy(() -> SyncedFiles.create(file, new byte[] {'c'}))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(file).hasContent("ab");
  }
}
