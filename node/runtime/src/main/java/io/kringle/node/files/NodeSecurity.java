package io.kringle.node.files;

import io.kringle.Finding;
import io.kringle.KringleException;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.HealthReport;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.EvenIds;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.spi.Frontend;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.Revocation;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Sets up how a node authenticates itself and its peers, from its settings and files. Shared by all
 * instances of a node.
 */
public final class NodeSecurity {
  private static final Logger LOG = Logs.get(NodeSecurity.class);

  /** A warning is logged when the certificate expires within each of these numbers of days. */
  private static final List<Long> WARNED_AT_DAYS = List.of(1L, 7L, 30L);

  private final NodeConfig config;
  private final CredentialFiles files;
  private final Optional<ClientToken> token;
  private final Mode mode;
  private final boolean isExposed;
  private final Optional<PublicIdentity> inPublic;
  private final PeerAuthenticator identification;
  private final Optional<RevocationFile> revocations;
  private final boolean isAdmitted;
  private long warnedAt = Long.MAX_VALUE;
  private volatile List<Frontend.Server> servers = List.of();

  /** Why the node's own files were refused. They are then read again, since time may mend them. */
  private Optional<String> refusal = Optional.empty();

  /** That reason, and those of the servers. */
  private volatile List<String> refusals = List.of();

  /**
   * Loads the credentials.
   *
   * @param clock decides which certificates are valid
   * @throws KringleException of kind {@code CANNOT_START} if a file is unusable, or if other
   *     machines could reach a node that has no certificate
   */
  public NodeSecurity(NodeConfig config, InstantSource clock) {
    this.config = config;
    files = new CredentialFiles(config);
    token = ClientToken.of(config, files.hasCertificate());
    isAdmitted = files.hasCertificate() || token.isPresent();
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
            mode, () -> inPublic.map(PublicIdentity::credentials).orElseGet(files::read), clock);
    if (!isAdmitted && config.security().mode().isEmpty()) {
      identification.admitOnlyOwnUser();
    }
    revocations = config.data().map(path -> new RevocationFile(path, identification));
    // Read now, so that an unusable file fails the start.
    token.ifPresent(any -> identification.credentials());
    if (isAdmitted) {
      revocations.ifPresent(RevocationFile::exchange);
    }
    if (isOfGroup()) {
      Credentials own = identification.credentials();
      identification.revoke(files.revocations());
      requireValid(own);
    }
  }

  private boolean isOfGroup() {
    return config.security().credential().isPresent();
  }

  private void requireValid(Credentials ofGroup) {
    Optional<String> rejection = identification.rejection(ofGroup);
    if (rejection.isPresent()) {
      throw ApiFailures.cannotStart(
          "%s: replace %s with the output of 'kringle ring-key admit --group'"
              .formatted(rejection.get(), config.security().credential().orElseThrow()));
    }
  }

  /** Returns why the node must end, if the ring key has revoked it or its group. */
  public Optional<String> revocation() {
    if (mode != Mode.REQUIRE || !files.hasCertificate()) {
      return Optional.empty();
    }
    Credentials own = identification.credentials();
    String key = own.admittedKey();
    String remedy = isOfGroup() ? "a new credential" : "a new key and certificate";
    return identification.revocations().stream()
        .filter(each -> each.key().equals(key))
        .findFirst()
        .flatMap(any -> identification.rejection(own))
        .map(reason -> reason + ": the node has ended, and can return only with " + remedy);
  }

  private boolean isReachedByOthers() {
    return !isLoopback(config.listen())
        || !config.advertise().map(NodeSecurity::isLoopback).orElse(true);
  }

  /** Returns whether only this machine can connect. A late name may get any address. */
  private static boolean isLoopback(Endpoint endpoint) {
    try {
      return InetAddress.getByName(endpoint.host()).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  /** Without authentication, any node that connects could join the ring. */
  private KringleException unprotected() {
    if (config.client()) {
      return ApiFailures.cannotStart(
          "other machines can reach this client, but it has no access token and no certificate: set"
              + " kringle.token or kringle.token-file (--token-file) and the ring's certificate in"
              + " kringle.security.issuers (--ca), or start it with --insecure"
              + " (kringle.security.mode = open)");
    }
    String way =
        config
            .data()
            .map(path ->
                "save as %s the output of 'kringle ring-key admit --node %s'"
                    .formatted(CredentialFiles.admission(path), files.ownKey().publicText()))
            .orElse(
                "start it with a data directory (--data) and issue it a certificate with"
                    + " 'kringle ring-key admit'");
    return ApiFailures.cannotStart(
        "other machines can reach %s, but this node has no certificate: %s, give it a group credential (kringle.security.credential), or start it with --insecure (kringle.security.mode = open)"
            .formatted(config.advertise().orElse(config.listen()), way));
  }

  private PublicIdentity publicIdentity() {
    Endpoint shown = config.advertise().orElse(config.listen());
    if (files.hasCertificate()) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is public, but the node has a certificate of another ring: use a"
              + " new data directory (--data)");
    } else if (!shown.isAddress()) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is public, but the node advertises %s: a public ring requires an IP address, not a name (--advertise)"
              .formatted(shown));
    }
    return new PublicIdentity(
        files.ownKey(), config.data(), new ProofOfWork(config.security().idWork()));
  }

  /** Returns the protection against hostile members of the ring. */
  public SecureRoutingConfig defence(Peer self) {
    return inPublic
        .map(own -> SecureRoutingConfig.inPublic(own.signatures(self)))
        .orElse(SecureRoutingConfig.NONE);
  }

  /** Returns the present access token of a client. Thread-safe. */
  public Optional<String> token() {
    return token.map(ClientToken::text);
  }

  /** Returns the authenticator for connections to peers. */
  public PeerAuthenticator identification() {
    return identification;
  }

  /** Whether the ring may assign this node's id: no setting, certificate or proof fixes it. */
  public boolean acceptsAssignedId() {
    return config.id().isEmpty()
        && (isOfGroup() || (!mode.requiresProof() && !files.hasCertificate()));
  }

  /** Returns the id of a node without a data directory; by default one that its key proves. */
  public Id idWithoutData() {
    if (files.hasCertificate() || inPublic.isPresent() || token.isPresent()) {
      return sameAsConfigured(identification.credentials().id());
    }
    return mode == Mode.REQUIRE
        ? sameAsConfigured(files.ownKey().id())
        : config.id().orElseGet(() -> files.ownKey().id());
  }

  private Id sameAsConfigured(Id proven) {
    Optional<Id> other = config.id().filter(id -> !identification.provesOwn(id));
    if (other.isPresent()) {
      throw ApiFailures.cannotStart(
          "kringle.id is %s, but the node's key or certificate proves the id %s: remove the setting"
              .formatted(other.get(), proven));
    }
    return config.id().orElse(proven);
  }

  /** Adopts the id of the certificate, proof of work or key, unless the node has been in a ring. */
  public void settleId(DataDirectory directory) {
    Id id = directory.identity().id();
    if (directory.hasJoinedRing() && inPublic.filter(own -> !own.hasWorkedFor(id)).isPresent()) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is public, but the node in %s already has the id %s, which lacks the required proof of work (kringle.security.id-work = %d): delete its node.nonce if that file was changed, or use a new data directory (--data)"
              .formatted(
                  config.data().map(Path::toString).orElse(""), id, config.security().idWork()));
    }
    if (token.isPresent()) {
      // The directory may be that of a client which had no token, and so had another id. One with
      // replicas stays as it is, and fails the start.
      Id derived = sameAsConfigured(identification.credentials().id());
      if (!derived.equals(id) && !directory.holdsRecords()) {
        directory.assignId(derived);
      }

    } else if (files.hasCertificate() || inPublic.isPresent()) {
      directory.admittedAs(sameAsConfigured(identification.credentials().id()));
    } else if (mode == Mode.REQUIRE && !id.equals(files.ownKey().id())) {
      throw ApiFailures.cannotStart(
          "kringle.security.mode is require, but the id of the node in %s is not derived from its key: run 'kringle ring-key admit' with --keep-id %s"
              .formatted(config.data().map(Path::toString).orElse(""), id));
    } else if (config.id().isEmpty() && !directory.hasJoinedRing()) {
      directory.admittedAs(files.ownKey().id());
    }
  }

  /**
   * Reloads changed files, so renewed credentials take effect without a restart.
   *
   * @return revocations that an operator has added
   */
  public List<Revocation> refresh() {
    boolean hasFiles = inPublic.isEmpty() && (isAdmitted || files.hasCertificate());
    List<Revocation> fresh = hasFiles ? refreshOwn() : List.of();
    List<X509Certificate> authorities =
        hasFiles ? identification.credentials().authorities() : List.of();
    List<String> current =
        Stream.concat(
                refusal.stream(),
                servers.stream().flatMap(server -> server.reloadCertificate(authorities).stream()))
            .toList();
    current.stream().filter(line -> !refusals.contains(line)).forEach(line -> LOG.warn("{}", line));
    refusals = current;
    return fresh;
  }

  /** Lets {@link #refresh} reload the certificates of these servers too. Thread-safe. */
  public void watch(Collection<Frontend.Server> started) {
    servers = List.copyOf(started);
  }

  private List<Revocation> refreshOwn() {
    if (token.filter(ClientToken::reload).isPresent()) {
      identification.renew(identification.credentials());
      LOG.info("the client reconnects with a new access token");
    }
    List<Revocation> fresh = new ArrayList<>();
    if (refusal.isPresent() || files.haveChanged()) {
      refusal = renew(fresh).map(why -> "the node keeps its current certificate: " + why);
      // The file may have brought the ring key that has signed them.
      fresh.addAll(identification.revoke(files.revocations()));
    }
    warnInTime();
    revocations.map(RevocationFile::exchange).ifPresent(fresh::addAll);
    return fresh;
  }

  /** Adopts the files, or returns why they cannot work. */
  private Optional<String> renew(List<Revocation> fresh) {
    if (token.isEmpty() && !files.hasCertificate()) {
      return Optional.of("its node.crt is gone, so it could not start again: restore the file");
    }
    try {
      Id before = identification.credentials().id();
      Credentials renewed = files.read();
      fresh.addAll(identification.revoke(files.revocations()));
      if (!EvenIds.haveSameKey(renewed.id(), before)) {
        return Optional.of(
            "the new one is for node %s: issue it again with --keep-id %s"
                .formatted(renewed.id(), before));
      }
      Optional<String> objection = identification.objectionToRenewal(renewed);
      if (objection.isEmpty()) {
        identification.renew(renewed);
        LOG.info(
            "the node has a new certificate, valid until {}, and trusts certificates issued by {}",
            renewed.until(),
            renewed.issuerNames());
      }
      return objection.map(why -> "in the changed files, " + why);
    } catch (KringleException unusable) {
      return Optional.of(String.valueOf(unusable.getMessage()));
    }
  }

  private void warnInTime() {
    Optional<String> warning = expiryWarning();
    long days = left().toDays();
    WARNED_AT_DAYS.stream()
        .filter(threshold -> warning.isPresent() && days <= threshold && threshold < warnedAt)
        .findFirst()
        .ifPresent(threshold -> {
          warnedAt = threshold;
          LOG.warn("{}", warning.orElseThrow());
        });
    if (warning.isEmpty()) {
      warnedAt = Long.MAX_VALUE;
    }
  }

  /** Returns when the node's certificate expires; empty if it has none. Thread-safe. */
  public Optional<Instant> certificateExpiry() {
    return files.hasCertificate()
        ? Optional.of(identification.credentials().until())
        : Optional.empty();
  }

  private Duration left() {
    return Duration.between(identification.now(), identification.credentials().until());
  }

  /** Adds what an operator must renew or correct, and the security warnings. Thread-safe. */
  public void health(HealthReport report) {
    refusals.forEach(text -> report.action(Finding.CERTIFICATE_REFUSED, text));
    expiryWarning().ifPresent(text -> report.action(Finding.CERTIFICATE_EXPIRY, text));
    token.flatMap(ClientToken::warning).ifPresent(text -> report.action(Finding.TOKEN_FILE, text));
    revocations
        .flatMap(RevocationFile::warning)
        .ifPresent(text -> report.action(Finding.REVOCATION_FILE, text));
    modeWarning().ifPresent(text -> report.warning(Finding.SECURITY_MODE, text));
    rotationWarning().ifPresent(text -> report.warning(Finding.RING_KEY_ROTATION, text));
  }

  private Optional<String> modeWarning() {
    boolean isUnprotected =
        mode == Mode.PREFER || (mode == Mode.OPEN && (isExposed || files.hasCertificate()));
    return isUnprotected
        ? Optional.of(
            "kringle.security.mode is %s: nodes without a certificate and revoked nodes can join the ring; use require once all nodes have certificates"
                .formatted(mode.name().toLowerCase(Locale.ROOT)))
        : Optional.empty();
  }

  private Optional<String> rotationWarning() {
    if (!files.hasCertificate() || config.security().issuers().isPresent()) {
      return Optional.empty();
    }
    List<String> keys = identification.credentials().issuerNames();
    return keys.size() > 1
        ? Optional.of(
            "the node trusts %d ring keys, %s: %s once all nodes have certificates of the new key"
                .formatted(
                    keys.size(),
                    keys,
                    isOfGroup() ? "remove the old one from its credential" : "delete trusted.crt"))
        : Optional.empty();
  }

  /**
   * Warns if the certificate expires within 30 days. A short-lived certificate causes a warning
   * only in the last third of its lifetime.
   */
  private Optional<String> expiryWarning() {
    if (!files.hasCertificate()) {
      return Optional.empty();
    }
    Credentials shown = identification.credentials();
    Duration left = left();
    if (left.compareTo(shown.validity()) > 0) {
      return Optional.of(
          "the certificate of this node is not valid before %s: correct the clocks"
              .formatted(shown.until().minus(shown.validity())));
    }
    boolean isLate =
        left.toDays() <= WARNED_AT_DAYS.get(WARNED_AT_DAYS.size() - 1)
            && left.compareTo(shown.validity().dividedBy(3)) < 0;
    return Optional.of(
            "%s %s at %s: renew it, or correct this machine's clock if it is ahead"
                .formatted(
                    shown
                        .group()
                        .map("the credential of this node's group '%s'"::formatted)
                        .orElse("the certificate of this node"),
                    left.isNegative() ? "has expired" : "expires",
                    shown.until()))
        .filter(warning -> isLate);
  }

  public Mode mode() {
    return mode;
  }
}
