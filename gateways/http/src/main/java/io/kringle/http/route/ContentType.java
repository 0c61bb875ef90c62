package io.kringle.http.route;

import io.kringle.http.model.HttpJson;
import io.kringle.http.model.Utf8;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** Parses and guesses values of {@code Content-Type} (RFC 9110, section 8.3). */
public final class ContentType {
  public static final String JSON = "application/json";
  public static final String PROBLEM = "application/problem+json";
  public static final String TEXT = "text/plain; charset=UTF-8";

  private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
  private static final String QUOTED = "\"([^\"\\\\]|\\\\.)*+\"";
  private static final Pattern WELL_FORMED =
      Pattern.compile(
          TOKEN + "/" + TOKEN + "([ \t]*;[ \t]*(" + TOKEN + "=(" + TOKEN + "|" + QUOTED + "))?)*+");

  private static final Pattern JSON_START =
      Pattern.compile("\\uFEFF?\\s*+([-\\d\"{\\[]|true|false|null)");

  private ContentType() {}

  /** Returns whether a text is a media type with optional parameters. */
  public static boolean isWellFormed(String text) {
    return WELL_FORMED.matcher(text).matches();
  }

  /** Returns the content type of a request; empty if it has none. */
  public static Optional<String> of(HttpRequest request) {
    return Optional.ofNullable(request.headers().get("Content-Type"))
        .map(String::strip)
        .filter(type -> !type.isEmpty());
  }

  /** Returns JSON for a single JSON value, text for other UTF-8, and otherwise octet-stream. */
  public static String guess(byte[] bytes) {
    Optional<String> text = Utf8.decode(bytes);
    if (text.isEmpty()) {
      return "application/octet-stream";
    }
    // A parser rejects text with an exception, which costs a tenth of a request.
    if (!JSON_START.matcher(text.get()).lookingAt()) {
      return TEXT;
    }
    try (JsonParser parser = HttpJson.MAPPER.createParser(bytes)) {
      if (parser.nextToken() == null) {
        return TEXT;
      }
      parser.skipChildren();
      parser.finishToken();
      return parser.nextToken() == null ? JSON : TEXT;
    } catch (JacksonException notJson) {
      return TEXT;
    }
  }
}
