package io.kringle.transport.identity;

import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.tcp.tls.TlsContext;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a node and its peers by mutual TLS 1.3 (RFC 8446). Thread-safe.
 *
 * <p>TLS proves only that a peer holds the key of its certificate; {@link #check} then validates
 * the certificate. So a rejected peer receives a readable reason over the encrypted connection,
 * instead of a TLS alert code.
 */
public final class PeerAuthenticator {

  /** The security mode: which connections a node makes and accepts. */
  public enum Mode {
    /** Dials without encryption; accepts both, and any identity. */
    OPEN,
    /** Dials with encryption; accepts both, and any identity. */
    PREFER,
    /** Dials and accepts with encryption only, and only peers that prove their id. */
    REQUIRE,
    /**
     * Like {@code REQUIRE}, for a ring that any machine may join: both sides need {@linkplain
     * Credentials#withProofOfWork proof of work}, and must connect from their advertised address.
     */
    PUBLIC;

    public boolean requiresProof() {
      return this == REQUIRE || this == PUBLIC;
    }
  }

  private final Mode mode;
  private final SeenMembers members = new SeenMembers();
  private final InstantSource clock;
  private final Revocations revocations = new Revocations();
  private final Supplier<Credentials> source;
  private final AtomicReference<@Nullable TlsState> shown = new AtomicReference<>();
  private final AtomicInteger generation = new AtomicInteger();
  private volatile Optional<AccessTokens> tokens = Optional.empty();
  private volatile boolean isPrivate;

  /** Credentials and their TLS context, which caches the resumable sessions. */
  private record TlsState(Credentials credentials, TlsContext context) {
    TlsState(Credentials credentials) {
      this(credentials, new TlsContext(credentials.key(), credentials.chain()));
    }
  }

  /**
   * Creates the authenticator of one node.
   *
   * @param source supplies the credentials on first use
   * @param clock decides which certificates are valid
   */
  public PeerAuthenticator(Mode mode, Supplier<Credentials> source, InstantSource clock) {
    this.mode = mode;
    this.source = source;
    this.clock = clock;
  }

  /** Makes a node without credentials refuse the processes of the machine's other users. */
  public void admitOnlyOwnUser() {
    isPrivate = true;
  }

  /** See {@link #admitOnlyOwnUser}. */
  public boolean isPrivate() {
    return isPrivate;
  }

  public Mode mode() {
    return mode;
  }

  /** Sets the access tokens. Without them, clients that present a token are refused. */
  public void useTokens(AccessTokens given) {
    tokens = Optional.of(given);
  }

  public Optional<AccessTokens> tokens() {
    return tokens;
  }

  /** Replaces the credentials. A transport then reopens its connections. */
  public void renew(Credentials renewed) {
    members.retain(chain -> accepts(renewed, chain));
    shown.set(new TlsState(renewed));
    revocations.retain(renewed.issuers());
    generation.incrementAndGet();
  }

  /** The number of times that the credentials were {@linkplain #renew renewed}. */
  public int generation() {
    return generation.get();
  }

  public Credentials credentials() {
    return shown().credentials();
  }

  /** If two threads race on first use, both may read the credentials. */
  private TlsState shown() {
    return shown.updateAndGet(present -> present == null ? new TlsState(source.get()) : present);
  }

  /** Returns a new TLS context for blocking sockets. {@link #check} must follow each handshake. */
  public SSLContext tls() {
    return shown().context().forSockets();
  }

  /**
   * Creates a client engine, which an {@code SslHandler} must release. With the TLS of the JDK, a
   * later connection to the same address resumes the session, which saves both sides the
   * signatures.
   */
  public SSLEngine dialling(String host, int port) {
    return shown().context().dialling(host, port);
  }

  public SSLEngine accepting() {
    return shown().context().accepting();
  }

  /** Verifies the certificate of a session's peer, at the current time. */
  public CertificateVerdict check(SSLSession session) {
    try {
      List<X509Certificate> chain =
          Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
      if (credentials().isClient() && !Certificates.isClient(chain.get(0))) {
        members.add(chain);
      }
      return credentials().check(chain, revocations, clock.instant());
    } catch (SSLPeerUnverifiedException missing) {
      return new Unproven("the peer presented no certificate");
    }
  }

  /**
   * Whether a verified certificate proves an id. It proves its id at {@linkplain EvenIds any
   * position}, so that a member can move; only a bare key in a ring that requires proof does not.
   */
  public boolean proves(CertificateVerdict.Proven proof, Id id) {
    return proves(proof.id(), proof.issuer().isEmpty(), id);
  }

  /** Whether this node's own credentials prove an id to its peers. */
  public boolean provesOwn(Id id) {
    return proves(credentials().id(), credentials().issuerNames().isEmpty(), id);
  }

  private boolean proves(Id certified, boolean isBareKey, Id id) {
    return isBareKey && mode.requiresProof()
        ? certified.equals(id)
        : EvenIds.haveSameKey(certified, id);
  }

  /** Whether a verified certificate has since expired, been revoked, or lost its issuer. */
  public boolean isInvalid(CertificateVerdict.Proven proof) {
    return clock.instant().isAfter(proof.until())
        || proof
            .issuer()
            .filter(issuer ->
                !credentials().issuers().contains(issuer)
                    || revocations.isRevoked(proof.key(), issuer))
            .isPresent();
  }

  /** Returns why a peer that knows the same revocations would reject these credentials. */
  public Optional<String> rejection(Credentials own) {
    return own.check(own.chain(), revocations, clock.instant()) instanceof Unproven unproven
        ? Optional.of(unproven.reason())
        : Optional.empty();
  }

  /**
   * Returns why renewed credentials would cut this node off. Its current credentials stand in for
   * those of its peers: they must accept the new certificate, and their issuer must stay trusted.
   */
  public Optional<String> objectionToRenewal(Credentials renewed) {
    Credentials own = credentials();
    if (own.isClient()) {
      return objectionOfClient(own, renewed);
    } else if (own.issuerNames().isEmpty()) {
      return Optional.empty();
    }
    Instant now = clock.instant();
    String restart = "; if that is intended, restart the node";
    if (!renewed.chain().equals(own.chain())) {
      Optional<String> invalid = rejection(renewed);
      if (invalid.isPresent()) {
        return invalid;
      } else if (own.check(renewed.chain(), revocations, now) instanceof Unproven foreign) {
        return Optional.of(
            "%s: issue it with %s%s".formatted(foreign.reason(), own.issuerNames(), restart));
      }
    }
    return own.check(own.chain(), revocations, now) instanceof CertificateVerdict.Proven proof
        ? proof
            .issuer()
            .filter(issuer -> !renewed.issuers().contains(issuer))
            .map(Certificates::subject)
            .map(name ->
                "the node would no longer trust '%s', which its peers may still use: keep that certificate among the trusted ones%s"
                    .formatted(name, restart))
        : Optional.empty();
  }

  /** A client that accepts none of its members anyway has nothing to lose. */
  private Optional<String> objectionOfClient(Credentials own, Credentials renewed) {
    List<List<X509Certificate>> seen = members.all();
    return seen.stream().anyMatch(chain -> accepts(own, chain))
            && seen.stream().noneMatch(chain -> accepts(renewed, chain))
        ? Optional.of(
            "%s has certified none of the members: put the ring's current ring.crt into kringle.security.issuers; if that is intended, restart the client"
                .formatted(renewed.issuerNames()))
        : Optional.empty();
  }

  private boolean accepts(Credentials own, List<X509Certificate> chain) {
    return own.check(chain, revocations, clock.instant()) instanceof CertificateVerdict.Proven;
  }

  /** Adds the revocations that an issuer of this ring has signed, and returns the new ones. */
  public List<Revocation> revoke(Collection<Revocation> received) {
    return revocations.add(received, credentials().issuers());
  }

  /** Whether {@link #revoke} has accepted this revocation, or an equivalent one. */
  public boolean isInForce(Revocation revocation) {
    return revocations.isInForce(revocation, credentials().issuers());
  }

  public List<Revocation> revocations() {
    return revocations.all();
  }

  /** Returns the time against which certificates are validated. */
  public Instant now() {
    return clock.instant();
  }
}
