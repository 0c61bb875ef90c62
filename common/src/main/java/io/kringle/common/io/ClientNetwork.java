package io.kringle.common.io;

import java.net.InetAddress;
import java.util.HexFormat;

/**
 * The addresses that count as one client for limits: an IPv4 address, or an IPv6 /64 network,
 * because a single customer controls a whole /64.
 *
 * @param prefix the significant bytes of the address, in hexadecimal
 */
public record ClientNetwork(String prefix) {
  private static final int MAX_PREFIX_BYTES = 8;

  public static ClientNetwork of(InetAddress address) {
    byte[] bytes = address.getAddress();
    return new ClientNetwork(
        HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, MAX_PREFIX_BYTES)));
  }
}
