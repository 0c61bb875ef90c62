package io.kringle.auth;

import java.net.InetAddress;
import java.util.HexFormat;

/**
 * The unit to which limits per address apply: an IPv4 address, or the /64 of an IPv6 address, since
 * one customer of a provider controls all addresses in it.
 *
 * @param prefix the significant bytes of the address, in hexadecimal
 */
public record ClientNetwork(String prefix) {
  private static final int MAX_PREFIX_BYTES = 8;

  /** Returns the network of an address. */
  public static ClientNetwork of(InetAddress address) {
    byte[] bytes = address.getAddress();
    return new ClientNetwork(
        HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, MAX_PREFIX_BYTES)));
  }
}
