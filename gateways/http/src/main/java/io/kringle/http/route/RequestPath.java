package io.kringle.http.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The URL path of an HTTP request, split into segments without normalization. The segments {@code
 * .} and {@code ..} are ordinary names, and an encoded slash is part of its segment. A normalized
 * path (RFC 3986, section 6.2.2.3) could not name every key.
 */
public final class RequestPath {
  private final String text;
  private final List<String> segments = new ArrayList<>();

  private RequestPath(String text) {
    this.text = text;
    for (String raw : text.substring(1).split("/", -1)) {
      segments.add(PercentEncoding.decodePath(raw));
    }
  }

  /**
   * Parses a request target and ignores its query; rejects invalid UTF-8 with 400. A proxy may send
   * an absolute URI (RFC 9112, section 3.2.2).
   */
  public static RequestPath parse(String uri) {
    int scheme = uri.indexOf("://");
    int query = uri.indexOf('?');
    boolean isWhole = scheme >= 0 && !uri.startsWith("/") && (query < 0 || scheme < query);
    String rest = uri.substring(0, query < 0 ? uri.length() : query);
    int slash = isWhole ? rest.indexOf('/', scheme + 3) : 0;
    return new RequestPath(slash < 0 || !rest.startsWith("/", slash) ? "/" : rest.substring(slash));
  }

  /** Returns the host and port of a request target that is an absolute URI. */
  public static Optional<String> authority(String uri) {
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

  /** Returns the number of segments: at least one, which may be empty. */
  public int size() {
    return segments.size();
  }

  /** Returns a decoded segment; empty if there is none. */
  public String segment(int number) {
    return number < segments.size() ? segments.get(number) : "";
  }

  /** Joins the decoded segments from an index on. */
  String rest(int number) {
    return number < segments.size()
        ? String.join("/", segments.subList(number, segments.size()))
        : "";
  }

  /** Returns the first segments as sent, each with its leading slash. */
  public String first(int count) {
    int end = 0;
    for (int i = 0; i < count; i++) {
      int slash = text.indexOf('/', end + 1);
      end = slash < 0 ? text.length() : slash;
    }
    return text.substring(0, end);
  }

  @Override
  public String toString() {
    return text;
  }
}
