package io.kringle.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.kringle.http.model.Utf8;
import io.kringle.http.server.Response;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the content type of bytes that were stored or sent without one: JSON if they are one JSON
 * value, else text if they are UTF-8, else {@code application/octet-stream}.
 */
final class ContentSniffer {
  private static final JsonFactory JSON = new JsonFactory();

  private ContentSniffer() {}

  /** An answer of a type that is guessed. */
  static Response response(byte[] bytes) {
    return Response.of(200, guess(bytes), bytes);
  }

  /** An answer of the type that its writer gave; guessed if there was none. */
  static Response response(byte[] bytes, Optional<String> given) {
    return Response.of(
        200, given.filter(ContentType::isWellFormed).orElseGet(() -> guess(bytes)), bytes);
  }

  private static String guess(byte[] bytes) {
    if (Utf8.decode(bytes).isEmpty()) {
      return ContentType.BYTES;
    }
    return isJson(bytes) ? ContentType.JSON : ContentType.TEXT;
  }

  /** Whether bytes that are UTF-8 are one JSON value and nothing else. */
  private static boolean isJson(byte[] bytes) {
    try (JsonParser parser = JSON.createParser(bytes)) {
      @Nullable JsonToken first = parser.nextToken();
      if (first == null) {
        return false;
      }
      parser.skipChildren();
      if (parser.hasTextCharacters()) {
        parser.getTextLength();
      }
      return parser.nextToken() == null;
    } catch (IOException notJson) {
      return false;
    }
  }
}
