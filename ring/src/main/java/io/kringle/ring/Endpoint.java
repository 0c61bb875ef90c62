package io.kringle.ring;

import io.kringle.common.Ranges;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A network address: a host name or IP address, and a TCP port.
 *
 * @param host a name, an IPv4 address or an IPv6 address without brackets
 * @param port 1 to 65535, or 0 to let the system choose
 */
public record Endpoint(String host, int port) {
  private static final int MAX_HOST = 255;
  private static final int MAX_PORT = 65_535;

  /** Letters, digits and hyphens between dots (RFC 1123, section 2.1), underscores as well. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*\\.?");

  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
  private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*(%\\w+)?");

  /** Any spelling of the wildcard address: 0.0.0.0, 0, [::], [::ffff:0.0.0.0]. */
  private static final Pattern WILDCARD = Pattern.compile("(::ffff:)?[0.:]+(%\\w+)?");

  // Names below "invalid" never resolve (RFC 6761, section 6.4).
  private static final String CLIENT_DOMAIN = ".client.invalid";
  private static final String UNREACHABLE_MEMBER_DOMAIN = ".member.invalid";

  public Endpoint {
    if (host.isBlank() || host.length() > MAX_HOST) {
      throw new IllegalArgumentException(
          "a host must have between 1 and " + MAX_HOST + " characters");
    }
    Ranges.within("port", port, 0, MAX_PORT);
  }

  /**
   * Parses {@code host:port}, with an IPv6 address in brackets.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Endpoint parse(String text) {
    if (text.contains("://")) {
      throw new IllegalArgumentException(
          "expected HOST:PORT, such as 127.0.0.1:7400, but was the URL '" + text + "'");
    }
    int colon = text.lastIndexOf(':');
    if (colon <= 0) {
      throw new IllegalArgumentException("expected HOST:PORT, was '" + text + "'");
    }
    String host = text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (!bracketed && host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "an IPv6 address needs brackets, as in [::1]:7400, was '" + text + "'");
    }
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      return new Endpoint(bracketed ? host.substring(1, host.length() - 1) : host, port);
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(
          "expected a port number after the colon, was '" + text + "'", notANumber);
    }
  }

  /** Returns the placeholder that a client advertises instead of an address. */
  public static Endpoint ofClient(Id id) {
    return new Endpoint(id + CLIENT_DOMAIN, 1);
  }

  /** Returns the placeholder of a member that accepts no connections, such as one behind a NAT. */
  public static Endpoint ofUnreachableMember(Id id) {
    return new Endpoint(id + UNREACHABLE_MEMBER_DOMAIN, 1);
  }

  /** Whether this is the placeholder of a client. */
  public boolean isClient() {
    return host.endsWith(CLIENT_DOMAIN);
  }

  /** Whether this is the placeholder of a member that accepts no connections. */
  public boolean isUnreachableMember() {
    return host.endsWith(UNREACHABLE_MEMBER_DOMAIN);
  }

  /** Whether this is a real address, and not a placeholder. */
  public boolean isDialable() {
    return !isClient() && !isUnreachableMember();
  }

  /** Whether the host is an IP address, which needs no name lookup. */
  public boolean isAddress() {
    return IPV4.matcher(host).matches() || IPV6.matcher(host).matches();
  }

  /** Whether the host is a name whose addresses may change, unlike those of localhost. */
  public boolean isName() {
    return isDialable() && !isAddress() && !isWildcard() && !host.equalsIgnoreCase("localhost");
  }

  /** Whether the host is the wildcard address, which other nodes cannot connect to. */
  public boolean isWildcard() {
    return WILDCARD.matcher(host).matches();
  }

  /** Returns why this endpoint can never be reached, if its syntax alone shows that. */
  public Optional<String> unreachableReason() {
    if (isWildcard()) {
      return Optional.of(host + " is the wildcard address, which other nodes cannot connect to");
    } else if (port == 0) {
      return Optional.of("other nodes cannot connect to port 0");
    } else if (!NAME.matcher(host).matches() && !IPV6.matcher(host).matches()) {
      return Optional.of("'" + host + "' is neither a host name nor an address");
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
