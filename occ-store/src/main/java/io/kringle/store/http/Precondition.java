package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.WriteCondition;
import io.kringle.http.route.EntityTags;
import io.kringle.http.route.Parameters;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import java.util.Optional;

/**
 * The {@code If-Match} or {@code If-None-Match} header of a write (RFC 9110, section 13.1). An
 * entity tag is the version of a record in quotes.
 *
 * @param existence the condition if there are no versions
 * @param versions the record must have one of these versions; empty if the header lists none
 */
record Precondition(WriteCondition existence, List<Long> versions) {
  /** Parses the headers; rejects the request with 400 if one is malformed or both are present. */
  static Precondition of(HttpRequest request) {
    Optional<EntityTags> match = EntityTags.of(request, "If-Match");
    Optional<EntityTags> noneMatch = EntityTags.of(request, "If-None-Match");
    if (match.isPresent() && noneMatch.isPresent()) {
      throw badRequest("a write may have If-Match or If-None-Match, but not both");
    }
    if (noneMatch.isPresent() && !noneMatch.get().isAny()) {
      throw badRequest("If-None-Match of a write must be *");
    }
    if (match.isEmpty()) {
      return new Precondition(
          noneMatch.isPresent() ? WriteCondition.ABSENT : WriteCondition.NONE, List.of());
    }
    return new Precondition(
        WriteCondition.PRESENT, match.get().tags().stream().map(Precondition::version).toList());
  }

  private static long version(EntityTags.Tag tag) {
    Optional<Long> version = Parameters.parseNumber(tag.text());
    if (tag.isWeak() || version.isEmpty()) {
      throw badRequest(
          "If-Match must be * or a list of quoted versions, such as \"5\", was \""
              + tag.text()
              + '"');
    }
    return version.get();
  }
}
