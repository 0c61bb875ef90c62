package io.kringle.transport.tcp.handshake;

import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Endpoint;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a node of a public ring connects from its advertised address. Otherwise it could
 * evade the subnet limits, or make other nodes dial a third party's machine.
 */
public final class AddressCheck {
  private AddressCheck() {}

  /**
   * Throws unless the advertised address matches {@code at}, the remote address of the connection.
   */
  static void check(Hello hello, InetAddress at) throws HandshakeException {
    Endpoint advertised = hello.advertised();
    @Nullable InetAddress named = NetUtil.createInetAddressFromIpAddressString(advertised.host());
    if (named == null) {
      throw HandshakeException.permanent(
          "node %s advertises %s, but a public ring requires an IP address, not a host name"
              .formatted(hello.id().brief(), advertised));
    }
    if (!isSame(named, at)) {
      throw HandshakeException.permanent(
          "node %s advertises %s, but its actual IP address is %s; in a public ring the two must match"
              .formatted(hello.id().brief(), advertised, at.getHostAddress()));
    }
  }

  /** One machine has many loopback addresses, and many addresses in its IPv6 network. */
  public static boolean isSame(InetAddress one, InetAddress other) {
    return one.isLoopbackAddress() && other.isLoopbackAddress()
        || ClientNetwork.of(one).equals(ClientNetwork.of(other));
  }
}
