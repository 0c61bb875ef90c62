package io.kringle.common.io;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;

/**
 * Encodes the ASN.1 values that a certificate needs in DER (ITU-T X.690). The JDK reads
 * certificates, but has no public class that writes them.
 */
public final class Der {
  private static final int BOOLEAN = 0x01;
  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int OCTET_STRING = 0x04;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int UTF8_STRING = 0x0c;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;
  private static final int CONTEXT = 0x80;
  private static final int CONSTRUCTED = 0x20;

  private static final int SHORT_LENGTH = 0x80;
  private static final int BITS_OF_AN_ARC = 7;
  private static final int LOW_BITS = 0x7f;
  private static final int FIRST_ARC = 40;

  /** UTCTime has two digits for the year, and ends here (RFC 5280, section 4.1.2.5). */
  private static final int FIRST_GENERALIZED_YEAR = 2050;

  private static final DateTimeFormatter UTC = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'");
  private static final DateTimeFormatter GENERALIZED =
      DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'");

  private Der() {}

  public static byte[] sequence(byte[]... parts) {
    return value(SEQUENCE, parts);
  }

  public static byte[] set(byte[]... parts) {
    return value(SET, parts);
  }

  public static byte[] truth() {
    return value(BOOLEAN, new byte[] {(byte) 0xff});
  }

  public static byte[] integer(BigInteger number) {
    return value(INTEGER, number.toByteArray());
  }

  /** Encodes a bit string whose last {@code unused} bits are padding. */
  public static byte[] bits(int unused, byte... bytes) {
    return value(BIT_STRING, new byte[] {(byte) unused}, bytes);
  }

  public static byte[] octets(byte[] bytes) {
    return value(OCTET_STRING, bytes);
  }

  public static byte[] text(String text) {
    return value(UTF8_STRING, text.getBytes(UTF_8));
  }

  public static byte[] time(Instant instant) {
    ZonedDateTime time = instant.atZone(ZoneOffset.UTC);
    return time.getYear() < FIRST_GENERALIZED_YEAR
        ? value(UTC_TIME, UTC.format(time).getBytes(US_ASCII))
        : value(GENERALIZED_TIME, GENERALIZED.format(time).getBytes(US_ASCII));
  }

  /** Encodes an object identifier, such as {@code 1.3.101.112}. */
  public static byte[] object(String dotted) {
    int[] arcs = Arrays.stream(dotted.split("\\.")).mapToInt(Integer::parseInt).toArray();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writeArc(out, arcs[0] * FIRST_ARC + arcs[1], 0);
    for (int i = 2; i < arcs.length; i++) {
      writeArc(out, arcs[i], 0);
    }
    return value(OBJECT_IDENTIFIER, out.toByteArray());
  }

  /** Writes seven bits per byte; all bytes but the last have the continuation bit. */
  private static void writeArc(ByteArrayOutputStream out, int arc, int continuation) {
    if (arc > LOW_BITS) {
      writeArc(out, arc >>> BITS_OF_AN_ARC, SHORT_LENGTH);
    }
    out.write(arc & LOW_BITS | continuation);
  }

  public static byte[] explicit(int tag, byte[]... parts) {
    return value(CONTEXT | CONSTRUCTED | tag, parts);
  }

  public static byte[] implicit(int tag, byte[] bytes) {
    return value(CONTEXT | tag, bytes);
  }

  /** Returns the first element of a well-formed sequence, with its tag and length. */
  static byte[] firstElement(byte[] sequence) {
    int begin = contentOf(sequence, 0);
    int content = contentOf(sequence, begin);
    int length =
        content == begin + 2
            ? sequence[begin + 1]
            : new BigInteger(1, sequence, begin + 2, content - begin - 2).intValue();
    return Arrays.copyOfRange(sequence, begin, content + length);
  }

  /** Returns the offset of the content of an element (X.690, section 8.1.3). */
  private static int contentOf(byte[] der, int at) {
    int first = der[at + 1] & 0xff;
    return at + 2 + (first < SHORT_LENGTH ? 0 : first - SHORT_LENGTH);
  }

  private static byte[] value(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < SHORT_LENGTH) {
      out.write(length);
    } else {
      byte[] bytes = BigInteger.valueOf(length).toByteArray();
      int leadingZero = bytes[0] == 0 ? 1 : 0;
      out.write(SHORT_LENGTH | bytes.length - leadingZero);
      out.write(bytes, leadingZero, bytes.length - leadingZero);
    }
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }
}
