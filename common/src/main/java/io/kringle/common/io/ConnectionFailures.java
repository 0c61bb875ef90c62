package io.kringle.common.io;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Explains why a connection has failed: the cause, and then the way out. Each text has a section in
 * docs/reference/troubleshooting.md, whose heading is the part before the colon.
 *
 * <p>The JDK and Netty report one cause with different exceptions, often without a message, and
 * tell some causes apart only by their messages.
 */
public final class ConnectionFailures {
  public static final String REFUSED =
      "connection refused: start the node, or correct the address and port";
  public static final String CLOSED =
      "connection closed by the other side: check that the node is running, also if the address is"
          + " that of a load balancer";
  public static final String NO_NODE =
      "the proxy gets no response from a node: check that the nodes behind it are running";
  public static final String TIMED_OUT =
      "no response in time: check that the node is running, and that no firewall drops its traffic";
  public static final String UNKNOWN_HOST = "unknown host: correct the name, or its DNS record";
  public static final String NO_ROUTE =
      "no route to the host: check the address, the network and the firewalls";
  public static final String NO_TLS =
      "the port does not use TLS: use http:// instead of https://, or correct the port";
  public static final String OTHER_PROTOCOL =
      "the port speaks another protocol: commands need the HTTP port (7070 by default), and seeds"
          + " the ring port (7400)";
  public static final String EXPIRED =
      "the certificate has expired: renew it ('kringle ring-key renew'), or correct this machine's"
          + " clock";
  public static final String NOT_YET_VALID =
      "the certificate is not valid yet: correct the clock of this machine, or of the one that"
          + " issued it";
  public static final String OTHER_HOSTS =
      "the certificate is for other hosts: use one of its names, or add this one with 'kringle"
          + " ring-key admit --hosts'";
  public static final String UNTRUSTED =
      "the certificate is not trusted: pass its issuer, such as the ring's current ring.crt, with"
          + " --ca";
  public static final String TLS_FAILED =
      "the TLS connection has failed: read the log of the other side, and check that no proxy"
          + " alters the traffic";

  /** The epoll transport puts its system call and error number before the cause. */
  static final String EPOLL_PREFIX = "^\\w+\\(\\.\\.\\) failed[^:]*: ";

  private static final int MAX_CAUSES = 16;

  /** The first rule that matches any cause decides, so specific rules come first. */
  private static final List<Rule> RULES =
      List.of(
          new Rule(EXPIRED, List.of(CertificateExpiredException.class)),
          new Rule(NOT_YET_VALID, List.of(CertificateNotYetValidException.class)),
          new Rule(OTHER_HOSTS, List.of(), "no subject alternative", "no name matching"),
          new Rule(UNTRUSTED, List.of(CertificateException.class)),
          new Rule(NO_TLS, List.of(), "unrecognized ssl message", "not an ssl/tls record"),
          new Rule(
              OTHER_PROTOCOL,
              List.of(ProtocolException.class),
              "parsing http/1.1 status line",
              "alert: bad_certificate",
              "alert: certificate_required"),
          new Rule(
              UNKNOWN_HOST, List.of(UnknownHostException.class, UnresolvedAddressException.class)),
          new Rule(TIMED_OUT, List.of(SocketTimeoutException.class), "timed out"),
          new Rule(NO_ROUTE, List.of(NoRouteToHostException.class), "no route", "is unreachable"),
          new Rule(CLOSED, List.of(), "connection reset"),
          new Rule(REFUSED, List.of(ConnectException.class)),
          new Rule(
              CLOSED,
              List.of(ClosedChannelException.class, EOFException.class),
              "broken pipe",
              "closed",
              "terminated the handshake",
              "received no bytes",
              // A peer that gives up before it has the keys sends its alert unencrypted.
              "aead cipher fragment"),
          new Rule(TLS_FAILED, List.of(SSLException.class)));

  private record Rule(String text, List<Class<?>> types, List<String> phrases) {
    Rule(String text, List<Class<?>> types, String... phrases) {
      this(text, types, List.of(phrases));
    }

    boolean matches(Throwable cause) {
      String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
      return types.stream().anyMatch(type -> type.isInstance(cause))
          || phrases.stream().anyMatch(message::contains);
    }
  }

  private ConnectionFailures() {}

  /** Returns one line for an operator, without the name of an exception. */
  public static String explain(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    return RULES.stream()
        .filter(rule -> causes.stream().anyMatch(rule::matches))
        .findFirst()
        .map(Rule::text)
        .orElseGet(() -> quote(causes));
  }

  /** Quotes the innermost message, since wrappers put class names into theirs. */
  private static String quote(List<Throwable> causes) {
    String detail =
        causes.stream()
            .map(Throwable::getMessage)
            .filter(Objects::nonNull)
            .reduce((outer, inner) -> inner)
            .map(text -> text.replaceFirst(EPOLL_PREFIX, ""))
            .map(text -> " (" + text.replaceAll("\\p{Cntrl}", " ") + ")")
            .orElse("");
    return "the connection failed" + detail + ": see the log of the node at this address";
  }
}
