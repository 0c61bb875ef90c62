package io.kringle.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The path of a request as it came: {@code .} and {@code ..} are names, and an encoded slash is
 * part of a segment. A normalised path (RFC 3986, section 6.2.2.3) could not name every key.
 */
final class RequestPath {
  private final String text;
  private final List<String> segments = new ArrayList<>();

  private RequestPath(String text) {
    this.text = text;
    for (String raw : text.substring(1).split("/", -1)) {
      segments.add(PercentEncoding.decodePath(raw));
    }
  }

  /**
   * Of a request target, without its query; a refusal, 400, if it is not UTF-8. A proxy may send
   * the whole URI (RFC 9112, section 3.2.2).
   */
  static RequestPath parse(String uri) {
    int scheme = uri.indexOf("://");
    int query = uri.indexOf('?');
    boolean isWhole = scheme >= 0 && !uri.startsWith("/") && (query < 0 || scheme < query);
    String rest = uri.substring(0, query < 0 ? uri.length() : query);
    int slash = isWhole ? rest.indexOf('/', scheme + 3) : 0;
    return new RequestPath(slash < 0 || !rest.startsWith("/", slash) ? "/" : rest.substring(slash));
  }

  /** The host and the port in a request target that is a whole URI. */
  static Optional<String> authority(String uri) {
    int scheme = uri.indexOf("://");
    if (scheme < 0 || uri.startsWith("/")) {
      return Optional.empty();
    }
    int end = scheme + 3;
    while (end < uri.length() && "/?".indexOf(uri.charAt(end)) < 0) {
      end++;
    }
    return Optional.of(uri.substring(scheme + 3, end));
  }

  /** How many segments there are; at least one, which may be empty. */
  int size() {
    return segments.size();
  }

  /** A segment, decoded; empty if there is none. */
  String segment(int number) {
    return number < segments.size() ? segments.get(number) : "";
  }

  /** The segments from a number on, decoded, with slashes between them; empty if there are none. */
  String rest(int number) {
    return number < segments.size()
        ? String.join("/", segments.subList(number, segments.size()))
        : "";
  }

  /** The beginning of the path, as it came: so many segments, each with the slash before it. */
  String first(int count) {
    int end = 0;
    for (int i = 0; i < count; i++) {
      int slash = text.indexOf('/', end + 1);
      end = slash < 0 ? text.length() : slash;
    }
    return text.substring(0, end);
  }

  /** As it came. */
  @Override
  public String toString() {
    return text;
  }
}
