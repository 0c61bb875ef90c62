package io.kringle.http.route;

import java.util.Optional;

/**
 * The format of an HTTP request body, a response body, or the data of an event.
 *
 * @param mediaType without parameters; empty if there is no body
 * @param json the Java record that the body maps to, if it is JSON
 */
public record Body(String mediaType, Optional<Class<?>> json) {
  /** No body. */
  public static final Body NONE = of("");

  /** The application's own bytes, with any content type. */
  public static final Body BYTES = of("*/*");

  /** UTF-8 text. */
  public static final Body TEXT = of("text/plain");

  /** Server-sent events. */
  public static final Body EVENTS = of("text/event-stream");

  /** Returns a format that is not JSON. */
  public static Body of(String mediaType) {
    return new Body(mediaType, Optional.empty());
  }

  public static Body json(Class<?> type) {
    return new Body(ContentType.JSON, Optional.of(type));
  }

  /** Returns the format of a problem document (RFC 9457). */
  public static Body problem(Class<?> type) {
    return new Body(ContentType.PROBLEM, Optional.of(type));
  }
}
