package io.kringle.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.support.CommandFailure;
import io.kringle.transport.identity.RingKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrustedIssuersTest {
  @Test
  void aFileWithAnIncompleteCertificateIsRefused(@TempDir Path directory) throws IOException {
    String whole = RingKey.create("ring", Instant.EPOCH).certificatePem();
    String half = whole.substring(0, whole.length() / 2);
    String withoutItsEnd = whole.substring(0, whole.length() - 10);
    Optional<Path> file = Optional.of(Files.writeString(directory.resolve("ca"), whole + whole));
    assertThat(TrustedIssuers.context(file)).isNotNull();

    for (String text : List.of(whole + half, whole + withoutItsEnd, half + "\n" + whole)) {
      Files.writeString(file.get(), text);

      assertThatThrownBy(() -> TrustedIssuers.context(file))
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("incomplete");
    }
  }
}
