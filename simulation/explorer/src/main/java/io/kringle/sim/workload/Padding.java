package io.kringle.sim.workload;

/**
 * Makes some values so large that the store keeps them in rows of their own. Histories record them
 * without the padding.
 */
public final class Padding {
  private static final String FILLER = "~".repeat(4 * 1024);
  private static final int ONE_OF = 8;

  private Padding() {}

  /** Returns a value as it is to be written. One in {@value #ONE_OF} exceeds 4 KiB. */
  public static String add(String value) {
    return value.hashCode() % ONE_OF == 0 ? value + FILLER : value;
  }

  /** Returns the value from which a stored one was made. */
  public static String remove(String stored) {
    return stored.endsWith(FILLER)
        ? stored.substring(0, stored.length() - FILLER.length())
        : stored;
  }
}
