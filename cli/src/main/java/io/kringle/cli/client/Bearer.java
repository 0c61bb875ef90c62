package io.kringle.cli.client;

import io.kringle.auth.RingKeyToken;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.SecretFileReader;
import io.kringle.cli.support.Terminal;
import io.kringle.transport.identity.RingKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Supplies the credential for a command's HTTP requests: its access token, or a signature by the
 * ring's CA key once the ring can no longer verify that token. Thread-safe.
 */
final class Bearer {
  private final Optional<String> token;
  private final Optional<Path> keyFile;
  private volatile Optional<RingKey> key = Optional.empty();

  Bearer(Optional<String> token, Optional<Path> keyFile) {
    this.token = token;
    this.keyFile = keyFile;
  }

  /** Returns the value of the header {@code Authorization}. */
  Optional<String> header() {
    return key.map(ring -> RingKeyToken.sign(ring::sign, Instant.now()))
        .or(() -> token)
        .map(text -> "Bearer " + text);
  }

  /**
   * Uses the ring key from now on, and returns whether there is one.
   *
   * @param isLost whether the ring has no record of the token, rather than cannot reach it
   */
  synchronized boolean useRingKey(boolean isLost) {
    if (key.isEmpty() && keyFile.filter(Files::exists).isPresent()) {
      key = Optional.of(read(keyFile.get()));
      String text =
          isLost
              ? "the ring has lost the profile's token, so this command uses %s. Replace the token"
                  + " with one from 'kringle token create admin --role admin'."
              : "the ring cannot verify the profile's token now, so this command uses %s.";
      Terminal.noteWrapped("kringle: note: ", text.formatted(keyFile.get()));
    }
    return key.isPresent();
  }

  private static RingKey read(Path file) {
    try {
      return RingKey.ofPem(SecretFileReader.read("the ring key", file));
    } catch (IllegalArgumentException malformed) {
      throw CommandFailure.usage(file + " is not a ring key: correct ring-key in the profile");
    }
  }
}
