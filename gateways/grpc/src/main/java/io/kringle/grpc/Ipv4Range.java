package io.kringle.grpc;

import com.google.common.net.InetAddresses;
import io.kringle.ring.Endpoint;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A block of IPv4 addresses, which settings give in CIDR notation.
 *
 * @param first the bits of the lowest address
 * @param prefix the number of leading bits that all addresses share, 1 to 32
 */
public record Ipv4Range(int first, int prefix) {
  private static final Pattern CIDR = Pattern.compile("([0-9.]+)/([1-9]|[12][0-9]|3[0-2])");
  private static final int MIN_SCAN_PREFIX = 22;

  /**
   * Parses a range such as {@code 10.0.0.0/24}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Ipv4Range parse(String text) {
    Matcher parts = CIDR.matcher(text);
    if (!parts.matches() || !InetAddresses.isInetAddress(parts.group(1))) {
      throw new IllegalArgumentException(
          "expected an IPv4 range such as 10.0.0.0/24, was '" + text + "'");
    }
    int prefix = Integer.parseInt(parts.group(2));
    int bits = InetAddresses.coerceToInteger(InetAddresses.forString(parts.group(1)));
    return new Ipv4Range(bits & (-1 << (32 - prefix)), prefix);
  }

  /**
   * Returns the addresses that a scan of {@code CIDR:PORT} dials.
   *
   * @throws IllegalArgumentException unless the range is loopback or private (RFC 1918) and has at
   *     most 1 024 addresses
   */
  public static List<Endpoint> scanTargets(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException("expected CIDR:PORT, was '" + text + "'");
    }
    Ipv4Range range = parse(text.substring(0, colon));
    if (range.prefix < MIN_SCAN_PREFIX) {
      throw new IllegalArgumentException(
          text + " has more than 1024 addresses; use a prefix of at least /" + MIN_SCAN_PREFIX);
    }
    // Each permitted block is larger than the range, so the first address decides.
    InetAddress first = InetAddresses.fromInteger(range.first);
    if (!first.isLoopbackAddress() && !first.isSiteLocalAddress()) {
      throw new IllegalArgumentException(
          text + " is not a loopback or private range; list public peers as seeds");
    }
    int port = Endpoint.parse(first.getHostAddress() + text.substring(colon)).port();
    if (port == 0) {
      throw new IllegalArgumentException("cannot scan port 0");
    }
    return IntStream.range(0, 1 << (32 - range.prefix))
        .mapToObj(i -> InetAddresses.fromInteger(range.first + i).getHostAddress())
        .map(host -> new Endpoint(host, port))
        .toList();
  }

  /** Returns whether a host is an IPv4 address in this range. Looks up no name. */
  public boolean contains(String host) {
    return !host.contains(":")
        && InetAddresses.isInetAddress(host)
        && parse(host + "/" + prefix).equals(this);
  }
}
