package io.kringle.transport.tcp;

import io.kringle.common.BoundedMap;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/**
 * Rate-limits connection handshakes per address, because each costs milliseconds of CPU time. The
 * limit is a burst of {@value #BURST}, then one per {@link #INTERVAL}. IPv6 addresses count by
 * their /64, which one customer controls.
 *
 * <p>Bound: the last {@value #MAX_ADDRESSES} addresses are remembered.
 */
final class HandshakeRate {
  static final int BURST = 100;
  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final int MAX_ADDRESSES = 4_096;
  private static final int NETWORK_BYTES = 8;

  /** The time at which each address has its full burst again, in nanoseconds; latest last. */
  private final Map<InetAddress, Long> paidAt = new BoundedMap<>(MAX_ADDRESSES);

  /** Counts a handshake; returns false if the address is over its limit. */
  boolean mayBegin(InetAddress from, long now) {
    InetAddress network = network(from);
    Long before = paidAt.remove(network);
    long paid = before == null || before - now < 0 ? now : before;
    boolean isAllowed = paid - now < INTERVAL.toNanos() * BURST;
    paidAt.put(network, isAllowed ? paid + INTERVAL.toNanos() : paid);
    return isAllowed;
  }

  /** Returns the /64 of an IPv6 address, or the IPv4 address itself. */
  static InetAddress network(InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return address;
    }
    byte[] bytes = address.getAddress();
    Arrays.fill(bytes, NETWORK_BYTES, bytes.length, (byte) 0);
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException("invalid address length", impossible);
    }
  }
}
