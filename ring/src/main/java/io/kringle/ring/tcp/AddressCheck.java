package io.kringle.ring.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.tcp.Greeting.Hello;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a node of a public ring says that it is. Other nodes count how many are in one network, so
 * none may say that it is elsewhere; nor that a stranger's machine is a node, which others would
 * dial then.
 */
final class AddressCheck {
  private AddressCheck() {}

  /**
   * Throws if a node advertises another address than it has.
   *
   * @param at the address that the connection with it leads to
   */
  static void check(Hello hello, InetAddress at) throws HandshakeException {
    Endpoint advertised = hello.advertised();
    @Nullable InetAddress named = NetUtil.createInetAddressFromIpAddressString(advertised.host());
    if (named == null) {
      throw HandshakeException.forGood(
          "node %s advertises %s, and in a public ring that has to be an address, not a name"
              .formatted(hello.id().brief(), advertised));
    }
    if (!isSame(named, at)) {
      throw HandshakeException.forGood(
          "node %s advertises %s, and its connection leads to %s: in a public ring both have to be the same address"
              .formatted(hello.id().brief(), advertised, at.getHostAddress()));
    }
  }

  /** One machine has many loopback addresses, and many in its network of IPv6. */
  static boolean isSame(InetAddress one, InetAddress other) {
    return one.isLoopbackAddress() && other.isLoopbackAddress()
        || HandshakeRate.network(one).equals(HandshakeRate.network(other));
  }
}
