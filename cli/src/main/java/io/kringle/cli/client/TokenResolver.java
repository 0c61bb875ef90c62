package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.SecretFileReader;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the access token to send to a node. Error messages never contain the token. */
public final class TokenResolver {
  public static final String VARIABLE = "KRINGLE_TOKEN";

  /** Names a profile, which leads to a token too. */
  public static final String PROFILE_VARIABLE = "KRINGLE_PROFILE";

  private TokenResolver() {}

  /**
   * Returns the token from the option or the file.
   *
   * @throws CommandFailure if the token is malformed, or if other users can read the file
   */
  static Optional<String> find(Optional<String> given, Optional<Path> file) {
    if (given.isPresent() && file.isPresent()) {
      throw CommandFailure.usage("--token and --token-file are mutually exclusive");
    }
    return given.or(() -> file.map(TokenResolver::read)).map(TokenResolver::checked);
  }

  /** The HTTP client would reject a malformed token with a message that quotes it. */
  static String checked(String token) {
    if (!token.matches("[A-Za-z0-9._~+/=-]+")) {
      throw CommandFailure.usage("the token contains invalid characters (not shown)");
    }
    return token;
  }

  private static String read(Path file) {
    String text = SecretFileReader.read("the token", file);
    if (text.isEmpty()) {
      throw CommandFailure.usage("the token file " + file + " is empty");
    }
    return text;
  }
}
