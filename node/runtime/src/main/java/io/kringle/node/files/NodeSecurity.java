package io.kringle.node.files;

import io.kringle.KringleException;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.identity.Credentials;
import io.kringle.ring.identity.PeerAuthenticator;
import io.kringle.ring.identity.PeerAuthenticator.Mode;
import io.kringle.ring.identity.ProofOfWork;
import io.kringle.ring.identity.Revocation;
import io.kringle.routing.secure.SecureRoutingConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity of a node towards its peers, and what it asks of theirs, as settings and files say.
 * The same for all instances of a node.
 */
public final class NodeSecurity {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);

  /** With this many days or fewer until the certificate expires, there is a warning in the log. */
  private static final List<Long> WARNED_AT_DAYS = List.of(1L, 7L, 30L);

  private final NodeConfig config;
  private final CredentialFiles files;
  private final Mode mode;
  private final boolean isExposed;
  private final Optional<PublicIdentity> inPublic;
  private final PeerAuthenticator identification;
  private final Optional<RevocationFile> revocations;
  private long warnedAt = Long.MAX_VALUE;

  /**
   * Reads what there is.
   *
   * @throws KringleException of kind {@code CANNOT_START} if a file cannot be used, or if the node
   *     would be open to other machines without an identity
   */
  public NodeSecurity(NodeConfig config) {
    this.config = config;
    files = new CredentialFiles(config);
    boolean isAdmitted = files.sayAdmitted();
    mode = config.security().mode().orElse(isAdmitted ? Mode.REQUIRE : Mode.OPEN);
    boolean isOpenToAll =
        mode == Mode.PUBLIC || config.security().mode().equals(Optional.of(Mode.OPEN));
    isExposed = isReachedByOthers();
    if (!isAdmitted && !isOpenToAll && isExposed) {
      throw unprotected();
    }
    inPublic = mode == Mode.PUBLIC ? Optional.of(publicIdentity()) : Optional.empty();
    identification =
        new PeerAuthenticator(
            mode,
            () -> inPublic.map(PublicIdentity::credentials).orElseGet(files::read),
            InstantSource.system());
    revocations = config.data().map(path -> new RevocationFile(path, identification));
    if (isAdmitted) {
      revocations.ifPresent(RevocationFile::exchange);
    }
  }

  private boolean isReachedByOthers() {
    return !isLoopback(config.listen())
        || !config.advertise().map(NodeSecurity::isLoopback).orElse(true);
  }

  /** Whether only this machine reaches it. A host that is unknown ends the start in its own way. */
  private static boolean isLoopback(Endpoint endpoint) {
    try {
      return InetAddress.getByName(endpoint.host()).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return true;
    }
  }

  /** Whichever node connects would belong to the ring. */
  private KringleException unprotected() {
    String way =
        config
            .data()
            .map(
                path ->
                    "store in %s what 'kringle ring-key admit --node %s' prints"
                        .formatted(CredentialFiles.admission(path), files.ownKey().publicText()))
            .orElse("give it a data directory (--data), and have the ring's key admit it");
    return ApiFailures.cannotStart(
        "other machines reach %s, and no ring has admitted this node: %s, or start it with --insecure (kringle.security.mode = open)"
            .formatted(config.advertise().orElse(config.listen()), way));
  }

  private PublicIdentity publicIdentity() {
    Endpoint shown = config.advertise().orElse(config.listen());
    if (files.sayAdmitted()) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is public, and the node has a certificate, which admits it to"
              + " another ring: give it a new data directory (--data)");
    } else if (!shown.isAddress()) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is public, and other nodes are told to reach this one at %s: in a public ring that has to be an address, not a name (--advertise)"
              .formatted(shown));
    }
    return new PublicIdentity(
        files.ownKey(), config.data(), new ProofOfWork(config.security().idWork()));
  }

  /** What the node does against hostile nodes of its ring. */
  public SecureRoutingConfig defence(Peer self) {
    return inPublic
        .map(own -> SecureRoutingConfig.inPublic(own.signatures(self)))
        .orElse(SecureRoutingConfig.NONE);
  }

  /** Proves the node's identity to its peers. */
  public PeerAuthenticator identification() {
    return identification;
  }

  /** The id of a node that keeps nothing. */
  public Id idWithoutData(Id drawn) {
    if (files.sayAdmitted() || inPublic.isPresent()) {
      return sameAsConfigured(identification.credentials().id());
    }
    return mode == Mode.REQUIRE ? sameAsConfigured(files.ownKey().id()) : drawn;
  }

  private Id sameAsConfigured(Id proven) {
    Optional<Id> other = config.id().filter(id -> !id.equals(proven));
    if (other.isPresent()) {
      throw ApiFailures.cannotStart(
          "kringle.id is %s, and the node can only prove to be %s: leave it out"
              .formatted(other.get(), proven));
    }
    return proven;
  }

  /**
   * Gives the node of a directory the id that it was admitted with, or has worked for, if it has no
   * other place.
   */
  public void settleId(DataDirectory directory) {
    Id id = directory.identity().id();
    if (directory.hasPlace() && inPublic.filter(own -> !own.hasWorkedFor(id)).isPresent()) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is public, and the node in %s is %s already, an id without the work that this ring asks for (kringle.security.id-work = %d): delete its node.nonce if that was changed, or give it a new data directory (--data)"
              .formatted(
                  config.data().map(Path::toString).orElse(""), id, config.security().idWork()));
    }
    if (files.sayAdmitted() || inPublic.isPresent()) {
      directory.admittedAs(sameAsConfigured(identification.credentials().id()));
    } else if (mode == Mode.REQUIRE && !id.equals(files.ownKey().id())) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is require, and the id of the node in %s is not that of its key: have the ring's key admit it, with --keep-id %s"
              .formatted(config.data().map(Path::toString).orElse(""), id));
    }
  }

  /**
   * Looks for files that have changed: renewed credentials take effect without a restart.
   *
   * @return revocations that an operator has added
   */
  public List<Revocation> refresh() {
    if (inPublic.isPresent() || !files.sayAdmitted()) {
      return List.of();
    }
    if (files.haveChanged()) {
      renew();
    }
    warnInTime();
    return revocations.map(RevocationFile::exchange).orElseGet(List::of);
  }

  private void renew() {
    try {
      Id before = identification.credentials().id();
      Credentials renewed = files.read();
      if (renewed.id().equals(before)) {
        identification.renew(renewed);
        LOG.info(
            "the node has a new certificate, valid until {}, and trusts {}",
            renewed.until(),
            renewed.issuerNames());
      } else {
        LOG.warn(
            "ignoring the new certificate: it admits node {}, and this is node {}: have it admitted"
                + " with --keep-id {}",
            renewed.id(),
            before,
            before);
      }
    } catch (KringleException unusable) {
      LOG.warn("ignoring the new certificate: {}", unusable.getMessage());
    }
  }

  private void warnInTime() {
    Optional<String> warning = expiryWarning();
    long days = left().toDays();
    WARNED_AT_DAYS.stream()
        .filter(threshold -> warning.isPresent() && days <= threshold && threshold < warnedAt)
        .findFirst()
        .ifPresent(
            threshold -> {
              warnedAt = threshold;
              LOG.warn("{}", warning.orElseThrow());
            });
    if (warning.isEmpty()) {
      warnedAt = Long.MAX_VALUE;
    }
  }

  private Duration left() {
    return Duration.between(identification.now(), identification.credentials().until());
  }

  /** The security warnings for the health of the node. Thread-safe. */
  public List<String> warnings() {
    return Stream.of(
            modeWarning(),
            rotationWarning(),
            expiryWarning(),
            revocations.flatMap(RevocationFile::warning))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<String> modeWarning() {
    boolean isUnprotected =
        mode == Mode.PREFER || (mode == Mode.OPEN && (isExposed || files.sayAdmitted()));
    return isUnprotected
        ? Optional.of(
            "kringle.security.mode is %s: nodes without a certificate and revoked nodes can join the ring; use require once all nodes have certificates"
                .formatted(mode.name().toLowerCase(Locale.ROOT)))
        : Optional.empty();
  }

  private Optional<String> rotationWarning() {
    if (!files.sayAdmitted() || config.security().issuers().isPresent()) {
      return Optional.empty();
    }
    List<String> keys = identification.credentials().issuerNames();
    return keys.size() > 1
        ? Optional.of(
            "the node trusts %d ring keys, %s: delete trusted.crt once all nodes have certificates of the new key"
                .formatted(keys.size(), keys))
        : Optional.empty();
  }

  /**
   * What the health of the node has to say about its certificate: that it expires within 30 days.
   * Where an authority renews short ones again and again, that is only news in their last third.
   */
  private Optional<String> expiryWarning() {
    if (!files.sayAdmitted()) {
      return Optional.empty();
    }
    Credentials shown = identification.credentials();
    Duration left = left();
    boolean isLate =
        left.toDays() <= WARNED_AT_DAYS.get(WARNED_AT_DAYS.size() - 1)
            && left.compareTo(shown.validity().dividedBy(3)) < 0;
    return Optional.of(
            "the certificate of this node %s at %s: have it admitted again"
                .formatted(left.isNegative() ? "has expired" : "expires", shown.until()))
        .filter(warning -> isLate);
  }

  public Mode mode() {
    return mode;
  }
}
