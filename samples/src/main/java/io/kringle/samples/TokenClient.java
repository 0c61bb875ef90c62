package io.kringle.samples;

import io.kringle.Kringle;
import java.nio.file.Path;

/** Writes a record from a client that an access token admits. Any number of copies may run. */
public final class TokenClient {
  private TokenClient() {}

  /** Runs the example; the arguments are the addresses of some members. */
  public static void main(String[] seeds) {
    try (Kringle client =
        Kringle.builder()
            .client()
            .seeds(seeds)
            .tokenFile(Path.of("shop.token"))
            .ringCertificate(Path.of("ring.crt"))
            .startAndWait()) {
      client.store().increment("shop/runs", 1).await();
    }
  }
}
