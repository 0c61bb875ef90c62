package io.kringle;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The amount of a limited resource that a request or task reserves on a node while it is handled.
 *
 * @param resource {@code cpu}, {@code memory} or an application-defined name
 * @param amount the number of processors, bytes or application-defined units; positive
 */
public record ResourceRequest(String resource, double amount) {
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,12}) ?([KMGT]?)i?B", Pattern.CASE_INSENSITIVE);
  private static final String UNITS = "KMGT";
  private static final int STEP = 1_024;

  /** Validates the arguments. */
  public ResourceRequest {
    if (resource.isEmpty() || !(amount > 0) || Double.isInfinite(amount)) {
      throw new IllegalArgumentException(
          "a resource request must have a name and a positive amount, was " + amount);
    }
  }

  /** Requests a number of processors, which may be fractional. */
  public static ResourceRequest cpu(double processors) {
    return new ResourceRequest("cpu", processors);
  }

  /** Requests an amount of memory, such as {@code 64MB}. Units are binary: 1 KB is 1 024 bytes. */
  public static ResourceRequest memory(String size) {
    Matcher matcher = SIZE.matcher(size.strip());
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "size must be a number and a unit such as 64MB, not '" + size + "'");
    }
    String unit = matcher.group(2).toUpperCase(Locale.ROOT);
    int steps = unit.isEmpty() ? 0 : UNITS.indexOf(unit) + 1;
    return new ResourceRequest("memory", Long.parseLong(matcher.group(1)) * Math.pow(STEP, steps));
  }

  /** Requests an amount of a resource that is defined in {@code kringle.capacity.other}. */
  public static ResourceRequest of(String resource, double amount) {
    return new ResourceRequest(resource, amount);
  }
}
