package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableFilesTest {
  @TempDir Path directory;

  private Path write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content);
  }

  @ParameterizedTest
  @CsvSource({
    "MANIFEST-000009, not yet current, false",
    "MANIFEST-000005, old and new tables, true",
    "CURRENT, MANIFEST-000009, true"
  })
  void aNewTableIsKeptOnlyIfTheCurrentManifestHasChanged(
      String changed, String content, boolean isKept) throws IOException {
    write("CURRENT", "MANIFEST-000005\n");
    write("MANIFEST-000005", "old tables");
    Path old = write("000004.sst", "");
    TableFiles before = TableFiles.list(directory);
    Path added = write("000008.sst", "");
    write(changed, content);

    before.deleteNewer();

    assertThat(old).exists();
    assertThat(Files.exists(added)).isEqualTo(isKept);
  }
}
