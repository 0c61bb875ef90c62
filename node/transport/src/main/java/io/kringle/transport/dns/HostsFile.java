package io.kringle.transport.dns;

import io.kringle.ring.Endpoint;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Reads a file in the format of {@code /etc/hosts}. */
final class HostsFile {
  private HostsFile() {}

  /** Returns the addresses of a host, in the JDK's order; none if the file cannot be read. */
  static List<InetAddress> addresses(Path file, String host) {
    List<String> lines;
    try {
      lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      return new ArrayList<>();
    }
    List<InetAddress> found = new ArrayList<>();
    for (String line : lines) {
      List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+", -1));
      if (words.stream().skip(1).anyMatch(host::equalsIgnoreCase)) {
        parse(words.get(0)).forEach(found::add);
      }
    }
    boolean prefersIpv6 = Boolean.getBoolean("java.net.preferIPv6Addresses");
    found.sort(Comparator.comparing(address -> (address instanceof Inet6Address) != prefersIpv6));
    return found;
  }

  private static Stream<InetAddress> parse(String literal) {
    try {
      return new Endpoint(literal, 0).isAddress()
          ? Stream.of(InetAddress.getByName(literal))
          : Stream.empty();
    } catch (UnknownHostException | IllegalArgumentException malformed) {
      return Stream.empty();
    }
  }
}
