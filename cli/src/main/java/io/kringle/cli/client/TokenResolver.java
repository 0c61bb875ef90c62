package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.SecretFileReader;
import java.nio.file.Path;
import java.util.Optional;

/** The token that commands show to a node. No message has it in it. */
public final class TokenResolver {
  public static final String VARIABLE = "KRINGLE_TOKEN";

  private TokenResolver() {}

  /**
   * The token: as given, else from a file, else from the environment; empty if there is none.
   *
   * @throws CommandFailure if it cannot be one, or if other users may read the file
   */
  static Optional<String> find(Optional<String> given, Optional<Path> file) {
    if (given.isPresent() && file.isPresent()) {
      throw CommandFailure.usage("--token and --token-file exclude each other");
    }
    Optional<String> token =
        given
            .or(() -> file.map(TokenResolver::read))
            .or(() -> Optional.ofNullable(System.getenv(VARIABLE)).filter(text -> !text.isEmpty()));
    // The HTTP client would refuse it with a message that quotes it.
    if (token.filter(text -> !text.matches("[A-Za-z0-9._~+/=-]+")).isPresent()) {
      throw CommandFailure.usage(
          "what was given as a token has characters that no token has; it is not shown here");
    }
    return token;
  }

  private static String read(Path file) {
    String text = SecretFileReader.read("the token", file);
    if (text.isEmpty()) {
      throw CommandFailure.usage("there is no token in " + file + ": it is empty");
    }
    return text;
  }
}
