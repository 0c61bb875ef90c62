package io.kringle.http;

import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import java.util.Optional;

/**
 * The condition of a write: {@code If-Match} or {@code If-None-Match} (RFC 9110, section 13.1). An
 * entity tag is the version of a record in quotes.
 */
sealed interface Precondition {

  /** The write is unconditional. */
  record None() implements Precondition {}

  /** The record must not exist: {@code If-None-Match: *}. */
  record Absent() implements Precondition {}

  /** The record must exist: {@code If-Match: *}. */
  record Present() implements Precondition {}

  /**
   * The record must be at one of these versions: {@code If-Match: "4", "5"}.
   *
   * @param versions at least one
   */
  record OneOf(List<Long> versions) implements Precondition {
    /** Copies the list. */
    public OneOf {
      versions = List.copyOf(versions);
    }
  }

  /**
   * Reads the headers of a write.
   *
   * @throws Problem.Refusal 400 if one is malformed, or both are there
   */
  static Precondition of(HttpRequest request) {
    Optional<EntityTags> match = EntityTags.of(request, "If-Match");
    Optional<EntityTags> noneMatch = EntityTags.of(request, "If-None-Match");
    if (match.isPresent() && noneMatch.isPresent()) {
      throw new Problem.Refusal(400, "a write has If-Match or If-None-Match, not both");
    }
    if (noneMatch.isPresent()) {
      if (!noneMatch.get().isAny()) {
        throw new Problem.Refusal(400, "If-None-Match of a write is *");
      }
      return new Absent();
    }
    return match.map(Precondition::match).orElseGet(None::new);
  }

  private static Precondition match(EntityTags tags) {
    return tags.isAny()
        ? new Present()
        : new OneOf(tags.tags().stream().map(Precondition::version).toList());
  }

  private static long version(EntityTags.Tag tag) {
    if (tag.isWeak() || !tag.text().matches("[0-9]{1,18}")) {
      throw new Problem.Refusal(
          400,
          "If-Match is * or a list of versions in quotes, such as \"5\", not \""
              + tag.text()
              + '"');
    }
    return Long.parseLong(tag.text());
  }
}
