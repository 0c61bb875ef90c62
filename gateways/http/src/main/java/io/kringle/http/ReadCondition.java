package io.kringle.http;

import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;

/**
 * The condition of a read (RFC 9110, section 13.1). A client that has a value asks for the record
 * only if it is still that value, or only if it is another.
 *
 * @param match the header {@code If-Match}
 * @param noneMatch the header {@code If-None-Match}
 */
record ReadCondition(Optional<EntityTags> match, Optional<EntityTags> noneMatch) {
  /** Reads the headers; a refusal, 400, if one is malformed. */
  static ReadCondition of(HttpRequest request) {
    return new ReadCondition(
        EntityTags.of(request, "If-Match"), EntityTags.of(request, "If-None-Match"));
  }

  /**
   * The answer in place of the value, if the condition does not hold: 412 or 304. The order of the
   * checks, and which comparison is weak, are those of RFC 9110, section 13.2.2.
   */
  Optional<Response> unmet(long version) {
    String tag = String.valueOf(version);
    if (match.isPresent() && !match.get().hasStrong(tag)) {
      return Optional.of(Problem.of(412, "the record is at version " + tag).response());
    }
    return noneMatch.isPresent() && noneMatch.get().has(tag)
        ? Optional.of(Response.of(304))
        : Optional.empty();
  }
}
