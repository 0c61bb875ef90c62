package io.kringle.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.common.io.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;

/**
 * Manages a node's own access token, in the file {@code admin-token} of its data directory. No
 * other node accepts it. An operator uses it to create the first token of a ring, and to get in
 * while the ring cannot verify tokens.
 */
final class LocalToken {
  private static final String NAME = "admin-token";

  private LocalToken() {}

  /**
   * Reads the token, or creates one if there is none.
   *
   * @throws IOException if the file cannot be read or written, or contains no token
   */
  static IssuedToken in(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      AtomicFile.write(
          file, (Token.generate(Token.LOCAL, new SecureRandom()) + "\n").getBytes(US_ASCII));
    }
    Token token =
        Token.parse(Files.readString(file, US_ASCII).strip())
            .filter(found -> found.id().equals(Token.LOCAL))
            .orElseThrow(() ->
                new IOException(
                    file + " contains no valid token; delete it to have a new one created"));
    Grant everything =
        new Grant(
            Token.LOCAL, NAME, EnumSet.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
    return new IssuedToken(everything, token.hash(), Instant.now());
  }
}
