package io.kringle.transport.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.io.Der;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Encodes the hosts for which an authority may vouch (RFC 5280, section 4.2.1.10). */
final class NameConstraints {
  /** A kind of name without an entry is unconstrained, so each kind gets one that no site has. */
  private static final List<String> NOWHERE = List.of("invalid", "0.0.0.0");

  private NameConstraints() {}

  static byte[] permitting(Collection<String> hosts) {
    List<String> all =
        Stream.concat(hosts.stream(), NOWHERE.stream())
            .map(host -> host.toLowerCase(Locale.ROOT))
            .distinct()
            .toList();
    // A name also permits all names below it, and a machine may be called "dev" or "app".
    Stream<String> below =
        all.stream()
            .filter(host -> !Certificates.isAddress(host))
            .map(host -> "." + host)
            .filter(suffix -> all.stream().noneMatch(host -> host.endsWith(suffix)));
    return Der.sequence(subtrees(0, all.stream()), subtrees(1, below));
  }

  private static byte[] subtrees(int tag, Stream<String> hosts) {
    return Der.explicit(tag, hosts.map(host -> Der.sequence(base(host))).toArray(byte[][]::new));
  }

  private static byte[] base(String host) {
    if (!Certificates.isAddress(host)) {
      return Der.implicit(Certificates.DNS, host.getBytes(US_ASCII));
    }
    byte[] address = Certificates.address(host);
    byte[] withMask = Arrays.copyOf(address, 2 * address.length);
    Arrays.fill(withMask, address.length, withMask.length, (byte) 0xff);
    return Der.implicit(Certificates.IP, withMask);
  }
}
