package io.kringle.http;

import io.kringle.spi.MediaType;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The field {@code Content-Type} (RFC 9110, section 8.3). */
final class ContentType {
  static final String JSON = "application/json";
  static final String TEXT = "text/plain; charset=UTF-8";
  static final String BYTES = "application/octet-stream";

  private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
  private static final String QUOTED = "\"([^\"\\\\]|\\\\.)*+\"";
  private static final Pattern WELL_FORMED =
      Pattern.compile(
          TOKEN + "/" + TOKEN + "([ \t]*;[ \t]*(" + TOKEN + "=(" + TOKEN + "|" + QUOTED + "))?)*+");

  private ContentType() {}

  /** Whether a text is a media type, maybe with parameters. */
  static boolean isWellFormed(String text) {
    return WELL_FORMED.matcher(text).matches();
  }

  /** That of a request; empty if it has none. */
  static Optional<String> of(HttpRequest request) {
    return Optional.ofNullable(request.headers().get("Content-Type"))
        .map(String::strip)
        .filter(type -> !type.isEmpty());
  }

  /** The same, to be stored with a value; a refusal, 400, if it is malformed or too long. */
  static Optional<String> kept(HttpRequest request) {
    Optional<String> given = of(request);
    if (!given.map(ContentType::isWellFormed).orElse(true)) {
      throw new Problem.Refusal(
          400,
          "Content-Type is a media type such as application/json, not '"
              + given.orElseThrow()
              + "'");
    }
    if (!given.map(MediaType::isValid).orElse(true)) {
      throw new Problem.Refusal(
          400, "a Content-Type has up to " + MediaType.MAX_LENGTH + " characters");
    }
    return given;
  }

  /** The type without its parameters, in lower case. */
  static String essence(String type) {
    int parameters = type.indexOf(';');
    return (parameters < 0 ? type : type.substring(0, parameters)).strip().toLowerCase(Locale.ROOT);
  }
}
