package io.kringle.http;

import java.util.ArrayList;
import java.util.List;

/**
 * A path of the table, such as {@code /v1/topics/{topic}/anycast}. A segment in braces is a name,
 * and matches any segment. {@code {key...}} stands last, and matches one or more segments: the key
 * is all of them, with their slashes.
 */
final class PathTemplate {
  /** How a name ends that is the rest of the path. */
  static final String REST = "...}";

  private final String text;
  private final List<String> segments;
  private final List<Integer> names = new ArrayList<>();

  /**
   * Reads a template.
   *
   * @throws IllegalArgumentException if it does not begin with a slash, or goes on after a rest
   */
  PathTemplate(String text) {
    int rest = text.indexOf(REST);
    if (!text.startsWith("/") || (rest >= 0 && rest + REST.length() != text.length())) {
      throw new IllegalArgumentException("'" + text + "' is not a path template");
    }
    this.text = text;
    segments = List.of(text.substring(1).split("/", -1));
    for (int at = 0; at < segments.size(); at++) {
      if (isName(segments.get(at))) {
        names.add(at);
      }
    }
  }

  static boolean isName(String segment) {
    return segment.startsWith("{");
  }

  static boolean isRest(String segment) {
    return segment.endsWith(REST);
  }

  List<String> segments() {
    return segments;
  }

  /** How many names it has. */
  int names() {
    return names.size();
  }

  /**
   * What a path has in the place of a name, decoded; a refusal, 400, if that is empty.
   *
   * @param number of the name, from 0
   * @param path one that this template matches
   */
  String name(int number, RequestPath path) {
    int at = names.get(number);
    String segment = segments.get(at);
    String value = isRest(segment) ? path.rest(at) : path.segment(at);
    if (value.isEmpty()) {
      throw new Problem.Refusal(400, segment + " is empty in " + text);
    }
    return value;
  }

  @Override
  public String toString() {
    return text;
  }
}
