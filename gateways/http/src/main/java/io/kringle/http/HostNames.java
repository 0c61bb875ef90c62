package io.kringle.http;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates the {@code Host} header. An attacker can make any other name resolve to this node (DNS
 * rebinding), and a browser would then let pages of that name read the responses. Thread-safe.
 */
final class HostNames {
  /** Accepts every name. */
  static final String ANY = "*";

  private final InetSocketAddress listening;
  private final Set<String> names = new TreeSet<>();
  private final Supplier<List<String>> certified;

  /** The addresses of this machine that requests have used. */
  private final Set<InetAddress> own = ConcurrentHashMap.newKeySet();

  /**
   * Accepts the given names, {@code localhost}, and the addresses on which the node listens.
   *
   * @param certified supplies further names and addresses: those in the present TLS certificate
   */
  HostNames(
      InetSocketAddress listening, Collection<String> names, Supplier<List<String>> certified) {
    this.certified = certified;
    this.listening = listening;
    this.names.add("localhost");
    names.forEach(name -> this.names.add(plain(name)));
  }

  /** Strips the port from a {@code Host} header. */
  static String name(String host) {
    int end = host.startsWith("[") ? host.indexOf(']') + 1 : host.lastIndexOf(':');
    return end <= 0 ? host : host.substring(0, end);
  }

  /** The port is not checked, since a request may come through a tunnel. */
  boolean isKnown(String name) {
    if (names.contains(ANY) || names.contains(plain(name))) {
      return true;
    }
    byte @Nullable [] address = NetUtil.createByteArrayFromIpAddressString(name);
    return certified.get().stream().anyMatch(host -> covers(host, plain(name), address))
        || (address != null && isOwn(address));
  }

  /** A wildcard stands for the first label of a name (RFC 9525, section 6.3). */
  private static boolean covers(String certified, String name, byte @Nullable [] address) {
    if (address != null) {
      return Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(certified));
    }
    int dot = name.indexOf('.');
    return plain(certified).equals(name)
        || (dot > 0 && plain(certified).equals("*" + name.substring(dot)));
  }

  private boolean isOwn(byte[] bytes) {
    try {
      return isOwn(InetAddress.getByAddress(bytes));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the IP address is neither 4 nor 16 bytes long", e);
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
