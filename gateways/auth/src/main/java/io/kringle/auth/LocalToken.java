package io.kringle.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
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
      write(file, Token.generate(Token.LOCAL, new SecureRandom()));
    }
    Token token =
        Token.parse(Files.readString(file, US_ASCII).strip())
            .filter(found -> found.id().equals(Token.LOCAL))
            .orElseThrow(
                () ->
                    new IOException(
                        file + " contains no valid token; delete it to have a new one created"));
    Grant everything =
        new Grant(
            Token.LOCAL, NAME, EnumSet.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
    return new IssuedToken(everything, token.hash(), Instant.now());
  }

  /** Writes atomically; the file is never readable by others. */
  private static void write(Path file, String token) throws IOException {
    Path fresh = file.resolveSibling(NAME + ".new");
    Files.deleteIfExists(fresh);
    Files.createFile(fresh, ownersOnly(fresh));
    Files.writeString(fresh, token + "\n", US_ASCII);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static FileAttribute<?>[] ownersOnly(Path file) {
    boolean hasPermissions = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    return hasPermissions
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
        }
        : new FileAttribute<?>[0];
  }
}
