package io.kringle.transport.dns;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** Inspects the network interfaces of this machine. */
public final class LocalAddresses {
  private LocalAddresses() {}

  /** Returns the addresses that other machines may reach: those of IPv4, or else those of IPv6. */
  public static List<String> external() {
    List<InetAddress> all = new ArrayList<>();
    try {
      for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
        if (each.isUp() && !each.isLoopback()) {
          each.inetAddresses().forEach(all::add);
        }
      }
    } catch (SocketException noInterface) {
      return List.of();
    }
    return external(all);
  }

  static List<String> external(List<InetAddress> all) {
    List<InetAddress> routable =
        all.stream()
            .filter(each -> !each.isLinkLocalAddress() && !each.isLoopbackAddress())
            .toList();
    boolean hasIpv4 = routable.stream().anyMatch(Inet4Address.class::isInstance);
    return routable.stream()
        .filter(each -> !hasIpv4 || each instanceof Inet4Address)
        .map(each -> each.getHostAddress().replaceFirst("%.*", ""))
        .distinct()
        .toList();
  }

  /** Whether a socket of this machine can listen on the address. */
  public static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException noInterface) {
      return false;
    }
  }
}
