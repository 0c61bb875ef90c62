package io.kringle;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How much a request takes of something that a node has a limited amount of, while it is handled.
 *
 * @param resource {@code cpu}, {@code memory}, or a name of the application's
 * @param amount processors, bytes, or units of the application's; positive
 */
public record ResourceRequest(String resource, double amount) {
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,12}) ?([KMGT]?)i?B", Pattern.CASE_INSENSITIVE);
  private static final String UNITS = "KMGT";
  private static final int STEP = 1_024;

  /** Checks the range. */
  public ResourceRequest {
    if (resource.isEmpty() || !(amount > 0) || Double.isInfinite(amount)) {
      throw new IllegalArgumentException("a need is a positive amount of something, not " + amount);
    }
  }

  /** So many processors, or a part of one. */
  public static ResourceRequest cpu(double processors) {
    return new ResourceRequest("cpu", processors);
  }

  /** So much memory, such as {@code 64MB}; a kilobyte has 1 024 bytes. */
  public static ResourceRequest memory(String size) {
    Matcher matcher = SIZE.matcher(size.strip());
    if (!matcher.matches()) {
      throw new IllegalArgumentException("a size is written as 64MB, not '" + size + "'");
    }
    String unit = matcher.group(2).toUpperCase(Locale.ROOT);
    int steps = unit.isEmpty() ? 0 : UNITS.indexOf(unit) + 1;
    return new ResourceRequest("memory", Long.parseLong(matcher.group(1)) * Math.pow(STEP, steps));
  }

  /** So much of something that {@code kringle.capacity.other} names. */
  public static ResourceRequest of(String resource, double amount) {
    return new ResourceRequest(resource, amount);
  }
}
