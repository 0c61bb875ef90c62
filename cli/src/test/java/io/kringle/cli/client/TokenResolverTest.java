package io.kringle.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.support.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenResolverTest {
  @TempDir Path directory;

  private Optional<String> read(String permissions, String content) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    return TokenResolver.find(Optional.empty(), Optional.of(file));
  }

  @Test
  void readsTokenFromOwnerOnlyFile() throws IOException {
    assertThat(read("rw-------", "kringle_1_a\n")).contains("kringle_1_a");
    assertThat(read("r--------", "kringle_1_a")).contains("kringle_1_a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-r-----", "rw----r--", "rw--w----", "rw-----w-"})
  void aFileThatOthersCanUseIsRefused(String permissions) {
    assertThatThrownBy(() -> read(permissions, "kringle_1_a"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("chmod 600")
        .hasMessageNotContaining("kringle_1_a");
  }

  @Test
  void errorDoesNotRevealMalformedToken() {
    assertThatThrownBy(() -> TokenResolver.find(Optional.of("se\ncret"), Optional.empty()))
        .isInstanceOf(CommandFailure.class)
        .hasMessageNotContaining("cret");
    assertThatThrownBy(() -> TokenResolver.find(Optional.of("a"), Optional.of(directory)))
        .hasMessageContaining("--token and --token-file");
  }
}
