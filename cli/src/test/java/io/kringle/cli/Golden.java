package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Output that is committed, under {@code cli/src/test/golden}, so that a change of it is seen.
 * {@code -Dkringle.golden=write} writes it anew.
 */
public final class Golden {
  private Golden() {}

  public static void check(String name, String output) throws IOException {
    Path file = Path.of("src/test/golden", name);
    if ("write".equals(System.getProperty("kringle.golden"))) {
      Files.writeString(file, output);
    }
    assertThat(output).isEqualTo(Files.readString(file));
  }
}
