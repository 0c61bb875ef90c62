package io.kringle.samples;

import io.kringle.Kringle;
import java.nio.file.Path;

/** Writes a record with the client credential that {@code kringle init} has made. */
public final class ConfiguredClient {
  private ConfiguredClient() {}

  /** Runs the example in the directory in which {@code kringle init} has run. */
  public static void main(String[] arguments) {
    Path credential = Path.of("ring/client/kringle.conf");
    try (Kringle client = Kringle.builder().config(credential).startAndWait()) {
      client.store().put("greeting", "hello from Java").await();
    }
  }
}
