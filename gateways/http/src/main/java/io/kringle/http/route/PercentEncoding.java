package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.http.model.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Percent-encodes names in paths and queries (RFC 3986, section 2.1), so that no client or proxy
 * alters them. Names are UTF-8; decoding rejects anything else with 400.
 */
public final class PercentEncoding {
  private static final String UNRESERVED =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  private static final int HEX = 16;
  private static final int ASCII = 0x7f;

  private PercentEncoding() {}

  /**
   * Encodes a name as a segment of a path, or as the value of a parameter. In the names {@code .}
   * and {@code ..} the dots are encoded as well, since clients resolve them otherwise (RFC 3986,
   * section 5.2.4).
   *
   * @param name lone surrogates in it become question marks, since they have no UTF-8
   */
  public static String encode(String name) {
    if (name.equals(".") || name.equals("..")) {
      return name.replace(".", "%2E");
    }
    StringBuilder encoded = new StringBuilder();
    for (byte octet : name.getBytes(StandardCharsets.UTF_8)) {
      if (UNRESERVED.indexOf(octet) >= 0) {
        encoded.append((char) octet);
      } else {
        encoded.append("%%%02X".formatted(octet));
      }
    }
    return encoded.toString();
  }

  static String decodePath(String text) {
    return decode(text, false);
  }

  /** In a query, a plus sign stands for a space. */
  static String decodeQuery(String text) {
    return decode(text, true);
  }

  private static String decode(String text, boolean isQuery) {
    if (text.chars().anyMatch(next -> next > ASCII)) {
      throw badRequest("non-ASCII characters in a path or query must be percent-encoded");
    }
    if (text.indexOf('%') < 0 && !(isQuery && text.indexOf('+') >= 0)) {
      return text;
    }
    ByteArrayOutputStream octets = new ByteArrayOutputStream(text.length());
    for (int at = 0; at < text.length(); at++) {
      char next = text.charAt(at);
      if (next == '%') {
        octets.write(octet(text, at));
        at += 2;
      } else if (next == '+' && isQuery) {
        octets.write(' ');
      } else {
        octets.writeBytes(String.valueOf(next).getBytes(StandardCharsets.UTF_8));
      }
    }
    return Utf8.decode(octets.toByteArray())
        .orElseThrow(
            () -> badRequest((isQuery ? "the query" : "the path") + " is not UTF-8: " + text));
  }

  private static int octet(String text, int at) {
    boolean isWhole = at + 2 < text.length();
    int high = isWhole ? Character.digit(text.charAt(at + 1), HEX) : -1;
    int low = isWhole ? Character.digit(text.charAt(at + 2), HEX) : -1;
    if (high < 0 || low < 0) {
      throw badRequest(
          "% must be followed by two hexadecimal digits; write %25 for a percent sign");
    }
    return high * HEX + low;
  }
}
