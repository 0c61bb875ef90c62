package io.kringle.node.config;

import com.typesafe.config.Config;
import java.util.Optional;

/**
 * The access token of a client: {@code kringle.token}, or the file that {@code kringle.token-file}
 * names.
 */
public record TokenSettings(Optional<String> text, Optional<String> file) {
  /** The name of the setting whose value must never be shown. */
  static final String SECRET = "token";

  static TokenSettings read(Config config) {
    return new TokenSettings(
        Optional.of(config.getString(SECRET).strip()).filter(text -> !text.isEmpty()),
        Optional.of(config.getString("token-file")).filter(text -> !text.isBlank()));
  }

  /** Returns whether either setting has a value. */
  public boolean isSet() {
    return text.isPresent() || file.isPresent();
  }

  /** Omits the secret, also if it was mistaken for the name of a file. */
  @Override
  public String toString() {
    return isSet() ? "an access token" : "no access token";
  }
}
