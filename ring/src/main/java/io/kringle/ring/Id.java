package io.kringle.ring;

import io.kringle.common.BigEndian;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * A 160-bit identifier on the ring: a node's position, or the hash of a key.
 *
 * <p>Immutable. Arithmetic is modulo 2<sup>160</sup>, and order is unsigned. Stored as three words,
 * so that operations allocate nothing but their result.
 */
public final class Id implements Comparable<Id> {
  public static final int BYTES = 20;

  /** Bits per hexadecimal digit. */
  public static final int DIGIT_BITS = 4;

  /** The number of hexadecimal digits of an id. */
  public static final int DIGITS = BYTES * 8 / DIGIT_BITS;

  public static final Id ZERO = new Id(0, 0, 0);

  public static final Id MAX = new Id(-1, -1, -1);

  private static final HexFormat HEX = HexFormat.of();

  private final long high;
  private final long middle;
  private final int low;

  private Id(long high, long middle, int low) {
    this.high = high;
    this.middle = middle;
    this.low = low;
  }

  /** Returns the SHA-1 of a key's UTF-8 form, as in Pastry: for distribution, not security. */
  public static Id ofKey(String key) {
    return hash(key.getBytes(StandardCharsets.UTF_8));
  }

  public static Id hash(byte[] bytes) {
    return fromBytes(Sha1.of(bytes), 0);
  }

  /** Returns a uniformly random id. */
  public static Id random(RandomGenerator random) {
    return new Id(random.nextLong(), random.nextLong(), random.nextInt());
  }

  /** An id from its three words, most significant first. */
  public static Id fromWords(long high, long middle, int low) {
    return new Id(high, middle, low);
  }

  /** Reads 20 bytes at {@code offset}, most significant first. */
  public static Id fromBytes(byte[] bytes, int offset) {
    return new Id(
        BigEndian.getLong(bytes, offset),
        BigEndian.getLong(bytes, offset + Long.BYTES),
        BigEndian.getInt(bytes, offset + 2 * Long.BYTES));
  }

  /**
   * Parses 40 hexadecimal digits, of either case.
   *
   * @throws IllegalArgumentException if {@code hex} is malformed
   */
  public static Id ofHex(String hex) {
    if (hex.length() != DIGITS) {
      throw new IllegalArgumentException(
          "an id must have " + DIGITS + " hexadecimal digits, was " + hex.length() + " characters");
    }
    try {
      return fromBytes(HEX.parseHex(hex), 0);
    } catch (IllegalArgumentException notHex) {
      throw new IllegalArgumentException("an id must have only hexadecimal digits: " + hex, notHex);
    }
  }

  /** The most significant 64 bits. */
  public long high() {
    return high;
  }

  public long middle() {
    return middle;
  }

  /** The least significant 32 bits. */
  public int low() {
    return low;
  }

  /** The 20 bytes, most significant first. */
  public byte[] toBytes() {
    byte[] bytes = new byte[BYTES];
    writeTo(bytes, 0);
    return bytes;
  }

  /** Writes the 20 bytes at {@code offset}, most significant first. */
  public void writeTo(byte[] bytes, int offset) {
    BigEndian.putLong(bytes, offset, high);
    BigEndian.putLong(bytes, offset + Long.BYTES, middle);
    BigEndian.putInt(bytes, offset + 2 * Long.BYTES, low);
  }

  /** This id moved clockwise by {@code distance}. */
  public Id plus(Id distance) {
    long newLow = (low & 0xffffffffL) + (distance.low & 0xffffffffL);
    long partial = middle + distance.middle;
    long newMiddle = partial + (newLow >>> 32);
    long carry =
        Long.compareUnsigned(partial, middle) < 0 || Long.compareUnsigned(newMiddle, partial) < 0
            ? 1
            : 0;
    return new Id(high + distance.high + carry, newMiddle, (int) newLow);
  }

  /** Returns the clockwise distance from {@code origin} to this id. */
  public Id minus(Id origin) {
    long newLow = (low & 0xffffffffL) - (origin.low & 0xffffffffL);
    long borrow = newLow < 0 ? 1 : 0;
    long partial = middle - origin.middle;
    long newMiddle = partial - borrow;
    long highBorrow =
        Long.compareUnsigned(middle, origin.middle) < 0 || Long.compareUnsigned(partial, borrow) < 0
            ? 1
            : 0;
    return new Id(high - origin.high - highBorrow, newMiddle, (int) newLow);
  }

  /** Half of this number, rounded down. */
  public Id half() {
    return new Id(high >>> 1, high << 63 | middle >>> 1, (int) (middle << 31) | low >>> 1);
  }

  /** Returns this number as a fraction of the circle, 0 to 1. */
  public double fraction() {
    return (high >>> 1) * 0x1p-63;
  }

  public Id next() {
    return plus(new Id(0, 0, 1));
  }

  /** Returns the shorter of the two distances to {@code other}: at most 2<sup>159</sup>. */
  public Id distanceTo(Id other) {
    Id clockwise = other.minus(this);
    return clockwise.high < 0 ? minus(other) : clockwise;
  }

  /** Whether this id is closer to {@code a} than to {@code b}. A tie goes to the higher id. */
  public boolean isCloserTo(Id a, Id b) {
    int order = distanceTo(a).compareTo(distanceTo(b));
    return order != 0 ? order < 0 : a.compareTo(b) > 0;
  }

  /** Whether this id lies clockwise in [from, to). Equal ends mean the whole circle. */
  public boolean isBetween(Id from, Id to) {
    return from.compareTo(to) < 0
        ? compareTo(from) >= 0 && compareTo(to) < 0
        : compareTo(from) >= 0 || compareTo(to) < 0;
  }

  /** The digit at {@code index}, 0 being the most significant of {@value #DIGITS}; 0 to 15. */
  public int digit(int index) {
    return bits(index * DIGIT_BITS, DIGIT_BITS);
  }

  /** Counts the leading digits that this id shares with {@code other}: 0 to {@value #DIGITS}. */
  public int sharedPrefix(Id other) {
    return sharedBits(other) / DIGIT_BITS;
  }

  /** Counts the leading bits that this id shares with {@code other}: 0 to 160. */
  public int sharedBits(Id other) {
    if (high != other.high) {
      return Long.numberOfLeadingZeros(high ^ other.high);
    }
    return middle != other.middle
        ? Long.SIZE + Long.numberOfLeadingZeros(middle ^ other.middle)
        : 2 * Long.SIZE + Integer.numberOfLeadingZeros(low ^ other.low);
  }

  /** Returns {@code count} bits, 1 to 31, from index {@code from}; 0 is the most significant. */
  public int bits(int from, int count) {
    int bits = 0;
    for (int i = from; i < from + count; i++) {
      bits = bits << 1 | bit(i);
    }
    return bits;
  }

  private int bit(int index) {
    if (index < Long.SIZE) {
      return (int) (high >>> (Long.SIZE - 1 - index)) & 1;
    }
    return index < 2 * Long.SIZE
        ? (int) (middle >>> (2 * Long.SIZE - 1 - index)) & 1
        : low >>> (BYTES * 8 - 1 - index) & 1;
  }

  @Override
  public int compareTo(Id other) {
    int order = Long.compareUnsigned(high, other.high);
    if (order == 0) {
      order = Long.compareUnsigned(middle, other.middle);
    }
    return order != 0 ? order : Integer.compareUnsigned(low, other.low);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Id id && high == id.high && middle == id.middle && low == id.low;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(high ^ middle * 31) ^ low;
  }

  /** Returns the first eight digits, which identify a node in a log. */
  public String brief() {
    return toString().substring(0, 8);
  }

  /** All 40 digits in lower case; {@link #ofHex} reads it back. */
  @Override
  public String toString() {
    return HEX.formatHex(toBytes());
  }
}
