package io.kringle.spi;

import io.kringle.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of the HTTP gateway.
 *
 * @param heartbeat the interval between keep-alive comments on an idle event stream; 1 ms to 365 d
 * @param eventBuffer the maximum number of events buffered for a slow subscriber; at least 1
 * @param maxEventStreams the maximum number of open event streams; at least 0
 * @param reservedConnections the number of connections allowed in addition to the event streams; at
 *     least 1
 * @param timeout the timeout of a ring walk or a broadcast, and the default timeout of an anycast
 *     or a call; 1 ms to 365 d
 * @param allowedHosts the names accepted in the {@code Host} header; {@code *} accepts any
 * @param allowedOrigins the origins of web pages that may use the node, such as {@code
 *     https://a.example}
 * @param access {@code tokens} to require tokens, or {@code open}. If empty, tokens are required
 *     unless only this machine can connect
 * @param console whether the node serves the web console, if it is on the class path
 * @param tls the TLS configuration
 */
public record GatewaySettings(
    Duration heartbeat,
    int eventBuffer,
    int maxEventStreams,
    int reservedConnections,
    Duration timeout,
    List<String> allowedHosts,
    List<String> allowedOrigins,
    Optional<String> access,
    boolean console,
    Tls tls) {
  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofDays(365);
  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/?#\\s]+");

  /** Validates the arguments and copies the lists. */
  public GatewaySettings {
    allowedHosts = List.copyOf(allowedHosts);
    allowedOrigins = List.copyOf(allowedOrigins);
    for (String host : allowedHosts) {
      require(
          !host.isBlank() && !host.matches(".*[/@\\s].*"),
          "allowed-hosts",
          "must be host names without scheme and path",
          host);
    }
    for (String origin : allowedOrigins) {
      require(
          ORIGIN.matcher(origin.toLowerCase(Locale.ROOT)).matches(),
          "allowed-origins",
          "must be origins such as https://console.example:8443",
          origin);
    }
    for (String word : access.stream().toList()) {
      require(List.of("open", "tokens").contains(word), "access", "must be open or tokens", word);
    }
    requireTime("heartbeat", heartbeat);
    require(eventBuffer >= 1, "event-buffer", "must be at least 1", eventBuffer);
    require(maxEventStreams >= 0, "max-event-streams", "must be at least 0", maxEventStreams);
    require(
        reservedConnections >= 1 && reservedConnections <= Integer.MAX_VALUE - maxEventStreams,
        "reserved-connections",
        "must be at least 1",
        reservedConnections);
    requireTime("timeout", timeout);
  }

  /**
   * The PEM files of the gateway's certificate. Without them, the gateway serves plain HTTP.
   *
   * @param certificates the certificate, followed by the certificates of its issuers
   * @param key the unencrypted private key
   */
  public record Tls(Optional<String> certificates, Optional<String> key) {
    /** Checks that either both files or neither is set. */
    public Tls {
      if (certificates.isPresent() != key.isPresent()) {
        throw new IllegalArgumentException("certificates and key must be set together");
      }
    }
  }

  private static void require(boolean holds, String setting, String rule, Object actual) {
    if (!holds) {
      throw new IllegalArgumentException(setting + " " + rule + ", was " + actual);
    }
  }

  private static void requireTime(String setting, Duration value) {
    boolean inRange = value.compareTo(SHORTEST) >= 0 && value.compareTo(LONGEST) <= 0;
    require(inRange, setting, "must be between 1ms and 365d", DurationText.of(value));
  }
}
