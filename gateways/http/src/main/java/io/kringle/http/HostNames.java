package io.kringle.http;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The names that a node accepts in the {@code Host} of a request. An attacker can make any other
 * name resolve to the address of this node (DNS rebinding). Then a browser would let web pages of
 * that name read the answers of the node. Thread-safe.
 */
final class HostNames {
  /** Accepts every name. */
  static final String ANY = "*";

  private final InetSocketAddress listening;
  private final Set<String> names = new TreeSet<>();

  /** The addresses of this machine that requests have used. */
  private final Set<InetAddress> own = ConcurrentHashMap.newKeySet();

  /**
   * The names of a node.
   *
   * @param listening the address that the node listens on
   * @param names more names, besides {@code localhost}
   */
  HostNames(InetSocketAddress listening, Collection<String> names) {
    this.listening = listening;
    this.names.add("localhost");
    names.forEach(name -> this.names.add(plain(name)));
  }

  /** The name or address in a {@code Host}, without its port. */
  static String name(String host) {
    int end = host.startsWith("[") ? host.indexOf(']') + 1 : host.lastIndexOf(':');
    return end <= 0 ? host : host.substring(0, end);
  }

  /**
   * Whether a name or an address is this node. The port of a request does not matter, since it may
   * come by a tunnel.
   */
  boolean isKnown(String name) {
    if (names.contains(ANY) || names.contains(plain(name))) {
      return true;
    }
    byte @Nullable [] address = NetUtil.createByteArrayFromIpAddressString(name);
    return address != null && isOwn(address);
  }

  private boolean isOwn(byte[] bytes) {
    try {
      return isOwn(InetAddress.getByAddress(bytes));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has 4 or 16 bytes", e);
    }
  }

  private boolean isOwn(InetAddress address) {
    InetAddress here = listening.getAddress();
    if (address.isLoopbackAddress() || address.equals(here) || own.contains(address)) {
      return true;
    }
    boolean isOwn =
        here != null
            && here.isAnyLocalAddress()
            && (address.isAnyLocalAddress() || isOfThisMachine(address));
    return isOwn && own.add(address);
  }

  private static boolean isOfThisMachine(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unknown) {
      return false;
    }
  }

  private static String plain(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }
}
