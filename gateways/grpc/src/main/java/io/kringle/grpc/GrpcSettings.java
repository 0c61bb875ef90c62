package io.kringle.grpc;

import static io.kringle.common.SettingRules.require;
import static io.kringle.common.SettingRules.requireBetween;
import static io.kringle.common.SettingRules.requirePositive;

import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The settings below {@code kringle.grpc}, which {@code reference.conf} explains. */
public record GrpcSettings(
    Optional<String> listen,
    Optional<String> advertise,
    List<String> seeds,
    Optional<String> scan,
    List<String> allowedNeighbours,
    boolean insecure,
    TlsFiles tls,
    int maxNeighbours,
    int maxRate,
    long maxQueueBytes,
    int maxUids) {
  /** The number of addresses that the search for peers dials per second. */
  public static final int SCAN_RATE = 20;

  /** The time between two health checks of a neighbour, and the timeout of each check. */
  public static final Duration HEALTH_INTERVAL = Duration.ofSeconds(2);

  /** The settings below {@code kringle.grpc.tls}, each the path of a file. */
  public record TlsFiles(
      Optional<String> certificates,
      Optional<String> key,
      Optional<String> trusted,
      Optional<String> tokenFile) {
    /** Validates the settings. */
    public TlsFiles {
      boolean needsCertificates = key.or(() -> trusted).isPresent();
      String rule = "must be set if key or trusted is";
      require(certificates.isPresent() || !needsCertificates, "certificates", rule, "empty");
      require(key.isPresent() || certificates.isEmpty(), "key", rule, "empty");
    }
  }

  /** Validates the settings. */
  public GrpcSettings {
    seeds = List.copyOf(seeds);
    allowedNeighbours = List.copyOf(allowedNeighbours);
    listen.ifPresent(text -> check("listen", text, Endpoint::parse));
    advertise.ifPresent(text -> check("advertise", text, GrpcSettings::dialable));
    seeds.forEach(text -> check("seeds", text, GrpcSettings::dialable));
    scan.ifPresent(text -> check("scan", text, Ipv4Range::scanTargets));
    allowedNeighbours.stream()
        .filter(text -> text.contains("/"))
        .forEach(text -> check("allowed-neighbours", text, Ipv4Range::parse));
    require(
        listen.isPresent() || seeds.isEmpty() && scan.isEmpty(),
        "listen",
        "(--grpc) must be set for --flood-seeds and --flood-scan",
        "empty");
    requireBetween("max-neighbours", maxNeighbours, 1, 1024);
    require(seeds.size() <= maxNeighbours, "seeds", "must be at most max-neighbours", seeds.size());
    requirePositive("max-rate", maxRate);
    require(maxQueueBytes >= 256 << 10, "max-queue", "must be at least 262144", maxQueueBytes);
    require(maxUids >= 1024, "max-uids", "must be at least 1024", maxUids);
  }

  /** Returns whether connections use TLS and callers need a token. */
  public boolean isSecured() {
    return tls.certificates().isPresent();
  }

  /**
   * Parses the address of a peer.
   *
   * @throws IllegalArgumentException if it is malformed, a wildcard, or has port 0
   */
  public static Endpoint dialable(String text) {
    Endpoint endpoint = Endpoint.parse(text);
    Optional<String> reason = endpoint.unreachableReason();
    if (reason.isPresent()) {
      throw new IllegalArgumentException(reason.get());
    }
    return endpoint;
  }

  private static void check(String setting, String text, Function<String, ?> parser) {
    try {
      var _ = parser.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(setting + ": " + invalid.getMessage(), invalid);
    }
  }
}
