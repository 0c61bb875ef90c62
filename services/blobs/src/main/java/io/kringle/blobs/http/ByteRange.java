package io.kringle.blobs.http;

import io.kringle.http.route.ProblemException;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of a blob that the HTTP header {@code Range} selects (RFC 9110, section 14). */
record ByteRange(long offset, long length) {
  private static final Pattern SINGLE = Pattern.compile("(?i)bytes=(?:(\\d+)-(\\d+)?|-(\\d+))");

  /**
   * Parses a header for a blob of {@code total} bytes.
   *
   * @return empty if the header is to be ignored: it is malformed, or has several ranges
   * @throws ProblemException 416 if the range lies beyond the end of the blob
   */
  static Optional<ByteRange> parse(String header, long total) {
    Matcher range = SINGLE.matcher(header);
    if (!range.matches() || total == 0) {
      return Optional.empty();
    }
    long first =
        range.group(1) == null
            ? Math.max(0, total - number(range.group(3)))
            : number(range.group(1));
    long last = range.group(2) == null ? Long.MAX_VALUE : number(range.group(2));
    if (last < first) {
      return Optional.empty();
    } else if (first >= total) {
      throw new ProblemException(416, "the range is outside the blob of " + total + " bytes")
          .header("Content-Range", "bytes */" + total);
    }
    return Optional.of(new ByteRange(first, Math.min(last, total - 1) - first + 1));
  }

  private static long number(String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  String contentRange(long total) {
    return "bytes " + offset + "-" + (offset + length - 1) + "/" + total;
  }
}
