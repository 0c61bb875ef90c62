package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secret is never overwritten, and a key is created once. */
final class SecretFileTest {
  @TempDir Path directory;

  @Test
  void anExistingSecretIsNeitherReplacedNorDeleted() throws IOException {
    Path file = directory.resolve("secret");
    SecretFile.create(file, "first");

    assertThatThrownBy(() -> SecretFile.create(file, "second"))
        .isInstanceOf(FileAlreadyExistsException.class);
    SecretFile.append(file, " and more");

    assertThat(file).hasContent("first and more");
  }

  @Test
  void anUnusableCertificateIsNotStored() {
    assertThatThrownBy(() -> NodeKeyFile.admit(directory, "nonsense"))
        .hasMessageContaining("node.crt");

    assertThat(directory.resolve("node.crt")).doesNotExist();
  }
}
