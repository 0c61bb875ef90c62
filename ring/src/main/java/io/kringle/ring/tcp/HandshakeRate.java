package io.kringle.ring.tcp;

import io.kringle.ring.BoundedMap;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/**
 * Bounds how often an address may begin a handshake, as each costs this node milliseconds of
 * signatures: {@value #CONCURRENCY} at once, then one every {@link #EVERY}. Addresses of IPv6 count
 * by their first 64 bits, as one customer has all of the others.
 *
 * <p>Bounds: the {@value #MAX_SIZE} addresses that came last are remembered.
 */
final class HandshakeRate {
  static final int CONCURRENCY = 100;
  private static final Duration EVERY = Duration.ofMillis(20);
  private static final int MAX_SIZE = 4_096;
  private static final int NETWORK_BYTES = 8;

  /** When the handshakes of an address will be paid for, in nanoseconds; the latest last. */
  private final Map<InetAddress, Long> paidAt = new BoundedMap<>(MAX_SIZE);

  /** Counts a handshake, unless the address has begun too many. */
  boolean mayBegin(InetAddress from, long now) {
    InetAddress network = network(from);
    Long before = paidAt.remove(network);
    long paid = before == null || before - now < 0 ? now : before;
    boolean isAllowed = paid - now < EVERY.toNanos() * CONCURRENCY;
    paidAt.put(network, isAllowed ? paid + EVERY.toNanos() : paid);
    return isAllowed;
  }

  /** What counts as one address. */
  static InetAddress network(InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return address;
    }
    byte[] bytes = address.getAddress();
    Arrays.fill(bytes, NETWORK_BYTES, bytes.length, (byte) 0);
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException("an address has the length of an address", impossible);
    }
  }
}
