package io.kringle.spi;

import io.kringle.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Settings of the HTTP gateway.
 *
 * @param heartbeat between two comments on a silent event stream; 1 ms to 365 d
 * @param eventBuffer how many events wait for a slow subscriber; at least 1
 * @param maxEventStreams how many event streams may be open at a time; at least 0
 * @param reservedConnections how many connections there may be besides; at least 1
 * @param queueShare the part of the heap that bodies of requests may take, and as much again what
 *     waits for slow subscribers; more than 0, at most 0.25
 * @param anycastTimeout how long an anycast may look for an acceptor; 1 ms to 365 d
 * @param walkTimeout how long walking the ring, or a broadcast, may take; 1 ms to 365 d
 * @param allowedHosts names that the node is called by in {@code Host}; {@code *}: any
 * @param allowedOrigins origins of the web pages that may use the node, such as {@code
 *     https://a.example}
 * @param access whether callers need tokens: {@code tokens} or {@code open}; empty: unless only
 *     this machine can call
 * @param tls how the gateway speaks TLS
 */
public record GatewaySettings(
    Duration heartbeat,
    int eventBuffer,
    int maxEventStreams,
    int reservedConnections,
    double queueShare,
    Duration anycastTimeout,
    Duration walkTimeout,
    List<String> allowedHosts,
    List<String> allowedOrigins,
    Optional<String> access,
    Tls tls) {
  private static final double MAX_SHARE = 0.25;
  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofDays(365);
  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/?#\\s]+");

  /** Checks the ranges and copies the lists. */
  public GatewaySettings {
    allowedHosts = List.copyOf(allowedHosts);
    allowedOrigins = List.copyOf(allowedOrigins);
    for (String host : allowedHosts) {
      require(
          !host.isBlank() && !host.matches(".*[/@\\s].*"),
          "allowed-hosts",
          "must be names without scheme and path",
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
    boolean inRange = queueShare > 0 && queueShare <= MAX_SHARE;
    require(inRange, "queue-share", "must be more than 0 and at most 0.25", queueShare);
    requireTime("anycast-timeout", anycastTimeout);
    requireTime("walk-timeout", walkTimeout);
  }

  /**
   * The files of a certificate, in PEM. Without them the gateway speaks plain HTTP.
   *
   * @param certificates the certificate, followed by those of its issuers
   * @param key its private key, without a password
   */
  public record Tls(Optional<String> certificates, Optional<String> key) {
    /** Checks that there are both or none. */
    public Tls {
      if (certificates.isPresent() != key.isPresent()) {
        throw new IllegalArgumentException("certificates and key belong together: set both");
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
