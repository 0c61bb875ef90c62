package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import io.netty.handler.codec.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of {@code If-Match} or {@code If-None-Match} (RFC 9110, section 13.1): any entity tag,
 * or one of a list.
 *
 * @param tags empty: any
 */
public record EntityTags(List<Tag> tags) {
  /** An entity tag and the comma or the end after it. */
  private static final Pattern TAG =
      Pattern.compile("\\s*(W/)?\"([\\x21\\x23-\\x7e\\x80-\\xff]*)\"\\s*(,|$)");

  /**
   * An entity tag (section 8.8.3).
   *
   * @param isWeak whether values with the same tag need not be the same byte for byte
   */
  public record Tag(String text, boolean isWeak) {}

  /** Parses a header, which may span several lines; rejects a malformed one with 400. */
  public static Optional<EntityTags> of(HttpRequest request, String header) {
    List<String> lines = request.headers().getAll(header);
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(parse(header, String.join(", ", lines).strip()));
  }

  private static EntityTags parse(String header, String text) {
    if (text.equals("*")) {
      return new EntityTags(List.of());
    }
    List<Tag> tags = new ArrayList<>();
    Matcher tag = TAG.matcher(text);
    int at = 0;
    while (at < text.length() && tag.region(at, text.length()).lookingAt()) {
      tags.add(new Tag(tag.group(2), tag.group(1) != null));
      at = tag.end();
    }
    if (at < text.length() || tags.isEmpty()) {
      throw badRequest(
          header + " must be * or a list of entity tags in quotes, such as \"7\", was " + text);
    }
    return new EntityTags(List.copyOf(tags));
  }

  public boolean isAny() {
    return tags.isEmpty();
  }

  public boolean hasStrong(String tag) {
    return isAny() || tags.contains(new Tag(tag, false));
  }

  /** Uses weak comparison. */
  public boolean has(String tag) {
    return isAny() || tags.stream().anyMatch(one -> one.text().equals(tag));
  }
}
