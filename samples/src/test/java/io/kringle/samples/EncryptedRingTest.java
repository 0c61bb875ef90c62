package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of the security guide. */
@Tag("long")
class EncryptedRingTest {
  private static KringleBuilder encrypted(Path directory) {
    return Kringle.builder().data(directory).set("security.mode", "require");
  }

  @Test
  void nodesThatRequireTlsFormARing(@TempDir Path one, @TempDir Path two) {
    try (Kringle first = encrypted(one).startAndWait();
        Kringle second = encrypted(two).seeds(first.endpoint()).startAndWait()) {
      first.store().put("recipe", "secret").await();

      assertThat(second.store().get("recipe").await().text()).contains("secret");
    }
  }
}
