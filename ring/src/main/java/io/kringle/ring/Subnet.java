package io.kringle.ring;

import io.kringle.common.Bytes;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;

/**
 * An IPv4 /24 or IPv6 /48, the address block that one party typically controls. Nodes in many
 * subnets cost an attacker more than many nodes in one.
 *
 * @param prefix the leading 3 bytes of IPv4, or 6 of IPv6
 */
public record Subnet(Bytes prefix) {
  private static final int IPV4_BYTES = 4;
  private static final int IPV4_PREFIX = 3;
  private static final int IPV6_PREFIX = 6;

  /**
   * Returns the subnet of an address; empty for loopback addresses and host names, which are never
   * resolved. An IPv4-mapped IPv6 address has the IPv4 subnet.
   */
  public static Optional<Subnet> of(Endpoint endpoint) {
    return endpoint.isAddress() ? address(endpoint.host()).map(Subnet::of) : Optional.empty();
  }

  private static Optional<InetAddress> address(String literal) {
    int zone = literal.indexOf('%');
    try {
      InetAddress address = InetAddress.getByName(zone < 0 ? literal : literal.substring(0, zone));
      return Optional.of(address).filter(each -> !each.isLoopbackAddress());
    } catch (UnknownHostException noAddress) {
      return Optional.empty();
    }
  }

  private static Subnet of(InetAddress address) {
    byte[] bytes = address.getAddress();
    int length = bytes.length == IPV4_BYTES ? IPV4_PREFIX : IPV6_PREFIX;
    return new Subnet(Bytes.of(Arrays.copyOf(bytes, length)));
  }

  /** Returns CIDR notation: {@code 203.0.113.0/24}, {@code 2001:db8:1::/48}. */
  @Override
  public String toString() {
    byte[] bytes = prefix.array();
    StringBuilder text = new StringBuilder();
    if (bytes.length == IPV4_PREFIX) {
      for (byte each : bytes) {
        text.append(Byte.toUnsignedInt(each)).append('.');
      }
      return text.append("0/24").toString();
    }
    for (int i = 0; i < bytes.length; i += 2) {
      int group = Byte.toUnsignedInt(bytes[i]) << Byte.SIZE | Byte.toUnsignedInt(bytes[i + 1]);
      text.append(Integer.toHexString(group)).append(':');
    }
    return text.append(":/48").toString();
  }
}
