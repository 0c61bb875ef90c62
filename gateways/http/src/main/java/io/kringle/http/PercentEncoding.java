package io.kringle.http;

import io.kringle.http.model.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The percent-encoding of names in paths and queries (RFC 3986, section 2.1). Encoded names have
 * only characters that no client or proxy changes. Names are UTF-8; other bytes are refused.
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

  /** Decodes a segment of a path; a refusal, 400, if it is malformed or not UTF-8. */
  static String decodePath(String chunk) {
    return decode(chunk, false);
  }

  /** Decodes a name or a value of a query, where a plus is a blank; a refusal as above. */
  static String decodeQuery(String chunk) {
    return decode(chunk, true);
  }

  private static String decode(String chunk, boolean isQuery) {
    if (chunk.chars().anyMatch(next -> next > ASCII)) {
      throw new Problem.Refusal(
          400, "only ASCII can go without percent signs in a path or a query");
    }
    if (chunk.indexOf('%') < 0 && !(isQuery && chunk.indexOf('+') >= 0)) {
      return chunk;
    }
    ByteArrayOutputStream octets = new ByteArrayOutputStream(chunk.length());
    for (int at = 0; at < chunk.length(); at++) {
      char next = chunk.charAt(at);
      if (next == '%') {
        octets.write(octet(chunk, at));
        at += 2;
      } else if (next == '+' && isQuery) {
        octets.write(' ');
      } else {
        octets.writeBytes(String.valueOf(next).getBytes(StandardCharsets.UTF_8));
      }
    }
    return Utf8.decode(octets.toByteArray())
        .orElseThrow(
            () ->
                new Problem.Refusal(
                    400, (isQuery ? "the query" : "the path") + " is not UTF-8: " + chunk));
  }

  private static int octet(String chunk, int at) {
    boolean isWhole = at + 2 < chunk.length();
    int high = isWhole ? Character.digit(chunk.charAt(at + 1), HEX) : -1;
    int low = isWhole ? Character.digit(chunk.charAt(at + 2), HEX) : -1;
    if (high < 0 || low < 0) {
      throw new Problem.Refusal(
          400, "two hexadecimal digits follow a percent sign; %25 is the sign itself");
    }
    return high * HEX + low;
  }
}
