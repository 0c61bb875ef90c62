package io.kringle.routing.table;

import io.kringle.ring.Id;

/**
 * Splits node ids into the digits by which prefix routing compares them. A digit has {@value #BITS}
 * bits. Wider digits give larger tables and shorter paths. Entries cost no messages unless they are
 * probed, so digits are wider than Pastry's usual 4 bits.
 */
public final class Digits {
  /** Pastry's b. */
  static final int BITS = 6;

  public static final int COUNT = Id.BYTES * 8 / BITS;

  public static final int BASE = 1 << BITS;

  private Digits() {}

  /** The digit at {@code index}, 0 being the most significant of {@value #COUNT}. */
  public static int at(Id id, int index) {
    return id.bits(index * BITS, BITS);
  }

  /** Counts the leading digits that two ids share: {@value #COUNT} if they are equal. */
  public static int shared(Id one, Id other) {
    return one.sharedBits(other) / BITS;
  }

  /** An id with another digit at {@code index}. */
  public static Id with(Id id, int index, int digit) {
    return id.minus(alone(at(id, index), index)).plus(alone(digit, index));
  }

  /** A digit at {@code index}, and zeros everywhere else. */
  private static Id alone(int digit, int index) {
    Id number = Id.fromWords((long) digit << (Long.SIZE - BITS), 0, 0);
    for (int bit = 0; bit < index * BITS; bit++) {
      number = number.half();
    }
    return number;
  }
}
